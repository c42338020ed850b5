import type { ClientPorts } from '../src/client/index.ts'
import type { Plugin, Properties } from './api/plugin-types.ts'
import type { RestApi } from './herder/rest-api.ts'
import { StandaloneHerder } from './herder/standalone.ts'
import { Loggers, type LogLevel } from './common/loggers.ts'
import { connectorStatuses, type ConnectorStatus } from './main/connector-status.ts'
import { OffsetFile } from './main/offset-file.ts'
import { loadPlugins } from './main/plugin-path.ts'
import { PluginThreads } from './main/plugin-threads.ts'
import { builtinPlugins } from './main/builtin-plugins.ts'
import { checkConverters } from './runtime/connector-parts.ts'
import { causesOf, type TraceOf } from './runtime/errors/failure-trace.ts'
import { kafkaClients } from './runtime/kafka-clients.ts'
import type { Metric } from './runtime/metrics/metric.ts'
import type { OffsetStore } from './store/offset-store.ts'
import { Plugins } from './plugins/plugins.ts'
import { resolveWorkerProperties } from './plugins/config-resolver.ts'
import { parseStandaloneConfig, type WorkerConfig } from './config/worker-config.ts'
import type { TargetState } from './common/run-state.ts'
import { MemoryConfigStore } from './store/memory-config-store.ts'
import { MemoryStatusStore } from './store/memory-status-store.ts'
import { voiceOf, type WorkerEvent } from './common/worker-event.ts'

export type * from './api/plugin-types.ts'
export type { Schema, SchemaType, SchemaOptions, Field } from './api/data/schema.ts'
export type { SchemaAndValue, Value } from './api/data/value.ts'
export {
  ConnectError,
  DataError,
  ForwardError,
  RequestError,
  RetriableConnectError,
} from './api/errors.ts'
export type { ConnectorReport, Herder, InstanceReport, TaskReport } from './herder/herder.ts'
export type { RestAddress, RestApi } from './herder/rest-api.ts'
export type { InterWorkerClient } from './herder/distributed/inter-worker-client.ts'
export { signatureOf, type RequestSigner } from './herder/distributed/request-signing.ts'
export type { LogLevel } from './common/loggers.ts'
export type { Metric } from './runtime/metrics/metric.ts'
export type { OffsetStore } from './store/offset-store.ts'
export type { SourceOffset } from './store/offset-records.ts'
export { readConnectorFile, readPropertiesFile } from './main/properties-file.ts'
export type { ConnectorStatus, TaskStatus } from './main/connector-status.ts'
export {
  startDistributed,
  type DistributedPhase,
  type DistributedWorker,
  type StartDistributedOptions,
} from './main/start-distributed.ts'
export type { RunState, TargetState } from './common/run-state.ts'
export type { WorkerEvent } from './common/worker-event.ts'

/** How far a worker came before it could not be started; Kafka's command ends with another code for each. */
export type StartPhase = 'worker' | 'connectors'

export interface StartStandaloneOptions {
  /** As in Kafka's connect-standalone.properties. */
  readonly workerProperties: Properties
  /** Settings of the connectors, each with its `name` and `connector.class`. */
  readonly connectors: readonly Properties[]
  /** Of connectors that are not to run at once, by name. */
  readonly initialStates?: ReadonlyMap<string, TargetState>
  readonly ports: ClientPorts
  /** Connectors, converters and transforms besides the built-in ones. */
  readonly plugins?: readonly Plugin[]
  /** Keeps the source offsets instead of the file of `offset.storage.file.filename`, whose name is then not used. */
  readonly offsets?: OffsetStore
  /** Serves the REST API at `listeners`; `connect/rest` has it. Default: there is none. */
  readonly rest?: RestApi
  /** Initial level of the root logger, which filters `onEvent`. Default INFO. */
  readonly logLevel?: LogLevel
  readonly onEvent?: (event: WorkerEvent) => void
  /** Default: the error and its causes, without places in the code. */
  readonly traceOf?: TraceOf
  /** Told when the settings are fine and the cluster is found: from here on it is about connectors. */
  readonly onPhase?: (phase: StartPhase) => void
}

/** A worker at work. */
export interface StandaloneWorker {
  /** Of the REST API; null when there is none. */
  readonly url: string | null
  status(): readonly ConnectorStatus[]
  /** How it is doing, under the names that Kafka Connect's metrics have in JMX. */
  metrics(): readonly Metric[]
  /** Stops the tasks, with a last offset commit. Safe to call twice. */
  stop(): Promise<void>
}

/**
 * Starts a Connect worker that is alone, with its connectors. Resolves when they were started; a task that fails
 * later is told and seen in `status`. Rejects with `ConfigError` or `ConnectError`, and nothing runs then.
 */
export async function startStandalone(options: StartStandaloneOptions): Promise<StandaloneWorker> {
  const { ports, workerProperties, rest } = options
  const loggers = new Loggers(ports.clock, options.logLevel)
  const tell = loggers.filter(options.onEvent ?? (() => undefined))
  options.onPhase?.('worker')
  const loaded = await loadPlugins(workerProperties, tell)
  const plugins = new Plugins([...builtinPlugins, ...loaded.plugins, ...(options.plugins ?? [])])
  const resolved = await resolveWorkerProperties(workerProperties, plugins)
  const worker = parseStandaloneConfig(resolved, voiceOf(tell, null))
  // Before anything is open that would keep the process alive.
  checkConverters(worker, plugins)
  const configs = new MemoryConfigStore()
  const statuses = new MemoryStatusStore()
  const address = (await rest?.listen(worker, tell)) ?? null
  const herder = new StandaloneHerder({
    worker,
    plugins,
    configs,
    statuses,
    loggers,
    workerId: address?.workerId ?? silentWorkerId(worker),
    clients: kafkaClients(ports),
    offsets:
      options.offsets ?? new OffsetFile(worker.config.string('offset.storage.file.filename')),
    clock: ports.clock,
    random: ports.random,
    tell,
    traceOf: options.traceOf ?? causesOf,
    isolation: new PluginThreads(loaded.modules),
  })
  const stop = async (): Promise<void> => {
    await rest?.close()
    await herder.stop()
  }
  try {
    await herder.connect()
    options.onPhase?.('connectors')
    await herder.start()
    // Kafka Connect answers from here on too, and says that it is starting.
    rest?.serve(herder)
    for (const properties of options.connectors) {
      await herder.add(properties, options.initialStates?.get(properties.name ?? '') ?? null)
    }
    herder.ready()
  } catch (error) {
    await stop()
    throw error
  }
  let stopping: Promise<void> | null = null
  return {
    url: address?.advertisedUrl ?? null,
    status: () => connectorStatuses(configs, statuses, plugins),
    metrics: () => herder.metrics(),
    stop: () => (stopping ??= stop()),
  }
}

/** Of a worker that nobody can reach. */
function silentWorkerId({ config }: WorkerConfig): string {
  const host = config.nullableString('rest.advertised.host.name') ?? 'localhost'
  return `${host}:${config.nullableNumber('rest.advertised.port') ?? 8083}`
}
