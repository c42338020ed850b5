// Translates the arguments of MirrorMaker 1 into a standalone worker and a MirrorSourceConnector.
import { addPrefix } from '../../../../src/base/with-prefix.ts'
import { ConfigError, messageOf } from '../../../../src/base/errors.ts'
import { didYouMean } from '../../../../src/base/nearest-name.ts'
import { clientConfigDefs, parseClientConfig } from '../../../../src/client/index.ts'
import type { Properties } from '../../../api/plugin-types.ts'
import { IDENTITY_POLICY, PACKAGE } from '../../settings.ts'
import { BYTE_ARRAY_CONVERTERS, isConnectionSetting, pick } from '../flow-configs.ts'
import { checkUnknownClientSetting } from '../../../../src/client/client-config.ts'

export const SOURCE_ALIAS = 'source'
export const TARGET_ALIAS = 'target'

/** MirrorMaker 1 replaced these settings with its own, so they never had an effect. */
const REPLACED = /^((key|value)\.(de)?serializer|enable\.auto\.commit)$/
const NOT_A_MEMBER = 'the consumers are assigned their partitions and do not join the group'
const INEFFECTIVE: Readonly<Record<ClientKind, readonly (readonly [RegExp, string])[]>> = {
  consumer: [
    [
      /^(group\.(instance\.id|protocol|remote\.assignor)|partition\.assignment\.strategy|(session\.timeout|heartbeat\.interval|max\.poll\.interval)\.ms)$/,
      NOT_A_MEMBER,
    ],
    [/^auto\.commit\.interval\.ms$/, 'use --offset.commit.interval.ms'],
    [/^exclude\.internal\.topics$/, 'internal topics are never mirrored'],
  ],
  producer: [
    [/^partitioner\./, 'every record keeps its partition number'],
    [/^transaction(al\.id|\.timeout\.ms)$/, 'records are not written in transactions'],
  ],
}

type ClientKind = 'consumer' | 'producer'

export interface LegacyArguments {
  /** The contents of `--consumer.config`, for the source cluster. */
  readonly consumer: Properties
  /** The contents of `--producer.config`, for the target cluster. */
  readonly producer: Properties
  /** A Java regular expression for the whole topic name. */
  readonly include: string
  readonly streams: number
  readonly commitIntervalMs: number
  readonly abortsOnSendFailure: boolean
}

export interface LegacyConfigs {
  readonly worker: Properties
  readonly connector: Properties
  readonly sourceAdmin: Properties
  readonly targetAdmin: Properties
  readonly groupId: string
  /** Whether partitions without a committed offset start at their end. */
  readonly startsAtEnd: boolean
  readonly warnings: readonly string[]
}

/** Throws `ConfigError` for a missing or invalid setting. */
export function legacyConfigs(given: LegacyArguments): LegacyConfigs {
  const warnings: string[] = []
  const { 'group.id': group = '', ...consumer } = usable('consumer', given.consumer, warnings)
  const producer = usable('producer', given.producer, warnings)
  const groupId = group.trim()
  if (groupId === '') {
    throw new ConfigError('--consumer.config lacks group.id, the group that stores the offsets')
  }
  const [sourceAdmin, targetAdmin] = [adminSettings(consumer), adminSettings(producer)]
  if (sourceAdmin['bootstrap.servers']?.trim() === targetAdmin['bootstrap.servers']?.trim()) {
    throw new ConfigError(
      '--consumer.config and --producer.config have the same bootstrap.servers, so every topic would be mirrored into itself',
    )
  }
  const startsAtEnd = (consumer['auto.offset.reset'] ?? 'latest').trim().toLowerCase() === 'latest'
  const maxAgeMs = clientConfigDefs.consumer.parse(consumer).long('metadata.max.age.ms')
  const worker = {
    ...targetAdmin,
    ...addPrefix('producer.', producer),
    ...BYTE_ARRAY_CONVERTERS,
    'offset.flush.interval.ms': String(given.commitIntervalMs),
    // The setting is required, but the consumer group stores the offsets.
    'offset.storage.file.filename': 'unused',
  }
  const connector = {
    name: 'mirror-maker',
    'connector.class': `${PACKAGE}.MirrorSourceConnector`,
    'source.cluster.alias': SOURCE_ALIAS,
    'target.cluster.alias': TARGET_ALIAS,
    'replication.policy.class': IDENTITY_POLICY,
    'tasks.max': String(given.streams),
    topics: given.include,
    'topics.exclude': '__.*',
    'replication.factor': '-1',
    'refresh.topics.interval.seconds': String(Math.max(1, Math.round(maxAgeMs / 1000))),
    'sync.topic.configs.enabled': 'false',
    'sync.topic.acls.enabled': 'false',
    'emit.offset-syncs.enabled': 'false',
    'heartbeats.replication.enabled': 'false',
    ...(!given.abortsOnSendFailure && { 'errors.tolerance': 'all', 'errors.log.enable': 'true' }),
    ...addPrefix('source.cluster.', sourceAdmin),
    ...addPrefix('target.cluster.', targetAdmin),
    ...addPrefix('source.consumer.', consumer),
    // The end offsets are committed at startup, so only later partitions have no offset.
    ...(startsAtEnd && { 'source.consumer.auto.offset.reset': 'earliest' }),
  }
  return { worker, connector, sourceAdmin, targetAdmin, groupId, startsAtEnd, warnings }
}

/** Validates a client's settings, and drops those that have no effect with a warning. */
function usable(kind: ClientKind, given: Properties, warnings: string[]): Properties {
  const flag = `--${kind}.config`
  if ((given['bootstrap.servers'] ?? '').trim() === '') {
    throw new ConfigError(`${flag} lacks bootstrap.servers`)
  }
  const { keys } = clientConfigDefs[kind]
  const settings = pick(given, (name) => {
    if (REPLACED.test(name)) return false
    const reason = INEFFECTIVE[kind].find(([names]) => names.test(name))?.[1]
    if (reason !== undefined) warnings.push(`${flag}: ${name} has no effect: ${reason}`)
    else if (keys.has(name)) return true
    else warnings.push(`${flag}: unknown setting "${name}"${didYouMean(name, keys.keys())}`)
    return false
  })
  try {
    parseClientConfig(kind, settings)
    for (const name of Object.keys(given))
      if (!keys.has(name)) checkUnknownClientSetting(name, given)
  } catch (error) {
    throw new ConfigError(`${flag}: ${messageOf(error)}`)
  }
  return settings
}

function adminSettings(client: Properties): Properties {
  return pick(client, isConnectionSetting)
}
