import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'
import type { Coordinator } from '../../../src/client/network/coordinator.ts'
import { PROBE_OFFSET, type OwnershipOperation } from '../../../checker/history/operation.ts'
import { hasMemberEpochs } from '../../../checker/plan/group-members.ts'
import type { GroupPlan } from '../../../checker/plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import { CommittedOffsets } from './committed-offsets.ts'
import { GroupProcessing } from './group-processing.ts'
import type { GroupProgress } from './group-progress.ts'
import { PartitionFetcher, type GatedBatch } from '../consumer/partition-fetcher.ts'
import type { LifeContext } from '../workload-actor.ts'

const RETRY_MS = 100
const POLL_MS = 100

export interface GroupPartitionsOptions {
  readonly plan: GroupPlan
  readonly context: LifeContext
  readonly link: ClientLink
  readonly coordinator: Coordinator
  readonly progress: GroupProgress
  /** Partitions stay while rounds go by: cooperative members, and all of KIP-848. */
  readonly areKept: boolean
  /** Who commits now; null while it is not in its round. */
  readonly committer: () => CommitIdentity | null
  readonly onCommitError: (error: Error) => void
}

/**
 * What a member of a group has: read from the committed offsets on, processed, committed, given up. All of it is
 * recorded; who shares out, and when, is the membership's matter.
 */
export class GroupPartitions {
  readonly #options: GroupPartitionsOptions
  readonly #offsets: CommittedOffsets
  readonly #fetcher: PartitionFetcher
  /** Assigned and not given up, with the generation that last confirmed them. */
  #owned: readonly number[] = []
  #generation = -1
  /** Next offsets of what was processed, and what of it is committed. */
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

  /** Of the last round in which it was given something, or nothing; -1 before, and after `forgetGeneration`. */
  get generation(): number {
    return this.#generation
  }

  get commitsFirst(): boolean {
    return this.#options.plan.commit === 'before-processing'
  }

  forgetGeneration(): void {
    this.#generation = -1
  }

  /** `all` is what it has from now on; what is new among it begins at the committed offset. */
  take(all: readonly number[], generation: number): void {
    const added = all.filter((partition) => !this.#owned.includes(partition))
    this.#owned = all
    this.#generation = generation
    this.#note('assigned', all, generation)
    this.#readCommitted(added, generation)
  }

  /** Lets go of partitions whose offsets are committed, or of all that was lost. */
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

  /** Stops reading `partitions`, commits, and lets go. `isLeaving`: the member does not come to the next round. */
  giveUp(partitions: readonly number[], isLeaving: boolean, done: () => void): void {
    // Nothing is processed any more that the last commit would not cover.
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

  /** A commit that must be refused: `identity` is of a generation, or a membership, that is over. */
  probe(identity: CommitIdentity, partition: number): void {
    this.#probes += 1
    const offsets = new Map([[partition, PROBE_OFFSET + this.#probes]])
    this.#offsets.commit(offsets, identity, 'refused', () => undefined)
  }

  /** Reads nothing new. */
  stop(): void {
    this.#isStopped = true
    this.#fetcher.stop()
  }

  /** What is open ends as unknown. */
  abandon(): void {
    this.#isStopped = true
    this.#offsets.abandon()
  }

  /** Goes on from the committed offset of each partition that is new here, or from the start. */
  #readCommitted(partitions: readonly number[], generation: number): void {
    if (partitions.length === 0) return
    const { link, areKept } = this.#options
    this.#offsets.read(partitions, (error, offsets) => {
      // A later round may have left the partitions here.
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

  /** At most once: what came is processed when its commit was acknowledged, so that no other gets it again. */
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
      // Whether it counts is not known: only another try tells, or the next owner's read.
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
