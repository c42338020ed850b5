import { GroupOffsets } from '../../../../src/client/consumer/group-offsets.ts'
import { Coordinator, CoordinatorType } from '../../../../src/client/network/coordinator.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { ClientLink } from '../client-link.ts'
import { CommittedOffsets } from './committed-offsets.ts'
import { GROUP_REQUEST_TIMEOUT_MS, GroupMemberIncarnation } from './group-member-incarnation.ts'
import {
  createActor,
  jitter,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'
import { clientNamesOf } from '../../plan/client-names.ts'

const WATCH_MS = 400

export function createGroupActors(plan: GroupPlan, context: WorkloadContext): readonly Actor[] {
  const members = clientNamesOf(plan).map((name, index) =>
    createActor({ name, plan, number: index + 1 }, context, GroupMemberIncarnation),
  )
  const watcher = createActor(
    { ...plan, name: `${plan.name}-watch` },
    context,
    GroupWatcherIncarnation,
  )
  return [...members, watcher]
}

/** Polls the group's committed offsets, so that the checker can compare them with the commits. */
class GroupWatcherIncarnation implements Incarnation {
  readonly #plan: GroupPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #offsets: CommittedOffsets
  readonly #source: GroupOffsets
  #isOpen = false
  #isStopped = false

  constructor(plan: GroupPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    const link = ClientLink.of(context, GROUP_REQUEST_TIMEOUT_MS, [plan.topic])
    this.#link = link
    const coordinator = new Coordinator(link.cluster, CoordinatorType.GROUP, plan.groupId)
    const { groupId, topic } = plan
    this.#source = new GroupOffsets(link.cluster, coordinator)
    this.#offsets = new CommittedOffsets({ link, context, groupId, topic })
    this.#wait()
  }

  stop(): void {
    this.#isStopped = true
    this.#link.closeWhenIdle(this, 'group.closing')
  }

  pending(): string | null {
    if (this.#link.isClosed || !this.#isOpen) return null
    return `watcher ${this.#context.process} waits for committed offsets`
  }

  abandon(): void {
    this.#link.abandon()
  }

  #wait(): void {
    const delayMs = jitter(this.#context.random, WATCH_MS)
    this.#link.after(delayMs, 'group.watch', () => this.#poll())
  }

  #poll(): void {
    if (this.#isStopped) return
    const count = this.#link.partitionCount(this.#plan.topic)
    if (count === 0) {
      this.#link.updater.requestUpdate()
      return this.#wait()
    }
    const partitions = Array.from({ length: count }, (_, partition) => partition)
    this.#isOpen = true
    this.#offsets.read(this.#source, partitions, () => {
      this.#isOpen = false
      this.#wait()
    })
  }
}
