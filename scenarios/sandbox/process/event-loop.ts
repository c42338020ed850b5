import process from 'node:process'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Handle } from '../runtime.ts'
import type { Boundary } from '../sandbox-process.ts'
import { runInside, runOutside, type ProcessContext, type ProcessLoop } from './context.ts'

/** Code that reads the time more often than this in one event is waiting for it to pass. */
const BUSY_WAIT_READS = 10_000
const BUSY_WAIT_STEP_MS = 0.125

/** The tag of the timer that ends a process without work. */
export const IDLE_CHECK = 'sandbox.idle'

const realNextTick = process.nextTick.bind(process)

/** Runs the callbacks of one process, keeps its time, and ends it when it has nothing left to do. */
export class EventLoop implements Boundary, ProcessLoop {
  /** Ties a callback to the current asynchronous context. */
  readonly bind: (fn: () => void) => () => void
  readonly #context: ProcessContext
  /** The node's clock, whose callbacks do not pass through `enter`. */
  readonly #nodeClock: Clock
  readonly #startedMs: number
  /** The events that have arrived while the process was blocked. */
  readonly #backlog: (() => void)[] = []
  /** Null unless an event's callback is running. */
  #ticks: (() => void)[] | null = null
  #blockedUntilMs = 0
  #timeReads = 0
  #references = 0
  #isIdleCheckSet = false

  constructor(context: ProcessContext, nodeClock: Clock, bind: EventLoop['bind']) {
    this.bind = bind
    this.#context = context
    this.#nodeClock = nodeClock
    this.#startedMs = nodeClock.monoMs()
  }

  enter(fn: () => void): void {
    if (this.#backlog.length === 0 && this.#aheadMs() === 0) this.#runEvent(fn)
    else if (this.#backlog.push(fn) === 1) this.#scheduleBacklog()
  }

  /** An error of the runner crashes the worker, even if the service catches it. */
  leave<T>(fn: () => T): T {
    return runOutside(() => {
      try {
        return fn()
      } catch (error) {
        realNextTick(() => {
          throw error
        })
        throw error
      }
    })
  }

  /** Runs `fn` unless the process has ended, and treats its exception as uncaught. */
  guard(fn: () => void): void {
    if (!this.#context.isAlive) return

    try {
      fn()
    } catch (error) {
      this.#context.onUncaught(error)
    }
  }

  nextTick(fn: () => void): void {
    if (this.#ticks === null) realNextTick(() => this.guard(fn))
    else this.#ticks.push(this.bind(fn))
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    return this.#context.clock.after(this.#aheadMs() + delayMs, tag, fn)
  }

  cancel(timer: Timer): void {
    this.#context.clock.cancel(timer)
  }

  monoMs(): number {
    this.#countTimeRead()
    return Math.max(this.#nodeClock.monoMs(), this.#blockedUntilMs)
  }

  wallMs(): number {
    this.#countTimeRead()
    return this.#nodeClock.wallMs() + Math.floor(this.#aheadMs())
  }

  uptimeMs(): number {
    return this.monoMs() - this.#startedMs
  }

  /** Advances the time of this process, which handles no event until the simulation has caught up. */
  block(durationMs: number): void {
    this.#blockedUntilMs = Math.max(this.#nodeClock.monoMs(), this.#blockedUntilMs) + durationMs
  }

  openHandle(): Handle {
    let isReferenced = true
    this.#references += 1

    return {
      ref: () => {
        if (!isReferenced) this.#references += 1
        isReferenced = true
      },
      unref: () => {
        if (!isReferenced) return
        isReferenced = false
        this.#references -= 1
        this.#ifStillIdle(() => this.#beforeExit())
      },
    }
  }

  #aheadMs(): number {
    return Math.max(0, this.#blockedUntilMs - this.#nodeClock.monoMs())
  }

  #countTimeRead(): void {
    this.#timeReads += 1
    if (this.#timeReads > BUSY_WAIT_READS) this.block(BUSY_WAIT_STEP_MS)
  }

  /** The driver may call this from a microtask, where Node would run promises before next ticks. */
  #runEvent(fn: () => void): void {
    const ticks = [fn]
    this.#ticks = ticks
    this.#timeReads = 0

    runInside(this.#context, () => {
      for (const tick of ticks) this.guard(tick)
    })
    this.#ticks = null
  }

  #scheduleBacklog(): void {
    this.#nodeClock.after(this.#aheadMs(), 'sandbox.unblocked', () => {
      if (!this.#context.isAlive) return

      const fn = this.#aheadMs() === 0 ? this.#backlog.shift() : undefined
      if (fn !== undefined) this.#runEvent(fn)
      if (this.#backlog.length > 0) this.#scheduleBacklog()
    })
  }

  /** Checks in a later event, because pending promises may still open a handle. */
  #ifStillIdle(fn: () => void): void {
    if (this.#references > 0 || this.#isIdleCheckSet) return

    this.#isIdleCheckSet = true
    this.after(0, IDLE_CHECK, () => {
      this.#isIdleCheckSet = false
      if (this.#references === 0) fn()
    })
  }

  #beforeExit(): void {
    const { process } = this.#context
    this.#ifStillIdle(() => this.#context.onIdle())
    process.emit('beforeExit', Number(process.exitCode ?? 0))
  }
}
