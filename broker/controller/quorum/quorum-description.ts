import { ZERO_UUID } from '../../../src/base/uuid.ts'
import { ErrorCode, errorMessage } from '../../../src/wire/error-codes.ts'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponse,
} from '../../../src/wire/messages/55-describe-quorum.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import { METADATA_PARTITION } from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'
import type { ReplicaProgress } from './replica-progress.ts'

type TopicResult = DescribeQuorumResponse['topics'][number]
type PartitionResult = TopicResult['partitions'][number]
type ReplicaResult = PartitionResult['currentVoters'][number]

/** First version whose response has directory ids, error messages and endpoints. */
const ENDPOINTS_VERSION = 2

/** Handles DescribeQuorum (KIP-595, KIP-836). Only the leader knows the replicas' progress. */
export function describeQuorum(
  context: RaftContext,
  version: number,
  request: DescribeQuorumRequest,
): Input<DescribeQuorumResponse> {
  if (!isForMetadataPartition(request)) return errorResponse(request, version)
  const topics = [{ topicName: METADATA_TOPIC, partitions: [describePartition(context, version)] }]
  if (version < ENDPOINTS_VERSION) return { topics }
  const { membership } = context
  const nodes = membership.voters.all.map(({ id, endpoints }) => ({
    nodeId: id,
    listeners: [...endpoints],
  }))
  return { topics, nodes }
}

/** As in Kafka, the request must list the metadata partition and nothing else. */
function isForMetadataPartition({ topics }: DescribeQuorumRequest): boolean {
  const [topic, ...others] = topics
  if (topic?.topicName !== METADATA_TOPIC || others.length > 0) return false
  const [partition, ...more] = topic.partitions
  return partition?.partitionIndex === METADATA_PARTITION && more.length === 0
}

function errorResponse(
  request: DescribeQuorumRequest,
  version: number,
): Input<DescribeQuorumResponse> {
  const errorCode = ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  const message = version < ENDPOINTS_VERSION ? {} : { errorMessage: errorMessage(errorCode) }
  const topics = request.topics.map(({ topicName, partitions }) => ({
    topicName,
    partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode, ...message })),
  }))
  return { topics }
}

function describePartition(context: RaftContext, version: number): Input<PartitionResult> {
  const { role } = context.state
  const known = {
    partitionIndex: METADATA_PARTITION,
    leaderId: context.state.leaderId,
    leaderEpoch: context.state.epoch,
  }
  if (role.kind !== 'leader') return { ...known, errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }

  const { membership, clock, log } = context
  const nowMs = Math.floor(clock.wallMs())
  const self = {
    replicaId: context.nodeId,
    replicaDirectoryId: context.directoryId,
    logEndOffset: log.endOffset,
    lastFetchTimestamp: nowMs,
    lastCaughtUpTimestamp: nowMs,
  }
  const voters = role.voterProgress.map(describeReplica)
  const observers = role.observerProgress.map(describeReplica)
  if (membership.isVoter) voters.push(self)
  else observers.push(self)

  // Static voters have no directory id, even though their fetches carry one.
  const hasDirectories = version >= ENDPOINTS_VERSION
  return {
    ...known,
    errorCode: ErrorCode.NONE,
    highWatermark: role.highWatermark,
    currentVoters: listed(voters, hasDirectories && membership.kraftVersion > 0),
    observers: listed(observers, hasDirectories),
  }
}

function listed(replicas: readonly ReplicaResult[], hasDirectories: boolean): ReplicaResult[] {
  return replicas
    .map((replica) => (hasDirectories ? replica : { ...replica, replicaDirectoryId: ZERO_UUID }))
    .sort((a, b) => a.replicaId - b.replicaId)
}

function describeReplica(progress: ReplicaProgress): ReplicaResult {
  return {
    replicaId: progress.key.id,
    replicaDirectoryId: progress.key.directoryId,
    logEndOffset: progress.endOffset,
    lastFetchTimestamp: progress.lastFetchTimestampMs,
    lastCaughtUpTimestamp: progress.lastCaughtUpTimestampMs,
  }
}
