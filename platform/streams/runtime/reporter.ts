import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { didYouMean } from '../../../src/base/nearest-name.ts'
import type { ClientEvents } from '../../../src/ports/event-types/client.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import { clearTimeout, setTimeout } from '../../../src/real/system-timers.ts'
import type { SkippedRecord } from '../api/errors.ts'
import type { StreamsEvents, StreamsMetrics } from './streams-events.ts'
import type { StreamsLogger } from './streams-options.ts'

const SKIP_WINDOW_MS = 10_000
const LOGGED_SKIPS_PER_WINDOW = 10
/** A broker that closes idle connections causes one failure for each client. */
const FAILURES_BEFORE_WARNING = 4

export type StreamsListener<Name extends keyof StreamsEvents> = (
  ...args: StreamsEvents[Name]
) => void

/** The events, metrics and log of an instance. It also receives the events of the clients. */
export class Reporter implements EventSink {
  readonly metrics: StreamsMetrics = {
    processedRecords: 0,
    producedRecords: 0,
    skippedRecords: 0,
    restoredRecords: 0,
    commits: 0,
    rebalances: 0,
    recoveries: 0,
  }
  /** Why a client last repeated a request. */
  lastRetry: string | null = null
  readonly #logger: StreamsLogger
  readonly #listeners: { readonly [Name in keyof StreamsEvents]: Set<StreamsListener<Name>> } = {
    state: new Set(),
    skipped: new Set(),
    restored: new Set(),
    commit: new Set(),
  }
  /** The consecutive connection failures of each address. */
  readonly #failures = new Map<string, number>()
  #skipTimer: NodeJS.Timeout | null = null
  #skipsInWindow = 0
  #lastSkip = ''

  constructor(applicationId: string, logger: StreamsLogger | undefined) {
    const write = (level: string, message: string): void =>
      void process.stderr.write(`${level} [streams ${applicationId}] ${message}\n`)
    this.#logger = logger ?? {
      warn: (message) => write('WARN', message),
      error: (message) => write('ERROR', message),
    }
  }

  warn(message: string): void {
    this.#logger.warn(message)
  }

  error(message: string): void {
    this.#logger.error(message)
  }

  listenersOf<Name extends keyof StreamsEvents>(name: Name): Set<StreamsListener<Name>> {
    if (Object.hasOwn(this.#listeners, name)) return this.#listeners[name]
    const known = Object.keys(this.#listeners)
    throw new ConfigError(
      `Unknown event "${name}"${didYouMean(name, known)}; known: ${known.join(', ')}`,
    )
  }

  /** A listener that throws must not look like a failure to process a record. */
  notify<Name extends keyof StreamsEvents>(name: Name, ...args: StreamsEvents[Name]): void {
    for (const listener of this.#listeners[name]) {
      try {
        listener(...args)
      } catch (error) {
        this.error(`A listener for "${name}" threw: ${messageOf(error)}`)
      }
    }
  }

  onSkipped(skipped: SkippedRecord): void {
    this.metrics.skippedRecords += 1
    this.#skipTimer ??= setTimeout(() => this.flushSkips(), SKIP_WINDOW_MS)
    this.#skipsInWindow += 1
    this.#lastSkip = skipped.message
    if (this.#skipsInWindow <= LOGGED_SKIPS_PER_WINDOW) this.warn(skipped.message)
    this.notify('skipped', skipped)
  }

  /** Logs how many skipped records were left out of the log, and cancels the timer. */
  flushSkips(): void {
    if (this.#skipTimer !== null) clearTimeout(this.#skipTimer)
    this.#skipTimer = null
    const rest = this.#skipsInWindow - LOGGED_SKIPS_PER_WINDOW
    this.#skipsInWindow = 0
    if (rest > 0) this.warn(`Skipped records not logged: ${rest}. The last: ${this.#lastSkip}`)
  }

  emit(kind: string, fields: object): void {
    if (kind === 'client.retrying') {
      const { what, why } = fields as ClientEvents['client.retrying']
      this.lastRetry = `failed to ${what}: ${why}`
    } else if (kind === 'client.coordinator-found') {
      this.lastRetry = null
    } else if (kind === 'client.connected') {
      this.#failures.delete((fields as ClientEvents['client.connected']).address)
    } else if (kind === 'client.disconnected') {
      const { address, lane, why } = fields as ClientEvents['client.disconnected']
      if (why === null || lane !== 'main') return
      const failures = (this.#failures.get(address) ?? 0) + 1
      this.#failures.set(address, failures)
      if (failures !== FAILURES_BEFORE_WARNING) return
      this.warn(`Cannot reach the broker at ${address}, and will keep trying: ${why}`)
    }
  }
}
