// Follows the timers of a service, any of which may write an output when it fires.
import { getCallSites } from 'node:util'
import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { CompiledService } from '../modules/program.ts'
import { currentProcess } from '../process/context.ts'
import type { SourceLine } from '../runtime.ts'
import { override, siteOfStack } from './call-sites.ts'

const INTERVAL = 'sandbox.interval'
const TAGS = new Set(['sandbox.timeout', INTERVAL])
/** The watch continues for this long after its last timer, so shorter timers need no tracking. */
const SETTLE_MS = 2000
const ORIGIN_FRAMES = 20
const PACKAGE = /^.*node_modules[\\/]((?:@[^\\/]+[\\/])?[^\\/]+)/

export interface ServiceTimer {
  readonly delayMs: number
  readonly site: SourceLine | null
  /** The package that set it, if no line of the user's is on the stack. */
  readonly library: string | undefined
}

interface Origin extends Omit<ServiceTimer, 'delayMs'> {
  readonly stack: string
}

interface Pending extends Origin, ServiceTimer {
  readonly dueMs: number
}

export class TimerWatch {
  readonly #program: Pick<CompiledService, 'locate'>
  readonly #nowMs: () => number
  readonly #limitMs: number
  readonly #pending = new Map<Timer, Pending>()
  readonly #awaited = new Set<Pending>()
  readonly #fired: Pending[] = []
  readonly #stacks = new Set<string>()
  #repeating: Origin | null = null
  /** Null until the wait begins. */
  #deadlineMs: number | null = null
  #endedMs = -Infinity

  /** The wait lasts for at most `limitMs`. */
  constructor(program: Pick<CompiledService, 'locate'>, nowMs: () => number, limitMs: number) {
    this.#program = program
    this.#nowMs = nowMs
    this.#limitMs = limitMs
  }

  /** The delay of the longest timer that has fired since the wait began. */
  get longestFiredMs(): number {
    return Math.max(0, ...this.#fired.map(({ delayMs }) => delayMs))
  }

  /** The timers that are due too late to wait for, apart from the next turn of one that has fired. */
  get unfired(): readonly ServiceTimer[] {
    const nameOf = ({ site, library, delayMs }: Pending): string =>
      JSON.stringify([site, library, delayMs])
    const fired = new Set(this.#fired.map(nameOf))

    return [...this.#awaited].filter((timer) => !fired.has(nameOf(timer)))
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

        // When an interval fires, it first schedules its next run.
        const origin = this.#repeating ?? this.#findOrigin()
        const pending = { ...origin, delayMs, dueMs: this.#nowMs() + delayMs }
        this.#repeating = null

        // A logger's worker thread keeps itself alive with a timer.
        const isUpkeep = origin.site === null && currentProcess()?.isWorker === true
        if (isUpkeep) return clock.after(delayMs, tag, fn)

        const timer = clock.after(delayMs, tag, () => {
          if (this.#end(timer)) this.#fired.push(pending)
          if (tag === INTERVAL) this.#repeating = origin
          fn()
          this.#repeating = null
        })
        this.#pending.set(timer, pending)
        if (this.#deadlineMs !== null && !this.#stacks.has(origin.stack)) this.#await(pending)
        return timer
      },
      cancel: (timer) => {
        this.#end(timer)
        clock.cancel(timer)
      },
    })
  }

  #findOrigin(): Origin {
    const frames = getCallSites(ORIGIN_FRAMES, { sourceMap: false })
    const stack = frames.map((frame) => `${frame.scriptName}:${frame.lineNumber}`).join('\n')
    const library = frames
      .map(({ scriptName }) => PACKAGE.exec(scriptName)?.[1])
      .find((name) => name !== undefined && name !== 'kafkette')

    return { stack, library, site: siteOfStack(this.#program) }
  }

  #await(timer: Pending): void {
    this.#awaited.add(timer)
    this.#stacks.add(timer.stack)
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
