import { isEndedByPeer } from '../src/base/errors.ts'
import type { EventField, EventSink } from '../src/ports/events.ts'
import { monotonicMs } from '../src/real/system-timers.ts'

/** Topic creation and leader elections normally finish within fewer attempts. */
const ATTEMPTS = 5
/** Failures further apart than this are unrelated. */
const WINDOW_MS = 60_000
const CONNECTION_EVENTS = new Set([
  'client.connected',
  'client.authentication-failed',
  'client.disconnected',
])

/** `address` is set if the warning is about one broker. */
type Warn = (message: string, address?: string) => void

/** Tells the user why a client keeps retrying. Each warning is printed once. */
export function connectionWarnings(print: (line: string) => void): EventSink {
  return new RetryWarnings((message) => print(`warning: ${message}`))
}

/** Reports only connection failures, because a Connect worker logs its other retries itself. */
export function unreachableBrokerWarnings(warn: Warn): EventSink {
  const warnings = new RetryWarnings(warn)
  return {
    emit: (kind, fields) => {
      if (CONNECTION_EVENTS.has(kind)) warnings.emit(kind, fields)
    },
  }
}

class RetryWarnings implements EventSink {
  readonly #warn: Warn
  readonly #failures = new Map<string, { readonly count: number; readonly atMs: number }>()
  readonly #printed = new Set<string>()
  readonly #open = new Set<string>()
  /** The connections whose next `client.disconnected` follows from a failed authentication. */
  readonly #unauthenticated = new Set<string>()
  #hasConnected = false

  constructor(warn: Warn) {
    this.#warn = warn
  }

  emit(kind: string, fields: Readonly<Record<string, EventField>>): void {
    const { address, lane, topics, what, why, code } = fields
    const connection = `${String(address)} ${String(lane)}`
    if (kind === 'client.connected') {
      this.#hasConnected = true
      this.#open.add(connection)
    } else if (kind === 'client.authentication-failed') {
      this.#unauthenticated.add(connection)
      this.#onAuthenticationError(String(address), String(why))
    } else if (kind === 'client.disconnected') {
      const wasOpen = this.#open.delete(connection)
      if (this.#unauthenticated.delete(connection) || typeof why !== 'string') return
      this.#onConnectionError(String(address), why, String(code ?? ''), wasOpen)
    } else if (kind === 'client.metadata-problem') {
      this.#warnAfter(ATTEMPTS, `no metadata for ${String(topics)}`)
    } else if (kind === 'client.retrying') {
      this.#warnAfter(ATTEMPTS, `cannot ${String(what)} (${String(why)})`)
    }
  }

  #onAuthenticationError(address: string, why: string): void {
    // The first operation fails with this error, so only later failures need a warning.
    if (!this.#hasConnected) return
    this.#warnAfter(1, `cannot authenticate to ${address} (${why})`, address)
  }

  #onConnectionError(address: string, why: string, code: string, wasOpen: boolean): void {
    if (wasOpen) {
      this.#warnAfter(
        ATTEMPTS,
        `${address} keeps closing the connection (it may require SASL)`,
        address,
      )
      return
    }

    // A name such as ECONNREFUSED says enough, but EOF or EAI_AGAIN does not.
    const cause = /^E[A-Z]{4,}$/.test(code) ? code : why
    const isRejected = !this.#hasConnected && isEndedByPeer(code)
    const hint = isRejected ? '; check security.protocol and the ssl.* configs' : ''
    this.#warnAfter(
      this.#hasConnected ? 2 : 1,
      `${address} cannot be reached (${cause}${hint})`,
      address,
    )
  }

  #warnAfter(attempts: number, problem: string, address?: string): void {
    const atMs = monotonicMs()
    const last = this.#failures.get(problem)
    const count = last !== undefined && atMs - last.atMs < WINDOW_MS ? last.count + 1 : 1
    this.#failures.set(problem, { count, atMs })
    if (count < attempts || this.#printed.has(problem)) return
    this.#printed.add(problem)
    this.#warn(`${problem}, trying again`, address)
  }
}
