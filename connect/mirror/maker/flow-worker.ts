import { isDeepStrictEqual } from 'node:util'
import { messageOf } from '../../../src/base/errors.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import {
  ConnectError,
  ForwardError,
  RequestError,
  InvalidConnectorError,
} from '../../api/errors.ts'
import type { Properties } from '../../api/plugin-types.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import {
  startDistributed,
  type DistributedWorker,
  type StartDistributedOptions,
} from '../../main/start-distributed.ts'
import type { Metric } from '../../api/metric.ts'
import { sleep } from '../../runtime/waiting.ts'
import { ClusterProbe } from './cluster-probe.ts'
import { CONNECTOR_NAMES, type ConnectorName } from './flow-configs.ts'
import type { FlowPlan } from './flow-plan.ts'
import { flowName, type ClusterPair, type MistakeHandler } from './flows.ts'
import { checkFactors } from './replication-factors.ts'

const RETRY_MS = 5000

export type FlowHerder = DistributedWorker['herder']

/** A flow on one node of a dedicated MirrorMaker cluster. */
export interface MirrorFlow extends ClusterPair {
  /** False if the flow only emits heartbeats, or the config of its source connector is invalid. */
  readonly isEnabled: boolean
  /** The config of the flow's MirrorSourceConnector, with its config provider references. */
  readonly connectorConfig: Properties
  /** Null while the flow waits for its target cluster, and after the node has stopped. */
  readonly herder: FlowHerder | null
  /** The names of the connectors that the flow runs. */
  readonly connectors: readonly string[]
  /** Whether this node has replaced an earlier run's config, with which a connector starts first. */
  readonly hasReplacedConfig: boolean
  /** Stops only this flow. */
  stop(): Promise<void>
  /** Call this after killing the flow's ports. */
  kill(): void
}

/** Runs the distributed worker of one flow, and writes the connector configs while it leads. */
export class FlowWorker implements MirrorFlow {
  readonly source: string
  readonly target: string
  readonly connectorConfig: Properties
  readonly plan: FlowPlan
  readonly ports: ClientPorts
  readonly log: WorkerLogger
  readonly onMistake: MistakeHandler
  /** The plan's invalid connectors, and those that the worker has rejected. */
  readonly invalid: Map<ConnectorName, string>
  hasReplacedConfig = false
  readonly #options: Omit<StartDistributedOptions, 'workerProperties'>
  readonly #stopping = new AbortController()
  #worker: DistributedWorker | null = null
  #probe: ClusterProbe | null = null
  #wasLeader = false
  #lateStart: Promise<void> = Promise.resolve()

  constructor(
    plan: FlowPlan,
    options: Omit<StartDistributedOptions, 'workerProperties'>,
    log: WorkerLogger,
    onMistake: MistakeHandler,
  ) {
    this.source = plan.source
    this.target = plan.target
    this.onMistake = onMistake
    this.invalid = new Map(plan.invalid)
    this.connectorConfig = plan.connectors.MirrorSourceConnector ?? {}
    this.plan = plan
    this.ports = options.ports
    this.log = log
    this.#options = options
  }

  get isEnabled(): boolean {
    return this.plan.isEnabled && !this.invalid.has('MirrorSourceConnector')
  }

  get connectors(): readonly string[] {
    return CONNECTOR_NAMES.filter(
      (name) => this.plan.connectors[name] !== null && !this.invalid.has(name),
    )
  }

  get herder(): FlowHerder | null {
    return this.#worker?.herder ?? null
  }

  /** The tag distinguishes the flows' workers and connectors, which have the same names. */
  metrics(): readonly Metric[] {
    const flow = flowName(this)
    return (this.herder?.metrics() ?? []).map((metric) =>
      'source' in metric.tags ? metric : { ...metric, tags: { flow, ...metric.tags } },
    )
  }

  /** Reports each problem once, although the three connectors share most settings. */
  reportInvalid(connectors = this.plan.invalid): void {
    for (const [problem, entries] of Map.groupBy(connectors, ([, each]) => each)) {
      const names = entries.map(([name]) => name).join(', ')
      this.onMistake(`${flowName(this)}: ${problem}`, `This node does not configure ${names}`)
    }
  }

  /** Resolves when the worker has joined and, if it leads, has written the connector configs. */
  async start(): Promise<void> {
    try {
      const worker = await startDistributed({
        ...this.#options,
        workerProperties: this.plan.worker,
        writesOnlyToKafka: true,
        onRebalanced: () => this.#onRebalanced(),
      })
      this.#worker = worker
      this.#wasLeader = worker.herder.isLeader
      if (this.#wasLeader) await this.#writeConfigs(worker.herder)
      else this.#warnIfOverruled(worker.herder)
      this.#warnIfStale(worker.herder)
    } catch (error) {
      await this.#stopWorker()
      const text = `${flowName(this)} cannot start on cluster "${this.target}": ${messageOf(error)}`
      throw new ConnectError(text, { cause: error })
    }
  }

  /** Starts in the background once the target cluster responds. Failures are logged and retried. */
  startWhenReachable(): void {
    this.#lateStart = this.#retry(async () => {
      const probe = new ClusterProbe(this.target, this.plan.onTarget.admin, this.ports)
      this.#probe = probe
      try {
        await probe.settled
        await checkFactors([{ flow: this, probe, factors: this.plan.onTarget.factors }])
      } finally {
        await probe.close()
      }
      if (this.#stopping.signal.aborted) return
      await this.start()
      this.log.emit(
        'warning',
        'info',
        `Cluster "${this.target}" is reachable; the flow has started`,
      )
    })
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#probe?.close()
    await this.#lateStart
    await this.#stopWorker()
  }

  /** Call this after killing the ports. */
  kill(): void {
    this.#stopping.abort()
    this.#lateStart = Promise.resolve()
    this.#worker?.killPlugins()
    this.#worker = null
  }

  async #stopWorker(): Promise<void> {
    const worker = this.#worker
    await worker?.stop()
    worker?.killPlugins()
    this.#worker = null
  }

  #onRebalanced(): void {
    const { herder } = this
    // `start` handles the first rebalance.
    if (herder === null || herder.isLeader === this.#wasLeader) return
    this.#wasLeader = herder.isLeader
    if (herder.isLeader) void this.#retry(() => this.#writeConfigs(herder))
  }

  #warnIfOverruled(herder: FlowHerder): void {
    const stored = herder.storedConfig('MirrorSourceConnector')
    if (stored === null) return
    const names = Object.keys({ ...stored, ...this.connectorConfig })
    const different = names.filter((name) => stored[name] !== this.connectorConfig[name])
    if (different.length === 0) return
    const text = `This node is a follower, so its values of ${different.join(', ')} have no effect until a node with the same file becomes the leader`
    this.log.emit('setting.ignored', 'warn', text)
  }

  #warnIfStale(herder: FlowHerder): void {
    const stale = [...this.invalid.keys()].filter((name) => herder.storedConfig(name) !== null)
    if (stale.length === 0) return
    const text = `The config of an earlier run stays in effect for ${stale.join(', ')}, as in Apache Kafka`
    this.log.emit('setting.ignored', 'warn', text)
  }

  async #writeConfigs(herder: FlowHerder): Promise<void> {
    const rejected = new Map<ConnectorName, string>()
    // Concurrent writes usually share one rebalance.
    const writes = CONNECTOR_NAMES.map(async (name) => {
      const wanted = this.plan.connectors[name]
      if (this.plan.invalid.has(name) || isDeepStrictEqual(herder.storedConfig(name), wanted))
        return

      this.hasReplacedConfig ||= herder.storedConfig(name) !== null
      try {
        if (wanted === null) await herder.remove(name)
        else await herder.put(name, wanted, { replaces: true, target: null })
      } catch (error) {
        // Another node has become the leader, and writes its own configs.
        if (error instanceof ForwardError) return
        if (!(error instanceof RequestError) || error.status !== 400) {
          throw new ConnectError(`Cannot configure ${name}: ${messageOf(error)}`, { cause: error })
        }
        rejected.set(name, validationErrorsOf(error))
      }
    })
    await Promise.all(writes)
    for (const [name, problem] of rejected) this.invalid.set(name, problem)
    this.reportInvalid(rejected)
  }

  async #retry(attempt: () => Promise<void>): Promise<void> {
    const { signal } = this.#stopping
    let reported = ''
    while (!signal.aborted) {
      try {
        return await attempt()
      } catch (error) {
        const message = messageOf(error)
        if (message !== reported && !this.#stopping.signal.aborted) {
          this.log.emit('warning', 'error', `${message} (retrying every ${RETRY_MS / 1000} s)`)
        }
        reported = message
      }
      await sleep(this.ports.clock, RETRY_MS, signal)
    }
  }
}

/** The full message of a validation failure refers to the REST API. */
function validationErrorsOf(error: unknown): string {
  if (!(error instanceof InvalidConnectorError)) return messageOf(error)
  return error.problems.join('; ').replaceAll('\n', '; ')
}
