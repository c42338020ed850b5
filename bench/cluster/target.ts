import { randomBytes } from 'node:crypto'
import { opendirSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  LocalCluster,
  type Distribution,
  type LocalClusterOptions,
} from '../../fixture/launch/index.ts'
import type { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { KafketteError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import {
  Admin,
  UnsupportedVersionError,
  type NewTopic,
  type Properties,
} from '../../src/client/index.ts'
import { poll } from '../../src/real/until.ts'
import { fetchApi } from '../../src/wire/messages/01-fetch.ts'
import { CLIENT_ID, RETRY_BACKOFF_MS } from '../load/client.ts'
import { FETCH_VERSION } from '../load/fetch-parser.ts'
import { cpuMs, residentMib } from '../support/process-figures.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'

/** Long enough to create or delete 10,000 partitions. */
const PATIENT_MS = 600_000
const CONNECT_TIMEOUT_MS = 10_000
const DELETE_TIMEOUT_MS = 30_000
/** A cluster is quiet when each broker uses at most this much CPU time in one window. */
const QUIET = { windowMs: 200, cpuMs: 20, timeoutMs: 5000 }

interface Hooks {
  readonly signal: AbortSignal
  readonly progress: (line: string) => void
}

/** A cluster under measurement: either broker processes that it owns, or an external cluster. */
export class BenchCluster {
  readonly name: string
  readonly bootstrapServers: string
  readonly security: Properties
  readonly #cluster: LocalCluster | null
  readonly #hooks: Hooks
  /** The processes that should be running. */
  readonly #running = new Set<LaunchedProcess>()
  #admin: Admin
  #creation: Promise<unknown> = Promise.resolve()
  #crash: KafketteError | null = null

  private constructor(
    name: string,
    servers: string,
    cluster: LocalCluster | null,
    hooks: Hooks,
    security: Properties = {},
  ) {
    this.name = name
    this.bootstrapServers = servers
    this.security = security
    this.#admin = createAdmin(this, PATIENT_MS)
    this.#cluster = cluster
    this.#hooks = hooks
    cluster?.ports.forEach((_, index) => this.#watch(cluster.process(index)))
    hooks.signal.addEventListener('abort', this.#onAbort)
  }

  static async start(
    distribution: Distribution,
    options: LocalClusterOptions,
    hooks: Hooks,
    security: Properties = {},
  ): Promise<BenchCluster> {
    const cluster = await LocalCluster.start(distribution, options)
    return new BenchCluster(distribution.name, cluster.bootstrapServers, cluster, hooks, security)
  }

  /** Takes over a launched cluster. */
  static of(name: string, cluster: LocalCluster, hooks: Hooks): BenchCluster {
    return new BenchCluster(name, cluster.bootstrapServers, cluster, hooks)
  }

  static async connect(
    servers: string,
    hooks: Hooks,
    security: Properties = {},
  ): Promise<BenchCluster> {
    const admin = createAdmin({ bootstrapServers: servers, security }, CONNECT_TIMEOUT_MS)
    hooks.signal.addEventListener('abort', () => void admin.close())
    let fetchVersion: number
    try {
      await admin.listTopics()
      fetchVersion = (await admin.features.servedVersions('any')).get(fetchApi.key)?.[1] ?? -1
    } catch (error) {
      const message = `cannot reach a cluster at ${servers}: ${messageOf(error)}`
      throw new KafketteError('CONNECTION', message)
    } finally {
      await admin.close()
    }

    if (fetchVersion < FETCH_VERSION) {
      throw new UnsupportedVersionError(
        `benchmarks require Kafka 2.3 or later, and ${servers} is older`,
      )
    }
    return new BenchCluster(servers, servers, null, hooks, security)
  }

  /** Closed when the benchmark is aborted or a broker dies, which rejects any pending call. */
  get admin(): Admin {
    return this.#admin
  }

  /** The total CPU time of the brokers, or NaN if it is unavailable. */
  cpuMs(): number {
    return this.#sum(cpuMs)
  }

  /** The total RSS of the brokers, or NaN if it is unavailable. */
  residentMib(): number {
    return this.#sum(residentMib)
  }

  /**
   * Creates a topic with a random name, and deletes it however `action` ends. With `isLast`, a local
   * cluster's topic is left for `close` to remove, which is much faster for a large topic.
   */
  async withTopic<T>(
    topic: Omit<NewTopic, 'name'>,
    action: (name: string) => Promise<T>,
    { isLast = false } = {},
  ): Promise<T> {
    const name = newTopicName()
    this.#hooks.signal.throwIfAborted()
    if (this.#crash !== null) throw this.#crash
    let result: T
    try {
      this.#creation = this.admin.createTopics([{ ...topic, name }])
      await this.#creation
      result = await action(name)
    } catch (error) {
      // The whole directory of a local cluster is about to be removed.
      if (this.#cluster === null) await this.#deleteAfterError(name)
      // A broker's exit explains the failure better than the closed connection that it causes.
      else await sleep(QUIET.windowMs)
      throw this.#crash ?? error
    }
    if (isLast && this.#cluster !== null) return result
    await this.#delete(name)
    // The client would keep requesting the deleted topic's metadata during later runs.
    await this.#admin.close()
    this.#admin = createAdmin(this, PATIENT_MS)
    return result
  }

  /** Waits until the brokers have finished background work, such as compiling or deleting. */
  async untilQuiet(): Promise<void> {
    for (let waitedMs = 0; waitedMs < QUIET.timeoutMs; waitedMs += QUIET.windowMs) {
      const beforeMs = this.cpuMs()
      if (Number.isNaN(beforeMs)) return
      await sleep(QUIET.windowMs, null, { signal: this.#hooks.signal })
      if (this.cpuMs() - beforeMs <= QUIET.cpuMs * this.#running.size) return
    }
  }

  /** Polls `isDone`. Rejects after the timeout, if a broker dies, or if the benchmark is aborted. */
  async until(
    goal: string,
    isDone: () => boolean | Promise<boolean>,
    timeoutMs = PATIENT_MS,
  ): Promise<void> {
    const isMet = await poll({ timeoutMs, signal: this.#hooks.signal }, async () => {
      if (await isDone()) return true
      if (this.#crash !== null) throw this.#crash
      return false
    })
    if (isMet === null)
      throw new TimeoutError(`${this.name} did not ${goal} within ${timeoutMs} ms`)
  }

  /** Signals a broker of a local cluster, and resolves when it has exited. */
  async stopBroker(id: number, signal: NodeJS.Signals): Promise<void> {
    const broker = this.#cluster!.process(id - 1)
    this.#running.delete(broker)
    await broker.stop(signal)
  }

  async restartBroker(id: number): Promise<void> {
    this.#hooks.signal.throwIfAborted()
    this.#cluster!.relaunch(id - 1)
    this.#watch(this.#cluster!.process(id - 1))
    await this.#cluster!.untilReady()
  }

  async close(): Promise<void> {
    this.#hooks.signal.removeEventListener('abort', this.#onAbort)
    this.#running.clear()
    await this.admin.close()
    await this.#cluster?.stop()
  }

  /** An external topic can be deleted only once the request that creates it has completed. */
  readonly #onAbort = (): void => {
    const close = (): Promise<void> => this.admin.close()
    void (this.#cluster === null ? this.#creation.then(close, close) : close())
  }

  #watch(broker: LaunchedProcess): void {
    this.#running.add(broker)
    void broker.exited.then(() => {
      if (!this.#running.delete(broker)) return
      this.#crash ??= broker.exitError()
      void this.admin.close()
    })
  }

  #sum(figureOf: (pid: number) => number): number {
    if (this.#cluster === null) return Number.NaN
    return [...this.#running].reduce((sum, { pid }) => sum + figureOf(pid), 0)
  }

  /** Removing the files also discards their dirty pages, so no writeback disturbs the next run. */
  async #delete(topic: string): Promise<void> {
    if (this.#cluster === null) return await deleteExternalTopic(this, topic)
    await this.admin.deleteTopics([topic], { ifExists: true })
    const { logDirs } = this.#cluster
    await this.until(`remove the files of ${topic}`, () =>
      logDirs.every((directory) => !hasEntry(directory, topic)),
    )
  }

  async #deleteAfterError(topic: string): Promise<void> {
    await this.#delete(topic).catch((error: unknown) => this.#hooks.progress(messageOf(error)))
  }
}

export function newTopicName(): string {
  return `${CLIENT_ID}-${randomBytes(8).toString('hex')}`
}

/** Stops at the first match, because this is polled while thousands of partitions are deleted. */
function hasEntry(path: string, prefix: string): boolean {
  const directory = opendirSync(path)
  try {
    for (let entry = directory.readSync(); entry !== null; entry = directory.readSync()) {
      if (entry.name.startsWith(prefix)) return true
    }
    return false
  } finally {
    directory.closeSync()
  }
}

/** Uses a new client, which an abort does not close. */
async function deleteExternalTopic(target: BenchCluster, topic: string): Promise<void> {
  const admin = createAdmin(target, DELETE_TIMEOUT_MS)
  try {
    await admin.deleteTopics([topic], { ifExists: true })
  } catch (error) {
    throw new KafketteError('CLEANUP', `could not delete topic ${topic}: ${messageOf(error)}`)
  } finally {
    await admin.close()
  }
}

function createAdmin(
  { bootstrapServers, security }: Pick<BenchCluster, 'bootstrapServers' | 'security'>,
  timeoutMs: number,
): Admin {
  const [timeout, backoff] = [String(timeoutMs), String(RETRY_BACKOFF_MS)]
  const properties = {
    ...security,
    'bootstrap.servers': bootstrapServers,
    'client.id': CLIENT_ID,
    'default.api.timeout.ms': timeout,
    'request.timeout.ms': timeout,
    'reconnect.backoff.ms': backoff,
    'retry.backoff.ms': backoff,
  }
  return new Admin(properties, realPorts())
}
