import { Admin, type ClientPorts } from '../../src/client/index.ts'
import type { StorageTopic } from '../config/storage-topics.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import type { WorkerLogger } from '../common/worker-event.ts'
import { FencingWriter } from './config-writer.ts'
import {
  internalClientSettings,
  internalConsumerSettings,
  internalProducerSettings,
} from './internal-clients.ts'
import { ConnectError } from '../api/errors.ts'
import { ensureInternalTopic, internalTopic, type WorkerTopic } from './internal-topic.ts'
import { KafkaConfigStore } from './kafka-config-store.ts'
import { KafkaOffsetStore } from './kafka-offset-store.ts'
import { KafkaStatusStore } from './kafka-status-store.ts'
import { KafkaTopicLog, type OpenTopicLog } from '../../src/client/topic-log/topic-log.ts'
import type { GroupOffsets, OffsetTopic } from './offset-store.ts'

const TOPIC_TIMEOUT_MS = 60_000

/** The stores of a distributed worker, backed by its three internal topics. */
export interface GroupStores {
  readonly configs: KafkaConfigStore
  readonly statuses: KafkaStatusStore
  readonly offsets: KafkaOffsetStore
  readonly group: GroupOffsets
  /** Call this after stopping the stores. */
  close(): Promise<void>
}

/** The last part of the client IDs. */
const PURPOSES: Readonly<Record<StorageTopic, string>> = {
  config: 'configs',
  offset: 'offsets',
  status: 'statuses',
}

/** Does not connect until a store is started. */
export function createGroupStores(
  worker: WorkerConfig,
  ports: ClientPorts,
  log: WorkerLogger,
): GroupStores {
  const { config, properties } = worker
  const { clock } = ports
  const admin = new Admin(internalClientSettings('admin', properties, 'shared-admin'), ports)
  const support = config.string('exactly.once.source.support').toLowerCase()
  const isExactlyOnce = support === 'enabled'
  const onProblem = (message: string): void => log.emit('warning', 'warn', message)
  // With exactly-once support, workers must ignore uncommitted and aborted records.
  const isolation = isExactlyOnce ? 'read_committed' : 'read_uncommitted'
  const logOf = (storage: StorageTopic): OpenTopicLog => {
    const client = PURPOSES[storage]
    const topic = internalTopic(worker, storage)
    return (onRecord) =>
      new KafkaTopicLog({
        topic: topic.name,
        ports,
        admin,
        consumer: internalConsumerSettings(properties, client, isolation),
        producer: internalProducerSettings(properties, client),
        prepare: (isWanted) =>
          ensureInternalTopic(admin, clock, topic, TOPIC_TIMEOUT_MS, isWanted, onProblem),
        skipsOpenTransactionsOnStart: storage === 'offset',
        Failure: ConnectError,
        onRecord,
        onProblem,
      })
  }
  const configTopic = config.string('config.storage.topic')
  return {
    configs: new KafkaConfigStore({
      topic: configTopic,
      openLog: logOf('config'),
      leaderWriter:
        support === 'disabled'
          ? null
          : new FencingWriter(configTopic, leaderSettings(worker), ports),
      clock,
      onIgnored: onProblem,
    }),
    statuses: new KafkaStatusStore({ openLog: logOf('status'), clock, onProblem }),
    offsets: new KafkaOffsetStore(logOf('offset')),
    group: groupOffsets(worker, ports, onProblem),
    close: () => admin.close(),
  }
}

/** Returns the offset storage for a distributed worker's tasks, without connecting. */
export function groupOffsets(
  worker: WorkerConfig,
  ports: ClientPorts,
  onProblem: (message: string) => void,
): GroupOffsets {
  const { config } = worker
  return {
    id: config.string('group.id'),
    offsetsTopic: config.string('offset.storage.topic'),
    isExactlyOnce: config.string('exactly.once.source.support').toLowerCase() === 'enabled',
    openOffsets: (topic) => connectorOffsets(worker, ports, topic, onProblem),
  }
}

/** All leaders of the group share one transactional ID. */
function leaderSettings({ config, properties }: WorkerConfig): Record<string, string> {
  return {
    ...internalProducerSettings(properties, 'configs-leader'),
    'enable.idempotence': 'true',
    'transactional.id': `connect-cluster-${config.string('group.id')}`,
  }
}

/** Creates the store for a connector's own offsets topic, possibly in another cluster (KIP-618). */
function connectorOffsets(
  worker: WorkerConfig,
  ports: ClientPorts,
  { topic, consumer, producer, admin: settings }: OffsetTopic,
  onProblem: (message: string) => void,
): KafkaOffsetStore {
  const admin = new Admin(settings, ports)
  const described: WorkerTopic = {
    ...internalTopic(worker, 'offset'),
    name: topic,
    setting: 'offsets.storage.topic',
  }
  const { 'group.id': _group, ...reader } = consumer
  return new KafkaOffsetStore(
    (onRecord) =>
      new KafkaTopicLog({
        topic,
        ports,
        admin,
        consumer: reader,
        producer,
        prepare: (isWanted) =>
          ensureInternalTopic(admin, ports.clock, described, TOPIC_TIMEOUT_MS, isWanted, onProblem),
        skipsOpenTransactionsOnStart: true,
        Failure: ConnectError,
        onRecord,
        onProblem,
      }),
    () => admin.close(),
  )
}
