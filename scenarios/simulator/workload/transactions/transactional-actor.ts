import { assert, present } from '../../../../src/base/assert.ts'
import type { TransactionalPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { TransactionalSession, type Ending } from './transactional-session.ts'
import {
  createActor,
  jitter,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

const RETRY_MS = 100
/** Minimum mean interval between transactions after the faults end. */
const CALM_EVERY_MS = 400
/** Exceeds 100 because an expired transaction stays open until the coordinator's next check. */
const LATE_PERCENT = 150
const MOST_AMOUNT = 100
const HURRIED_ONE_IN = 3

interface AddressedValue {
  readonly partition: number
  readonly value: string
}

interface Zombie {
  readonly session: TransactionalSession
  readonly isOpen: boolean
}

/** Runs transactions sequentially, starting a new producer session when it is fenced. */
export function createTransactionalActor(plan: TransactionalPlan, context: WorkloadContext): Actor {
  assert(plan.partitions.length > 0, `${plan.name} has no partitions`)
  return createActor(plan, context, TransactionalIncarnation)
}

class TransactionalIncarnation implements Incarnation {
  readonly #plan: TransactionalPlan
  readonly #context: IncarnationContext
  #session: TransactionalSession | null = null
  /** The previous session, fenced by the current one during or between transactions. */
  #zombie: Zombie | null = null
  #sessions = 0
  #values = 0
  #closing = 0
  #isCalm = false
  #isStopped = false
  #isOver = false

  constructor(plan: TransactionalPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#beginSession()
  }

  calm(): void {
    this.#isCalm = true
  }

  stop(): void {
    this.#isStopped = true
  }

  pending(): string | null {
    if (this.#session === null && this.#zombie === null && this.#closing === 0) return null
    return `${this.#context.process} has a transactional producer that has not ended`
  }

  abandon(): void {
    this.#isOver = true
  }

  #beginSession(): void {
    if (this.#isStopped) {
      // No new session will fence the zombie, so close it here.
      this.#close(this.#zombie?.session ?? null)
      this.#zombie = null
      return this.#end()
    }
    this.#sessions += 1
    const session = new TransactionalSession(this.#plan, this.#context, this.#sessions)
    this.#session = session
    session.begin((isReady) => {
      if (this.#isOver) return
      if (!isReady) return this.#replace()
      if (this.#zombie !== null) this.#wake(this.#zombie)
      this.#next()
    })
  }

  /** Replaces a session that was fenced by another producer or by a transaction timeout. */
  #replace(): void {
    this.#close(this.#session)
    this.#session = null
    this.#after(RETRY_MS, () => this.#beginSession())
  }

  #next(): void {
    const everyMs = Math.max(this.#plan.everyMs, this.#isCalm ? CALM_EVERY_MS : 0)
    this.#after(jitter(this.#context.random, everyMs), () => {
      const isTakenOver = this.#context.random.below(1000) < this.#plan.zombiePermille / 2
      if (this.#isStopped) this.#end()
      else if (isTakenOver && !this.#isCalm) this.#takeOver(this.#ready, false)
      else this.#transact()
    })
  }

  get #ready(): TransactionalSession {
    return present(this.#session, 'a session that is ready')
  }

  #transact(): void {
    const session = this.#ready
    if (!session.beginTransaction()) return this.#replace()
    const records = this.#plan.transfers ? this.#transfer() : this.#someRecords()
    const { openMs, topic } = this.#plan
    const later = openMs === 0 ? [] : records.splice(Math.ceil(records.length / 2))
    for (const record of records) session.send({ topic, ...record })
    if (later.length === 0) return this.#decide(session)
    this.#after(openMs, () => {
      for (const record of later) session.send({ topic, ...record })
      this.#decide(session)
    })
  }

  #decide(session: TransactionalSession): void {
    const { random } = this.#context
    const { latePermille, zombiePermille, timeoutMs } = this.#plan
    const fate = this.#isCalm ? 1000 : random.below(1000)
    if (fate < zombiePermille) {
      return this.#whenSent(session, () => this.#takeOver(session, true))
    }
    if (fate < zombiePermille + latePermille) {
      return this.#after((timeoutMs * LATE_PERCENT) / 100, () => this.#finish(session))
    }
    if (random.below(HURRIED_ONE_IN) === 0) return this.#finish(session)
    this.#whenSent(session, () => this.#finish(session))
  }

  #someRecords(): AddressedValue[] {
    const { partitions, records, keys } = this.#plan
    const first = this.#context.random.below(partitions.length)
    return Array.from({ length: records }, (_, index) => ({
      partition: present(partitions[(first + index) % partitions.length], 'a partition'),
      value: this.#nextValue(),
      ...(keys !== undefined && { key: `k${this.#context.random.below(keys)}` }),
    }))
  }

  /** Moves an amount between two accounts (partitions), so that all amounts always sum to 0. */
  #transfer(): AddressedValue[] {
    const { partitions } = this.#plan
    const { random } = this.#context
    const from = random.below(partitions.length)
    const to = (from + 1 + random.below(Math.max(1, partitions.length - 1))) % partitions.length
    const amount = 1 + random.below(MOST_AMOUNT)
    return [
      {
        partition: present(partitions[from], 'an account'),
        value: `${this.#nextValue()}=${-amount}`,
      },
      { partition: present(partitions[to], 'an account'), value: `${this.#nextValue()}=${amount}` },
    ]
  }

  #finish(session: TransactionalSession): void {
    const isAborted = this.#context.random.below(1000) < this.#plan.abortPermille
    session.end(!isAborted, (ending) => this.#onEnded(session, ending))
  }

  #onEnded(session: TransactionalSession, ending: Ending): void {
    if (this.#isOver) return
    if (ending === 'ended') this.#afterEnd(session)
    else if (ending === 'over') this.#replace()
    else session.end(false, (last) => (last === 'ended' ? this.#next() : this.#replace()))
  }

  #afterEnd(session: TransactionalSession): void {
    const { earlyAbortPermille = 0, topic } = this.#plan
    // A plan without early aborts draws no number, so that saved schedules replay unchanged.
    const mayAbort = earlyAbortPermille > 0 && !this.#isCalm && !this.#isStopped
    if (!mayAbort || this.#context.random.below(1000) >= earlyAbortPermille) return this.#next()
    if (!session.beginTransaction()) return this.#replace()
    for (const record of this.#someRecords()) session.send({ topic, ...record })
    session.end(false, (ending) => this.#onEnded(session, ending))
  }

  /** Starts a new producer with the same transactional ID, without notifying the old one. */
  #takeOver(session: TransactionalSession, isOpen: boolean): void {
    this.#zombie = { session, isOpen }
    this.#session = null
    this.#beginSession()
  }

  /** The zombie continues as if it had not been fenced. Its commit must not succeed. */
  #wake({ session, isOpen }: Zombie): void {
    const { topic, partitions } = this.#plan
    this.#zombie = null
    this.#closing += 1
    const end = (): void => {
      if (this.#isOver) return
      this.#closing -= 1
      this.#close(session)
    }
    if (!isOpen && !session.beginTransaction()) return end()
    for (const partition of partitions) {
      session.send({ topic, partition, value: this.#nextValue() })
    }
    session.end(true, end)
  }

  #whenSent(session: TransactionalSession, done: () => void): void {
    if (session.openSends === 0) return done()
    this.#after(2, () => this.#whenSent(session, done))
  }

  #nextValue(): string {
    this.#values += 1
    return `${this.#context.process}:${this.#values}`
  }

  #end(): void {
    this.#close(this.#session)
    this.#session = null
  }

  #close(session: TransactionalSession | null): void {
    if (session === null) return
    this.#closing += 1
    session.close(() => {
      this.#closing -= 1
    })
  }

  #after(delayMs: number, fn: () => void): void {
    this.#context.ports.clock.after(delayMs, 'chaos.transactional', () => {
      if (!this.#isOver) fn()
    })
  }
}
