import {
  consumerSettings,
  adminSettings,
  offsetProducerSettings,
} from '../../config/client-settings.ts'
import type { ConnectorConfig } from '../../config/connector-config.ts'
import type { WorkerConfig } from '../../config/worker-config.ts'
import type { WorkerLogger } from '../../common/worker-event.ts'
import { ConnectorOffsets } from './connector-offsets.ts'
import type { GroupOffsets, OffsetStore } from '../../store/offset-store.ts'

export interface OffsetStorage {
  readonly offsets: ConnectorOffsets
  /** The topic to which transactions write offsets, or null in standalone mode. */
  readonly topic: string | null
  /** Whether the connector has its own store, so that the global store holds only copies. */
  readonly isOwn: boolean
}

/**
 * Selects a connector's offset store. It is the worker's unless the connector sets its own topic
 * or, with exactly-once support, uses another cluster. `isWritten` is false if the store is only
 * read, or is written only through transactions.
 */
export function selectOffsetStorage(
  context: {
    readonly worker: WorkerConfig
    readonly group: GroupOffsets | null
    readonly shared: OffsetStore
  },
  config: ConnectorConfig,
  log: WorkerLogger,
  isWritten: boolean,
): OffsetStorage {
  const { worker, group, shared } = context
  if (group === null) {
    const offsets = new ConnectorOffsets({ own: null, shared, log })
    return { offsets, topic: null, isOwn: false }
  }
  const topic = config.config.nullableString('offsets.storage.topic') ?? group.offsetsTopic
  const producer = offsetProducerSettings(worker, config)
  const servers = worker.config.list('bootstrap.servers').join(',')
  const isElsewhere = group.isExactlyOnce && producer['bootstrap.servers'] !== servers
  const isOwn = topic !== group.offsetsTopic || isElsewhere
  const isolation = group.isExactlyOnce ? 'read_committed' : null
  const consumer = {
    'isolation.level': 'read_committed',
    ...consumerSettings(worker, config, null),
    ...(isolation !== null && { 'isolation.level': isolation }),
  }
  const admin = adminSettings(worker, config, `connector-adminclient-${config.name}`)
  const own = isOwn
    ? group.openOffsets({ topic, consumer, admin, producer: isWritten ? producer : null })
    : null
  return { offsets: new ConnectorOffsets({ own, shared, log }), topic, isOwn }
}
