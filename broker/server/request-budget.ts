import type { Clock, Timer } from '../../src/ports/clock.ts'

const MIB = 1024 * 1024
/** What a connection may hold without asking: requests up to this size never wait. */
export const FREE_BYTES = 64 * 1024
/** Without queued.max.request.bytes. Kafka then has no limit but that of its heap, and buffers of Node are in no heap. */
const DEFAULT_LIMIT_BYTES = 128 * MIB
/** Producers with default settings stay below this, and do not stand in line with what is larger. */
const USUAL_FRAME_BYTES = 2 * MIB
/** Whoever keeps others waiting has to send so much in so long. */
const PACE_BYTES = MIB
const PACE_MS = 5000

/** A connection, as the budget sees it. */
export interface BudgetUser {
  /** Something has changed: it should call `hold` again. */
  onRoom(): void
  fail(error: Error): void
}

/** Those who wait to finish a frame, in their order; the first is read. */
interface Line {
  readonly users: Set<BudgetUser>
  paceTimer: Timer | null
}

/**
 * queued.max.request.bytes: what all connections of a node have read and not yet given to a handler. Bytes count as they
 * arrive, so a size that is only announced takes nothing from anybody. Above the limit reading stops. As frames that are
 * all half read would then wait for each other for ever, one usual and one large frame at a time are read to their ends.
 */
export class RequestBudget {
  readonly #clock: Clock
  readonly #limitBytes: number
  readonly #bytesOf = new Map<BudgetUser, number>()
  readonly #stopped = new Set<BudgetUser>()
  readonly #usual: Line = { users: new Set(), paceTimer: null }
  readonly #large: Line = { users: new Set(), paceTimer: null }
  #heldBytes = 0

  constructor(clock: Clock, limitBytes: number) {
    this.#clock = clock
    this.#limitBytes = limitBytes > 0 ? limitBytes : DEFAULT_LIMIT_BYTES
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /**
   * Notes what a connection holds now, and says whether it may read on. `frameBytes` is the size of its unfinished frame;
   * null when that would have to wait behind another request, so that finishing it would free nothing.
   */
  hold(user: BudgetUser, bytes: number, frameBytes: number | null): boolean {
    this.#heldBytes += bytes - (this.#bytesOf.get(user) ?? 0)
    this.#bytesOf.set(user, bytes)
    if (this.#heldBytes <= this.#limitBytes) return true
    if (frameBytes !== null) {
      const line = frameBytes <= USUAL_FRAME_BYTES ? this.#usual : this.#large
      line.users.add(user)
      this.#watchPace(line)
      if (firstOf(line) === user) return true
    }
    this.#stopped.add(user)
    return false
  }

  /** A connection has handed a request on, or has ended: its bytes and its place in line are forgotten. */
  release(user: BudgetUser): void {
    this.#heldBytes -= this.#bytesOf.get(user) ?? 0
    this.#bytesOf.delete(user)
    this.#stopped.delete(user)
    this.#leave(this.#usual, user)
    this.#leave(this.#large, user)
  }

  /** Lets those read on who may by now. After `release`, and after `hold` of what that connection still has. */
  wake(): void {
    if (this.#stopped.size === 0) return
    const hasRoom = this.#heldBytes <= this.#limitBytes
    const users = hasRoom ? [...this.#stopped] : [this.#usual, this.#large].map(firstOf)
    // All are taken out first: each calls this again, and thousands would fill the stack.
    const woken = users.filter((user) => user !== undefined && this.#stopped.delete(user))
    for (const user of woken) user?.onRoom()
  }

  #leave(line: Line, user: BudgetUser): void {
    if (line.paceTimer !== null && firstOf(line) === user) {
      this.#clock.cancel(line.paceTimer)
      line.paceTimer = null
    }
    if (line.users.delete(user)) this.#watchPace(line)
  }

  #watchPace(line: Line): void {
    const first = firstOf(line)
    if (first === undefined || line.paceTimer !== null || !this.#isWaitedFor(line)) return
    const dueBytes = (this.#bytesOf.get(first) ?? 0) + PACE_BYTES
    line.paceTimer = this.#clock.after(PACE_MS, 'connection.pace', () => {
      line.paceTimer = null
      const isSlow = (this.#bytesOf.get(first) ?? 0) < dueBytes
      if (!isSlow || !this.#isWaitedFor(line)) return this.#watchPace(line)
      const pace = `less than ${PACE_BYTES} bytes of a request in ${PACE_MS} ms`
      first.fail(new Error(`${pace} while others wait for memory (queued.max.request.bytes)`))
    })
  }

  #isWaitedFor(line: Line): boolean {
    return line.users.size > 1 && this.#heldBytes > this.#limitBytes
  }
}

function firstOf({ users }: Line): BudgetUser | undefined {
  return users.values().next().value
}
