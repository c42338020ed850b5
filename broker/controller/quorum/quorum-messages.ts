import type { BrokerId, LeaderEpoch, Offset } from '../../../src/base/ids.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { ErrorCode } from '../../../src/wire/error-codes.ts'
import type {
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
} from '../../../src/wire/messages/53-begin-quorum-epoch.ts'
import type {
  EndQuorumEpochRequest,
  EndQuorumEpochResponse,
} from '../../../src/wire/messages/54-end-quorum-epoch.ts'
import type { VoteRequest, VoteResponse } from '../../../src/wire/messages/52-vote.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { METADATA_TOPIC } from '../../metadata/topic-name.ts'
import type { Endpoint, ReplicaKey } from './voter-set.ts'

export const METADATA_PARTITION = 0
export const VOTE_VERSION = 2
export const BEGIN_QUORUM_EPOCH_VERSION = 1
export const END_QUORUM_EPOCH_VERSION = 1

export interface LeaderAndEpoch {
  readonly leaderId: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

export interface NodeEndpoint extends Address {
  readonly nodeId: BrokerId
}

/** The metadata partition's entry, or null if the message lists anything else. */
export function onlyPartition<P extends { readonly partitionIndex: number }>(
  topics: readonly { readonly topicName: string; readonly partitions: readonly P[] }[],
): P | null {
  const [topic, ...otherTopics] = topics
  if (topic === undefined || otherTopics.length > 0) return null
  const [partition, ...otherPartitions] = topic.partitions
  if (partition === undefined || otherPartitions.length > 0) return null
  const isMetadataPartition =
    topic.topicName === METADATA_TOPIC && partition.partitionIndex === METADATA_PARTITION
  return isMetadataPartition ? partition : null
}

export interface VoteFields {
  readonly clusterId: string
  readonly voter: ReplicaKey
  readonly epoch: LeaderEpoch
  readonly self: ReplicaKey
  readonly lastOffsetEpoch: LeaderEpoch
  readonly lastOffset: Offset
  readonly isPreVote: boolean
}

export function voteRequestOf(fields: VoteFields): Input<VoteRequest> {
  return {
    clusterId: fields.clusterId,
    voterId: fields.voter.id,
    topics: inMetadataTopic({
      partitionIndex: METADATA_PARTITION,
      replicaEpoch: fields.epoch,
      replicaId: fields.self.id,
      replicaDirectoryId: fields.self.directoryId,
      voterDirectoryId: fields.voter.directoryId,
      lastOffsetEpoch: fields.lastOffsetEpoch,
      lastOffset: fields.lastOffset,
      preVote: fields.isPreVote,
    }),
  }
}

export function voteResponseOf(
  errorCode: ErrorCode,
  voteGranted: boolean,
  known: LeaderAndEpoch,
  address: Address | null,
): Input<VoteResponse> {
  const partition = { partitionIndex: METADATA_PARTITION, errorCode, voteGranted, ...known }
  return { topics: inMetadataTopic(partition), ...nodeEndpoints(known.leaderId, address) }
}

export function beginQuorumEpochRequestOf(
  clusterId: string,
  voter: ReplicaKey,
  leader: LeaderAndEpoch,
  endpoints: readonly Endpoint[],
): Input<BeginQuorumEpochRequest> {
  const partition = {
    partitionIndex: METADATA_PARTITION,
    voterDirectoryId: voter.directoryId,
    ...leader,
  }
  return {
    clusterId,
    voterId: voter.id,
    topics: inMetadataTopic(partition),
    leaderEndpoints: [...endpoints],
  }
}

export function endQuorumEpochRequestOf(
  clusterId: string,
  leader: LeaderAndEpoch,
  successors: readonly ReplicaKey[],
  endpoints: readonly Endpoint[],
): Input<EndQuorumEpochRequest> {
  const partition = {
    partitionIndex: METADATA_PARTITION,
    preferredCandidates: successors.map(({ id, directoryId }) => ({
      candidateId: id,
      candidateDirectoryId: directoryId,
    })),
    ...leader,
  }
  return {
    clusterId,
    topics: inMetadataTopic(partition),
    leaderEndpoints: [...endpoints],
  }
}

export function epochResponseOf(
  errorCode: ErrorCode,
  known: LeaderAndEpoch,
  address: Address | null,
): Input<BeginQuorumEpochResponse & EndQuorumEpochResponse> {
  const partition = { partitionIndex: METADATA_PARTITION, errorCode, ...known }
  return { topics: inMetadataTopic(partition), ...nodeEndpoints(known.leaderId, address) }
}

/** Maps the zero UUID, which means an unknown directory, to null. */
export function directoryOf(id: Uuid): Uuid | null {
  return id === ZERO_UUID ? null : id
}

function inMetadataTopic<P>(partition: P) {
  return [{ topicName: METADATA_TOPIC, partitions: [partition] }]
}

/** The leader's address, as a response carries it. */
export function nodeEndpoints(
  nodeId: BrokerId,
  address: Address | null,
): { nodeEndpoints?: NodeEndpoint[] } {
  if (address === null) return {}
  return { nodeEndpoints: [{ nodeId, host: address.host, port: address.port }] }
}
