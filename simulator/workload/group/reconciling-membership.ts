import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'
import { ReconcilingMember } from '../../../src/client/consumer/reconciling-member.ts'
import type { MembershipOptions } from './classic-membership.ts'
import type { GroupPartitions } from './group-partitions.ts'
import type { Membership } from './membership.ts'

const RETRY_MS = 100
/** One in this many epoch bumps is followed by a commit with the previous epoch. */
const PROBE_ONE_IN = 3

/** Membership under the consumer protocol (KIP-848), with incremental server-side assignment. */
export class ReconcilingMembership implements Membership {
  readonly #options: MembershipOptions
  readonly #partitions: GroupPartitions
  readonly #member: ReconcilingMember
  #isReconciling = false
  #isAway = false

  constructor(options: MembershipOptions) {
    this.#options = options
    const { plan, link, coordinator, partitions, instanceId } = options
    this.#partitions = partitions
    this.#member = new ReconcilingMember({
      cluster: link.cluster,
      updater: link.updater,
      coordinator,
      groupInstanceId: instanceId,
      rackId: null,
      rebalanceTimeoutMs: plan.sessionTimeoutMs,
      serverAssignor: plan.assignor === 'range' ? 'range' : 'uniform',
      handler: {
        subscription: () => ({ topics: [plan.topic], regex: null }),
        onTarget: () => this.#reconcile(),
        onLost: () => this.#onOut(),
        onFailed: () => this.#onOut(),
      },
    })
  }

  get committer(): CommitIdentity | null {
    const { identity } = this.#member
    return identity.generation > 0 ? identity : null
  }

  get isSettled(): boolean {
    return this.#member.state === 'member' && !this.#isReconciling && !this.#isAway
  }

  begin(): void {
    if (this.#options.link.isClosed || this.#member.state !== 'unjoined') return
    this.#isAway = false
    this.#member.join()
  }

  onCommitError(error: Error): void {
    this.#member.onCommitError(error)
  }

  churn(): void {
    this.end(() => this.#beginLater())
  }

  end(done: () => void): void {
    this.#isAway = true
    this.#partitions.giveUp(this.#partitions.owned, true, () => {
      if (this.#options.link.isClosed) return
      this.#member.leave(() => {
        this.#partitions.forgetGeneration()
        if (!this.#options.link.isClosed) done()
      })
    })
  }

  close(): void {
    this.#member.close()
  }

  #reconcile(): void {
    const { target, membership } = this.#member
    if (target === null || this.#isReconciling || this.#isAway) return
    this.#isReconciling = true
    const partitions = this.#partitions
    const wanted = target.map(({ partition }) => partition).sort((a, b) => a - b)
    const revoked = partitions.owned.filter((partition) => !wanted.includes(partition))
    const proceed = (): void => {
      this.#isReconciling = false
      if (membership !== this.#member.membership || this.#isAway) return
      const before = partitions.generation
      partitions.take(wanted, this.#member.epoch)
      this.#probeOldEpoch(before, [...wanted, ...revoked])
      this.#member.acknowledge(target)
      // A new target assignment may have arrived in the meantime.
      this.#reconcile()
    }
    if (revoked.length === 0) proceed()
    else partitions.giveUp(revoked, false, proceed)
  }

  #onOut(): void {
    const partitions = this.#partitions
    partitions.release('lost', partitions.owned, partitions.generation)
    partitions.forgetGeneration()
    if (!this.#isAway) this.#beginLater()
  }

  /** An old epoch is valid only for partitions that the member has owned since then. */
  #probeOldEpoch(epoch: number, ownOnes: readonly number[]): void {
    const { context, link, plan } = this.#options
    const { identity } = this.#member
    const count = link.partitionCount(plan.topic)
    const foreign = Array.from({ length: count }, (_, partition) => partition).find(
      (partition) => !ownOnes.includes(partition),
    )
    const isOlder = epoch > 0 && epoch < identity.generation
    if (!isOlder || foreign === undefined || context.random.below(PROBE_ONE_IN) > 0) return
    this.#partitions.probe({ ...identity, generation: epoch }, foreign)
  }

  #beginLater(): void {
    this.#options.link.after(RETRY_MS, 'group.come-back', () => this.begin())
  }
}
