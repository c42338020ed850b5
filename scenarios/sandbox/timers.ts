// Node's timer functions on a clock port.
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { Handle } from './runtime.ts'

const MAX_DELAY_MS = 2 ** 31 - 1

type Callback = (...values: unknown[]) => void
type TimerTag = 'sandbox.timeout' | 'sandbox.interval' | 'sandbox.immediate'

export interface TimerOptions {
  readonly clock: Pick<Clock, 'after' | 'cancel'>
  /**
   * The delay to use for a negative one. With Node's 1 ms, a program that keeps setting overdue timers
   * would crawl through virtual time. `chain` counts the overdue timers that have led to this one.
   */
  overdueDelayMs(requestedMs: number, chain: number): number
  openHandle?(): Handle
  /** Ties a callback to the context in which its timer is set. */
  bind?(fn: () => void): () => void
}

export interface TimerFunctions {
  readonly setTimeout: (fn: Callback, delayMs?: unknown, ...values: unknown[]) => Timeout
  readonly setInterval: (fn: Callback, delayMs?: unknown, ...values: unknown[]) => Timeout
  readonly setImmediate: (fn: Callback, ...values: unknown[]) => Timeout
  readonly clearTimeout: (timer: unknown) => void
  readonly clearInterval: (timer: unknown) => void
  readonly clearImmediate: (timer: unknown) => void
}

interface TimerState {
  readonly options: TimerOptions
  /** Only the timers that were converted to a number. */
  readonly byId: Map<number, Timeout>
  lastId: number
  /** The chain of overdue timers that ends with the running one. */
  chain: number
}

/** Replaces Node's `Timeout` and `Immediate` objects. */
export class Timeout {
  readonly #state: TimerState
  readonly #tag: TimerTag
  readonly #id: number
  readonly #delayMs: number
  readonly #chain: number
  readonly #handle: Handle | undefined
  /** Null once the timer is cleared. */
  #callback: (() => void) | null
  #timer: Timer | null = null
  #hasRef = true

  constructor(state: TimerState, tag: TimerTag, fn: Callback, delayMs: number, values: unknown[]) {
    checkCallback(fn)

    const callback = (): void => fn.apply(this, values)
    state.lastId += 1
    this.#state = state
    this.#tag = tag
    this.#id = state.lastId
    this.#delayMs = tag === 'sandbox.immediate' ? 0 : delayOf(delayMs, state)
    this.#chain = delayMs < 0 ? state.chain + 1 : 0
    this.#callback = state.options.bind?.(callback) ?? callback
    this.#handle = state.options.openHandle?.()
    this.refresh()
  }

  /** Libraries read this undocumented field of Node's. */
  get _destroyed(): boolean {
    return this.#timer === null
  }

  ref(): this {
    this.#hasRef = true
    return this.#updateHandle()
  }

  unref(): this {
    this.#hasRef = false
    return this.#updateHandle()
  }

  hasRef(): boolean {
    return this.#hasRef
  }

  refresh(): this {
    if (this.#callback === null) return this

    const { clock } = this.#state.options
    if (this.#timer !== null) clock.cancel(this.#timer)
    this.#timer = clock.after(this.#delayMs, this.#tag, () => this.#fire())
    return this.#updateHandle()
  }

  close(): this {
    if (this.#timer !== null) this.#state.options.clock.cancel(this.#timer)
    this.#timer = null
    this.#callback = null
    this.#state.byId.delete(this.#id)
    return this.#updateHandle()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  [Symbol.toPrimitive](): number {
    this.#state.byId.set(this.#id, this)
    return this.#id
  }

  #fire(): void {
    this.#timer = null
    if (this.#tag === 'sandbox.interval') this.refresh()

    this.#state.chain = this.#chain
    try {
      this.#callback?.()
    } finally {
      this.#state.chain = 0
      if (this._destroyed) this.#state.byId.delete(this.#id)
      this.#updateHandle()
    }
  }

  #updateHandle(): this {
    if (this.#hasRef && this.#timer !== null) this.#handle?.ref()
    else this.#handle?.unref()
    return this
  }
}

export function createTimers(options: TimerOptions): TimerFunctions {
  const state: TimerState = { options, byId: new Map(), lastId: 0, chain: 0 }
  const clear = (timer: unknown): void => {
    if (timer instanceof Timeout) timer.close()
    else if (typeof timer !== 'object') state.byId.get(Number(timer))?.close()
  }

  return {
    setTimeout: (fn, delayMs, ...values) =>
      new Timeout(state, 'sandbox.timeout', fn, Number(delayMs), values),
    setInterval: (fn, delayMs, ...values) =>
      new Timeout(state, 'sandbox.interval', fn, Number(delayMs), values),
    setImmediate: (fn, ...values) => new Timeout(state, 'sandbox.immediate', fn, 0, values),
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
  }
}

export function checkCallback(fn: unknown): asserts fn is Callback {
  if (typeof fn === 'function') return

  const error = new TypeError(`Expected a callback function, found ${typeof fn}`)
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' })
}

/** As in Node, a delay is an integer, and 1 ms if it is out of range. */
function delayOf(delayMs: number, { options, chain }: TimerState): number {
  if (delayMs < 0) return options.overdueDelayMs(delayMs, chain)
  return delayMs >= 1 && delayMs <= MAX_DELAY_MS ? Math.trunc(delayMs) : 1
}
