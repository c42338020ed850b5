import type { Config } from '../../src/base/config-def.ts'
import { trimValue } from '../../src/base/config-value.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { DEFAULT_RELEASE } from '../release/release-names.ts'
import { releaseOf } from '../release/release.ts'
import { resolveRules, type Rules } from '../release/rules.ts'

const MINUTE_MS = 60_000
/** Kafka can also load custom assignors by class name; Kafkette cannot. */
const CONSUMER_ASSIGNORS: readonly string[] = ['uniform', 'range']
/** The name of Kafka's only built-in task assignor. */
export const STICKY_ASSIGNOR = 'sticky'
/** The only topology description plugin that Kafka ships (KIP-1331). */
const IN_MEMORY_PLUGIN = 'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin'
/** The broker configs that bound these group configs, where they are not `min.*` and `max.*`. */
const IRREGULAR_BOUNDS: Readonly<Record<string, SettingBounds>> = {
  'streams.acceptable.recovery.lag': {},
  'streams.initial.rebalance.delay.ms': {},
  'streams.num.standby.replicas': { max: 'group.streams.max.standby.replicas' },
  'streams.num.warmup.replicas': { max: 'group.streams.max.warmup.replicas' },
  'streams.task.offset.interval.ms': { min: 'group.streams.min.task.offset.interval.ms' },
}

/** The names of the broker configs that bound a group config. */
export interface SettingBounds {
  readonly min?: string
  readonly max?: string
}

export interface GroupConfig {
  /** group.min.session.timeout.ms */
  readonly minSessionTimeoutMs: number
  /** group.max.session.timeout.ms */
  readonly maxSessionTimeoutMs: number
  /** group.initial.rebalance.delay.ms */
  readonly initialRebalanceDelayMs: number
  readonly rules: Rules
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
  /** group.streams.topology.description.plugin.class names Kafka's in-memory plugin. */
  readonly storesTopologyDescriptions: boolean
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
  rules: resolveRules(DEFAULT_RELEASE),
  maxSize: 2_147_483_647,
  consumerMaxSize: 2_147_483_647,
  consumerAssignors: ['uniform', 'range'],
  consumerMigrationPolicy: 'bidirectional',
  consumerRegexRefreshIntervalMs: 600_000,
  shareMaxSize: 200,
  shareInitializeRetryMs: 30_000,
  streamsMaxSize: 2_147_483_647,
  storesTopologyDescriptions: false,
  offsetMetadataMaxBytes: 4_096,
  offsetsRetentionMs: 10_080 * MINUTE_MS,
  offsetsRetentionCheckIntervalMs: 600_000,
  offsetsCommitTimeoutMs: 5_000,
  offsetsLoadBufferBytes: 5_242_880,
  isNewCoordinator: true,
}

/** Returns a group's effective value of a group config, such as `consumer.session.timeout.ms`. */
export type GroupSetting = (groupId: string, name: string) => number
/** Like `GroupSetting`, for a list. */
export type GroupListSetting = (groupId: string, name: string) => readonly string[]

/** Throws `ConfigError` if the settings are inconsistent. */
export function groupConfigFrom(config: Config): GroupConfig {
  for (const kind of ['consumer', 'share', 'streams']) checkBounds(config, kind)
  for (const name of Object.keys(IRREGULAR_BOUNDS)) {
    const { min, max } = boundsOf(name)
    const value = config.long(`group.${name}`)
    if (min !== undefined && value < config.int(min)) {
      throw new ConfigError(`group.${name} must be greater than or equal to ${min}`)
    }
    if (max !== undefined && value > config.int(max)) {
      throw new ConfigError(`group.${name} must be less than or equal to ${max}`)
    }
  }
  const consumerAssignors = config.list('group.consumer.assignors').map(assignorNameOf)
  const unknown = consumerAssignors.find((name) => !CONSUMER_ASSIGNORS.includes(name))
  if (unknown !== undefined) {
    const known = CONSUMER_ASSIGNORS.join(' and ')
    throw new ConfigError(
      `group.consumer.assignors: unknown assignor "${unknown}"; the supported assignors are ${known}`,
    )
  }
  const { rules } = releaseOf(config)
  return {
    minSessionTimeoutMs: config.int('group.min.session.timeout.ms'),
    maxSessionTimeoutMs: config.int('group.max.session.timeout.ms'),
    initialRebalanceDelayMs: config.int('group.initial.rebalance.delay.ms'),
    rules,
    maxSize: config.int('group.max.size'),
    consumerMaxSize: config.int('group.consumer.max.size'),
    consumerAssignors,
    consumerMigrationPolicy: migrationPolicyOf(config.string('group.consumer.migration.policy')),
    consumerRegexRefreshIntervalMs: config.int('group.consumer.regex.refresh.interval.ms'),
    shareMaxSize: config.int('group.share.max.size'),
    shareInitializeRetryMs: config.int('group.share.initialize.retry.interval.ms'),
    streamsMaxSize: config.int('group.streams.max.size'),
    storesTopologyDescriptions:
      config.value('group.streams.topology.description.plugin.class') === IN_MEMORY_PLUGIN,
    offsetMetadataMaxBytes: config.int('offset.metadata.max.bytes'),
    offsetsRetentionMs: config.int('offsets.retention.minutes') * MINUTE_MS,
    offsetsRetentionCheckIntervalMs: config.long('offsets.retention.check.interval.ms'),
    offsetsCommitTimeoutMs: config.int('offsets.commit.timeout.ms'),
    offsetsLoadBufferBytes: config.int('offsets.load.buffer.size'),
    isNewCoordinator:
      rules.usesNewGroupCoordinator ||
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
    if (own === undefined) return config.long(`group.${name}`)

    const { min, max } = boundsOf(name)
    const low = min === undefined ? -Infinity : config.int(min)
    const high = max === undefined ? Infinity : config.int(max)
    return Math.min(Math.max(Number(own), low), high)
  }
}

/** Uses the group's override, or else the broker's `group.<name>`. */
export function groupListSettings(
  config: Config,
  overridesOf: (groupId: string) => ReadonlyMap<string, string>,
): GroupListSetting {
  return (groupId, name) => {
    const own = overridesOf(groupId).get(name)
    return own === undefined ? config.list(`group.${name}`) : splitList(own)
  }
}

/** `name` is a numeric group config. */
export function boundsOf(name: string): SettingBounds {
  const bound = (end: string): string => `group.${name.replace('.', `.${end}.`)}`
  return IRREGULAR_BOUNDS[name] ?? { min: bound('min'), max: bound('max') }
}

/** Keeps duplicates and empty entries. */
export function splitList(text: string): readonly string[] {
  return trimValue(text) === '' ? [] : text.split(',').map(trimValue)
}

/** Kafka also accepts the class of a built-in assignor, and before 4.0 nothing else. */
function assignorNameOf(text: string): string {
  const builtIn = /^org\.apache\.kafka\.coordinator\.group\.assignor\.(Uniform|Range)Assignor$/
  return builtIn.exec(text)?.[1]?.toLowerCase() ?? text
}
