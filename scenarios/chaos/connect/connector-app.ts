// Runs the connectors under test, and restarts their failed tasks, as an operator would.
import type { ConnectorSettings } from '../../../fixture/index.ts'
import { exponentialBackoffMs } from '../../../src/base/backoff.ts'
import { KafketteError, messageOf } from '../../../src/base/errors.ts'
import { splitAddress } from '../external/dependency-address.ts'
import {
  AppFailure,
  isUnderFault,
  requireFault,
  withOutput,
  type Application,
  type ApplicationOptions,
  type Pacing,
  type Restart,
} from '../app/application.ts'
import { dependencyNames } from '../scenario-fields.ts'
import type { Workers } from './workers.ts'
import type { AppConnectors, Cleanup } from '../scenario.ts'
import { connectorPath, nameOf, readStates, tryRequest, type InstanceState } from './task-states.ts'

const POLL_MS = 300
const FIRST_BACKOFF_MS = 500
const MAX_BACKOFF_MS = 4000
const MAX_FAILURES_IN_A_ROW = 5
/** A task that has run this long did not fail during its start. */
const STABLE_MS = 10_000
const FIRST_OFFSETS_MS = 5000
const TRACE_LINES = 6

const FAILED_TASK =
  'A task failed and had to be restarted. Connect does not restart failed tasks, so production needs something that does'

const PACING: Pacing = {
  // The sink of a connector is slower to read than most, and connectors work in batches anyway.
  pollMs: 350,
  // A connector without progress may be waiting for a full batch, which less input would delay.
  backlog: { records: 150, quietMs: 10_000 },
  // A source that follows a log sends no requests, so most resets wait for it in vain.
  hitTimeoutMs: 4000,
  // Workers take long to restart, and their schedule has other kills.
  maxKillsIfAhead: 1,
}

export class ConnectorApp implements Application {
  readonly pacing = PACING
  readonly ownTopics: readonly string[]
  crashes = 0
  readonly #app: AppConnectors
  readonly #workers: Workers
  readonly #options: ApplicationOptions
  /** The start of the latest failure's trace. */
  #lastTrace = ''
  #preparing: Promise<Cleanup | void> = Promise.resolve()

  /** The caller must call `stop` and `cleanUp`, even if `prepare` fails. */
  constructor(app: AppConnectors, workers: Workers, options: ApplicationOptions) {
    this.#app = app
    this.#workers = workers
    this.#options = options

    const { properties } = options.scenario.cluster?.connect || {}
    const offsets = String(properties?.['offset.storage.topic'] ?? 'connect-offsets')
    this.ownTopics = [offsets, ...app.connectors.flatMap(bookkeepingTopicsOf)]
  }

  async prepare(): Promise<void> {
    const { clock, environment, run } = this.#options
    clock.signal.throwIfAborted()
    this.#preparing = (async () => this.#app.prepare?.(environment.cluster, run))()
    await this.#preparing
  }

  async start(variables: Readonly<Record<string, string>>): Promise<void> {
    const { scenario, environment, clock, timeoutMs } = this.#options
    const { connect } = environment.cluster
    const values = placeholdersOf(variables, dependencyNames(scenario))

    this.#workers.record(this.#workers.all, 'started')
    await Promise.all(
      this.#app.connectors.map((each) => connect.run(fillIn(each, values), { timeoutMs })),
    )
    this.#restartFailed().catch((error: unknown) => clock.abort(error))
  }

  /** A source without an offset may start at the current position, and skip records by design. */
  async awaitSteady(): Promise<void> {
    const { environment, clock } = this.#options
    const hasOffsets = async ({ name }: ConnectorSettings): Promise<boolean> => {
      const path = `${connectorPath(String(name))}/offsets`
      const { offsets } = (await environment.cluster.connect.request('GET', path)) as {
        offsets: unknown[]
      }
      return offsets.length > 0
    }
    for (const source of this.#app.connectors.filter((each) => !isSink(each))) {
      await clock.until(FIRST_OFFSETS_MS, () => hasOffsets(source), POLL_MS)
    }
  }

  async restart(how: Restart): Promise<boolean> {
    const workers = this.#workers
    if (workers.isClaimed) return false

    workers.isClaimed = true
    await workers.restart(workers.all, how)
    await workers.awaitAssignment(this.#options.timeoutMs)
    workers.isClaimed = false
    return true
  }

  /** A worker limits its own shutdown. Once the run has ended, nothing depends on that. */
  stop(): Promise<void> {
    return this.#workers.end(this.#workers.all, !this.#options.clock.signal.aborted)
  }

  describeOutput(): readonly string[] {
    const trace = this.#lastTrace
    return trace === '' ? [] : [`The last failure was:\n${trace.replaceAll(/^/gm, '  ')}`]
  }

  /** Runs until the clock is aborted. */
  async #restartFailed(): Promise<void> {
    const { environment, clock, history } = this.#options
    for (let inARow = 0, restartedMs = 0; ; await clock.sleep(POLL_MS)) {
      const states = (await readStates(environment.cluster, clock)) ?? []
      const failed = states.filter(({ state }) => state === 'FAILED')
      const [first] = failed
      if (first === undefined) continue
      const isFresh = isUnderFault(history) || clock.nowMs() - restartedMs > STABLE_MS
      inARow = isFresh ? 1 : inARow + 1
      this.#lastTrace = first.trace.split('\n', TRACE_LINES).join('\n')
      await this.#onFailure(`${nameOf(first)} failed`, inARow >= MAX_FAILURES_IN_A_ROW)
      await this.#restart(failed)
      restartedMs = clock.nowMs()
      await clock.sleep(exponentialBackoffMs(inARow - 1, FIRST_BACKOFF_MS, MAX_BACKOFF_MS))
    }
  }

  async #onFailure(text: string, isLast: boolean): Promise<void> {
    const { history, log } = this.#options
    await requireFault(this, this.#options, text)
    this.crashes += 1
    if (isLast) throw new AppFailure(withOutput(this, `${text}, and again after each restart`))

    history.add({ kind: 'warning', message: FAILED_TASK })
    log(`Unexpectedly, ${text} (${this.#lastTrace.split('\n', 1)[0]}); it is restarted`)
  }

  async #restart(failed: readonly InstanceState[]): Promise<void> {
    const { environment, clock } = this.#options
    for (const name of new Set(failed.map(({ connector }) => connector))) {
      const path = `${connectorPath(name)}/restart?includeTasks=true&onlyFailed=true`
      await tryRequest(environment.cluster, clock, 'POST', path)
    }
  }

  async cleanUp(): Promise<void> {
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

/** The topics that a source's config declares for its offsets, heartbeats and transaction markers. */
function bookkeepingTopicsOf(settings: ConnectorSettings): readonly string[] {
  const get = (name: string, fallback = ''): string => String(settings[name] ?? fallback).trim()
  const prefix = get('topic.prefix')
  const heartbeats = [
    `${get('topic.heartbeat.prefix', '__debezium-heartbeat')}.${prefix}`,
    get('heartbeat.topic.name', '__mongodb_heartbeats'),
  ]
  const markers = `${prefix}.${get('topic.transaction', 'transaction')}`

  return [
    get('offsets.storage.topic'),
    ...(get('heartbeat.interval.ms') === '' ? [] : heartbeats),
    ...(get('provide.transaction.metadata') === 'true' ? [markers] : []),
  ]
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
