import { hasErrorCode } from '../../../src/base/errors.ts'
import type {
  SinkConnectorPlugin,
  SourceConnectorPlugin,
  SourceMap,
} from '../../api/plugin-types.ts'
import {
  adminSettings,
  consumerSettings,
  sourceProducerSettings,
} from '../../config/client-settings.ts'
import type { ConnectorConfig } from '../../config/connector-config.ts'
import { ConnectError, DataError } from '../../api/errors.ts'
import type { ConnectorOffset, SourceOffset } from '../../store/offset-records.ts'
import { createWorkerLogger } from '../../common/worker-event.ts'
import type { ConnectAdmin } from '../kafka-clients.ts'
import { unstartedConnector } from '../plugin-isolation.ts'
import { CONNECTOR_CALL_TIMEOUT_MS } from '../running-connector.ts'
import { parseSinkOffsets, sinkOffset, type RequestedOffset } from '../sink/sink-offset-format.ts'
import { transactionalIdOf } from '../source/source-factory.ts'
import type { TaskFactoryOptions } from '../task-setup.ts'
import { withTimeout, settlesWithin } from '../waiting.ts'
import { selectOffsetStorage, type OffsetStorage } from './offset-storage.ts'

const CLOSE_MS = 5000

/** Implements the REST offset endpoints (KIP-875) and zombie fencing (KIP-618). */
export class OffsetRequests {
  readonly #options: TaskFactoryOptions

  constructor(options: TaskFactoryOptions) {
    this.#options = options
  }

  /** Rejects with `ConnectError`. */
  async read(config: ConnectorConfig): Promise<readonly ConnectorOffset[]> {
    const { name, plugin } = config
    if (plugin.kind === 'sink') {
      const description = `Failed to retrieve consumer group offsets for sink connector ${name}`
      return await this.#withAdmin(config, description, async (admin) => {
        const offsets = await admin.groups.offsets(this.#groupOf(config))
        return [...offsets.values()].map(sinkOffset)
      })
    }
    return await this.#withStorage(config, false, ({ offsets }) => {
      const read = offsets.partitions(name).map((partition) => ({
        partition,
        offset: offsets.read(name, partition),
      }))
      return Promise.resolve(read.filter(({ offset }) => offset !== null))
    })
  }

  /** Rejects with `RequestError` or `ConnectError`. */
  async alter(
    config: ConnectorConfig,
    offsets: readonly ConnectorOffset[] | null,
  ): Promise<string> {
    const { plugin, name } = config
    const done = offsets === null ? 'reset' : 'altered'
    const isSupported =
      plugin.kind === 'sink'
        ? await this.#alterSink(config, plugin, offsets && parseSinkOffsets(offsets), name)
        : await this.#alterSource(config, plugin, offsets)
    return isSupported
      ? `The offsets for this connector have been ${done} successfully`
      : `The Connect framework-managed offsets for this connector have been ${done} successfully. However, if this connector manages offsets externally, they will need to be manually ${done} in the system that the connector uses.`
  }

  /** Fences the producers of tasks 0 to `taskCount - 1`. Rejects with `ConnectError`. */
  async fence(config: ConnectorConfig, taskCount: number): Promise<void> {
    const { group = null } = this.#options
    const description = `Failed to fence producers of connector ${config.name}`
    await this.#withAdmin(config, description, async (admin) => {
      const ids = Array.from({ length: taskCount }, (_each, task) =>
        transactionalIdOf(group, config.name, task),
      )
      await Promise.all(ids.map((id) => admin.transactions.forceTerminate(id)))
    })
  }

  /** Removes a terminated sink task's consumer from its group. Never rejects. */
  async removeMember(config: ConnectorConfig, member: string): Promise<void> {
    const description = `Failed to remove the consumer of a terminated task from the group of ${config.name}`
    const remove = this.#withAdmin(config, description, (admin) =>
      admin.groups.removeMember(this.#groupOf(config), member, 'the task thread was terminated'),
    )
    // If this fails, the group waits for the member's session timeout.
    await settlesWithin(this.#options.clock, CLOSE_MS, remove)
  }

  async #alterSource(
    config: ConnectorConfig,
    plugin: SourceConnectorPlugin,
    requested: readonly ConnectorOffset[] | null,
  ): Promise<boolean> {
    const { name: connector, properties } = config
    const isExactlyOnce = this.#options.group?.isExactlyOnce ?? false
    return await this.#withStorage(config, !isExactlyOnce, async (storage) => {
      const all = storage.offsets.partitions(connector)
      const wanted = requested ?? all.map((partition) => ({ partition, offset: null }))
      for (const { partition, offset } of wanted) {
        checkFlat(partition)
        checkFlat(offset)
      }
      const instance = unstartedConnector(this.#options, plugin, properties)
      const altered = instance.alterOffsets?.(properties, wanted) ?? false
      const isSupported = await this.#awaitAlterOffsets(altered, 'source', connector)
      const offsets = wanted
        // Kafka Connect accepts a null partition, for which nothing is stored.
        .filter(({ partition }) => (partition as SourceMap | null) !== null)
        .map(({ partition, offset }) => ({ connector, partition, offset }))
      if (offsets.length === 0) return isSupported
      if (isExactlyOnce) await this.#commit(config, storage, offsets)
      else await storage.offsets.write(offsets)
      return isSupported
    })
  }

  /** Uses task 0's transactional ID, so that a zombie of that task cannot overwrite the offsets. */
  async #commit(
    config: ConnectorConfig,
    { topic, isOwn, offsets: store }: OffsetStorage,
    offsets: readonly SourceOffset[],
  ): Promise<void> {
    const { worker, clients, group = null, offsets: shared } = this.#options
    if (topic === null) throw new ConnectError('A standalone worker has no offsets topic')
    if (isOwn) await shared.write(offsets.filter(({ offset }) => offset === null))
    const id = transactionalIdOf(group, config.name, 0)
    const producer = clients.producer(sourceProducerSettings(worker, config, 0, id))
    try {
      await producer.initTransactions()
      producer.beginTransaction()
      const sent = store.records(offsets).map(
        (record) =>
          new Promise<void>((resolve, reject) => {
            producer.produce({ topic, ...record }, (error) => {
              if (error === null) resolve()
              else reject(error)
            })
          }),
      )
      await Promise.all([...sent, producer.commitTransaction()])
    } finally {
      await producer.close({ timeoutMs: CLOSE_MS })
    }
  }

  async #alterSink(
    config: ConnectorConfig,
    plugin: SinkConnectorPlugin,
    requested: readonly RequestedOffset[] | null,
    name: string,
  ): Promise<boolean> {
    const group = this.#groupOf(config)
    const description = `Failed to modify offsets for sink connector ${name}`
    if (requested?.some(({ offset }) => offset !== null && offset < 0)) {
      createWorkerLogger(this.#options.emit, name).emit(
        'warning',
        'error',
        `${description}: Invalid negative offset`,
      )
      throw new ConnectError(description)
    }
    return await this.#withAdmin(config, description, async (admin) => {
      const wanted = requested ?? (await committedIn(admin, group, name))
      const instance = unstartedConnector(this.#options, plugin, config.properties)
      const altered = instance.alterOffsets?.(config.properties, wanted) ?? false
      const isSupported = await this.#awaitAlterOffsets(altered, 'sink', name)
      await (requested === null ? reset(admin, group, name) : alter(admin, group, name, requested))
      return isSupported
    })
  }

  #awaitAlterOffsets(
    result: boolean | Promise<boolean>,
    kind: string,
    name: string,
  ): Promise<boolean> {
    const description = `the 'alterOffsets' method for ${kind} connector ${name}`
    return withTimeout(
      this.#options.clock,
      CONNECTOR_CALL_TIMEOUT_MS,
      Promise.resolve(result),
      description,
    )
  }

  #groupOf(config: ConnectorConfig): string {
    return consumerSettings(this.#options.worker, config, null)['group.id'] ?? ''
  }

  async #withAdmin<T>(
    config: ConnectorConfig,
    description: string,
    use: (admin: ConnectAdmin) => Promise<T>,
  ): Promise<T> {
    const { clients, worker, clock } = this.#options
    const clientId = `connector-worker-adminclient-${config.name}`
    const admin = clients.admin(adminSettings(worker, config, clientId))
    try {
      return await withTimeout(clock, CONNECTOR_CALL_TIMEOUT_MS, use(admin), description)
    } catch (error) {
      throw wrapped(error, description)
    } finally {
      await admin.close()
    }
  }

  async #withStorage<T>(
    config: ConnectorConfig,
    isWritten: boolean,
    use: (storage: OffsetStorage) => Promise<T>,
  ): Promise<T> {
    const { worker, group = null, offsets: shared, emit, clock } = this.#options
    const { name } = config
    const storage = selectOffsetStorage(
      { worker, group, shared },
      config,
      createWorkerLogger(emit, name),
      isWritten,
    )
    const description = `the offsets of source connector ${name}`
    const run = async (): Promise<T> => {
      await storage.offsets.refresh()
      return await use(storage)
    }
    try {
      return await withTimeout(clock, CONNECTOR_CALL_TIMEOUT_MS, run(), description)
    } catch (error) {
      const verb = isWritten ? 'modify' : 'retrieve'
      throw wrapped(error, `Failed to ${verb} offsets for source connector ${name}`)
    } finally {
      await storage.offsets.close()
    }
  }
}

async function committedIn(
  admin: ConnectAdmin,
  group: string,
  name: string,
): Promise<readonly RequestedOffset[]> {
  try {
    const offsets = await admin.groups.offsets(group)
    return [...offsets.values()].map(({ topic, partition }) => ({ topic, partition, offset: null }))
  } catch (error) {
    const text = `Failed to list offsets prior to resetting offsets for sink connector ${name}`
    throw new ConnectError(text, { cause: error })
  }
}

async function alter(
  admin: ConnectAdmin,
  group: string,
  name: string,
  wanted: readonly RequestedOffset[],
): Promise<void> {
  const updates = wanted.flatMap(({ topic, partition, offset }) =>
    offset === null ? [] : [{ topic, partition, offset }],
  )
  const deletions = wanted.filter(({ offset }) => offset === null)
  try {
    if (updates.length > 0) await admin.groups.alterOffsets(group, updates)
    if (deletions.length > 0) await admin.groups.deleteOffsets(group, deletions)
  } catch (error) {
    const isBusy = hasErrorCode(error, 'UNKNOWN_MEMBER_ID', 'GROUP_SUBSCRIBED_TO_TOPIC')
    const text = `Failed to alter consumer group offsets for connector ${name}`
    throw new ConnectError(isBusy ? stillRunning(text, 'alter') : text, { cause: error })
  }
}

async function reset(admin: ConnectAdmin, group: string, name: string): Promise<void> {
  try {
    await admin.groups.delete(group)
  } catch (error) {
    if (hasErrorCode(error, 'GROUP_ID_NOT_FOUND')) return
    const isBusy = hasErrorCode(error, 'NON_EMPTY_GROUP')
    const text = isBusy
      ? stillRunning(`Failed to reset consumer group offsets for connector ${name}`, 'reset')
      : `Failed to reset consumer group offsets for sink connector ${name}`
    throw new ConnectError(text, { cause: error })
  }
}

/** Matches Kafka's message, which scripts depend on. */
function stillRunning(text: string, verb: string): string {
  return `${text} either because its tasks haven't stopped completely yet or the connector was resumed before the request to ${verb} its offsets could be successfully completed. If the connector is in a stopped state, this operation can be safely retried. If it doesn't eventually succeed, the Connect cluster may need to be restarted to get rid of the zombie sink tasks.`
}

/** Rejects nested values, which REST requests can contain but offsets cannot. */
function checkFlat(map: SourceMap | null): void {
  for (const [name, value] of Object.entries(map ?? {}) as readonly [string, unknown][]) {
    if (typeof value !== 'object' || value === null) continue
    const type = Array.isArray(value) ? 'ARRAY' : 'MAP'
    throw new DataError(
      `Offsets may only contain primitive types as values, but field ${name} contains ${type}`,
    )
  }
}

function wrapped(error: unknown, text: string): Error {
  const isOurs =
    error instanceof Error && ['CONNECT', 'CONNECT_DATA', 'CONNECT_REQUEST'].includes(codeOf(error))
  return isOurs ? error : new ConnectError(text, { cause: error })
}

function codeOf(error: Error): string {
  return 'code' in error ? String(error.code) : ''
}
