import type { Config } from '../../src/base/config-def.ts'
import type { BrokerId } from '../../src/base/ids.ts'
import { trimValue } from '../../src/base/config-value.ts'
import type { Random } from '../../src/ports/random.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import { ResourceType } from '../metadata/configs-image.ts'
import type { Raft } from './quorum/raft.ts'
import type { TopicPolicy } from './topic-policy.ts'
import { releaseOf } from '../release/release.ts'
import { apiError, type ApiError } from './controller-result.ts'

/** One effective config of a new topic. */
export interface TopicConfigEntry {
  readonly name: string
  readonly value: string | null
  readonly readOnly: boolean
  /** A `ConfigSource`, as in DescribeConfigs. */
  readonly configSource: number
  readonly isSensitive: boolean
}

export interface ConfigProblem {
  readonly errorCode: ErrorCode
  readonly message: string
  /** The config exists, but the value has the wrong type or is out of range. */
  readonly isInvalidValue?: boolean
}

/** Config validation. It is injected because the config definitions are in a higher layer. */
export interface ConfigRules {
  /** Validates the complete configs of a resource, which replace the `stored` ones. Null if valid. */
  validate(
    resourceType: number,
    values: ReadonlyMap<string, string>,
    stored?: ReadonlyMap<string, string>,
  ): ConfigProblem | null
  /** The default value that APPEND and SUBTRACT start from; null if the config is not a list. */
  listDefault(resourceType: number, name: string): readonly string[] | null
  /** All configs of a new topic, sorted by name, for the CreateTopics v5+ response. */
  describeTopic(overrides: ReadonlyMap<string, string>): readonly TopicConfigEntry[]
}

/** The quorum keeps kraft.version and the voters in control records, which the image lacks. */
export type QuorumControl = Pick<
  Raft,
  'logEndOffset' | 'kraftVersion' | 'canUpgradeKRaftVersion' | 'upgradeKRaftVersion'
>

/** The input of a controller operation. An operation must not modify the image. */
export interface ControlContext {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly config: Config
  readonly configRules: ConfigRules
  readonly policy?: TopicPolicy | null
  readonly random: Random
  readonly image: MetadataImage
  readonly quorum: QuorumControl
  /** See `NodeOptions.hasExited`. */
  readonly hasExited?: (broker: BrokerId) => boolean
  /** See `NodeOptions.initialLeaderEpoch`. */
  readonly initialLeaderEpoch?: (topic: string) => number
}

/** Whether a replica outside the ISR may be elected when no ISR member is available. */
export function isUncleanElectionEnabled(context: ControlContext, topic: string): boolean {
  const name = 'unclean.leader.election.enable'
  const { configs } = context.image
  const text =
    configs.of(ResourceType.TOPIC, topic).get(name) ??
    configs.of(ResourceType.BROKER, String(context.nodeId)).get(name) ??
    configs.of(ResourceType.BROKER, '').get(name)
  return text === undefined
    ? context.config.boolean(name)
    : trimValue(text).toLowerCase() === 'true'
}

/** The error for an invalid or null config value. Its code depends on the release. */
export function invalidValue({ config }: ControlContext, message: string): ApiError {
  const { returnsInvalidConfig } = releaseOf(config).rules
  return apiError(
    returnsInvalidConfig ? ErrorCode.INVALID_CONFIG : ErrorCode.INVALID_REQUEST,
    message,
  )
}
