import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { releaseOf } from '../release/release.ts'

const MINUTE_MS = 60_000
/** Kafka can also load custom assignors by class name; Kafkette cannot. */
const CONSUMER_ASSIGNORS: readonly string[] = ['uniform', 'range']

export interface GroupConfig {
  /** group.min.session.timeout.ms */
  readonly minSessionTimeoutMs: number
  /** group.max.session.timeout.ms */
  readonly maxSessionTimeoutMs: number
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number
  /** Whether a member must send SyncGroup within the rebalance timeout. */
  readonly hasSyncDeadline: boolean
  /** See the release rules of these names. */
  readonly settlesEmptyGroups: boolean
  readonly readmitsStaticMembers: boolean
  /** group.max.size: members of one group */
  readonly maxSize: number
  /** group.consumer.max.size: members of one group of the consumer protocol */
  readonly consumerMaxSize: number
  /** group.consumer.assignors; the first is the default. */
  readonly consumerAssignors: readonly string[]
  /** group.consumer.migration.policy */
  readonly consumerMigrationPolicy: MigrationPolicy
  /** group.consumer.regex.refresh.interval.ms */
  readonly consumerRegexRefreshIntervalMs: number
  /** group.share.max.size */
  readonly shareMaxSize: number
  /** group.share.initialize.retry.interval.ms */
  readonly shareInitializeRetryMs: number
  /** group.streams.max.size */
  readonly streamsMaxSize: number
  /** offset.metadata.max.bytes */
  readonly offsetMetadataMaxBytes: number
  /** offsets.retention.minutes */
  readonly offsetsRetentionMs: number
  /** offsets.retention.check.interval.ms */
  readonly offsetsRetentionCheckIntervalMs: number
  /** offsets.commit.timeout.ms */
  readonly offsetsCommitTimeoutMs: number
  /** offsets.load.buffer.size */
  readonly offsetsLoadBufferBytes: number
  /** False selects the error codes of the coordinator that Kafka 4 removed. */
  readonly isNewCoordinator: boolean
}

export type MigrationPolicy = 'disabled' | 'upgrade' | 'downgrade' | 'bidirectional'

export const DEFAULT_GROUP_CONFIG: GroupConfig = {
  minSessionTimeoutMs: 6_000,
  maxSessionTimeoutMs: 1_800_000,
  initialRebalanceDelayMs: 3_000,
  hasSyncDeadline: true,
  settlesEmptyGroups: true,
  readmitsStaticMembers: true,
  maxSize: 2_147_483_647,
  consumerMaxSize: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  consumerMigrationPolicy: 'bidirectional',
  consumerRegexRefreshIntervalMs: 600_000,
  shareMaxSize: 200,
  shareInitializeRetryMs: 30_000,
  streamsMaxSize: 2_147_483_647,
  offsetMetadataMaxBytes: 4_096,
  offsetsRetentionMs: 10_080 * MINUTE_MS,
  offsetsRetentionCheckIntervalMs: 600_000,
  offsetsCommitTimeoutMs: 5_000,
  offsetsLoadBufferBytes: 5_242_880,
  isNewCoordinator: true,
}

/** Returns a group's effective value of a group config, such as `consumer.session.timeout.ms`. */
export type GroupSetting = (groupId: string, name: string) => number

/** Throws `ConfigError` if the settings are inconsistent. */
export function groupConfigFrom(config: Config): GroupConfig {
  for (const kind of ['consumer', 'share', 'streams']) checkBounds(config, kind)
  const [standbys, limit] = [
    'group.streams.num.standby.replicas',
    'group.streams.max.standby.replicas',
  ]
  if (config.int(standbys) > config.int(limit)) {
    throw new ConfigError(`${standbys} must be less than or equal to ${limit}`)
  }
  const consumerAssignors = config.list('group.consumer.assignors').map(assignorNameOf)
  const unknown = consumerAssignors.find((name) => !CONSUMER_ASSIGNORS.includes(name))
  if (unknown !== undefined) {
    const known = CONSUMER_ASSIGNORS.join(' and ')
    throw new ConfigError(
      `group.consumer.assignors: unknown assignor "${unknown}"; the supported assignors are ${known}`,
    )
  }
  return {
    minSessionTimeoutMs: config.int('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: config.int('group.max.session.timeout.ms'),
    initialRebalanceDelayMs: config.int('group.initial.rebalance.delay.ms'),
    hasSyncDeadline: releaseOf(config).rules.hasSyncDeadline,
    settlesEmptyGroups: releaseOf(config).rules.settlesEmptyGroups,
    readmitsStaticMembers: releaseOf(config).rules.readmitsStaticMembers,
    maxSize: config.int('group.max.size'),
    consumerMaxSize: config.int('group.consumer.max.size'),
    consumerAssignors,
    consumerMigrationPolicy: migrationPolicyOf(config.string('group.consumer.migration.policy')),
    consumerRegexRefreshIntervalMs: config.int('group.consumer.regex.refresh.interval.ms'),
    shareMaxSize: config.int('group.share.max.size'),
    shareInitializeRetryMs: config.int('group.share.initialize.retry.interval.ms'),
    streamsMaxSize: config.int('group.streams.max.size'),
    offsetMetadataMaxBytes: config.int('offset.metadata.max.bytes'),
    offsetsRetentionMs: config.int('offsets.retention.minutes') * MINUTE_MS,
    offsetsRetentionCheckIntervalMs: config.long('offsets.retention.check.interval.ms'),
    offsetsCommitTimeoutMs: config.int('offsets.commit.timeout.ms'),
    offsetsLoadBufferBytes: config.int('offsets.load.buffer.size'),
    isNewCoordinator:
      releaseOf(config).rules.usesNewGroupCoordinator ||
      config
        .list('group.coordinator.rebalance.protocols')
        .some((name) => name.toLowerCase() === 'consumer'),
  }
}

/** Checks that the broker's defaults are within the bounds that it sets for group overrides. */
function checkBounds(config: Config, kind: string): void {
  const name = (rest: string): string => `group.${kind}.${rest}`
  const atLeast = (high: string, low: string): void => {
    if (config.int(high) >= config.int(low)) return
    throw new ConfigError(`${high} must be greater than or equal to ${low}`)
  }
  for (const setting of ['heartbeat.interval.ms', 'session.timeout.ms', 'assignment.interval.ms']) {
    const [own, low, high] = [setting, `min.${setting}`, `max.${setting}`].map(name)
    if (own === undefined || low === undefined || high === undefined) continue
    atLeast(high, low)
    atLeast(own, low)
    atLeast(high, own)
  }
  const [heartbeat, session] = [name('heartbeat.interval.ms'), name('session.timeout.ms')]
  if (config.int(heartbeat) < config.int(session)) return
  throw new ConfigError(`${heartbeat} must be less than ${session}`)
}

/** The value is case-insensitive and has already been validated. */
function migrationPolicyOf(value: string): MigrationPolicy {
  const name = value.toLowerCase()
  const known = ['disabled', 'upgrade', 'downgrade'] as const
  return known.find((policy) => policy === name) ?? 'bidirectional'
}

/**
 * Uses the group's override, clamped to the broker's `group.<type>.min.*` and `group.<type>.max.*`
 * bounds, or else the broker's `group.<name>`. Both are read on each call, as they are dynamic.
 */
export function groupSettings(
  config: Config,
  overridesOf: (groupId: string) => ReadonlyMap<string, string>,
): GroupSetting {
  return (groupId, name) => {
    const own = overridesOf(groupId).get(name)
    if (own === undefined) return config.int(`group.${name}`)
    if (name === 'streams.initial.rebalance.delay.ms') return Number(own)
    if (name === 'streams.num.standby.replicas') {
      return Math.min(Number(own), config.int('group.streams.max.standby.replicas'))
    }
    const dot = name.indexOf('.')
    const [kind, rest] = [name.slice(0, dot), name.slice(dot + 1)]
    const low = config.int(`group.${kind}.min.${rest}`)
    const high = config.int(`group.${kind}.max.${rest}`)
    return Math.min(Math.max(Number(own), low), high)
  }
}

/** Kafka also accepts the class of a built-in assignor, and before 4.0 nothing else. */
function assignorNameOf(text: string): string {
  const builtIn = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(Uniform|Range)Assignor$/
  return builtIn.exec(text)?.[1]?.toLowerCase() ?? text
}
