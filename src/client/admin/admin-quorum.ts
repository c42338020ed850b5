import type { BrokerId, Offset, TimestampMs } from '../../base/ids.ts'
import { assert } from '../../base/assert.ts'
import type { Uuid } from '../../base/uuid.ts'
import {
  describeQuorumApi,
  type DescribeQuorumResponse,
} from '../../wire/messages/55-describe-quorum.ts'
import { addRaftVoterApi } from '../../wire/messages/80-add-raft-voter.ts'
import { removeRaftVoterApi } from '../../wire/messages/81-remove-raft-voter.ts'
import { METADATA_TOPIC } from '../../base/topic-name.ts'
import { AdminOperations } from './admin-channel.ts'
import { firstError } from '../kafka-error.ts'

export interface QuorumReplica {
  readonly id: BrokerId
  readonly directoryId: Uuid
  readonly logEndOffset: Offset
  /** Milliseconds since the Unix epoch, or -1 if unknown. The same goes for `lastCaughtUpMs`. */
  readonly lastFetchMs: TimestampMs
  readonly lastCaughtUpMs: TimestampMs
}

export interface QuorumEndpoint {
  /** The listener name. */
  readonly name: string
  readonly host: string
  readonly port: number
}

export interface QuorumDescription {
  readonly leaderId: BrokerId
  readonly leaderEpoch: number
  readonly highWatermark: Offset
  readonly voters: readonly QuorumReplica[]
  readonly observers: readonly QuorumReplica[]
  /** The voters' listeners by node ID. Empty if the broker is too old to report them. */
  readonly endpoints: ReadonlyMap<BrokerId, readonly QuorumEndpoint[]>
}

/** Describes the metadata quorum, and adds and removes voters (KIP-853). */
export class AdminQuorum extends AdminOperations {
  /** Returns the leader of the metadata quorum, and the progress of its voters and observers. */
  async describe(): Promise<QuorumDescription> {
    const { body } = await this.channel.request({
      what: 'describe the metadata quorum',
      to: 'controller',
      api: describeQuorumApi,
      body: () => ({
        topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }],
      }),
      check: (response) =>
        firstError([response, ...response.topics.flatMap(({ partitions }) => partitions)]),
    })
    const partition = body.topics[0]?.partitions[0]
    assert(partition !== undefined, 'DescribeQuorum must return the requested partition')
    return {
      leaderId: partition.leaderId,
      leaderEpoch: partition.leaderEpoch,
      highWatermark: partition.highWatermark,
      voters: partition.currentVoters.map(toQuorumReplica),
      observers: partition.observers.map(toQuorumReplica),
      endpoints: new Map(body.nodes.map(({ nodeId, listeners }) => [nodeId, listeners])),
    }
  }

  /** Makes an observer a voter. The quorum must be dynamic (`kraft.version` 1). */
  async addVoter(
    id: BrokerId,
    directoryId: Uuid,
    endpoints: readonly QuorumEndpoint[],
  ): Promise<void> {
    await this.channel.request({
      what: `add voter ${id}`,
      to: 'controller',
      api: addRaftVoterApi,
      body: () => ({
        clusterId: null,
        timeoutMs: this.channel.cluster.requestTimeoutMs,
        voterId: id,
        voterDirectoryId: directoryId,
        listeners: endpoints.map(({ name, host, port }) => ({ name, host, port })),
      }),
      check: (response) => firstError([response]),
    })
  }

  /** Removes a voter. The quorum must be dynamic (`kraft.version` 1). */
  async removeVoter(id: BrokerId, directoryId: Uuid): Promise<void> {
    await this.channel.request({
      what: `remove voter ${id}`,
      to: 'controller',
      api: removeRaftVoterApi,
      body: () => ({ clusterId: null, voterId: id, voterDirectoryId: directoryId }),
      check: (response) => firstError([response]),
    })
  }
}

type PartitionData = DescribeQuorumResponse['topics'][number]['partitions'][number]

function toQuorumReplica(replica: PartitionData['observers'][number]): QuorumReplica {
  return {
    id: replica.replicaId,
    directoryId: replica.replicaDirectoryId,
    logEndOffset: replica.logEndOffset,
    lastFetchMs: replica.lastFetchTimestamp,
    lastCaughtUpMs: replica.lastCaughtUpTimestamp,
  }
}
