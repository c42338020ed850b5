import { Coordinator, CoordinatorType } from '../../../src/client/network/coordinator.ts'
import { plannedMember } from '../../plan/group-members.ts'
import { DEAD_LETTERS } from '../../plan/poison.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import { ClassicMembership } from './classic-membership.ts'
import { ClientLink } from '../client-link.ts'
import { GroupPartitions } from './group-partitions.ts'
import type { GroupProgress } from './group-progress.ts'
import type { Membership } from './membership.ts'
import { ReconcilingMembership } from './reconciling-membership.ts'
import type { Incarnation, IncarnationContext } from '../workload-actor.ts'

export const GROUP_REQUEST_TIMEOUT_MS = 2000

type State = 'running' | 'stopping' | 'over'

export interface MemberOfPlan {
  readonly plan: GroupPlan
  /** Starts at 1. */
  readonly number: number
  readonly progress: GroupProgress
}

/**
 * One incarnation of a consumer group member, which periodically leaves and rejoins (churn).
 * Kafkette's client runs the membership protocol. The workload decides which offsets to commit,
 * when, and with which generation, and records those commits.
 */
export class GroupMemberIncarnation implements Incarnation {
  readonly #plan: GroupPlan
  readonly #context: IncarnationContext
  readonly #progress: GroupProgress
  readonly #link: ClientLink
  readonly #membership: Membership
  readonly #partitions: GroupPartitions
  #state: State = 'running'
  #isCalm = false

  constructor({ plan, number, progress }: MemberOfPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#progress = progress
    const { process, ports, bootstrap } = context
    const link = new ClientLink({
      clientId: process,
      ports,
      bootstrap,
      requestTimeoutMs: GROUP_REQUEST_TIMEOUT_MS,
      topics: plan.poison === 'dead-letter' ? [plan.topic, DEAD_LETTERS] : [plan.topic],
    })
    this.#link = link
    const coordinator = new Coordinator(link.cluster, CoordinatorType.GROUP, plan.groupId)
    const { protocol, instanceId, joinAfterMs } = plannedMember(plan, number)
    const isClassic = protocol === 'classic'
    this.#partitions = new GroupPartitions({
      plan,
      context,
      link,
      coordinator,
      progress,
      areKept: !isClassic || plan.assignor === 'cooperative-sticky',
      committer: () => this.#membership.committer,
      onCommitError: (error) => this.#membership.onCommitError(error),
    })
    const options = {
      plan,
      instanceId,
      context,
      link,
      coordinator,
      partitions: this.#partitions,
    }
    this.#membership = isClassic
      ? new ClassicMembership(options)
      : new ReconcilingMembership(options)
    if (joinAfterMs === 0 || context.number > 1) this.#begin()
    else link.after(joinAfterMs, 'group.join-later', () => this.#begin())
  }

  calm(): void {
    this.#isCalm = true
  }

  stop(): void {
    if (this.#state !== 'running') return
    this.#state = 'stopping'
    this.#partitions.stop()
    this.#membership.end(() => this.#end())
    // Do not wait for an unreachable coordinator: the session will expire anyway.
    this.#link.after(2 * GROUP_REQUEST_TIMEOUT_MS, 'group.leave-limit', () => this.#end())
  }

  pending(): string | null {
    return this.#state === 'stopping' ? `group member ${this.#context.process} is leaving` : null
  }

  abandon(): void {
    this.#link.abandon()
    this.#partitions.abandon()
    this.#state = 'over'
  }

  lagBehind(ends: ReadonlyMap<string, number>): string | null {
    return this.#progress.lagBehind(ends)
  }

  #begin(): void {
    if (this.#state !== 'running') return
    this.#membership.begin()
    if (!this.#partitions.commitsFirst) this.#commitLater()
    const { churnEveryMs, churnForMs } = this.#plan
    if (churnEveryMs > 0) this.#churnLater()
    if (churnForMs !== undefined) this.#link.after(churnForMs, 'group.calm', () => this.calm())
  }

  #commitLater(): void {
    this.#link.after(this.#around(this.#plan.commitEveryMs), 'group.commit', () => {
      if (this.#state !== 'running') return
      if (this.#membership.isSettled) this.#partitions.commitChanged(() => undefined)
      this.#commitLater()
    })
  }

  #churnLater(): void {
    this.#link.after(this.#around(this.#plan.churnEveryMs), 'group.churn', () => {
      if (this.#state !== 'running' || this.#isCalm) return
      this.#churnLater()
      if (this.#membership.isSettled) this.#membership.churn()
    })
  }

  #around(ms: number): number {
    return (ms * (500 + this.#context.random.below(1001))) / 1000
  }

  #end(): void {
    if (this.#state === 'over') return
    this.#state = 'over'
    this.#partitions.abandon()
    this.#membership.close()
    this.#link.close()
  }
}
