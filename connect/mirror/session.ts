import type { ConnectorContext, Properties } from '../api/plugin-types.ts'
import { settlesWithin, sleep } from '../runtime/waiting.ts'
import { setBounded } from '../../src/base/bounded-map.ts'
import { ConnectionError, isError, messageOf, TimeoutError } from '../../src/base/errors.ts'
import { isRetriableError, type ClientPorts } from '../../src/client/index.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Network } from '../../src/ports/network.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import type { FlowSide } from './client-settings.ts'
import { ClusterClients } from './cluster-clients.ts'
import type { CommonValues } from './settings.ts'

/** Less than the 5 s for which a worker waits for a connector to stop. */
const START_WAIT_MS = 3000
const RETRY_MS = 5000
const REPEAT_WARNING_MS = 600_000
const MAX_WARNINGS = 1000

/** A worker's ports. The fixture selects the network to each cluster, so that it can cut one. */
export interface MirrorPorts extends ClientPorts {
  readonly selectNetwork?: (side: FlowSide, config: Properties) => Network
}

type Context = Pick<ConnectorContext, 'ports' | 'warn'>

/** The clients and background jobs of a connector or task, from its start to its stop. */
export class MirrorSession {
  readonly source: ClusterClients
  readonly target: ClusterClients
  /** Not virtual, even if the worker's clock is: the source cluster has its own time. */
  readonly clock: Clock
  readonly #context: Context
  readonly #stop = new AbortController()
  readonly #warnedAtMs = new Map<string, number>()

  constructor(properties: Properties, values: CommonValues, context: Context) {
    const ports: MirrorPorts = context.ports ?? {
      clock: new NodeClock(),
      network: new NodeNetwork(),
      random: new NodeRandom(),
    }
    const createClients = (side: FlowSide): ClusterClients =>
      new ClusterClients({
        side,
        properties,
        values,
        ports: { ...ports, network: ports.selectNetwork?.(side, properties) ?? ports.network },
        warn: (message): void => this.warn(message),
      })

    this.#context = context
    this.clock = ports.clock.steady
    this.source = createClients('source')
    this.target = createClients('target')
  }

  get signal(): AbortSignal {
    return this.#stop.signal
  }

  /** Logs the same message at most once in 10 minutes, because a job can fail at every run. */
  warn(message: string): void {
    const nowMs = this.clock.monoMs()
    const lastMs = this.#warnedAtMs.get(message) ?? -Infinity
    if (this.signal.aborted || nowMs - lastMs < REPEAT_WARNING_MS) return
    setBounded(this.#warnedAtMs, message, nowMs, MAX_WARNINGS)
    this.#context.warn(message)
  }

  /**
   * Runs a connector's setup. While a cluster is unavailable, `setUp` is retried in the background
   * and the tasks start later, so that a worker can start during an outage. Any other error
   * fails the connector.
   */
  async start(context: ConnectorContext, setUp: () => Promise<void>): Promise<void> {
    const started = this.#retry(setUp).catch(async (error: unknown) => {
      await this.close()
      throw error
    })
    if (await settlesWithin(this.clock, START_WAIT_MS, started)) return await started
    void started.then(
      () => this.signal.aborted || context.requestTaskReconfiguration(),
      (error: unknown) => context.raiseError(error as Error),
    )
  }

  /**
   * Runs `job` after `delayMs`, and then every `intervalMs` (null: only once). After a failure it
   * logs the error, and does not wait for a long interval to try again.
   */
  repeat(delayMs: number | null, intervalMs: number | null, job: () => Promise<void>): void {
    const run = async (): Promise<void> => {
      for (let waitMs = delayMs; waitMs !== null;) {
        await sleep(this.clock, waitMs, this.signal)
        if (this.signal.aborted) return
        try {
          await job()
          waitMs = intervalMs
        } catch (error) {
          this.warn(messageOf(error))
          waitMs = Math.min(intervalMs ?? RETRY_MS, RETRY_MS)
        }
      }
    }
    void run()
  }

  async close(): Promise<void> {
    this.#stop.abort()
    await Promise.all([this.source.close(), this.target.close()])
  }

  async #retry(job: () => Promise<void>): Promise<void> {
    while (!this.signal.aborted) {
      try {
        return await job()
      } catch (error) {
        if (this.signal.aborted) return
        if (!isTransient(error)) throw error
        this.warn(`${messageOf(error)}; retrying`)
        await sleep(this.clock, RETRY_MS, this.signal)
      }
    }
  }
}

function isTransient(error: unknown): boolean {
  if (!isError(error)) return false
  const isOutage = error instanceof TimeoutError || error instanceof ConnectionError
  return isOutage || isRetriableError(error) || isTransient(error.cause)
}

/** The base of the connectors and tasks, whose session ends when they are stopped or killed. */
export class SessionUser {
  #session: MirrorSession | null = null

  async stop(): Promise<void> {
    await this.#session?.close()
  }

  onWorkerKill(): void {
    void this.#session?.close()
  }

  protected openSession(
    properties: Properties,
    values: CommonValues,
    context: Pick<ConnectorContext, 'ports' | 'warn'>,
  ): MirrorSession {
    return (this.#session = new MirrorSession(properties, values, context))
  }
}
