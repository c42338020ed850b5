import type { ConsumerGroup } from '../../../../src/client/consumer/consumer-group.ts'
import type { OwnershipOperation } from '../../history/operation.ts'
import { hasMemberEpochs } from '../../plan/group-members.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import type { CommittedOffsets } from './committed-offsets.ts'
import { GroupProcessing } from './group-processing.ts'
import { PartitionFetcher, type GatedBatch } from '../consumer/partition-fetcher.ts'
import type { IncarnationContext } from '../workload-actor.ts'

const RETRY_MS = 100
const POLL_MS = 100

export interface GroupPartitionsOptions {
  readonly plan: GroupPlan
  readonly context: IncarnationContext
  readonly link: ClientLink
  readonly group: ConsumerGroup
  readonly offsets: CommittedOffsets
  readonly isClassic: boolean
}

/**
 * Consumes, commits and revokes a member's partitions, and records each step in the history. The
 * `Membership` decides when the assignment changes.
 */
export class GroupPartitions {
  readonly #options: GroupPartitionsOptions
  readonly #offsets: CommittedOffsets
  readonly #fetcher: PartitionFetcher
  readonly #processing: GroupProcessing
  #owned: readonly number[] = []
  /** The generation of the last assignment. */
  #generation = -1
  readonly #processed = new Map<number, number>()
  readonly #committed = new Map<number, number>()
  #assignments = 0
  /** The number of the assignment that added each partition that is still being consumed. */
  readonly #addedBy = new Map<number, number>()
  #isCommitting = false
  #isStopped = false

  constructor(options: GroupPartitionsOptions) {
    this.#options = options
    const { plan, context, link } = options
    const { history, process, random } = context
    const { topic } = plan
    this.#offsets = options.offsets
    const processing = new GroupProcessing({
      plan,
      context,
      link,
      commitFirst: (batch, done) => this.#commitFirst(batch, done),
    })
    this.#processing = processing
    this.#fetcher = new PartitionFetcher({
      link,
      history,
      process,
      random: random.fork('fetch'),
      topic,
      purpose: 'group',
      isolation: 'read_uncommitted',
      everyMs: POLL_MS,
      onProgress: (partition, position) => this.#processed.set(partition, position),
      ...(processing.isPlain ? {} : { gate: (batch) => processing.take(batch) }),
    })
  }

  get owned(): readonly number[] {
    return this.#owned
  }

  get commitsFirst(): boolean {
    return this.#options.plan.commit === 'before-processing'
  }

  /** `all` is the full new assignment. Added partitions start at their committed offsets. */
  assign(all: readonly number[], generation: number): void {
    const added = all.filter((partition) => !this.#owned.includes(partition))
    this.#owned = all
    this.#generation = generation
    this.#note('assigned', all)
    this.#assignments += 1
    for (const partition of added) this.#addedBy.set(partition, this.#assignments)
    this.#readCommitted(added, this.#assignments)
  }

  release(op: 'revoked' | 'lost', released: readonly number[], isLeaving = false): void {
    const partitions = released.filter((partition) => this.#owned.includes(partition))
    if (partitions.length === 0) return
    for (const partition of partitions) {
      this.#stopConsuming(partition)
      this.#processed.delete(partition)
      this.#committed.delete(partition)
    }
    this.#owned = this.#owned.filter((partition) => !partitions.includes(partition))
    this.#note(op, partitions, isLeaving)
  }

  /** Stops fetching, commits and revokes. `isLeaving` means that the member will not rejoin. */
  revoke(partitions: readonly number[], isLeaving: boolean, done: () => void): void {
    // Stop fetching first, so that the final commit covers every processed record.
    for (const partition of partitions) this.#stopConsuming(partition)
    this.commitChanged(() => {
      this.release('revoked', partitions, isLeaving)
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
    const isHeld = this.#isCommitting || this.commitsFirst
    if (changed.size === 0 || isHeld || this.#options.group.generation < 0) return done()
    this.#isCommitting = true
    this.#commit(changed, () => {
      this.#isCommitting = false
      done()
    })
  }

  stop(): void {
    this.#isStopped = true
    this.#fetcher.stop()
  }

  abandon(): void {
    this.#isStopped = true
    this.#offsets.abandon()
    this.#processing.abandon()
  }

  close(): void {
    this.#processing.close()
    this.abandon()
  }

  #readCommitted(partitions: readonly number[], assignment: number): void {
    const { link, group } = this.#options
    // A response is stale once the partition is released, even if it is assigned again.
    const stillOwned = (): readonly number[] =>
      partitions.filter((partition) => this.#addedBy.get(partition) === assignment)
    if (this.#isStopped || stillOwned().length === 0) return
    this.#offsets.read(group.offsets, stillOwned(), (error, offsets) => {
      if (this.#isStopped) return
      if (error !== null) {
        link.after(RETRY_MS, 'group.offsets', () => this.#readCommitted(partitions, assignment))
        return
      }
      for (const partition of stillOwned()) {
        const offset = offsets.get(partition) ?? -1
        if (offset >= 0) this.#committed.set(partition, offset)
        this.#fetcher.assign(partition, Math.max(0, offset))
      }
    })
  }

  #stopConsuming(partition: number): void {
    this.#addedBy.delete(partition)
    this.#fetcher.unassign(partition)
  }

  /** At-most-once delivery: processes the batch only after its commit is acknowledged. */
  #commitFirst(batch: GatedBatch, done: () => void): void {
    if (this.#isStopped || !batch.isCurrent()) return
    const { link, group, isClassic } = this.#options
    const retry = (): void =>
      link.after(RETRY_MS, 'group.commit-first', () => this.#commitFirst(batch, done))
    // In a new generation whose assignment is not known yet, the partition may have another owner.
    if (isClassic && group.generation !== this.#generation) return retry()
    // A failed commit may have taken effect. Only a retry or the next owner's OffsetFetch shows that.
    const offsets = new Map([[batch.partition, batch.nextOffset]])
    this.#commit(offsets, (error) => (error === null ? done() : retry()))
  }

  #commit(offsets: ReadonlyMap<number, number>, done: (error: Error | null) => void): void {
    const { plan, link, group } = this.#options
    const { topic } = plan
    const list = [...offsets].map(([partition, offset]) => {
      // The records were read from a leader of this epoch or an earlier one.
      const leaderEpoch = link.cluster.metadata.partition(topic, partition)?.leaderEpoch ?? -1
      return { topic, partition, offset, leaderEpoch }
    })
    group.commitOnce(list, (error) => {
      if (link.isClosed) return
      if (error === null) for (const each of list) this.#committed.set(each.partition, each.offset)
      done(error)
    })
  }

  #note(op: OwnershipOperation['op'], partitions: readonly number[], isLeaving = false): void {
    const { plan, context } = this.#options
    const { history, process } = context
    const { groupId, topic } = plan
    history.note(process, {
      op,
      group: groupId,
      member: process,
      generation: this.#generation,
      topic,
      partitions,
      ...(hasMemberEpochs(plan) && { isMemberEpoch: true }),
      ...(isLeaving && { isLeaving }),
    })
  }
}
