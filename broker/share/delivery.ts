import { assert } from '../../src/base/assert.ts'
import { DeliveryState, isFinalState } from '../../src/wire/share-state.ts'

const NO_MEMBER_ID = ''
const NEVER_MS = Infinity

/** The group settings that decide how a delivery ends. */
export interface DeliveryRules {
  /** share.delivery.count.limit */
  readonly countLimit: number
  readonly hasDeadLetterQueue: boolean
}

/** The state to restore if a change cannot be persisted. */
interface RollbackState {
  readonly state: DeliveryState
  readonly memberId: string
}

/**
 * The delivery state of one or more records, like Kafka's InFlightState.
 *
 *      AVAILABLE -> ACQUIRED               a member locks them; the delivery count increases
 *      ACQUIRED -> ACKNOWLEDGED, ARCHIVED  the member accepts or rejects them
 *      ACQUIRED -> AVAILABLE               release or lock expiry; ARCHIVED at the delivery limit
 *      any -> ARCHIVED                     the records are no longer in the log
 *
 * With a dead letter queue, rejected records and those at the limit are ARCHIVING until they have
 * been written to it.
 *
 * An acknowledgement applies immediately. It is settled once persisted, or undone if that fails.
 */
export class Delivery {
  #state: DeliveryState
  #count: number
  #memberId: string
  #lockedUntilMs: number
  #before: RollbackState | null = null
  #isTerminal = false
  #isRejected: boolean | null = null

  constructor(
    state: DeliveryState,
    count: number,
    owner: { readonly memberId: string; readonly lockedUntilMs: number } | null = null,
  ) {
    this.#state = state
    this.#count = count
    this.#memberId = owner?.memberId ?? NO_MEMBER_ID
    this.#lockedUntilMs = owner?.lockedUntilMs ?? NEVER_MS
  }

  get state(): DeliveryState {
    return this.#state
  }

  /** The delivery count. */
  get count(): number {
    return this.#count
  }

  /** The member that holds the lock, or ''. */
  get memberId(): string {
    return this.#memberId
  }

  /** Monotonic time; Infinity if there is no lock. */
  get lockedUntilMs(): number {
    return this.#lockedUntilMs
  }

  /** Why ARCHIVING records are archived. The cause is not persisted, so a new leader infers it. */
  isRejected(countLimit: number): boolean {
    return this.#isRejected ?? this.#count < countLimit
  }

  /** True while a change is waiting to be persisted. */
  get isUnsettled(): boolean {
    return this.#before !== null
  }

  get isAvailable(): boolean {
    return this.#state === DeliveryState.AVAILABLE && !this.isUnsettled
  }

  get isDone(): boolean {
    return isFinalState(this.#state) && !this.isUnsettled
  }

  copy(): Delivery {
    const owner = { memberId: this.#memberId, lockedUntilMs: this.#lockedUntilMs }
    const copy = new Delivery(this.#state, this.#count, owner)
    copy.#before = this.#before
    copy.#isTerminal = this.#isTerminal
    copy.#isRejected = this.#isRejected
    return copy
  }

  acquire(memberId: string, lockedUntilMs: number): void {
    assert(this.isAvailable, 'Only available records can be acquired')
    this.#state = DeliveryState.ACQUIRED
    this.#count += 1
    this.#memberId = memberId
    this.#lockedUntilMs = lockedUntilMs
  }

  renew(lockedUntilMs: number): void {
    assert(this.#state === DeliveryState.ACQUIRED, 'Only acquired records can be renewed')
    this.#lockedUntilMs = lockedUntilMs
  }

  /** Applies a provisional change. The lock stays until `settle` or `undo`. */
  change(target: DeliveryState, rules: DeliveryRules): void {
    assert(this.#state === DeliveryState.ACQUIRED, 'Only acquired records can be acknowledged')
    assert(!this.isUnsettled, 'The previous change must be settled first')
    this.#before = { state: this.#state, memberId: this.#memberId }
    this.#end(target, rules)
  }

  settle(): void {
    if (this.#before === null) return
    this.#before = null
    this.#lockedUntilMs = NEVER_MS
  }

  /** Rolls back a change. The member keeps the records unless its lock has expired meanwhile. */
  undo(nowMs: number, rules: DeliveryRules): void {
    const before = this.#before
    if (before === null) return
    this.#before = null
    if (this.#isTerminal) return
    if (this.#lockedUntilMs <= nowMs) {
      this.#end(DeliveryState.AVAILABLE, rules)
      this.#lockedUntilMs = NEVER_MS
      return
    }
    this.#state = before.state
    this.#memberId = before.memberId
  }

  /** Releases an expired lock, without rollback. Returns false if there is nothing to release. */
  expire(rules: DeliveryRules): boolean {
    if (this.#state !== DeliveryState.ACQUIRED || this.isUnsettled) return false
    this.#end(DeliveryState.AVAILABLE, rules)
    this.#lockedUntilMs = NEVER_MS
    return true
  }

  /** Archives deleted, aborted or ARCHIVING records. A later `undo` does not restore them. */
  archive(): void {
    this.#isTerminal = true
    this.#state = DeliveryState.ARCHIVED
    this.#memberId = NO_MEMBER_ID
    this.#lockedUntilMs = NEVER_MS
  }

  /** A target of ARCHIVING is a rejection. */
  #end(target: DeliveryState, { countLimit, hasDeadLetterQueue }: DeliveryRules): void {
    const isLast = target === DeliveryState.AVAILABLE && this.#count >= countLimit
    const archived = hasDeadLetterQueue ? DeliveryState.ARCHIVING : DeliveryState.ARCHIVED
    this.#isRejected = target === DeliveryState.ARCHIVING
    this.#state = isLast || this.#isRejected ? archived : target
    this.#memberId = NO_MEMBER_ID
  }
}
