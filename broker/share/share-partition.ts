import { assert, present } from '../../src/base/assert.ts'
import type { LeaderEpoch, Offset, ProducerId } from '../../src/base/ids.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import { DeliveryState, type StateBatch } from '../../src/wire/share-state.ts'
import { acknowledge, stateOf, type Acknowledgement, type ShareProblem } from './acknowledgement.ts'
import { acquire, withoutAborted, type AcquireRequest, type AcquiredRange } from './acquisition.ts'
import type { DeadLetter } from './dead-letter-records.ts'
import type { Delivery, DeliveryRules } from './delivery.ts'
import type { SharePartitionId, StatePersister } from './persister.ts'
import type { ShareGroupSettings } from './share-group-settings.ts'
import { ShareWindow } from './share-window.ts'

const NO_OFFSET = -1

export interface SharePartitionOptions {
  readonly id: SharePartitionId
  readonly leaderEpoch: LeaderEpoch
  readonly clock: Clock
  readonly persister: StatePersister
  readonly settings: ShareGroupSettings
  /** The start offset according to share.auto.offset.reset; null if it is not available yet. */
  readonly initialOffset: () => Offset | null
  /** Calls `done` once the records have been written to the dead letter queue, or dropped. */
  readonly writeDeadLetters: (letters: readonly DeadLetter[], done: () => void) => void
  /** Called when records or locks may have become available. */
  readonly onChange: () => void
}

export interface FetchedRecords extends AcquireRequest {
  /** The aborted transactions; null with read_uncommitted. */
  readonly aborted:
    | readonly { readonly producerId: ProducerId; readonly firstOffset: Offset }[]
    | null
}

export type ShareDone = (problem: ShareProblem | null) => void

/**
 * One share group's state for one partition on its leader: locks and delivery counts. The state is
 * loaded from the share coordinator, and the end of each delivery is written back. Acquisitions are
 * not persisted, so after a leader change those records are redelivered.
 */
export class SharePartition {
  readonly id: SharePartitionId
  readonly leaderEpoch: LeaderEpoch
  readonly #options: SharePartitionOptions
  #window: ShareWindow | null = null
  #stateEpoch = 0
  #isFenced = false
  #lockTimer: Timer | null = null
  #wakeAtMs = Infinity

  constructor(options: SharePartitionOptions) {
    this.#options = options
    this.id = options.id
    this.leaderEpoch = options.leaderEpoch
  }

  /** Null before loading and after fencing. */
  get window(): ShareWindow | null {
    return this.#isFenced ? null : this.#window
  }

  /** Loads the state from the share coordinator. `done` is called once. */
  load(done: ShareDone): void {
    const { persister } = this.#options
    persister.read(this.id, this.leaderEpoch, (problem, state) => {
      if (this.#isFenced) return done(problemOf(ErrorCode.NOT_LEADER_OR_FOLLOWER))
      if (problem !== null) return done(problem)
      const hasStartOffset = state.startOffset !== NO_OFFSET
      const startOffset = hasStartOffset ? state.startOffset : this.#options.initialOffset()
      if (startOffset === null) return done(problemOf(ErrorCode.OFFSET_NOT_AVAILABLE))
      this.#stateEpoch = state.stateEpoch
      this.#window = new ShareWindow(startOffset, state.batches)
      done(null)
      this.#finishArchiving(state.batches)
    })
  }

  /** Disables this instance after a leader change or reinitialization. */
  fence(): void {
    this.#isFenced = true
    if (this.#lockTimer !== null) this.#options.clock.cancel(this.#lockTimer)
  }

  /** The next offset to fetch; null if nothing can be delivered now. */
  get fetchOffset(): Offset | null {
    const { window } = this
    if (window === null || !window.canAcquire(this.#options.settings.maxRecordLocks())) return null
    return window.nextFetchOffset()
  }

  acquire(records: FetchedRecords): readonly AcquiredRange[] {
    const { window } = this
    if (window === null || records.maxRecords <= 0) return []
    const { clock, settings } = this.#options
    const lockedUntilMs = clock.monoMs() + settings.recordLockMs()
    const acquired = acquire(window, {
      ...records,
      lockedUntilMs,
      countLimit: settings.deliveryCountLimit(),
      maxLocks: settings.maxRecordLocks(),
    })
    if (acquired.length > 0) this.#watchLocks(lockedUntilMs)
    if (records.aborted === null || records.aborted.length === 0) return acquired
    const committed = withoutAborted(window, acquired, records.fetched, records.aborted)
    window.advance()
    return committed
  }

  /** Applies all acknowledgements or none. `done` is called once they are persisted or rejected. */
  acknowledge(memberId: string, batches: readonly Acknowledgement[], done: ShareDone): void {
    const { window } = this
    if (window === null) return done(problemOf(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    const { clock, settings } = this.#options
    const lockedUntilMs = clock.monoMs() + settings.recordLockMs()
    const { changes, problem } = acknowledge(window, batches, {
      ...this.#rules(),
      memberId,
      mayRenew: settings.mayRenew(),
      lockedUntilMs,
    })
    this.#watchLocks(lockedUntilMs)
    if (problem === null) return this.#persist(changes, done)
    this.#undo(changes)
    done(problem)
  }

  /** Releases the records of a member whose session has ended. */
  release(memberId: string, done: ShareDone): void {
    const { window } = this
    if (window === null) return done(problemOf(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    const rules = this.#rules()
    const changes = window.records
      .rangesIn(
        window.startOffset,
        window.endOffset,
        (delivery) => delivery.state === DeliveryState.ACQUIRED && delivery.memberId === memberId,
      )
      .map(({ firstOffset, lastOffset, delivery }) => {
        delivery.change(DeliveryState.AVAILABLE, rules)
        return stateOf(firstOffset, lastOffset, delivery)
      })
    this.#persist(changes, done)
  }

  /** Called when retention or DeleteRecords has advanced the log start offset. */
  onLogStart(logStartOffset: Offset): void {
    this.window?.truncateBefore(logStartOffset)
  }

  #persist(changes: readonly StateBatch[], done: ShareDone): void {
    if (changes.length === 0) return done(null)
    this.#write(changes, (problem) => {
      if (problem === null) this.#settle(changes)
      else this.#undo(changes)
      done(problem)
      this.#options.onChange()
    })
  }

  #write(batches: readonly StateBatch[], done: ShareDone): void {
    const window = this.#window
    assert(window !== null, 'A share partition must be loaded before it is persisted')
    const { startOffset, completeCount } = window
    const { id, leaderEpoch } = this
    this.#options.persister.write(
      id,
      {
        stateEpoch: this.#stateEpoch,
        leaderEpoch,
        startOffset,
        deliveryCompleteCount: completeCount,
        stateBatches: batches,
      },
      done,
    )
  }

  #settle(changes: readonly StateBatch[]): void {
    const window = this.#window
    for (const { firstOffset, lastOffset } of changes) {
      for (const { delivery } of window?.records.rangesIn(firstOffset, lastOffset) ?? []) {
        delivery.settle()
      }
    }
    window?.noteAvailable()
    window?.advance()
    this.#finishArchiving(changes)
  }

  #undo(changes: readonly StateBatch[]): void {
    const nowMs = this.#options.clock.monoMs()
    const rules = this.#rules()
    const undone = changes
      .flatMap(
        ({ firstOffset, lastOffset }) =>
          this.#window?.records.rangesIn(firstOffset, lastOffset) ?? [],
      )
      .map(({ firstOffset, lastOffset, delivery }) => {
        delivery.undo(nowMs, rules)
        return stateOf(firstOffset, lastOffset, delivery)
      })
    this.#window?.noteAvailable()
    // A lock that has expired meanwhile may have ended the last delivery.
    if (!this.#isFenced) this.#finishArchiving(undone)
  }

  /**
   * Writes the ARCHIVING batches to the dead letter queue, and then archives them. A
   * leader that loads that state does the same, so a record can be written twice. This continues
   * after fencing, because a share partition is also dropped when its last member disconnects.
   */
  #finishArchiving(batches: readonly StateBatch[]): void {
    const window = present(this.#window, 'a loaded share partition')
    const archiving = batches
      .filter(({ deliveryState }) => deliveryState === DeliveryState.ARCHIVING)
      .flatMap(({ firstOffset, lastOffset }) =>
        window.records.rangesIn(firstOffset, lastOffset, isArchiving),
      )
    if (archiving.length === 0) return

    const { settings, writeDeadLetters, onChange } = this.#options
    const countLimit = settings.deliveryCountLimit()
    const letters = archiving.flatMap(({ firstOffset, lastOffset, delivery }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => ({
        offset: firstOffset + index,
        deliveryCount: delivery.count,
        isRejected: delivery.isRejected(countLimit),
      })),
    )
    writeDeadLetters(letters, () => {
      const archived = archiving.map(({ firstOffset, lastOffset, delivery }) => {
        window.archive(firstOffset, lastOffset, isArchiving)
        const deliveryState = DeliveryState.ARCHIVED
        return { ...stateOf(firstOffset, lastOffset, delivery), deliveryState }
      })
      // If this write fails, the next one persists a start offset that has moved on.
      this.#write(archived, () => {
        window.advance()
        onChange()
      })
    })
  }

  #rules(): DeliveryRules {
    const { settings } = this.#options
    const hasDeadLetterQueue = settings.deadLetterTopic() !== null
    return { countLimit: settings.deliveryCountLimit(), hasDeadLetterQueue }
  }

  /** A single timer covers all locks and fires at the earliest expiry. */
  #watchLocks(lockedUntilMs: number): void {
    if (lockedUntilMs >= this.#wakeAtMs || this.#isFenced) return
    const { clock } = this.#options
    if (this.#lockTimer !== null) clock.cancel(this.#lockTimer)
    this.#wakeAtMs = lockedUntilMs
    const delayMs = Math.max(0, lockedUntilMs - clock.monoMs())
    this.#lockTimer = clock.after(delayMs, 'share-partition.locks', () => {
      this.#lockTimer = null
      this.#wakeAtMs = Infinity
      this.#expireLocks()
    })
  }

  #expireLocks(): void {
    const { window } = this
    if (window === null) return
    const { clock, onChange } = this.#options
    const nowMs = clock.monoMs()
    const rules = this.#rules()
    const changes: StateBatch[] = []
    let nextMs = Infinity
    for (const range of window.records.rangesIn(window.startOffset, window.endOffset)) {
      const { delivery, firstOffset, lastOffset } = range
      if (delivery.lockedUntilMs > nowMs) nextMs = Math.min(nextMs, delivery.lockedUntilMs)
      else if (delivery.expire(rules)) {
        changes.push(stateOf(firstOffset, lastOffset, delivery))
      }
    }
    this.#watchLocks(nextMs)
    if (changes.length === 0) return
    window.noteAvailable()
    // A failed write needs no rollback, because a new leader starts without locks anyway.
    this.#write(changes, () => {
      window.advance()
      this.#finishArchiving(changes)
      onChange()
    })
    onChange()
  }
}

function isArchiving({ state }: Delivery): boolean {
  return state === DeliveryState.ARCHIVING
}

export function problemOf(error: ErrorCode): ShareProblem {
  return { error, text: errorMessage(error) }
}
