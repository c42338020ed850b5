// Runs the connectors under test, and restarts their failed tasks, as an operator would.
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import { KafketteError, messageOf } from '../../../src/base/errors.ts'
import { splitAddress } from '../external/dependency-address.ts'
import type { RunClock } from '../run-clock.ts'
import type { AppConnectors, Cleanup, RunContext } from '../scenario.ts'
import { connectorPath, nameOf, readStates, tryRequest, type InstanceState } from './task-states.ts'

const POLL_MS = 300
const FIRST_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 4000
const MAX_FAILURES_IN_A_ROW = 5
/** A task that has run this long did not fail during its start. */
const STABLE_MS = 10_000
const FIRST_OFFSETS_MS = 5000
const TRACE_LINES = 6

export interface ConnectorAppOptions {
  readonly cluster: Cluster
  readonly clock: RunClock
  readonly timeoutMs: number
}

/** Decides what a failure means for the run. */
export interface FailureHandler {
  /** Whether a fault is active, which excuses any number of failures. */
  isUnderFault(): boolean
  /** Rejects if the run cannot continue. */
  onFailure(text: string, isLast: boolean): Promise<void>
}

export class ConnectorApp {
  /** The start of the latest failure's trace. */
  lastTrace = ''
  readonly #app: AppConnectors
  readonly #options: ConnectorAppOptions
  #preparing: Promise<Cleanup | void> = Promise.resolve()
  #stopping: Promise<void> | null = null

  /** The caller must call `stop`, even if `prepare` fails. */
  constructor(app: AppConnectors, options: ConnectorAppOptions) {
    this.#app = app
    this.#options = options
  }

  async prepare(run: RunContext): Promise<void> {
    this.#options.clock.signal.throwIfAborted()
    this.#preparing = (async () => this.#app.prepare?.(this.#options.cluster, run))()
    await this.#preparing
  }

  /** `variables` are those that a command would get. `proxied` names the dependencies among them. */
  async start(
    variables: Readonly<Record<string, string>>,
    proxied: readonly string[],
  ): Promise<void> {
    const { cluster, timeoutMs } = this.#options
    const values = placeholdersOf(variables, proxied)
    await Promise.all(
      this.#app.connectors.map((each) => cluster.connect.run(fillIn(each, values), { timeoutMs })),
    )
  }

  /** A source without an offset may start at the current position, and skip records by design. */
  async awaitSourceOffsets(): Promise<void> {
    const { cluster, clock } = this.#options
    const hasOffsets = async ({ name }: ConnectorSettings): Promise<boolean> => {
      const path = `${connectorPath(String(name))}/offsets`
      const { offsets } = (await cluster.connect.request('GET', path)) as { offsets: unknown[] }
      return offsets.length > 0
    }
    for (const source of this.#app.connectors.filter((each) => !isSink(each))) {
      await clock.until(FIRST_OFFSETS_MS, () => hasOffsets(source), POLL_MS)
    }
  }

  /** Runs until the clock is aborted. */
  async restartFailed(handler: FailureHandler): Promise<void> {
    const { cluster, clock } = this.#options
    for (let inARow = 0, restartedMs = 0; ; await clock.sleep(POLL_MS)) {
      const states = (await readStates(cluster, clock)) ?? []
      const failed = states.filter(({ state }) => state === 'FAILED')
      const [first] = failed
      if (first === undefined) continue
      const isFresh = handler.isUnderFault() || clock.nowMs() - restartedMs > STABLE_MS
      inARow = isFresh ? 1 : inARow + 1
      this.lastTrace = first.trace.split('\n', TRACE_LINES).join('\n')
      await handler.onFailure(`${nameOf(first)} failed`, inARow >= MAX_FAILURES_IN_A_ROW)
      await this.#restart(failed)
      restartedMs = clock.nowMs()
      await clock.sleep(exponentialBackoffMs(inARow - 1, FIRST_BACKOFF_MS, MAX_BACKOFF_MS))
    }
  }

  /** Safe to call twice. */
  stop(): Promise<void> {
    return (this.#stopping ??= this.#stop())
  }

  async #restart(failed: readonly InstanceState[]): Promise<void> {
    const { cluster, clock } = this.#options
    for (const name of new Set(failed.map(({ connector }) => connector))) {
      const path = `${connectorPath(name)}/restart?includeTasks=true&onlyFailed=true`
      await tryRequest(cluster, clock, 'POST', path)
    }
  }

  async #stop(): Promise<void> {
    // A task that still runs would write to what the cleanup has removed.
    await Promise.all(this.#options.cluster.connect.workers.map((worker) => worker.kill()))
    const cleanup = await this.#preparing.catch(() => undefined)
    try {
      if (typeof cleanup === 'function') await cleanup()
    } catch (cause) {
      throw new KafketteError('APPLICATION', `the cleanup failed: ${messageOf(cause)}`, { cause })
    }
  }
}

export function isSink(settings: ConnectorSettings): boolean {
  return 'topics' in settings || 'topics.regex' in settings
}

function placeholdersOf(
  variables: Readonly<Record<string, string>>,
  proxied: readonly string[],
): ReadonlyMap<string, string | undefined> {
  const values = new Map([
    ['bootstrap', variables['KAFKA_BOOTSTRAP_SERVERS']],
    ['registry', variables['SCHEMA_REGISTRY_URL']],
    ['first-id', variables['KAFKETTE_FIRST_ID']],
  ])
  for (const name of proxied) {
    const address = variables[name] ?? ''
    const { host, port } = splitAddress(address)
    values.set(name, address).set(`${name}.host`, host).set(`${name}.port`, String(port))
  }
  return values
}

/** `${topic}` and other unknown names belong to the connector. */
function fillIn(
  settings: ConnectorSettings,
  values: ReadonlyMap<string, string | undefined>,
): ConnectorSettings {
  const fill = (text: string): string =>
    text.replaceAll(/(?<!\$)\{([\w.-]+)\}/g, (all, name: string) => values.get(name) ?? all)
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      name,
      typeof value === 'string' ? fill(value) : value,
    ]),
  )
}
