import { present } from '../../../src/base/assert.ts'
import type { TaskId } from '../../common/task-id.ts'
import { balanceRevocations, deal, type Load } from './work-balance.ts'
import { commonWork, isNoWork, joinedWork, NO_WORK, withoutWork, type Work } from './work.ts'

/** Successive rounds that revoke are this factor further apart each time. */
const BACKOFF_FACTOR = 40

/** What one member gets and gives up in a round. */
export interface Share {
  readonly assigned: Work
  readonly revoked: Work
}

export interface IncrementalRound {
  /** Of this round. */
  readonly generation: number
  /** Of the last round that ended for this member. */
  readonly lastGeneration: number
  /** All that should run. */
  readonly configured: Work
  /** What each member says it runs, by member id. */
  readonly members: ReadonlyMap<string, Work>
  readonly nowMs: number
}

export interface IncrementalShares {
  readonly shares: ReadonlyMap<string, Share>
  /** Everything of everybody after the round. */
  readonly owners: ReadonlyMap<string, Work>
  /** When to share out again; 0: nothing is pending. */
  readonly delayMs: number
}

/**
 * Shares out work without stopping what runs (KIP-415). Moving something takes two rounds: it is revoked in one
 * and given in the next. Work of a member that is gone waits for `scheduled.rebalance.max.delay.ms`, so that a
 * worker that was only restarted gets its own back.
 *
 * It remembers earlier rounds; a new leader begins without memory, and takes what nobody runs as new.
 */
export class IncrementalAssignor {
  readonly #maxDelayMs: number
  /** What was shared out or waits since the last round. */
  #previous: Work = NO_WORK
  #previousRevoked: Work = NO_WORK
  #previousMembers: readonly string[] = []
  #previousGeneration = -1
  /** When lost work is shared out; 0: nothing waits. */
  #scheduledMs = 0
  #delayMs = 0
  /** Members that came without work while some was lost: it may have been theirs. */
  #candidates = new Set<string>()
  #hasRevoked = false
  #successiveRevocations = 0

  constructor(maxDelayMs: number) {
    this.#maxDelayMs = maxDelayMs
  }

  assign(round: IncrementalRound): IncrementalShares {
    const { configured, members, generation } = round
    if (round.lastGeneration !== this.#previousGeneration) this.#previous = NO_WORK
    const active = joinedWork(...members.values())
    // Who was told to give something up has not heard of it.
    if (!isNoWork(commonWork(this.#previousRevoked, active))) this.#previous = active
    const deleted = withoutWork(joinedWork(this.#previous, active), configured)
    const lost = withoutWork(this.#previous, active, deleted)
    const created = withoutWork(configured, this.#previous, active)
    const duplicated = duplicates([...members.values()])
    const revoked = new Map(
      [...members].map(([member, work]) => [
        member,
        commonWork(work, joinedWork(deleted, duplicated)),
      ]),
    )
    const loads = [...members].map(([member, work]) =>
      loadOf(member, withoutWork(work, deleted, duplicated)),
    )
    const reassigned = this.#takeLost(lost, loads, round.nowMs)
    for (const [member, work] of this.#balance(configured, loads, round.nowMs)) {
      revoked.set(member, joinedWork(present(revoked.get(member), 'a member'), work))
    }
    const given = joinedWork(created, reassigned)
    deal(loads, 'connectors', given.connectors)
    deal(loads, 'tasks', given.tasks)
    const owners = new Map(
      loads.map(({ member, connectors, tasks }) => {
        const own = present(revoked.get(member), 'a member')
        return [member, withoutWork({ connectors, tasks }, own)] as const
      }),
    )
    const allRevoked = joinedWork(...revoked.values())
    this.#previousRevoked = allRevoked
    this.#previous = joinedWork(...owners.values(), lost)
    this.#previousMembers = [...members.keys()]
    this.#previousGeneration = generation
    const shares = [...members].map(([member, work]) => {
      const assigned = withoutWork(present(owners.get(member), 'a member'), work)
      return [member, { assigned, revoked: present(revoked.get(member), 'a member') }] as const
    })
    return { shares: new Map(shares), owners, delayMs: this.#delayMs }
  }

  /** What of the lost work is shared out now like new work. Some may go straight to who lost it. */
  #takeLost(lost: Work, loads: readonly Load[], nowMs: number): Work {
    if (isNoWork(lost) && !this.#hasRevoked) {
      this.#resetDelay()
      return NO_WORK
    }
    const present = new Set(loads.map(({ member }) => member))
    // Nobody has left: a member did not get what it was given.
    const areAllHere = this.#previousMembers.every((member) => present.has(member))
    if (this.#scheduledMs <= 0 && areAllHere) return lost
    if (this.#maxDelayMs === 0) return lost
    if (this.#scheduledMs > 0 && nowMs >= this.#scheduledMs) {
      const candidates = loads.filter(({ member }) => this.#candidates.has(member))
      this.#resetDelay()
      this.#hasRevoked = false
      if (candidates.length === 0) return lost
      giveInTurn(candidates, lost)
      return NO_WORK
    }
    for (const { member, connectors, tasks } of loads) {
      if (connectors.length + tasks.length === 0) this.#candidates.add(member)
    }
    this.#delayMs = this.#scheduledMs > nowMs ? this.#scheduledMs - nowMs : this.#maxDelayMs
    this.#scheduledMs = nowMs + this.#delayMs
    return NO_WORK
  }

  /** What members must give up so that others get as much; the more often in a row, the longer it waits. */
  #balance(configured: Work, loads: readonly Load[], nowMs: number): ReadonlyMap<string, Work> {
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

function loadOf(member: string, { connectors, tasks }: Work): Load {
  return { member, connectors: [...connectors], tasks: [...tasks] }
}

/** What more than one member runs. */
function duplicates(all: readonly Work[]): Work {
  const connectors = new Set<string>()
  const tasks: TaskId[] = []
  for (const [at, work] of all.entries()) {
    const others = joinedWork(...all.slice(at + 1))
    const common = commonWork(work, others)
    for (const name of common.connectors) connectors.add(name)
    tasks.push(...common.tasks)
  }
  return joinedWork({ connectors: [...connectors], tasks })
}

function giveInTurn(candidates: readonly Load[], { connectors, tasks }: Work): void {
  const at = (turn: number): Load => present(candidates[turn % candidates.length], 'a candidate')
  for (const [turn, name] of connectors.entries()) at(turn).connectors.push(name)
  for (const [turn, id] of tasks.entries()) at(turn).tasks.push(id)
}
