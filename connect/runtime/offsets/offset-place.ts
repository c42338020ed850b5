import type { Properties } from '../../api/plugin-types.ts'
import {
  consumerSettings,
  adminSettings,
  offsetProducerSettings,
} from '../../config/client-settings.ts'
import type { ConnectorConfig } from '../../config/connector-config.ts'
import type { WorkerConfig } from '../../config/worker-config.ts'
import type { Voice } from '../../common/worker-event.ts'
import { ConnectorOffsets } from './connector-offsets.ts'
import type { OffsetStore } from '../../store/offset-store.ts'

/** An offsets topic and the settings of those who read and write it. */
export interface OffsetTopic {
  readonly topic: string
  readonly consumer: Properties
  readonly admin: Properties
  /** Null: it is only read. */
  readonly producer: Properties | null
}

/** What tasks of a distributed worker have beyond those of a worker that is alone. */
export interface GroupOffsets {
  /** `group.id` */
  readonly id: string
  /** `offset.storage.topic` */
  readonly offsetsTopic: string
  /** `exactly.once.source.support=enabled` */
  readonly isExactlyOnce: boolean
  /** Makes the topic when it is missing, and a store over it. */
  openOffsets(topic: OffsetTopic): OffsetStore
}

/** Where the offsets of a source connector are. */
export interface OffsetPlace {
  readonly offsets: ConnectorOffsets
  /** The topic that transactions write them to; null in a standalone worker. */
  readonly topic: string | null
  /** Whether the worker's own store has only copies. */
  readonly isOwn: boolean
}

/**
 * The store of a connector's offsets: the worker's, unless it names a topic of its own or writes to another cluster.
 * `isWritten` false: transactions write them, or nobody does.
 */
export function offsetPlace(
  parts: {
    readonly worker: WorkerConfig
    readonly group: GroupOffsets | null
    readonly shared: OffsetStore
  },
  config: ConnectorConfig,
  voice: Voice,
  isWritten: boolean,
): OffsetPlace {
  const { worker, group, shared } = parts
  if (group === null) {
    const offsets = new ConnectorOffsets({ own: null, shared, voice })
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
  return { offsets: new ConnectorOffsets({ own, shared, voice }), topic, isOwn }
}
