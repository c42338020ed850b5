import type { NodePorts } from '../src/ports/ports.ts'
import { BrokerNode, type NodeOptions } from './node/node.ts'

export type { BrokerNode, NodeOptions, ShutdownKind } from './node/node.ts'
export type { CreationFailure } from './server/topic-creation.ts'

/**
 * Creates a broker, a controller or a combined node, according to `process.roles`. The node runs
 * once `start` is called. Throws `ConfigError` for invalid properties.
 */
export function createNode(options: NodeOptions, ports: NodePorts): BrokerNode {
  return new BrokerNode(options, ports)
}
export type { AwaitedMember } from './group/awaited-members.ts'
export { readAssignment } from '../src/wire/embedded-protocol.ts'
export { isRejection } from './server/request-events.ts'
export type { CompactionSummary } from './replica/log-manager/log-cleaner.ts'
export { dumpOfGroupLog, dumpOfShareLog, dumpOfTransactionLog } from './inspect/live-node-view.ts'
export type { AppendResult } from './log/append-result.ts'
export { liveStateOf, rebuiltStateOf } from './log/log-state.ts'
export type {
  GroupShardView,
  GroupView,
  MemberView,
  NodeView,
  QuorumView,
  SharePartitionView,
  ShareShardView,
  TransactionShardView,
} from './inspect/node-view.ts'
export type { BrokerMetrics, NodeMetrics, ReplicaMetrics } from './inspect/node-metrics.ts'
export {
  readNodeStatus,
  type GroupStatus,
  type MetadataStatus,
  type NodeStatus,
  type PartitionStatus,
  type ReplicaStatus,
  type TopicStatus,
} from './inspect/node-status.ts'
export { readLogTail } from './inspect/log-tail.ts'
export { ResourceType, ZOOKEEPER_OFFSETS } from './metadata/configs-image.ts'
export { isInternalTopic } from './metadata/topic-name.ts'
export { readLeaderLogs, type LeaderLog, type LoggedBatch } from './inspect/leader-logs.ts'
export { BROKER_RESTRICTIONS, checkBrokerRestriction } from './config/restriction-checks.ts'
export { listenerPlan, type ListenerPlan } from './config/listener-config.ts'
export {
  writeBootstrapCheckpoint,
  writeInitialVoters,
  type ScramCredential,
} from './storage/bootstrap-checkpoint.ts'
export { METADATA_VERSION } from './metadata/features.ts'
export { logPathsOf } from './config/log-paths.ts'
export { META_FILE, readMeta, writeMeta } from './storage/node-identity.ts'
export {
  API_NAMES,
  ERROR_CODES,
  isNodeClient,
  type RequestCounter,
  type RequestExchange,
  type RequestInterceptor,
} from './server/request-exchange.ts'
export type { ErrorName } from '../src/wire/error-response.ts'
export { isRetriable } from '../src/wire/error-codes.ts'
export type { ApiName, RequestOf, ResponseOf } from '../src/wire/request.ts'
export { BrokerLoggers, LOGGER_NAMES, type LoggerName } from './telemetry/broker-loggers.ts'
export { digestAt, digestsOf } from '../src/wire/record-digests.ts'
export type { ScopedError } from './server/request-split.ts'
export {
  OLDEST_RELEASE_SETTING,
  Release,
  RELEASE_SETTING,
  selectedRelease,
  ZOOKEEPER_MODE_SETTING,
} from './release/release.ts'
export {
  defaultFeatures,
  defaultMetadataLevel,
  highestLevelOf,
} from './release/release-features.ts'
export {
  explainUnknownSetting,
  findReleaseWarning,
  findSettingWarning,
} from './config/release-warnings.ts'
export {
  compareReleases,
  DEFAULT_RELEASE,
  findRelease,
  parseRelease,
  RELEASE_NAMES,
  type ReleaseName,
} from './release/release-names.ts'
export {
  checkPolicy,
  parsePolicy,
  type PolicyOptions,
  type TopicConfigRule,
} from './config/policy/policy-options.ts'
export { POLICY_SETTING, policyOf } from './config/policy/policy-setting.ts'
export { endpointNamed } from './metadata/cluster-image.ts'
export { uncappedApis } from './node/node-services.ts'
export { resumeCopies, type NodeCopy, type QuorumCopy } from './inspect/node-copies.ts'
export { SUPPORTED_KRAFT_VERSIONS, VoterSet, type Voter } from './controller/quorum/voter-set.ts'
export { STANDARD_AUTHORIZER } from './authorizer/authorizer-config.ts'
