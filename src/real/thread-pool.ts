// Flushes and LMDB commits run on libuv's thread pool, which has four threads by default. A native
// Kafka consumer keeps one of them for as long as it runs.
import { access } from 'node:fs'
import { KafketteError } from '../base/errors.ts'
import { clearInterval, setInterval } from './system-timers.ts'

const CHECK_MS = 1000
/** Counting checks instead of time ignores the periods in which the event loop is blocked. */
const MAX_STALLED_CHECKS = 7

let completedTasks = 0

/** Call when a task of the pool completes, so that a long queue is not mistaken for a stall. */
export function notePoolProgress(): void {
  completedTasks += 1
}

/** Detects that the thread pool no longer runs any task. */
export class ThreadPoolWatch {
  readonly #timer: NodeJS.Timeout
  /** The number of checks for which each pending call has waited, by its `reject`. */
  readonly #calls = new Map<(error: Error) => void, number>()
  #isProbing = false
  #seenTasks = completedTasks
  #stalledChecks = 0

  constructor(checkMs: number = CHECK_MS) {
    this.#timer = setInterval(() => this.#check(), checkMs).unref()
  }

  /** Null unless the pool has stalled. */
  get problem(): string | null {
    if (this.#stalledChecks < MAX_STALLED_CHECKS) return null

    return (
      "the brokers cannot write to disk, because every thread of libuv's thread pool is blocked. " +
      'Native Kafka consumers take one thread each. Start Node with UV_THREADPOOL_SIZE=16, ' +
      "or use storage: 'memory' or isolation: 'process'"
    )
  }

  /** Settles like `call`, or rejects with `KafketteError` THREAD_POOL if it lasts through a stall. */
  async guard<T>(call: Promise<T>): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>()
    this.#calls.set(reject, 0)
    try {
      return await Promise.race([call, promise])
    } finally {
      this.#calls.delete(reject)
    }
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #check(): void {
    const isStalled = this.#isProbing && this.#seenTasks === completedTasks
    this.#stalledChecks = isStalled ? this.#stalledChecks + 1 : 0
    this.#seenTasks = completedTasks

    const { problem } = this
    for (const [reject, checks] of this.#calls) {
      if (problem === null || checks < MAX_STALLED_CHECKS) this.#calls.set(reject, checks + 1)
      else reject(new KafketteError('THREAD_POOL', problem))
    }

    if (this.#isProbing) return
    this.#isProbing = true
    access(process.execPath, () => (this.#isProbing = false))
  }
}
