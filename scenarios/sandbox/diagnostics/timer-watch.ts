// Follows the timers of a service, any of which may write an output when it fires.
import { getCallSites } from 'node:util'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Program } from '../modules/program.ts'
import type { SourceLine } from '../runtime.ts'
import { override, siteOfStack } from './call-sites.ts'

const TAGS = new Set(['sandbox.timeout', 'sandbox.interval'])
/** The watch outlasts its last timer by this time, so a shorter timer needs no attention. */
const SETTLE_MS = 2000
const ORIGIN_FRAMES = 20
const PACKAGE = /^.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/

export interface ServiceTimer {
  readonly delayMs: number
  readonly site: SourceLine | null
  /** The package that set it, if no line of the user's is on the stack. */
  readonly library: string | undefined
}

interface Pending extends ServiceTimer {
  readonly dueMs: number
  /** The stack that set it. */
  readonly origin: string
}

export class TimerWatch {
  /** The delay of the longest timer that has fired since the wait began. */
  longestFiredMs = 0
  readonly #program: Pick<Program, 'locate'>
  readonly #nowMs: () => number
  readonly #limitMs: number
  readonly #pending = new Map<Timer, Pending>()
  readonly #awaited = new Set<Pending>()
  readonly #origins = new Set<string>()
  /** Null until the wait begins. */
  #deadlineMs: number | null = null
  #endedMs = -Infinity

  /** The wait lasts for at most `limitMs`. */
  constructor(program: Pick<Program, 'locate'>, nowMs: () => number, limitMs: number) {
    this.#program = program
    this.#nowMs = nowMs
    this.#limitMs = limitMs
  }

  /** The timers that are due too late to wait for. */
  get unfired(): readonly ServiceTimer[] {
    return [...this.#awaited]
  }

  /**
   * The first call begins the wait. It is for each timer that is pending then, and for each later one
   * that new code sets, so it follows a chain of steps but not the turns of a loop. A timer that is
   * cleared or refreshed counts as ended.
   */
  isWaiting(): boolean {
    if (this.#deadlineMs === null) {
      this.#deadlineMs = this.#nowMs() + this.#limitMs
      for (const timer of this.#pending.values()) this.#await(timer)
    }

    const deadlineMs = this.#deadlineMs
    const isDue = [...this.#awaited].some(({ dueMs }) => dueMs <= deadlineMs)
    return isDue || this.#nowMs() - this.#endedMs < SETTLE_MS
  }

  /** Wraps the clock of one process. */
  follow(clock: Clock): Clock {
    return override(clock, {
      after: (delayMs, tag, fn) => {
        if (delayMs < SETTLE_MS || !TAGS.has(tag)) return clock.after(delayMs, tag, fn)

        const timer = clock.after(delayMs, tag, () => {
          if (this.#end(timer)) this.longestFiredMs = Math.max(this.longestFiredMs, delayMs)
          fn()
        })
        this.#add(timer, delayMs)
        return timer
      },
      cancel: (timer) => {
        this.#end(timer)
        clock.cancel(timer)
      },
    })
  }

  #add(timer: Timer, delayMs: number): void {
    const frames = getCallSites(ORIGIN_FRAMES, { sourceMap: false })
    const origin = frames.map((frame) => `${frame.scriptName}:${frame.lineNumber}`).join('\n')
    const library = frames
      .map(({ scriptName }) => PACKAGE.exec(scriptName)?.[1])
      .find((name) => name !== undefined && name !== 'kafkette')

    const site = siteOfStack(this.#program)
    const pending = { delayMs, site, library, origin, dueMs: this.#nowMs() + delayMs }
    this.#pending.set(timer, pending)
    if (this.#deadlineMs !== null && !this.#origins.has(origin)) this.#await(pending)
  }

  #await(timer: Pending): void {
    this.#awaited.add(timer)
    this.#origins.add(timer.origin)
  }

  /** Returns whether the timer was awaited. */
  #end(timer: Timer): boolean {
    const pending = this.#pending.get(timer)
    this.#pending.delete(timer)
    if (pending === undefined || !this.#awaited.delete(pending)) return false

    this.#endedMs = this.#nowMs()
    return true
  }
}
