import type { Clock, Timer } from '../../src/ports/clock.ts'
import { monotonicMs, nextTurn, sleep } from '../../src/real/system-timers.ts'
import { Scheduler, type ScheduledEvent } from '../../src/sim/scheduler.ts'
import type { PluginCalls } from './plugin-calls.ts'

/** The maximum ratio of virtual time to real time while a test waits. */
const PACE = 2000
/** The ratio while a file, socket or child process is active, so that real I/O can keep up. */
const BUSY_PACE = 20
const BUSY = /^(FSReq|GetAddrInfo|TCPSocket|TCPConnect|TLS|PipeConnect|UDP|ProcessWrap)/
/** The virtual time that a wait may consume before pacing applies. */
const UNPACED_MS = 100

/** Time that advances only in `advance` and `until`. */
export class VirtualTime {
  readonly #scheduler = new Scheduler()
  readonly #epochMs: number
  readonly #calls: PluginCalls

  constructor(epochMs: number, calls: PluginCalls) {
    this.#epochMs = epochMs
    this.#calls = calls
  }

  get nowMs(): number {
    return this.#scheduler.nowMs
  }

  clock(): VirtualClock {
    return new VirtualClock(this.#scheduler, this.#epochMs)
  }

  /** Advances time without pacing. */
  async advance(ms: number): Promise<void> {
    const limitUs = this.#scheduler.nowUs + ms * 1000
    do await nextTurn()
    while (this.#scheduler.step(limitUs))
    this.#scheduler.runUntilUs(limitUs)
    await nextTurn()
  }

  /**
   * Advances time until `isDone` returns true. Returns false if `limitMs` elapses first. While a
   * plugin call is pending, time passes as in reality, so a call that hangs still times out.
   */
  async until(isDone: () => boolean, limitMs: number): Promise<boolean> {
    const startMs = this.nowMs
    let lastRealMs = monotonicMs()
    let allowedMs = UNPACED_MS
    let allowedIfHeldMs = 0
    let wasHeld = false
    for (;;) {
      await nextTurn()
      if (isDone()) return true

      const realMs = monotonicMs()
      const elapsedMs = realMs - lastRealMs
      lastRealMs = realMs

      // A call also cancels the unused allowance, which a short stall raises to a whole timeout.
      const isHeld = this.#calls.needsRealTime
      allowedIfHeldMs = Math.max(allowedIfHeldMs, this.nowMs - startMs) + elapsedMs
      if (isHeld || wasHeld) allowedMs = allowedIfHeldMs
      else allowedMs += elapsedMs * (isBusy() ? BUSY_PACE : PACE)
      wasHeld = isHeld

      const limitUs = (startMs + Math.min(allowedMs, limitMs)) * 1000
      if (this.#scheduler.step(limitUs)) continue
      if (allowedMs >= limitMs) {
        this.#scheduler.runUntilUs(Math.max(limitUs, this.#scheduler.nowUs))
        await nextTurn()
        return isDone()
      }
      await sleep(1)
    }
  }
}

function isBusy(): boolean {
  return process.getActiveResourcesInfo().some((name) => BUSY.test(name))
}

class VirtualTimer implements Timer {
  readonly tag: string
  readonly event: ScheduledEvent

  constructor(tag: string, event: ScheduledEvent) {
    this.tag = tag
    this.event = event
  }
}

/** A clock whose timers no longer fire after `stop`, like those of a killed process. */
export class VirtualClock implements Clock {
  readonly steady: Clock = this
  readonly #scheduler: Scheduler
  readonly #epochMs: number
  #isStopped = false

  constructor(scheduler: Scheduler, epochMs: number) {
    this.#scheduler = scheduler
    this.#epochMs = epochMs
  }

  monoMs(): number {
    return this.#scheduler.nowMs
  }

  wallMs(): number {
    return Math.floor(this.#epochMs + this.#scheduler.nowMs)
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    const run = (): void => {
      if (!this.#isStopped) fn()
    }
    return new VirtualTimer(tag, this.#scheduler.after(delayMs * 1000, tag, run))
  }

  cancel(timer: Timer): void {
    this.#scheduler.cancel((timer as VirtualTimer).event)
  }

  stop(): void {
    this.#isStopped = true
  }
}
