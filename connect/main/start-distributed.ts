import type { ClientPorts } from '../../src/client/index.ts'
import type { Plugin, Properties } from '../api/plugin-types.ts'
import { loadPlugins } from './plugin-path.ts'
import { parseDistributedConfig } from '../config/worker-config.ts'
import { DistributedHerder } from '../herder/distributed/distributed-herder.ts'
import type { InterWorkerClient } from '../herder/distributed/inter-worker-client.ts'
import type { RestApi } from '../herder/rest-api.ts'
import { Loggers, type LogLevel } from '../common/loggers.ts'
import { builtinPlugins } from './builtin-plugins.ts'
import { Plugins } from '../plugins/plugins.ts'
import { resolveWorkerProperties } from '../plugins/config-resolver.ts'
import { checkConverters } from '../runtime/connector-parts.ts'
import { causesOf, type TraceOf } from '../runtime/errors/failure-trace.ts'
import { kafkaClients } from '../runtime/kafka-clients.ts'
import { createGroupStores } from '../store/group-stores.ts'
import { PluginThreads } from './plugin-threads.ts'
import { voiceOf, type WorkerEvent } from '../common/worker-event.ts'

/** How far a worker came before it could not be started: first alone, then with the topics and members of its group. */
export type DistributedPhase = 'worker' | 'group'

export interface StartDistributedOptions {
  /** As in Kafka's connect-distributed.properties. */
  readonly workerProperties: Properties
  readonly ports: ClientPorts
  /** Serves the REST API, by which workers are told what to run and speak to each other. */
  readonly rest: RestApi
  /** Speaks to the REST API of other workers. */
  readonly client: InterWorkerClient
  /** Connectors, converters and transforms besides the built-in ones. */
  readonly plugins?: readonly Plugin[]
  /** Initial level of the root logger, which filters `onEvent`. Default INFO. */
  readonly logLevel?: LogLevel
  readonly onEvent?: (event: WorkerEvent) => void
  /** Receives the events that are below their logger's level. */
  readonly onSuppressedEvent?: (event: WorkerEvent) => void
  /** Default: the error and its causes, without places in the code. */
  readonly traceOf?: TraceOf
  readonly onPhase?: (phase: DistributedPhase) => void
}

/** A worker of a group at work. */
export interface DistributedWorker {
  readonly herder: DistributedHerder
  /** Of the REST API. */
  readonly url: string
  /** Leaves the group in order; others take over after `scheduled.rebalance.max.delay.ms`. Safe to call twice. */
  stop(): Promise<void>
}

/**
 * Starts a Connect worker that shares its work with the others of its `group.id`, Java workers too. Resolves when it is
 * a member and answers. Rejects with `ConfigError` or `ConnectError`, and nothing runs then.
 */
export async function startDistributed(
  options: StartDistributedOptions,
): Promise<DistributedWorker> {
  const { ports, rest, client, workerProperties, onPhase } = options
  onPhase?.('worker')
  const loggers = new Loggers(ports.clock, options.logLevel)
  const tell = loggers.filter(options.onEvent ?? (() => undefined), options.onSuppressedEvent)
  const loaded = await loadPlugins(workerProperties, tell)
  const plugins = new Plugins([...builtinPlugins, ...loaded.plugins, ...(options.plugins ?? [])])
  const resolved = await resolveWorkerProperties(workerProperties, plugins)
  const worker = parseDistributedConfig(resolved, voiceOf(tell, null))
  checkConverters(worker, plugins)
  const { advertisedUrl, workerId } = await rest.listen(worker, tell)
  const stores = createGroupStores(worker, ports, voiceOf(tell, null))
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
    tell,
    traceOf: options.traceOf ?? causesOf,
    workerId,
    url: advertisedUrl,
    ports,
    client,
    isolation: new PluginThreads(loaded.modules),
  })
  const stop = async (): Promise<void> => {
    // Requests that wait for the herder are answered by its end.
    await Promise.all([rest.close(), herder.stop()])
    await stores.close()
  }
  try {
    await herder.connect()
    onPhase?.('group')
    // It says that it is starting until it is a member.
    rest.serve(herder)
    await herder.start()
  } catch (error) {
    await stop()
    throw error
  }
  let stopping: Promise<void> | null = null
  return { herder, url: advertisedUrl, stop: () => (stopping ??= stop()) }
}
