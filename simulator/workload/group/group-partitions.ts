import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'
import type { Coordinator } from '../../../src/client/network/coordinator.ts'
import { PROBE_OFFSET, type OwnershipOperation } from '../../history/operation.ts'
import { hasMemberEpochs } from '../../plan/group-members.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import { CommittedOffsets } from './committed-offsets.ts'
import { GroupProcessing } from './group-processing.ts'
import type { GroupProgress } from './group-progress.ts'
import { PartitionFetcher, type GatedBatch } from '../consumer/partition-fetcher.ts'
import type { IncarnationContext } from '../workload-actor.ts'

const RETRY_MS = 100
const POLL_MS = 100

export interface GroupPartitionsOptions {
  readonly plan: GroupPlan
  readonly context: IncarnationContext
  readonly link: ClientLink
  readonly coordinator: Coordinator
  readonly progress: GroupProgress
  /** Partitions are kept across rebalances, as with cooperative assignors and KIP-848. */
  readonly areKept: boolean
  readonly committer: () => CommitIdentity | null
  readonly onCommitError: (error: Error) => void
}

/**
 * Consumes, commits and revokes a member's partitions, and records each step in the history. The
 * `Membership` decides when the assignment changes.
 */
export class GroupPartitions {
  readonly #options: GroupPartitionsOptions
  readonly #offsets: CommittedOffsets
  readonly #fetcher: PartitionFetcher
  #owned: readonly number[] = []
  #generation = -1
  readonly #processed = new Map<number, number>()
  readonly #committed = new Map<number, number>()
  #isCommitting = false
  #probes = 0
  #isStopped = false

  constructor(options: GroupPartitionsOptions) {
    this.#options = options
    const { plan, context, link, coordinator } = options
    const { history, process, random } = context
    const { topic } = plan
    this.#offsets = new CommittedOffsets({
      link,
      coordinator,
      history,
      process,
      topic,
      isMemberEpoch: hasMemberEpochs(plan),
    })
    const processing = new GroupProcessing({
      plan,
      context,
      link,
      commitFirst: (batch, done) => this.#commitFirst(batch, done),
    })
    this.#fetcher = new PartitionFetcher({
      link,
      history,
      process,
      random: random.fork('fetch'),
      topic,
      purpose: 'group',
      isolation: 'read_uncommitted',
      everyMs: POLL_MS,
      onProgress: (partition, position) => this.#onProcessed(partition, position),
      ...(processing.isPlain ? {} : { gate: (batch) => processing.take(batch) }),
    })
  }

  get owned(): readonly number[] {
    return this.#owned
  }

  /** The generation of the last assignment; -1 before the first and after `forgetGeneration`. */
  get generation(): number {
    return this.#generation
  }

  get commitsFirst(): boolean {
    return this.#options.plan.commit === 'before-processing'
  }

  forgetGeneration(): void {
    this.#generation = -1
  }

  /** `all` is the full new assignment. Added partitions start at their committed offsets. */
  take(all: readonly number[], generation: number): void {
    const added = all.filter((partition) => !this.#owned.includes(partition))
    this.#owned = all
    this.#generation = generation
    this.#note('assigned', all, generation)
    this.#readCommitted(added, generation)
  }

  release(
    op: 'revoked' | 'lost',
    partitions: readonly number[],
    generation: number,
    isLeaving = false,
  ): void {
    if (partitions.length === 0) return
    for (const partition of partitions) {
      this.#fetcher.unassign(partition)
      this.#processed.delete(partition)
      this.#committed.delete(partition)
    }
    this.#owned = this.#owned.filter((partition) => !partitions.includes(partition))
    this.#note(op, partitions, generation, isLeaving)
  }

  /** Stops fetching, commits and revokes. `isLeaving` means that the member will not rejoin. */
  giveUp(partitions: readonly number[], isLeaving: boolean, done: () => void): void {
    // Stop fetching first, so that the final commit covers every processed record.
    for (const partition of partitions) this.#fetcher.unassign(partition)
    this.commitChanged(() => {
      const still = partitions.filter((partition) => this.#owned.includes(partition))
      this.release('revoked', still, this.#generation, isLeaving)
      done()
    })
  }

  commitChanged(done: () => void): void {
    const changed = new Map<number, number>()
    for (const partition of this.#owned) {
      const position = this.#processed.get(partition)
      if (position !== undefined && position !== this.#committed.get(partition)) {
        changed.set(partition, position)
      }
    }
    const committer = this.#options.committer()
    const isHeld = this.#isCommitting || this.commitsFirst
    if (changed.size === 0 || isHeld || committer === null) return done()
    this.#isCommitting = true
    this.#offsets.commit(changed, committer, null, (error) => {
      this.#isCommitting = false
      if (error === null) {
        for (const [partition, offset] of changed) this.#committed.set(partition, offset)
      } else if (!this.#isStopped) this.#options.onCommitError(error)
      done()
    })
  }

  /** Sends a commit with a stale generation or member ID, which the coordinator must reject. */
  probe(identity: CommitIdentity, partition: number): void {
    this.#probes += 1
    const offsets = new Map([[partition, PROBE_OFFSET + this.#probes]])
    this.#offsets.commit(offsets, identity, 'refused', () => undefined)
  }

  stop(): void {
    this.#isStopped = true
    this.#fetcher.stop()
  }

  abandon(): void {
    this.#isStopped = true
    this.#offsets.abandon()
  }

  #readCommitted(partitions: readonly number[], generation: number): void {
    if (partitions.length === 0) return
    const { link, areKept } = this.#options
    this.#offsets.read(partitions, (error, offsets) => {
      // The member may still own the partitions after a later rebalance.
      const still = partitions.filter((each) => this.#owned.includes(each))
      if (this.#isStopped || still.length === 0) return
      if (!areKept && generation !== this.#generation) return
      if (error !== null) {
        link.after(RETRY_MS, 'group.offsets', () => this.#readCommitted(still, generation))
        return
      }
      for (const partition of still) {
        if (this.#fetcher.position(partition) !== null) continue
        const offset = offsets.get(partition) ?? -1
        if (offset >= 0) this.#committed.set(partition, offset)
        this.#fetcher.assign(partition, Math.max(0, offset))
      }
    })
  }

  #onProcessed(partition: number, position: number): void {
    this.#processed.set(partition, position)
    this.#options.progress.processed(partition, position)
  }

  /** At-most-once delivery: processes the batch only after its commit is acknowledged. */
  #commitFirst(batch: GatedBatch, done: () => void): void {
    if (this.#isStopped || !batch.isCurrent()) return
    const committer = this.#options.committer()
    const again = (): void => {
      this.#options.link.after(RETRY_MS, 'group.commit-first', () => this.#commitFirst(batch, done))
    }
    if (committer === null) return again()
    const { partition, nextOffset } = batch
    this.#offsets.commit(new Map([[partition, nextOffset]]), committer, null, (error) => {
      if (error === null) {
        this.#committed.set(partition, nextOffset)
        return done()
      }
      // The commit may have taken effect. Only a retry or the next owner's offset fetch can show
      // that.
      if (!this.#isStopped) this.#options.onCommitError(error)
      again()
    })
  }

  #note(
    op: OwnershipOperation['op'],
    partitions: readonly number[],
    generation: number,
    isLeaving = false,
  ): void {
    const { plan, context } = this.#options
    const { history, process } = context
    const { groupId, topic } = plan
    history.note(process, {
      op,
      group: groupId,
      member: process,
      generation,
      topic,
      partitions,
      ...(hasMemberEpochs(plan) && { isMemberEpoch: true }),
      ...(isLeaving && { isLeaving }),
    })
  }
}
