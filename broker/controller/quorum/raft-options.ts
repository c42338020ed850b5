import type { BrokerId, LeaderEpoch } from '../../../src/base/ids.ts'
import type { Uuid } from '../../../src/base/uuid.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import type { EventSink } from '../../../src/ports/events.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { Store } from '../../../src/ports/store.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import type { MetadataRecord } from '../../../src/wire/records/metadata.ts'
import type { PartitionLog } from '../../log/partition-log.ts'
import type { CommittedBatch } from './committed-batch.ts'
import type { SnapshotFiles, SnapshotId } from './snapshot-files.ts'
import type { Endpoint, StaticVoter, VoterSet } from './voter-set.ts'

/** Sends requests to controllers. `done` is called once, asynchronously. */
export interface RaftTransport {
  send<Req, Res>(
    to: Address,
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: (error: Error | null, response: Res | null) => void,
  ): void
}

export interface CommittedSnapshot extends SnapshotId {
  readonly records: readonly MetadataRecord[]
}

/** Called at the end of a step. A listener may call `append`, `stop` and the getters. */
export interface RaftListener {
  /** The epoch or its leader changed. `leaderId` is -1 if the leader is unknown. */
  onLeaderChange(leaderId: BrokerId, epoch: LeaderEpoch): void
  /** Receives each committed batch once per process, in order. Control batches are empty. */
  onCommit(batches: readonly CommittedBatch[]): void
  /** Replaces the listener's state, at startup or after falling behind the leader's log start. */
  onSnapshot(snapshot: CommittedSnapshot): void
  /** This node is the leader, and all records of earlier epochs are committed and delivered. */
  onActivated(epoch: LeaderEpoch): void
  /** The leadership announced by `onActivated` has ended. */
  onResigned(): void
  /** The disk or store failed, or the log is unreadable. This node has left the quorum. */
  onFault?(error: Error): void
}

export interface RaftOptions {
  readonly nodeId: BrokerId
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly quorum: QuorumSettings
  readonly config: RaftConfig
  /** The `WorkBudget` for delivering committed batches in one turn. Default: unlimited. */
  readonly sliceBytes?: number
  readonly clock: Clock
  readonly random: Random
  readonly store: Store
  readonly events: EventSink
  readonly log: PartitionLog
  readonly snapshots: SnapshotFiles
  readonly transport: RaftTransport
  readonly listener: RaftListener
}

/** What a node knows about the quorum before it reads its log. */
export interface QuorumSettings {
  /** `controller.quorum.voters`, which may be empty. */
  readonly staticVoters: readonly StaticVoter[]
  /** The voters that the metadata directory was formatted with, or null. */
  readonly initialVoters: VoterSet | null
  readonly bootstrapServers: readonly Address[]
  /** The first of `controller.listener.names`, in upper case. */
  readonly listenerName: string
  /** This node's controller listeners; none on a broker. An unspecified host is empty. */
  readonly endpoints: readonly Endpoint[]
}

/** From Kafka's `controller.quorum.*` configs. */
export interface RaftConfig {
  /** A voter without a leader starts an election after a random time in [t, 2t). */
  readonly electionTimeoutMs: number
  /** The maximum backoff after a lost election. */
  readonly electionBackoffMaxMs: number
  /** A follower starts a pre-vote after this long without a fetch; a leader resigns at 1.5x. */
  readonly fetchTimeoutMs: number
  readonly requestTimeoutMs: number
  readonly retryBackoffMs: number
  /** How long the leader may hold a fetch that has nothing to return. */
  readonly fetchMaxWaitMs: number
  /** Whether a controller that is not a voter of a dynamic quorum adds itself. */
  readonly autoJoin: boolean
}
