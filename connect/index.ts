import { createIsolation, createOffsetFile } from '#connect-host'
import type { Properties } from './api/plugin-types.ts'
import type { RestApi } from './herder/rest-api.ts'
import { StandaloneHerder } from './herder/standalone.ts'
import { Loggers } from './common/loggers.ts'
import { connectorStatuses, type ConnectorStatus } from './main/connector-status.ts'
import { prepareWorker, type StartWorkerOptions } from './main/prepare-worker.ts'
import { checkConverters } from './runtime/task-plugins.ts'
import { causesOf } from './runtime/errors/failure-trace.ts'
import { kafkaClients } from './runtime/kafka-clients.ts'
import type { Metric } from './api/metric.ts'
import type { OffsetStore } from './store/offset-store.ts'
import { parseStandaloneConfig, type WorkerConfig } from './config/worker-config.ts'
import type { TargetState } from './common/run-state.ts'
import { ConfigStore } from './store/config-store.ts'
import { StatusStore } from './store/status-store.ts'
import { createWorkerLogger } from './common/worker-event.ts'

export type * from './api/plugin-types.ts'

export { ConnectError, ForwardError, RequestError, RetriableConnectError } from './api/errors.ts'
export type { ConnectorReport, Herder } from './herder/herder.ts'
export type { RestAddress, RestApi } from './herder/rest-api.ts'
export type { InterWorkerClient } from './herder/distributed/inter-worker-client.ts'
export { signatureOf, type RequestSigner } from './herder/distributed/request-signing.ts'
export type { LogLevel } from './common/loggers.ts'
export type { Metric } from './api/metric.ts'
export type { OffsetStore } from './store/offset-store.ts'
export type { SourceOffset } from './store/offset-records.ts'
export type { ConnectorStatus } from './main/connector-status.ts'
export {
  checkDistributed,
  startDistributed,
  type DistributedPhase,
  type DistributedWorker,
} from './main/start-distributed.ts'
import type { Redactor } from '../src/base/redaction.ts'
import { redactEvents, startRedacted } from './config/connector-secrets.ts'
export type { TargetState } from './common/run-state.ts'
export type { WorkerEvent } from './common/worker-event.ts'
export type { SettingDefinition } from './config/config-infos.ts'

/** The startup phase. Kafka's command exits with a different code for a failure in each. */
export type StartPhase = 'worker' | 'connectors'

export interface StartStandaloneOptions extends StartWorkerOptions {
  /** Connector configs, each with a `name` and a `connector.class`. */
  readonly connectors: readonly Properties[]
  /** Initial target states by connector name. Default: STARTED. */
  readonly initialStates?: ReadonlyMap<string, TargetState>
  /** Stores source offsets instead of the file named by `offset.storage.file.filename`. */
  readonly offsets?: OffsetStore
  /** Serves the REST API on `listeners`; see `connect/rest`. Default: no REST API. */
  readonly rest?: RestApi
  /** Called as each phase begins. `connectors` begins once the cluster has been reached. */
  readonly onPhase?: (phase: StartPhase) => void
}

export interface StandaloneWorker {
  /** The advertised REST URL, or null if there is no REST API. */
  readonly url: string | null
  status(): readonly ConnectorStatus[]
  /** Current metrics, under Kafka Connect's JMX names. */
  metrics(): readonly Metric[]
  /** Stops the tasks after a final offset commit. Safe to call twice. */
  stop(): Promise<void>
}

/**
 * Starts a standalone worker and resolves once its connectors have started. Later task failures
 * appear in events and in `status`. On failure, stops the worker and rejects with `ConfigError` or
 * `ConnectError`.
 */
export async function startStandalone(options: StartStandaloneOptions): Promise<StandaloneWorker> {
  return startRedacted(options, startWorker)
}

async function startWorker(
  options: StartStandaloneOptions,
  redactor: Redactor,
): Promise<StandaloneWorker> {
  const { ports, rest } = options
  const loggers = new Loggers(ports.clock, options.logLevel)
  const emit = loggers.filter(redactEvents(redactor, options.onEvent))
  options.onPhase?.('worker')
  const { loaded, plugins, resolved } = await prepareWorker(options, emit, redactor)
  const worker = parseStandaloneConfig(resolved, createWorkerLogger(emit, null))
  // Validate before opening anything that would keep the process alive.
  checkConverters(worker, plugins)
  const configs = new ConfigStore()
  const statuses = new StatusStore()
  const address = (await rest?.listen(worker, emit, redactor)) ?? null
  const herder = new StandaloneHerder({
    worker,
    plugins,
    configs,
    statuses,
    loggers,
    workerId: address?.workerId ?? defaultWorkerId(worker),
    clients: kafkaClients(ports),
    offsets:
      options.offsets ?? createOffsetFile(worker.config.string('offset.storage.file.filename')),
    clock: ports.clock,
    random: ports.random,
    emit,
    traceOf: causesOf,
    redactor,
    isolation: createIsolation(loaded.modules),
  })
  const stop = async (): Promise<void> => {
    await rest?.close()
    await herder.stop()
  }
  try {
    await herder.connect()
    options.onPhase?.('connectors')
    await herder.start()
    // Kafka Connect also serves requests from this point, and reports that it is starting.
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

/** The ID of a worker that has no REST server. */
function defaultWorkerId({ config }: WorkerConfig): string {
  const host = config.nullableString('rest.advertised.host.name') ?? 'localhost'
  return `${host}:${config.nullableNumber('rest.advertised.port') ?? 8083}`
}
