import type { Config } from '../../src/base/config-def.ts'
import type { LeaderEpoch, Offset } from '../../src/base/ids.ts'
import type { Uuid } from '../../src/base/uuid.ts'
import { parseAddresses } from '../../src/client/client-ports.ts'
import type { Address } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import { openMetadataLog, type MetadataLog } from '../controller/quorum/metadata-log.ts'
import { Raft, type CommittedBatch, type CommittedSnapshot } from '../controller/quorum/raft.ts'
import type { QuorumSettings } from '../controller/quorum/raft-options.ts'
import { controllerListener, type ListenerPlan } from '../config/listener-config.ts'
import { SnapshotGenerator } from './snapshot-generator.ts'
import { metadataSyncError } from '../controller/quorum/raft-log.ts'
import type { SnapshotId } from '../controller/quorum/snapshot-files.ts'
import type { PartitionLog } from '../log/partition-log.ts'
import { SLICE_BYTES_CONFIG } from '../log/work-budget.ts'
import { MetadataPublisher } from '../metadata/publisher.ts'
import { QuorumTransport } from '../server/raft-transport.ts'
import { readInitialVoters } from '../storage/bootstrap-checkpoint.ts'

/** The maximum fetch wait, as a fraction of the fetch timeout. */
const MAX_WAIT_FRACTION = 0.45
const AUTO_JOIN = 'controller.quorum.auto.join.enable'
const BOOTSTRAP_SERVERS = 'controller.quorum.bootstrap.servers'

export interface RaftManagerOptions {
  readonly nodeId: number
  readonly clusterId: string
  readonly directoryId: Uuid
  readonly config: Config
  readonly plan: ListenerPlan
  readonly isCleanStart: boolean
  readonly ports: NodePorts
  readonly listener: QuorumListener
}

export interface QuorumListener {
  onLeaderChange(): void
  /** The image now includes everything up to `lastOffset`. */
  onPublished(lastOffset: Offset): void
  /** This node is the leader, and the image includes all records of earlier epochs. */
  onActivated(epoch: LeaderEpoch): void
  onResigned(): void
  onFault(error: Error): void
}

/**
 * Owns a node's replica of the metadata log and the image built from it. Every node has one:
 * brokers are observers, and so are controllers that are not among the voters.
 */
export class RaftManager {
  readonly raft: Raft
  readonly #options: RaftManagerOptions
  readonly #metadataLog: MetadataLog
  readonly #snapshots: SnapshotGenerator
  readonly #publisher = new MetadataPublisher()
  readonly #transport: QuorumTransport

  constructor(options: RaftManagerOptions) {
    this.#options = options
    const { config, isCleanStart, ports } = options
    const segmentBytes =
      config.nullableNumber('internal.metadata.log.segment.bytes') ??
      config.int('metadata.log.segment.bytes')
    this.#metadataLog = openMetadataLog({ ports, segmentBytes, isCleanStart })
    this.#snapshots = new SnapshotGenerator({ config, clock: ports.clock, raft: () => this.raft })
    this.#transport = this.#createTransport()
    this.raft = this.#createRaft()
  }

  get log(): PartitionLog {
    return this.#metadataLog.log
  }

  get snapshots(): readonly SnapshotId[] {
    return this.#metadataLog.snapshots.ids
  }

  get publisher(): MetadataPublisher {
    return this.#publisher
  }

  /** The address of the active controller; null while the leader is unknown. */
  leaderAddress(): Address | null {
    const leader = this.raft.membership.addressOf(this.raft.leaderId)
    return leader === null ? null : { host: leader.host, port: leader.port }
  }

  /** Whether the leader is known and the image has reached the high watermark. */
  get isCaughtUp(): boolean {
    const { leaderId, highWatermark } = this.raft
    const isKnown = leaderId !== -1 && highWatermark > 0
    return isKnown && this.#publisher.image.lastOffset + 1 >= highWatermark
  }

  /** Whether this controller adds itself to the voters, and that is not committed yet. */
  get isJoining(): boolean {
    const { membership, kraftVersion, highWatermark } = this.raft
    const joins = kraftVersion > 0 && this.#options.config.boolean(AUTO_JOIN)
    const hasJoined = membership.isVoter && membership.votersOffset < highWatermark
    return joins && membership.isController && !hasJoined
  }

  /** Syncs the records that `raft` left unsynced when it stopped. May call `done` synchronously. */
  flush(done: (error: Error | null) => void): void {
    if (this.log.isDurable) done(null)
    else this.log.flush((code) => done(code === null ? null : metadataSyncError(code)))
  }

  close(): void {
    this.#transport.close()
    this.log.close()
  }

  #createTransport(): QuorumTransport {
    const { nodeId, ports } = this.#options
    const { network, clock } = ports
    return new QuorumTransport({ network, clock, clientId: `raft-client-${nodeId}` })
  }

  #createRaft(): Raft {
    const { nodeId, clusterId, directoryId, config, ports, listener } = this.#options
    const { random, store, events } = ports
    return new Raft({
      nodeId,
      clusterId,
      directoryId,
      quorum: this.#quorumSettings(),
      config: {
        electionTimeoutMs: config.int('controller.quorum.election.timeout.ms'),
        electionBackoffMaxMs: config.int('controller.quorum.election.backoff.max.ms'),
        fetchTimeoutMs: config.int('controller.quorum.fetch.timeout.ms'),
        requestTimeoutMs: config.int('controller.quorum.request.timeout.ms'),
        retryBackoffMs: config.int('controller.quorum.retry.backoff.ms'),
        fetchMaxWaitMs: fetchMaxWaitMs(config),
        autoJoin: config.boolean(AUTO_JOIN),
      },
      sliceBytes: config.int(SLICE_BYTES_CONFIG),
      clock: ports.clock.steady,
      random: random.fork('raft'),
      store,
      events,
      ...this.#metadataLog,
      transport: this.#transport,
      listener: {
        onLeaderChange: () => listener.onLeaderChange(),
        onCommit: (batches) => this.#onCommit(batches),
        onSnapshot: (snapshot) => this.#onSnapshot(snapshot),
        onActivated: (epoch) => listener.onActivated(epoch),
        onResigned: () => listener.onResigned(),
        onFault: (error) => listener.onFault(error),
      },
    })
  }

  #quorumSettings(): QuorumSettings {
    const { config, plan, ports } = this.#options
    return {
      staticVoters: plan.voters,
      initialVoters: readInitialVoters(ports.disk),
      bootstrapServers: parseAddresses(config.list(BOOTSTRAP_SERVERS), BOOTSTRAP_SERVERS),
      listenerName: controllerListener(config).name,
      endpoints: plan.controllerEndpoints,
    }
  }

  #onCommit(batches: readonly CommittedBatch[]): void {
    for (const batch of batches) {
      this.#publisher.publish(batch)
      this.#snapshots.onPublished(batch, this.#publisher.image)
    }
    const last = batches.at(-1)
    if (last !== undefined) this.#options.listener.onPublished(last.lastOffset)
  }

  #onSnapshot(snapshot: CommittedSnapshot): void {
    this.#publisher.publishSnapshot(snapshot)
    this.#options.listener.onPublished(snapshot.endOffset - 1)
  }
}

/**
 * Defaults to a quarter of the fetch timeout, which is Kafka's 500 ms with Kafka's defaults. An
 * explicit metadata.max.idle.interval.ms overrides that. The wait stays below half the timeout, at
 * which the leader would resend BeginQuorumEpoch.
 */
function fetchMaxWaitMs(config: Config): number {
  const timeoutMs = config.int('controller.quorum.fetch.timeout.ms')
  const isSet = config.isSet('metadata.max.idle.interval.ms')
  const preferredMs = isSet ? config.int('metadata.max.idle.interval.ms') : timeoutMs / 4
  return Math.floor(Math.min(preferredMs, MAX_WAIT_FRACTION * timeoutMs))
}
