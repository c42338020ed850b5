import { Holdings } from '../history/holdings.ts'
import type { OwnershipOperation } from '../history/operation.ts'
import { sessionTimeoutMs } from '../plan/consumer-group-settings.ts'
import { hasMemberEpochs, plannedMember } from '../plan/group-members.ts'
import type { GroupPlan } from '../plan/workload-plan.ts'
import type { CheckRecorder, HistoryRule } from './history-rule.ts'
import type { HistoryIndex } from './history-index.ts'
import { checkReleasedFirst } from './released-first.ts'
import { actorOf } from '../history/process-name.ts'

/**
 * No partition has two owners in one generation. Generations may overlap, because an evicted member
 * may not know yet. For KIP-848 member epochs, see `checkReleasedFirst`.
 */
export const singleOwner: HistoryRule = {
  invariant: 'single-owner',
  check(history, recorder) {
    const owners = new Owners((process) => instanceOf(history, process))
    checkReleasedFirst(history, recorder)
    for (const { operation, process, atMs } of history.ownerships) {
      if (operation.isMemberEpoch === true) continue
      for (const { name, other } of owners.apply(process, operation)) {
        recorder.evaluated()
        if (other === null) continue
        recorder.violated(
          atMs,
          `${process} and ${other} both own ${name} in generation ${operation.generation} of ${operation.group}`,
        )
      }
    }
  },
}

/** A generation that lasts this many session timeouts counts as stable. */
const QUIET_SESSIONS = 3

/** A stable generation assigns every partition. Members that stop at the end start no new one. */
export const completeAssignment: HistoryRule = {
  invariant: 'group-stabilizes',
  check(history, recorder) {
    for (const [group, plan] of history.planInfo.groups)
      checkComplete(history, group, plan, recorder)
  },
}

interface Holding {
  readonly group: string
  generation: number
  readonly partitions: Set<string>
}

interface Acquired {
  readonly name: string
  /** Another owner in the same generation. */
  readonly other: string | null
}

/** Owners by generation. A partition retained in a rebalance moves to the new generation. */
class Owners {
  readonly #holdings = new Map<string, Holding>()
  /** By group, generation and partition. */
  readonly #owners = new Map<string, string>()
  readonly #processes = new Map<string, string>()
  readonly #identityOf: (process: string) => string

  /** A later process with the same identity replaces the earlier one. */
  constructor(identityOf: (process: string) => string) {
    this.#identityOf = identityOf
  }

  apply(
    process: string,
    { op, group, generation, topic, partitions }: OwnershipOperation,
  ): Acquired[] {
    if (op === 'assigned') this.#releasePredecessor(process)
    const held = this.#holdings.get(process) ?? { group, generation, partitions: new Set() }
    this.#holdings.set(process, held)
    const names = partitions.map((partition) => `${topic}-${partition}`)
    if (op !== 'assigned') {
      for (const name of names) this.#release(process, held, name)
      return []
    }
    const kept = generation > held.generation ? [...held.partitions] : []
    for (const name of kept) this.#release(process, held, name)
    held.generation = generation
    const acquired: Acquired[] = []
    for (const name of new Set([...kept, ...names])) {
      acquired.push({ name, other: this.#acquire(process, held, name) })
    }
    return acquired
  }

  #acquire(process: string, held: Holding, name: string): string | null {
    const key = `${held.group} ${held.generation} ${name}`
    const other = this.#owners.get(key)
    this.#owners.set(key, process)
    held.partitions.add(name)
    return other === undefined || other === process ? null : other
  }

  #release(process: string, held: Holding, name: string): void {
    held.partitions.delete(name)
    const key = `${held.group} ${held.generation} ${name}`
    if (this.#owners.get(key) === process) this.#owners.delete(key)
  }

  /** A crashed client revokes nothing, nor does a static member that is not yet fenced. */
  #releasePredecessor(process: string): void {
    const identity = this.#identityOf(process)
    const earlier = this.#processes.get(identity)
    this.#processes.set(identity, process)
    if (earlier === undefined || earlier === process) return
    const held = this.#holdings.get(earlier)
    for (const name of [...(held?.partitions ?? [])]) if (held) this.#release(earlier, held, name)
    this.#holdings.delete(earlier)
  }
}

/** Returns the group.instance.id of a static member, or the actor name of any other client. */
function instanceOf(history: HistoryIndex, process: string): string {
  const actor = actorOf(process)
  const plan = history.planInfo.groupOf(process)
  if (plan === null) return actor
  const { instanceId } = plannedMember(plan, Number(actor.slice(plan.name.length + 1)))
  return instanceId ?? actor
}

function checkComplete(
  history: HistoryIndex,
  group: string,
  plan: GroupPlan,
  recorder: CheckRecorder,
): void {
  const final = history.polls.find(({ operation }) => operation.purpose === 'final')
  if (final === undefined || !history.evidence.isFinalReadComplete) return recorder.unknown()
  const { healedAtMs = 0, membersStoppedAtMs = final.atMs } = history.evidence
  const last = hasMemberEpochs(plan)
    ? lastHoldings(history, plan, membersStoppedAtMs)
    : lastGeneration(history, plan)
  const { owned } = last
  const beganMs = last.beganMs ?? healedAtMs
  const quietMs = QUIET_SESSIONS * sessionTimeoutMs(plan, history.evidence.plan.cluster)
  const lasted = (fromMs: number): boolean => fromMs + quietMs <= membersStoppedAtMs
  if (!lasted(beganMs)) return
  const names = Array.from(
    { length: history.planInfo.partitionsOf(plan.topic) },
    (_, index) => `${plan.topic}-${index}`,
  )
  const missing = names.filter((name) => !owned.has(name))
  // If faults delayed the next generation, the group gets the same time again after healing.
  if (missing.length > 0 && !lasted(healedAtMs)) return
  recorder.evaluated()
  for (const name of missing) {
    recorder.violated(
      final.atMs,
      `${name} is unassigned in the last generation (${last.generation}) of ${group}`,
    )
  }
}

/** The assignment of a group after its last change. */
interface LastAssignment {
  readonly generation: number
  readonly owned: ReadonlySet<string>
  /** Null if there never was an assignment. */
  readonly beganMs: number | null
}

function lastGeneration(history: HistoryIndex, { groupId }: GroupPlan): LastAssignment {
  let last = { generation: -1, owned: new Set<string>(), beganMs: null as number | null }
  for (const { operation, atMs } of history.ownerships) {
    const { group, op, generation, topic, partitions } = operation
    if (group !== groupId || op !== 'assigned' || generation < last.generation) continue
    if (generation > last.generation) last = { generation, owned: new Set(), beganMs: atMs }
    for (const partition of partitions) last.owned.add(`${topic}-${partition}`)
  }
  return last
}

/** Under KIP-848 a member receives an assignment only when its own changes. */
function lastHoldings(
  history: HistoryIndex,
  { groupId }: GroupPlan,
  stoppedAtMs: number,
): LastAssignment {
  const holdings = new Holdings()
  let beganMs: number | null = null
  for (const { operation, process, atMs } of history.ownerships) {
    // A member with nothing to commit revokes its partitions at the instant that it is stopped.
    if (operation.group !== groupId || atMs >= stoppedAtMs) continue
    holdings.apply(process, operation)
    beganMs = atMs
  }
  const members = holdings.ofGroup(groupId)
  return {
    generation: Math.max(-1, ...members.map(({ generation }) => generation)),
    owned: new Set(members.flatMap(({ partitions }) => [...partitions])),
    beganMs,
  }
}
