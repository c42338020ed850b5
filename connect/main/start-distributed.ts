import { createIsolation } from '#connect-host'
import type { Properties } from '../api/plugin-types.ts'
import { parseDistributedConfig, type WorkerConfig } from '../config/worker-config.ts'
import { DistributedHerder } from '../herder/distributed/distributed-herder.ts'
import type { InterWorkerClient } from '../herder/distributed/inter-worker-client.ts'
import type { RestApi } from '../herder/rest-api.ts'
import { Loggers } from '../common/loggers.ts'
import { prepareWorker, type StartWorkerOptions } from './prepare-worker.ts'
import { checkConverters } from '../runtime/task-plugins.ts'
import { causesOf } from '../runtime/errors/failure-trace.ts'
import { kafkaClients } from '../runtime/kafka-clients.ts'
import { createGroupStores } from '../store/group-stores.ts'
import { sleep } from '../runtime/waiting.ts'
import { OutageWatch } from './outage-watch.ts'
import { createWorkerLogger, type WorkerEvent, type WorkerLogger } from '../common/worker-event.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import { redactEvents, startRedacted } from '../config/connector-secrets.ts'

/** Limits the last status writes, the LeaveGroup request and the closing of the clients together. */
const LEAVE_MS = 5000

/** The startup phase: `worker` covers local setup, and `group` the internal topics and joining. */
export type DistributedPhase = 'worker' | 'group'

export interface StartDistributedOptions extends StartWorkerOptions {
  /** Serves the REST API, for users and for other workers. */
  readonly rest: RestApi
  /** Sends internal requests to the leader. */
  readonly client: InterWorkerClient
  /** Settings for key and value converters that define `schema.registry.url` and have none. */
  readonly converterDefaults?: Properties
  /** See `WorkerConfig`. */
  readonly classicConsumerDefaults?: Properties
  /** Receives the events that are below their logger's level. */
  readonly onSuppressedEvent?: (event: WorkerEvent) => void
  /** Whether the tasks write only to Kafka, so that `stop` need not wait for them in an outage. */
  readonly writesOnlyToKafka?: boolean
  readonly onPhase?: (phase: DistributedPhase) => void
  /** Called after each rebalance, including the first. */
  readonly onRebalanced?: () => void
}

export interface DistributedWorker {
  readonly herder: DistributedHerder
  /** The advertised REST URL. */
  readonly url: string
  /**
   * Idempotent. Other workers take over after `scheduled.rebalance.max.delay.ms`. If the cluster is
   * down or does not respond, this warns and resolves while the clients are still closing.
   */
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

/**
 * Rejects with the `ConfigError` of a start, without listening or connecting. It does not load
 * `plugin.path`, so it checks the converters only of a worker that has none.
 */
export async function checkDistributed(
  options: StartWorkerOptions,
  rest: { check(worker: WorkerConfig): void },
): Promise<void> {
  return startRedacted(options, async ({ ports, bundled }, redactor) => {
    const { 'plugin.path': path, ...workerProperties } = options.workerProperties
    const emit = (): void => undefined
    const log = createWorkerLogger(emit, null)

    const { plugins, resolved } = await prepareWorker({ workerProperties, bundled }, emit, redactor)
    const worker = parseDistributedConfig(resolved, log)
    if (path === undefined) checkConverters(worker, plugins)
    rest.check(worker)
    await createGroupStores(worker, ports, log).close()
  })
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
  const { converterDefaults = {}, classicConsumerDefaults } = options
  redactor.addSettings(converterDefaults)
  const worker = {
    ...parseDistributedConfig(resolved, log),
    converterDefaults,
    classicConsumerDefaults,
  }
  checkConverters(worker, plugins)
  client.configure?.(worker.properties)
  const { advertisedUrl, workerId } = await rest.listen(worker, emit, redactor)
  const outage = new OutageWatch(ports)
  const stores = createGroupStores(worker, outage.ports, log)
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
    traceOf: causesOf,
    redactor,
    workerId,
    url: advertisedUrl,
    ports,
    client,
    onRebalanced: options.onRebalanced,
    isolation: createIsolation(loaded.modules),
  })
  const stop = async (onWorkStopped?: () => void): Promise<void> => {
    // Closing the server waits for queued requests, which only stopping the herder rejects.
    await Promise.all([rest.close(), herder.stop(onWorkStopped)])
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
    stop: () => (stopping ??= stopInTime(stop, outage, log, options)),
    killPlugins: () => {
      plugins.instances.kill()
      client.close?.()
    },
  }
}

/** Without a cluster, each step of a shutdown would wait for its own timeout. */
async function stopInTime(
  stop: (onWorkStopped: () => void) => Promise<void>,
  outage: OutageWatch,
  log: WorkerLogger,
  { ports, writesOnlyToKafka = false }: StartDistributedOptions,
): Promise<void> {
  const ended = new AbortController()
  const work = Promise.withResolvers<void>()
  const mayGiveUp = writesOnlyToKafka ? Promise.resolve() : work.promise
  const problem = await Promise.race([
    stop(work.resolve).then(() => null),
    mayGiveUp.then(() => outage.untilDown(ended.signal)).then(() => 'no broker is reachable'),
    work.promise
      .then(() => sleep(ports.clock.steady, LEAVE_MS, ended.signal))
      .then(() => `it timed out after ${LEAVE_MS} ms`),
  ]).finally(() => ended.abort())
  if (problem === null) return
  const text = `The shutdown is incomplete, because ${problem}. Tasks will resume from their last committed offsets`
  log.emit('warning', 'warn', text)
}
