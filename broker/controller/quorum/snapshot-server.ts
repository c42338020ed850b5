import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  FetchSnapshotRequest,
  FetchSnapshotResponse,
} from '../../../src/wire/messages/59-fetch-snapshot.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import { METADATA_PARTITION, nodeEndpoints } from './quorum-messages.ts'
import type { RaftContext } from './raft-context.ts'
import { MAX_READ_BYTES } from './raft-log.ts'

type Partition = FetchSnapshotRequest['topics'][number]['partitions'][number]
type PartitionResult = Input<FetchSnapshotResponse['topics'][number]['partitions'][number]>

const ENDPOINTS_VERSION = 1

/** Handles FetchSnapshot (KIP-630). Only the leader serves chunks, which are not batch-aligned. */
export function fetchSnapshot(
  context: RaftContext,
  version: number,
  request: FetchSnapshotRequest,
): Input<FetchSnapshotResponse> {
  const { clusterId, state, membership } = context
  if (request.clusterId !== null && request.clusterId !== clusterId) {
    return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID }
  }
  const [topic, ...otherTopics] = request.topics
  const [partition, ...otherPartitions] = topic?.partitions ?? []
  if (topic === undefined || partition === undefined) return invalid()
  if (otherTopics.length > 0 || otherPartitions.length > 0) return invalid()
  const isMetadataPartition =
    topic.name === METADATA_TOPIC && partition.partition === METADATA_PARTITION
  const result = isMetadataPartition
    ? readChunk(context, request, partition)
    : { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }
  const currentLeader = { leaderId: state.leaderId, leaderEpoch: state.epoch }
  const common = { index: partition.partition, currentLeader, unalignedRecords: Buffer.alloc(0) }
  const topics = [{ name: topic.name, partitions: [{ ...common, ...result }] }]
  if (version < ENDPOINTS_VERSION) return { topics }
  return { topics, ...nodeEndpoints(state.leaderId, membership.addressOf(state.leaderId)) }
}

function readChunk(
  { state, log, clock }: RaftContext,
  { replicaId, maxBytes }: FetchSnapshotRequest,
  { currentLeaderEpoch, snapshotId, position, replicaDirectoryId }: Partition,
): PartitionResult {
  const { role } = state
  if (currentLeaderEpoch < state.epoch) return { errorCode: ErrorCode.FENCED_LEADER_EPOCH }
  if (currentLeaderEpoch > state.epoch) return { errorCode: ErrorCode.UNKNOWN_LEADER_EPOCH }
  if (role.kind !== 'leader') return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER }
  if (!log.snapshots.has(snapshotId)) return { errorCode: ErrorCode.SNAPSHOT_NOT_FOUND }
  const size = log.snapshots.size(snapshotId)
  if (position < 0 || position >= size) return { errorCode: ErrorCode.POSITION_OUT_OF_RANGE }
  role.onVoterContact({ id: replicaId, directoryId: replicaDirectoryId }, clock.monoMs())
  const length = Math.max(0, Math.min(maxBytes, MAX_READ_BYTES))
  const unalignedRecords = log.snapshots.read(snapshotId, position, length)
  return { errorCode: ErrorCode.NONE, snapshotId, size, position, unalignedRecords }
}

function invalid(): Input<FetchSnapshotResponse> {
  return { errorCode: ErrorCode.INVALID_REQUEST }
}
