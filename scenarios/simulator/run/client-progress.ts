import type { HistoryEntry } from '../history/history.ts'
import { Holdings } from '../history/holdings.ts'
import type { OwnershipOperation } from '../history/operation.ts'
import { SharedOffsets } from '../history/shared-offsets.ts'
import { actorOf } from '../history/process-name.ts'
import { SHARE_DELIVERY_LIMIT } from '../plan/share-group-settings.ts'
import type { ShareGroupPlan, WorkloadPlan } from '../plan/workload-plan.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** Tracks the progress of the workload's clients as the history grows. */
export class ClientProgress {
  readonly #readers = new Map<string, string>()
  readonly #groups = new Map<string, string>()
  readonly #producers = new Set<string>()
  readonly #acknowledged = new Set<string>()
  /** Next offset by group or reader (its last incarnation), and by partition. */
  readonly #next = new Map<string, Map<string, number>>()
  /** The partitions assigned in the newest generation of each group. */
  readonly #assigned = new Map<string, { generation: number; readonly keys: Set<string> }>()
  /** Assignments of KIP-848 members. */
  readonly #holdings = new Holdings()
  readonly #shareGroups: readonly ShareGroupPlan[]
  readonly #shared = new SharedOffsets(SHARE_DELIVERY_LIMIT)
  /** The last incarnation of each reader. */
  readonly #incarnations = new Map<string, number>()

  constructor(workload: readonly WorkloadPlan[]) {
    this.#shareGroups = workload.filter((plan) => plan.kind === 'share-group')
    for (const plan of workload) {
      if (plan.kind === 'producer' || plan.kind === 'transactional') this.#producers.add(plan.name)
      if (plan.kind === 'reader') this.#readers.set(plan.name, plan.topic)
      // A group that blocks on a poison record never reaches the end.
      if (plan.kind === 'group' && plan.poison !== 'block') this.#groups.set(plan.name, plan.topic)
    }
  }

  onEntry({ kind, process, operation }: HistoryEntry): void {
    const actor = actorOf(process)
    if (kind === 'invoke') this.#noteIncarnation(actor, process)
    if (kind !== 'ok') return
    if ('isMemberEpoch' in operation && operation.op !== 'commit') {
      this.#holdings.apply(process, { ...operation, group: groupOf(actor) })
      return
    }
    if (operation.op === 'send') {
      this.#acknowledged.add(actor)
      return
    }
    if (operation.op === 'share-delivered' || operation.op === 'share-accepted') {
      return this.#shared.note(operation)
    }
    if (operation.op === 'assigned') return this.#noteAssigned(groupOf(actor), operation)
    if (operation.op !== 'poll') return
    const last = operation.records?.at(-1)
    const nextOffset = operation.nextOffset ?? (last === undefined ? 0 : last.offset + 1)
    if (nextOffset === 0) return
    const next = this.#nextOf(operation.purpose === 'group' ? groupOf(actor) : actor)
    const key = `${operation.topic}-${operation.partition}`
    next.set(key, Math.max(next.get(key) ?? 0, nextOffset))
  }

  /** A producer without any acknowledged record yet; null when there is none. */
  silentProducer(): string | null {
    for (const name of this.#producers) {
      if (!this.#acknowledged.has(name)) return name
    }
    return null
  }

  /**
   * Describes a reader or group that has not reached `ends`, or a group with an unassigned
   * partition. Returns null if there is none.
   */
  behind(
    ends: ReadonlyMap<string, { readonly topic: string; readonly end: number }>,
    readsPartition: (reader: string, key: string) => boolean,
  ): string | null {
    for (const [who, topic] of [...this.#readers, ...this.#groups]) {
      for (const [key, place] of ends) {
        if (place.topic !== topic || !readsPartition(who, key)) continue
        const next = this.#nextOf(who).get(key) ?? 0
        if (next < place.end)
          return `${who} is at offset ${next} of ${key}, which ends at ${place.end}`
        if (this.#groups.has(who) && !this.#isGiven(who, key))
          return `${who} has not assigned ${key} to any member`
      }
    }
    return this.#shareGroupBehind(ends)
  }

  #shareGroupBehind(
    ends: ReadonlyMap<string, { readonly topic: string; readonly end: number }>,
  ): string | null {
    for (const { groupId, topic } of this.#shareGroups) {
      for (const [key, place] of ends) {
        const open = place.topic === topic ? this.#shared.firstOpen(groupId, key, place.end) : null
        if (open !== null) return `share group ${groupId} has not accepted ${key}@${open}`
      }
    }
    return null
  }

  #isGiven(group: string, key: string): boolean {
    if (this.#assigned.get(group)?.keys.has(key) === true) return true
    return this.#holdings.ofGroup(group).some(({ partitions }) => partitions.has(key))
  }

  /** A restarted reader starts from the beginning, whereas a group resumes. */
  #noteIncarnation(actor: string, process: string): void {
    if (!this.#readers.has(actor)) return
    const incarnation = incarnationOf(process)
    if (incarnation <= (this.#incarnations.get(actor) ?? 1)) return
    this.#incarnations.set(actor, incarnation)
    this.#next.delete(actor)
  }

  #noteAssigned(
    group: string,
    {
      generation,
      topic,
      partitions,
    }: Pick<OwnershipOperation, 'generation' | 'topic' | 'partitions'>,
  ): void {
    let given = this.#assigned.get(group)
    if (given !== undefined && generation < given.generation) return
    if (given === undefined || generation > given.generation) {
      given = { generation, keys: new Set() }
      this.#assigned.set(group, given)
    }
    for (const partition of partitions) given.keys.add(`${topic}-${partition}`)
  }

  #nextOf(who: string): Map<string, number> {
    return getOrInsert(this.#next, who, () => new Map())
  }
}

/** 1 for `name`, 2 for `name/2`. */
function incarnationOf(process: string): number {
  const slash = process.indexOf('/')
  return slash === -1 ? 1 : Number(process.slice(slash + 1))
}

/** Members are `name-1`, `name-2`. */
function groupOf(member: string): string {
  const dash = member.lastIndexOf('-')
  return dash === -1 ? member : member.slice(0, dash)
}
