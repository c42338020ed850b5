import { plannedMember } from '../../plan/group-members.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import { ClientLink } from '../client-link.ts'
import type { GroupPartitions } from './group-partitions.ts'
import { Membership, type MemberOfPlan } from './membership.ts'
import { jitter, type Incarnation, type IncarnationContext } from '../workload-actor.ts'

export const GROUP_REQUEST_TIMEOUT_MS = 2000

type State = 'running' | 'stopping' | 'over'

/**
 * One incarnation of a consumer group member, which periodically leaves and rejoins (churn).
 * Kafkette's client runs the membership protocol. The workload decides which offsets to commit,
 * and when.
 */
export class GroupMemberIncarnation implements Incarnation {
  readonly #plan: GroupPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #membership: Membership
  readonly #partitions: GroupPartitions
  #state: State = 'running'
  #isCalm = false

  constructor(member: MemberOfPlan, context: IncarnationContext) {
    const { plan, number } = member
    this.#plan = plan
    this.#context = context
    const link = ClientLink.of(context, GROUP_REQUEST_TIMEOUT_MS, [plan.topic])
    this.#link = link
    this.#membership = new Membership(member, context, link)
    this.#partitions = this.#membership.partitions
    const { joinAfterMs } = plannedMember(plan, number)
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
    this.#membership.leave(() => this.#end())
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

  #begin(): void {
    if (this.#state !== 'running') return
    this.#membership.join()
    if (!this.#partitions.commitsFirst) this.#commitLater()
    const { churnEveryMs, churnForMs } = this.#plan
    if (churnEveryMs > 0) this.#churnLater()
    if (churnForMs !== undefined) this.#link.after(churnForMs, 'group.calm', () => this.calm())
  }

  #commitLater(): void {
    this.#link.after(jitter(this.#context.random, this.#plan.commitEveryMs), 'group.commit', () => {
      if (this.#state !== 'running') return
      if (this.#membership.isSettled) this.#partitions.commitChanged(() => undefined)
      this.#commitLater()
    })
  }

  #churnLater(): void {
    this.#link.after(jitter(this.#context.random, this.#plan.churnEveryMs), 'group.churn', () => {
      if (this.#state !== 'running' || this.#isCalm) return
      this.#churnLater()
      if (this.#membership.isSettled) this.#membership.churn()
    })
  }

  #end(): void {
    if (this.#state === 'over') return
    this.#state = 'over'
    this.#membership.close()
    this.#link.close()
  }
}
