import { ConfigDef } from '../../src/base/config-def.ts'
import { ConfigError, hasErrorCode } from '../../src/base/errors.ts'
import type { Admin } from '../../src/client/index.ts'
import {
  ensureCompactedTopic,
  findWrongCleanupPolicy,
  type CompactedTopic,
} from '../../src/client/topic-log/compacted-topic.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'
import type { Properties } from '../api/plugin-types.ts'
import { storageTopicConfigs, type StorageTopic } from '../config/storage-topics.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import { DISTRIBUTED_CONFIG } from '../config/worker-settings.ts'

const AUTOMATIC_CREATION = 'internal.topics.automatic.creation.enable'
const CONTENTS: Readonly<Record<StorageTopic, string>> = {
  config: 'connector configurations',
  offset: 'source connector offsets',
  status: 'connector and task statuses',
}

export interface WorkerTopic extends CompactedTopic {
  /** The worker setting that names the topic. */
  readonly setting: string
  /** The topic's contents for error messages, such as `connector configurations`. */
  readonly contents: string
  /** Whether a worker creates the topic if it is missing (KIP-1209). */
  readonly isCreatedAutomatically: boolean
}

export function internalTopic(
  { config, properties }: WorkerConfig,
  storage: StorageTopic,
): WorkerTopic {
  return {
    name: config.string(`${storage}.storage.topic`),
    setting: `${storage}.storage.topic`,
    contents: CONTENTS[storage],
    isCreatedAutomatically: config.boolean(AUTOMATIC_CREATION),
    partitions: storage === 'config' ? 1 : config.int(`${storage}.storage.partitions`),
    replicationFactor: config.int(`${storage}.storage.replication.factor`),
    replicationSetting: `${storage}.storage.replication.factor`,
    configs: storageTopicConfigs(properties, storage),
  }
}

/** Reads only the settings of a worker's internal topics. Throws `ConfigError`. */
export function parseInternalTopics(properties: Properties): readonly WorkerTopic[] {
  const keys = [...DISTRIBUTED_CONFIG.keys.values()]
  return (['offset', 'config', 'status'] as const).map((storage) => {
    const own = keys.filter(
      ({ name }) => name.startsWith(`${storage}.storage.`) || name === AUTOMATIC_CREATION,
    )
    const config = new ConfigDef(own, 'worker').parse(properties)
    const topic = internalTopic({ config, properties }, storage)
    if (topic.name !== '') return topic

    throw new ConfigError(
      `Must specify non-empty value for required internal topic config: '${topic.setting}'.`,
    )
  })
}

/**
 * Creates a compacted topic unless it exists. An existing topic that is not compacted would
 * eventually lose state, so it causes a `ConfigError`, as does a missing topic that must not be
 * created. Transient failures are retried for up to `timeoutMs`, while `isWanted` returns true.
 */
export async function ensureInternalTopic(
  admin: Admin,
  clock: Clock,
  topic: WorkerTopic,
  timeoutMs: number,
  isWanted: () => boolean = () => true,
  onRetry: (message: string) => void = () => undefined,
): Promise<void> {
  const { name, setting, contents } = topic
  const options = { timeoutMs, isWanted, onRetry, Failure: ConnectError }
  if (!topic.isCreatedAutomatically) await requireTopic(admin, topic)
  else if (!(await ensureCompactedTopic(admin, clock, topic, options))) return

  const policy = await findWrongCleanupPolicy(admin, name)
  if (policy === null) return
  throw new ConfigError(
    `Topic '${name}' supplied via the '${setting}' property is required to have 'cleanup.policy=compact' to guarantee consistency and durability of ${contents}, but found the topic currently has 'cleanup.policy=${policy}'. Continuing would likely result in eventually losing ${contents} and problems restarting this Connect cluster in the future. Change the '${setting}' property in the Connect worker configurations to use a topic with 'cleanup.policy=compact'.`,
    { setting },
  )
}

async function requireTopic(admin: Admin, { name, setting }: WorkerTopic): Promise<void> {
  try {
    await admin.describeTopics([name])
  } catch (error) {
    if (!hasErrorCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) throw error
    throw new ConfigError(
      `Topic '${name}' specified via the '${setting}' property is missing. The config '${AUTOMATIC_CREATION}' is set to 'false', so automatic creation of internal topics is disabled. Either enable automatic creation or create the topics manually.`,
      { setting },
    )
  }
}
