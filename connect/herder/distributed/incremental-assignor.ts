import { present } from '../../../src/base/assert.ts'
import type { TaskId } from '../../common/task-id.ts'
import { balanceRevocations, assignToLeastLoaded, type WorkerLoad } from './work-balance.ts'
import { commonWork, isNoWork, mergeWork, NO_WORK, withoutWork, type Work } from './work.ts'

/** The base of the exponential backoff between consecutive revoking rebalances. */
const BACKOFF_FACTOR = 40

export interface MemberAssignment {
  readonly assigned: Work
  readonly revoked: Work
}

export interface IncrementalRebalance {
  readonly generation: number
  /** The last generation that the leader completed as a member. */
  readonly lastGeneration: number
  readonly configured: Work
  /** The work that each member reports as running, by member ID. */
  readonly members: ReadonlyMap<string, Work>
  readonly nowMs: number
}

export interface IncrementalAssignment {
  readonly assignments: ReadonlyMap<string, MemberAssignment>
  /** Each member's complete assignment after the rebalance. */
  readonly owners: ReadonlyMap<string, Work>
  /** The delay until the next rebalance, or 0 if none is scheduled. */
  readonly delayMs: number
}

/**
 * Incremental cooperative assignment (KIP-415). Moving work takes two rebalances: the first revokes
 * it and the second assigns it. A departed member's work stays unassigned for
 * `scheduled.rebalance.max.delay.ms`, so that a restarted worker gets it back.
 *
 * The assignor remembers earlier rebalances. A new leader has no such history and treats all
 * unassigned work as new.
 */
export class IncrementalAssignor {
  readonly #maxDelayMs: number
  /** The work that was assigned, or was waiting for reassignment, after the last rebalance. */
  #previous: Work = NO_WORK
  #previousRevoked: Work = NO_WORK
  #previousMembers: readonly string[] = []
  #previousGeneration = -1
  /** When lost work is due for reassignment, or 0 if none is waiting. */
  #scheduledMs = 0
  #delayMs = 0
  /** Members that joined without work during the delay, and so may be the previous owners. */
  #candidates = new Set<string>()
  #hasRevoked = false
  #successiveRevocations = 0

  constructor(maxDelayMs: number) {
    this.#maxDelayMs = maxDelayMs
  }

  assign(rebalance: IncrementalRebalance): IncrementalAssignment {
    const { configured, members, generation } = rebalance
    if (rebalance.lastGeneration !== this.#previousGeneration) this.#previous = NO_WORK
    const active = mergeWork(...members.values())
    // A member missed its revocation, so start again from what the members report.
    if (!isNoWork(commonWork(this.#previousRevoked, active))) this.#previous = active
    const deleted = withoutWork(mergeWork(this.#previous, active), configured)
    const lost = withoutWork(this.#previous, active, deleted)
    const created = withoutWork(configured, this.#previous, active)
    const duplicated = duplicates([...members.values()])
    const revoked = new Map(
      [...members].map(([member, work]) => [
        member,
        commonWork(work, mergeWork(deleted, duplicated)),
      ]),
    )
    const loads = [...members].map(([member, work]) =>
      loadOf(member, withoutWork(work, deleted, duplicated)),
    )
    const reassigned = this.#handleLostWork(lost, loads, rebalance.nowMs)
    for (const [member, work] of this.#balance(configured, loads, rebalance.nowMs)) {
      revoked.set(member, mergeWork(present(revoked.get(member), 'a member'), work))
    }
    const toAssign = mergeWork(created, reassigned)
    assignToLeastLoaded(loads, 'connectors', toAssign.connectors)
    assignToLeastLoaded(loads, 'tasks', toAssign.tasks)
    const owners = new Map(
      loads.map(({ member, connectors, tasks }) => {
        const own = present(revoked.get(member), 'a member')
        return [member, withoutWork({ connectors, tasks }, own)] as const
      }),
    )
    const allRevoked = mergeWork(...revoked.values())
    this.#previousRevoked = allRevoked
    this.#previous = mergeWork(...owners.values(), lost)
    this.#previousMembers = [...members.keys()]
    this.#previousGeneration = generation
    const assignments = [...members].map(([member, work]) => {
      const assigned = withoutWork(present(owners.get(member), 'a member'), work)
      return [member, { assigned, revoked: present(revoked.get(member), 'a member') }] as const
    })
    return { assignments: new Map(assignments), owners, delayMs: this.#delayMs }
  }

  /** Returns the lost work to assign like new work. Work for candidates is added to `loads`. */
  #handleLostWork(lost: Work, loads: readonly WorkerLoad[], nowMs: number): Work {
    if (isNoWork(lost) && !this.#hasRevoked) {
      this.#resetDelay()
      return NO_WORK
    }
    const present = new Set(loads.map(({ member }) => member))
    // If no member has left, the work is lost only because a member missed its assignment.
    const areAllHere = this.#previousMembers.every((member) => present.has(member))
    if (this.#scheduledMs <= 0 && areAllHere) return lost
    if (this.#maxDelayMs === 0) return lost
    if (this.#scheduledMs > 0 && nowMs >= this.#scheduledMs) {
      const candidates = loads.filter(({ member }) => this.#candidates.has(member))
      this.#resetDelay()
      this.#hasRevoked = false
      if (candidates.length === 0) return lost
      assignRoundRobin(candidates, lost)
      return NO_WORK
    }
    for (const { member, connectors, tasks } of loads) {
      if (connectors.length + tasks.length === 0) this.#candidates.add(member)
    }
    this.#delayMs = this.#scheduledMs > nowMs ? this.#scheduledMs - nowMs : this.#maxDelayMs
    this.#scheduledMs = nowMs + this.#delayMs
    return NO_WORK
  }

  /** Returns the revocations that balance the load. Consecutive revocations back off. */
  #balance(
    configured: Work,
    loads: readonly WorkerLoad[],
    nowMs: number,
  ): ReadonlyMap<string, Work> {
    if (this.#delayMs > 0) {
      this.#hasRevoked = false
      return new Map()
    }
    const revocations = balanceRevocations(configured, loads)
    if (revocations.size === 0) {
      if (this.#hasRevoked) this.#successiveRevocations = 0
      this.#hasRevoked = false
      return revocations
    }
    if (this.#hasRevoked) {
      this.#successiveRevocations += 1
      this.#delayMs = Math.min(this.#maxDelayMs, BACKOFF_FACTOR ** this.#successiveRevocations)
      if (this.#delayMs > 0) {
        this.#scheduledMs = nowMs + this.#delayMs
        return new Map()
      }
    }
    this.#hasRevoked = true
    return revocations
  }

  #resetDelay(): void {
    this.#candidates.clear()
    this.#scheduledMs = 0
    this.#delayMs = 0
  }
}

function loadOf(member: string, { connectors, tasks }: Work): WorkerLoad {
  return { member, connectors: [...connectors], tasks: [...tasks] }
}

/** Returns the work that more than one member is running. */
function duplicates(all: readonly Work[]): Work {
  const connectors = new Set<string>()
  const tasks: TaskId[] = []
  for (const [at, work] of all.entries()) {
    const others = mergeWork(...all.slice(at + 1))
    const common = commonWork(work, others)
    for (const name of common.connectors) connectors.add(name)
    tasks.push(...common.tasks)
  }
  return mergeWork({ connectors: [...connectors], tasks })
}

function assignRoundRobin(candidates: readonly WorkerLoad[], { connectors, tasks }: Work): void {
  const at = (index: number): WorkerLoad =>
    present(candidates[index % candidates.length], 'a candidate')
  for (const [index, name] of connectors.entries()) at(index).connectors.push(name)
  for (const [index, id] of tasks.entries()) at(index).tasks.push(id)
}
