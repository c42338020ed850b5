import type { Clock, Timer } from '../../src/ports/clock.ts'

const MIB = 1024 * 1024
/** A connection may buffer this much outside the budget, so small requests never wait. */
export const FREE_BYTES = 64 * 1024
/** The default limit. Kafka is bounded by its heap, but Node.js buffers are outside the heap. */
const DEFAULT_LIMIT_BYTES = 128 * MIB
/** Requests from default producers are smaller than this and get a queue of their own. */
const NORMAL_FRAME_BYTES = 2 * MIB
/** The minimum upload rate for a connection that other connections are waiting on. */
const PACE_BYTES = MIB
const PACE_MS = 5000

export interface BudgetUser {
  /** Called when memory may be available. The connection should call `hold` again. */
  onRoom(): void
  fail(error: Error): void
}

/** The connections waiting to finish a frame. Only the first may read. */
interface WaitQueue {
  readonly users: Set<BudgetUser>
  paceTimer: Timer | null
}

/**
 * Enforces queued.max.request.bytes on the data that a node has read but not yet dispatched. Bytes
 * count as they arrive, so a size prefix alone reserves nothing. Reading pauses above the limit,
 * except that one normal and one large frame may finish, so partial frames cannot deadlock.
 */
export class RequestBudget {
  readonly #clock: Clock
  readonly #limitBytes: number
  readonly #bytesOf = new Map<BudgetUser, number>()
  readonly #paused = new Set<BudgetUser>()
  readonly #normal: WaitQueue = { users: new Set(), paceTimer: null }
  readonly #large: WaitQueue = { users: new Set(), paceTimer: null }
  #heldBytes = 0

  constructor(clock: Clock, limitBytes: number) {
    this.#clock = clock
    this.#limitBytes = limitBytes > 0 ? limitBytes : DEFAULT_LIMIT_BYTES
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  /**
   * Records the bytes that a connection buffers and returns whether it may keep reading.
   * `frameBytes` is the size of its partial frame, or null if finishing that would free nothing.
   */
  hold(user: BudgetUser, bytes: number, frameBytes: number | null): boolean {
    this.#heldBytes += bytes - (this.#bytesOf.get(user) ?? 0)
    this.#bytesOf.set(user, bytes)
    if (this.#heldBytes <= this.#limitBytes) return true
    if (frameBytes !== null) {
      const queue = frameBytes <= NORMAL_FRAME_BYTES ? this.#normal : this.#large
      queue.users.add(user)
      this.#watchPace(queue)
      if (firstOf(queue) === user) return true
    }
    this.#paused.add(user)
    return false
  }

  /** Clears a connection's bytes and queue position after it dispatches a request or closes. */
  release(user: BudgetUser): void {
    this.#heldBytes -= this.#bytesOf.get(user) ?? 0
    this.#bytesOf.delete(user)
    this.#paused.delete(user)
    this.#leave(this.#normal, user)
    this.#leave(this.#large, user)
  }

  /** Resumes paused connections. Call it after `release` and any following `hold`. */
  wake(): void {
    if (this.#paused.size === 0) return
    const hasRoom = this.#heldBytes <= this.#limitBytes
    const users = hasRoom ? [...this.#paused] : [this.#normal, this.#large].map(firstOf)
    // Remove all of them first, because each re-enters `wake` and could overflow the stack.
    const woken = users.filter((user) => user !== undefined && this.#paused.delete(user))
    for (const user of woken) user?.onRoom()
  }

  #leave(queue: WaitQueue, user: BudgetUser): void {
    if (queue.paceTimer !== null && firstOf(queue) === user) {
      this.#clock.cancel(queue.paceTimer)
      queue.paceTimer = null
    }
    if (queue.users.delete(user)) this.#watchPace(queue)
  }

  #watchPace(queue: WaitQueue): void {
    const first = firstOf(queue)
    if (first === undefined || queue.paceTimer !== null || !this.#hasWaiters(queue)) return
    const dueBytes = (this.#bytesOf.get(first) ?? 0) + PACE_BYTES
    queue.paceTimer = this.#clock.after(PACE_MS, 'connection.pace', () => {
      queue.paceTimer = null
      const isSlow = (this.#bytesOf.get(first) ?? 0) < dueBytes
      if (!isSlow || !this.#hasWaiters(queue)) return this.#watchPace(queue)
      const pace = `The client sent less than ${PACE_BYTES} bytes in ${PACE_MS} ms`
      first.fail(new Error(`${pace} while others waited for memory (queued.max.request.bytes)`))
    })
  }

  #hasWaiters(queue: WaitQueue): boolean {
    return queue.users.size > 1 && this.#heldBytes > this.#limitBytes
  }
}

function firstOf({ users }: WaitQueue): BudgetUser | undefined {
  return users.values().next().value
}
