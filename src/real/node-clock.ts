import { assert } from '../base/assert.ts'
import type { Clock, Timer } from '../ports/clock.ts'
import {
  clearImmediate,
  clearTimeout,
  monotonicMs,
  setImmediate,
  setTimeout,
  wallClockMs,
} from './system-timers.ts'

/** The largest delay that `setTimeout` accepts. */
const LONGEST_TIMEOUT_MS = 2 ** 31 - 1

export interface NodeClockOptions {
  /** Whether the process may exit while timers with a delay are pending. Default: false. */
  readonly unref?: boolean
  /** The monotonic time source; it must not run faster than the default, the system's. */
  readonly monoMs?: () => number
  /** Default: this clock. */
  readonly steady?: Clock
}

let referencedTimeouts = 0

/** How many of the `Timeout` entries in `process.getActiveResourcesInfo()` belong to a `NodeClock`. */
export function countReferencedTimeouts(): number {
  return referencedTimeouts
}

/** The system clock. Unlike `setTimeout`, its timers never fire early. */
export class NodeClock implements Clock {
  readonly steady: Clock
  readonly #monoMs: () => number
  readonly #unref: boolean

  constructor(options: NodeClockOptions = {}) {
    this.steady = options.steady ?? this
    this.#monoMs = options.monoMs ?? monotonicMs
    this.#unref = options.unref ?? false
  }

  monoMs(): number {
    return this.#monoMs()
  }

  wallMs(): number {
    return wallClockMs()
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    assert(delayMs >= 0, `${tag}: invalid delay of ${delayMs} ms`)
    const timer = new NodeTimer(this, tag, this.monoMs() + delayMs, fn, this.#unref)
    timer.arm(delayMs)
    return timer
  }

  cancel(timer: Timer): void {
    assert(timer instanceof NodeTimer, `timer ${timer.tag} belongs to another clock`)
    timer.cancel()
  }
}

class NodeTimer implements Timer {
  readonly tag: string
  readonly #clock: Clock
  readonly #dueMs: number
  readonly #unref: boolean
  #fn: (() => void) | null
  #timeout: NodeJS.Timeout | null = null
  #immediate: NodeJS.Immediate | null = null

  constructor(clock: Clock, tag: string, dueMs: number, fn: () => void, unref: boolean) {
    this.#clock = clock
    this.tag = tag
    this.#dueMs = dueMs
    this.#fn = fn
    this.#unref = unref
  }

  arm(delayMs: number): void {
    if (delayMs === Infinity) return
    if (delayMs === 0) {
      // Never unref'd: the event loop would sleep until something else wakes it.
      this.#immediate = setImmediate(() => this.#fire())
      return
    }
    const timeoutMs = Math.min(Math.ceil(delayMs), LONGEST_TIMEOUT_MS)
    this.#timeout = setTimeout(() => this.#onTimeout(), timeoutMs)
    if (this.#unref) this.#timeout.unref()
    else referencedTimeouts += 1
  }

  cancel(): void {
    this.#fn = null
    if (this.#immediate !== null) clearImmediate(this.#immediate)
    if (this.#timeout === null) return

    clearTimeout(this.#timeout)
    this.#timeout = null
    if (!this.#unref) referencedTimeouts -= 1
  }

  /** Node counts a timer until its callback has returned. */
  #onTimeout(): void {
    this.#timeout = null
    this.#fire()
    if (!this.#unref) referencedTimeouts -= 1
  }

  #fire(): void {
    const leftMs = this.#dueMs - this.#clock.monoMs()
    if (leftMs > 0) {
      this.arm(leftMs)
      return
    }
    const fn = this.#fn
    this.#fn = null
    fn?.()
  }
}
