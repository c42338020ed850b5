import type { ClientPorts } from '../../src/client/index.ts'
import type { AnyPlugin, Properties } from '../api/plugin-types.ts'
import type { LoadedPlugins } from './plugin-path.ts'
import { parseDistributedConfig } from '../config/worker-config.ts'
import { DistributedHerder } from '../herder/distributed/distributed-herder.ts'
import type { InterWorkerClient } from '../herder/distributed/inter-worker-client.ts'
import type { RestApi } from '../herder/rest-api.ts'
import { Loggers, type LogLevel } from '../common/loggers.ts'
import { prepareWorker } from './prepare-worker.ts'
import { checkConverters } from '../runtime/task-plugins.ts'
import { causesOf, type TraceOf } from '../runtime/errors/failure-trace.ts'
import { kafkaClients } from '../runtime/kafka-clients.ts'
import { createGroupStores } from '../store/group-stores.ts'
import { PluginThreads } from './plugin-threads.ts'
import { createWorkerLogger, type WorkerEvent } from '../common/worker-event.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import { redactEvents, startRedacted } from '../config/connector-secrets.ts'

/** The startup phase: `worker` covers local setup, and `group` the internal topics and joining. */
export type DistributedPhase = 'worker' | 'group'

export interface StartDistributedOptions {
  /** The worker config, as in Kafka's connect-distributed.properties. */
  readonly workerProperties: Properties
  readonly ports: ClientPorts
  /** Serves the REST API, for users and for other workers. */
  readonly rest: RestApi
  /** Sends internal requests to the leader. */
  readonly client: InterWorkerClient
  /** Connectors, converters and transforms in addition to the built-in ones. */
  readonly plugins?: readonly AnyPlugin[]
  /** Plugins that behave as if they came first on `plugin.path`. */
  readonly bundled?: LoadedPlugins
  /** Settings for key and value converters that define `schema.registry.url` and have none. */
  readonly converterDefaults?: Properties
  /** Initial level of the root logger, which filters `onEvent`. Default INFO. */
  readonly logLevel?: LogLevel
  readonly onEvent?: (event: WorkerEvent) => void
  /** Receives the events that are below their logger's level. */
  readonly onSuppressedEvent?: (event: WorkerEvent) => void
  /** Formats failure traces. Default: the error and its causes, without stack frames. */
  readonly traceOf?: TraceOf
  /** Collects the worker's secrets, for a caller that prints errors from plugins itself. */
  readonly redactor?: Redactor
  readonly onPhase?: (phase: DistributedPhase) => void
  /** Called after each rebalance, including the first. */
  readonly onRebalanced?: () => void
}

export interface DistributedWorker {
  readonly herder: DistributedHerder
  /** The advertised REST URL. */
  readonly url: string
  /** Idempotent. Other workers take over after `scheduled.rebalance.max.delay.ms`. */
  stop(): Promise<void>
  /** Call this after ending the worker's ports, to close its other connections and threads too. */
  killPlugins(): void
}

/**
 * Starts a distributed worker, whose group may include Java workers. Resolves once it has joined
 * and serves requests. On failure, stops the worker and rejects with `ConfigError` or
 * `ConnectError`.
 */
export async function startDistributed(
  options: StartDistributedOptions,
): Promise<DistributedWorker> {
  return startRedacted(options, startWorker)
}

async function startWorker(
  options: StartDistributedOptions,
  redactor: Redactor,
): Promise<DistributedWorker> {
  const { ports, rest, client, onPhase } = options
  onPhase?.('worker')
  const loggers = new Loggers(ports.clock, options.logLevel)
  const emit = loggers.filter(
    redactEvents(redactor, options.onEvent),
    redactEvents(redactor, options.onSuppressedEvent),
  )
  const { loaded, plugins, resolved } = await prepareWorker(options, emit, redactor)
  const log = createWorkerLogger(emit, null)
  const { converterDefaults = {} } = options
  redactor.addSettings(converterDefaults)
  const worker = { ...parseDistributedConfig(resolved, log), converterDefaults }
  checkConverters(worker, plugins)
  client.configure?.(worker.properties)
  const { advertisedUrl, workerId } = await rest.listen(worker, emit, redactor)
  const stores = createGroupStores(worker, ports, log)
  const herder = new DistributedHerder({
    worker,
    plugins,
    clients: kafkaClients(ports),
    configs: stores.configs,
    statuses: stores.statuses,
    offsets: stores.offsets,
    group: stores.group,
    loggers,
    clock: ports.clock,
    random: ports.random,
    emit,
    traceOf: options.traceOf ?? causesOf,
    redactor,
    workerId,
    url: advertisedUrl,
    ports,
    client,
    onRebalanced: options.onRebalanced,
    isolation: new PluginThreads(loaded.modules),
  })
  const stop = async (): Promise<void> => {
    // Closing the server waits for queued requests, which only stopping the herder rejects.
    await Promise.all([rest.close(), herder.stop()])
    await stores.close()
  }
  try {
    await herder.connect()
    onPhase?.('group')
    // The health endpoint reports "starting" until the worker has joined.
    rest.serve(herder)
    await herder.start()
  } catch (error) {
    await stop()
    throw error
  }
  let stopping: Promise<void> | null = null
  return {
    herder,
    url: advertisedUrl,
    stop: () => (stopping ??= stop()),
    killPlugins: () => {
      plugins.instances.kill()
      client.close?.()
    },
  }
}
