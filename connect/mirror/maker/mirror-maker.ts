import { ConfigError } from '../../../src/base/errors.ts'
import type { Redactor } from '../../../src/base/redaction.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { Loggers } from '../../common/loggers.ts'
import { createWorkerLogger, type WorkerEventListener } from '../../common/worker-event.ts'
import { redactEvents, startRedacted } from '../../config/connector-secrets.ts'
import type { AnyPlugin, LogLevel, Metric, Properties, WorkerEvent } from '../../index.ts'
import type { LoadedPlugins } from '../../main/plugin-path.ts'
import { prepareWorker } from '../../main/prepare-worker.ts'
import { mirrorPlugins } from '../plugins.ts'
import { checkClusters, type UnreachablePolicy } from './cluster-checks.ts'
import { findFlowConflicts } from './flow-conflicts.ts'
import { planFlow } from './flow-plan.ts'
import { FlowWorker, type MirrorFlow } from './flow-worker.ts'
import {
  checkFlowKeys,
  flowName,
  rejectMistake,
  selectFlows,
  type ClusterPair,
  type MistakeHandler,
} from './flows.ts'
import { InternalRest } from './internal-rest.ts'
import { findUnusedSettings, isCoveredByFileCheck } from './unused-settings.ts'

export type { MirrorFlow } from './flow-worker.ts'
export { flowName, type ClusterPair } from './flows.ts'

/** `flow` is null for an event about the file or the internal REST server. */
type FlowEventListener = (event: WorkerEvent, flow: ClusterPair | null) => void

export interface MirrorMakerOptions {
  /** The contents of mm2.properties. */
  readonly properties: Properties
  /** Runs only the flows into these clusters. Default: all flows. */
  readonly clusters?: readonly string[]
  /** Called once for each flow. */
  readonly ports: (flow: ClusterPair) => ClientPorts
  /**
   * What happens if a cluster does not respond at startup. `fail` (the default) rejects. `retry`
   * warns, and starts the flows into that cluster when it responds. It rejects only if no enabled
   * flow can start within `admin.timeout.ms`.
   */
  readonly unreachable?: UnreachablePolicy
  /**
   * Whether a mistake with which Apache's MirrorMaker keeps running is only a warning. The start
   * still fails if every enabled flow is invalid. Default: false.
   */
  readonly toleratesMistakes?: boolean
  /** Must include the three connectors. Default: only those. */
  readonly bundled?: LoadedPlugins
  readonly plugins?: readonly AnyPlugin[]
  /** Filters `onEvent`. Default INFO. */
  readonly logLevel?: LogLevel
  readonly redactor?: Redactor
  /** Whether the process may exit while the internal REST server is open. Default: false. */
  readonly unref?: boolean
  readonly onEvent?: FlowEventListener
  /** Receives the events that are below `logLevel`. */
  readonly onSuppressedEvent?: FlowEventListener
}

/** One node of a dedicated MirrorMaker cluster. */
export interface MirrorMaker {
  readonly flows: readonly MirrorFlow[]
  /** The advertised URL of the internal REST server, or null if it is disabled. */
  readonly url: string | null
  /** The metrics of all flows. Those without `source` and `target` tags have a `flow` tag. */
  metrics(): readonly Metric[]
  /** Commits offsets and leaves the groups. Safe to call twice. */
  stop(): Promise<void>
  /** Call this after killing the ports, to close the REST server and the plugins too. */
  kill(): Promise<void>
}

/**
 * Starts a node with one distributed worker for each flow. Resolves when the workers have joined
 * their groups and the leaders have written the connector configs. On failure, stops the node and
 * rejects with `ConfigError` or `ConnectError`.
 */
export async function startMirrorMaker(options: MirrorMakerOptions): Promise<MirrorMaker> {
  return startRedacted(options, startNode)
}

async function startNode(options: MirrorMakerOptions, redactor: Redactor): Promise<MirrorMaker> {
  const { properties, bundled = { plugins: mirrorPlugins, modules: [] }, plugins = [] } = options
  const loggers = new Loggers(new NodeClock(), options.logLevel)
  const emitterOf = (flow: ClusterPair | null): WorkerEventListener =>
    loggers.filter(
      redactEvents(redactor, (event) => options.onEvent?.(event, flow)),
      redactEvents(redactor, (event) => options.onSuppressedEvent?.(event, flow)),
    )
  const emit = emitterOf(null)
  const sources = { workerProperties: properties, bundled, plugins }
  const { loaded, resolved: file } = await prepareWorker(sources, emit, redactor)
  const log = createWorkerLogger(emit, null)
  const onMistake: MistakeHandler =
    options.toleratesMistakes === true
      ? (problem, consequence) =>
          log.emit('setting.ignored', 'warn', `${problem.replace(/\.$/, '')}. ${consequence}`)
      : rejectMistake
  const resolved = checkFlowKeys(file, onMistake)
  const selected = selectFlows(resolved, options.clusters)
  for (const { kind, message } of findUnusedSettings(resolved)) log.emit(kind, 'warn', message)
  const rest = new InternalRest(resolved, options.unref ?? false)
  const plans = selected.map((flow) => planFlow(properties, resolved, flow))
  for (const message of findFlowConflicts(resolved)) log.emit('warning', 'warn', message)
  const flows = plans.map((plan) => {
    const flow = { source: plan.source, target: plan.target }
    const flowLog = createWorkerLogger(emitterOf(flow), null)
    for (const message of plan.warnings) flowLog.emit('setting.ignored', 'warn', message)
    const ports = options.ports(flow)
    const forward = (listener: FlowEventListener | undefined) => (event: WorkerEvent) => {
      if (!isCoveredByFileCheck(event)) listener?.(event, flow)
    }
    const worker = {
      ports,
      rest: rest.apiOf(flow, ports.random),
      client: rest.clientOf(flow),
      bundled: loaded,
      plugins,
      redactor,
      logLevel: options.logLevel ?? 'INFO',
      onEvent: forward(options.onEvent),
      onSuppressedEvent: forward(options.onSuppressedEvent),
    }
    return new FlowWorker(plan, worker, flowLog, onMistake)
  })
  const node = createNode(flows, rest)
  try {
    requireValidFlow(flows)
    for (const flow of flows) flow.reportInvalid()
    await rest.listen(emit, redactor)
    await startFlows(flows, options.unreachable ?? 'fail')
    requireValidFlow(flows)
  } catch (error) {
    await node.stop()
    throw error
  }
  return node
}

/** Apache would keep running without mirroring anything. */
function requireValidFlow(flows: readonly FlowWorker[]): void {
  const wanted = flows.find(({ plan }) => plan.isEnabled)
  if (wanted === undefined || flows.some(({ isEnabled }) => isEnabled)) return
  throw new ConfigError(`${flowName(wanted)}: ${wanted.invalid.get('MirrorSourceConnector')}`)
}

async function startFlows(flows: readonly FlowWorker[], policy: UnreachablePolicy): Promise<void> {
  const timeoutMs = Math.max(...flows.map(({ plan }) => plan.adminTimeoutMs))
  const reachable = await checkClusters(flows, policy, timeoutMs)
  const starting = [...reachable].map((flow) => flow.start())
  // If one flow fails, the others must have started before they can be stopped.
  await Promise.allSettled(starting)
  await Promise.all(starting)
  for (const flow of flows) if (!reachable.has(flow)) flow.startWhenReachable()
}

function createNode(flows: readonly FlowWorker[], rest: InternalRest): MirrorMaker {
  let stopping: Promise<unknown> | null = null
  return {
    flows,
    get url() {
      return rest.url
    },
    metrics: () => flows.flatMap((flow) => flow.metrics()),
    stop: async () => {
      // Closing the server waits for queued requests, which only stopping the herders rejects.
      await (stopping ??= Promise.all([rest.close(), ...flows.map((flow) => flow.stop())]))
    },
    kill: async () => {
      for (const flow of flows) flow.kill()
      await rest.kill()
    },
  }
}
