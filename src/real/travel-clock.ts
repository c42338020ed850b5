import { assert } from '../base/assert.ts'
import type { Clock, Timer } from '../ports/clock.ts'
import { NodeClock } from './node-clock.ts'

/** A journey stops no oftener, however long it is: a check that is made each second is not made a million times. */
const STOPS = 100

export interface Journey {
  readonly ms: number
  /** Called at each stop; resolves when all that its timers have set off is done. */
  readonly settle: () => Promise<void>
  /** Whether a timer, by its tag, does not feel the journey: what is left of its delay stays as it is. */
  readonly isSpared?: (tag: string) => boolean
  /**
   * Whether a timer only looks now and then what is due. It gets a turn at the end, whenever its next one is: else what has
   * just become due would still be there.
   */
  readonly isLook?: (tag: string) => boolean
  /**
   * Whether timers with this tag feel the journey once at most, and only if they were there when it began: what answers to it in
   * real time, as a client that joins its group again, is not to run out of time at the next stop.
   */
  readonly isOnce?: (tag: string) => boolean
}

class TravelTimer implements Timer {
  readonly tag: string
  readonly fn: () => void
  dueMs: number
  /** Of the machine's clock. */
  alarm: Timer | null = null

  constructor(tag: string, dueMs: number, fn: () => void) {
    this.tag = tag
    this.dueMs = dueMs
    this.fn = fn
  }
}

/**
 * A clock that goes as the machine's does, and can be moved on. It stops on the way wherever a timer is due, or a
 * little after, so that one thing leads to the next as it would in time. `steady` stays behind: it has the machine's pace only.
 */
export class TravelClock implements Clock {
  readonly steady: Clock
  readonly #machine: NodeClock
  readonly #timers = new Set<TravelTimer>()
  /** Between the epoch and the machine's monotonic time. Taken once: a test that changes `Date` does not change the cluster. */
  readonly #epochMs: number
  #aheadMs: number
  #last: Promise<void> = Promise.resolve()

  /** `aheadMs`: how far it is ahead of the machine to begin with. */
  constructor(aheadMs = 0, machine = new NodeClock()) {
    this.#machine = machine
    this.#aheadMs = aheadMs
    this.#epochMs = this.#machine.wallMs() - this.#machine.monoMs()
    this.steady = new SteadyFace(machine.steady, () => this.wallMs())
  }

  /** How far it is ahead of the machine. */
  get aheadMs(): number {
    return this.#aheadMs
  }

  monoMs(): number {
    return this.#machine.monoMs() + this.#aheadMs
  }

  wallMs(): number {
    return Math.floor(this.#epochMs + this.monoMs())
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    // Neither is due on a journey.
    if (delayMs === 0 || delayMs === Infinity) return this.#machine.after(delayMs, tag, fn)
    assert(delayMs > 0, `${tag}: a delay of ${delayMs} ms`)
    const timer = new TravelTimer(tag, this.monoMs() + delayMs, fn)
    this.#timers.add(timer)
    this.#arm(timer)
    return timer
  }

  cancel(timer: Timer): void {
    if (!(timer instanceof TravelTimer)) this.#machine.cancel(timer)
    else if (this.#timers.delete(timer)) this.#disarm(timer)
  }

  /** Moves it on. One journey begins when the last one is over. Rejects with what a timer throws. */
  travel(journey: Journey): Promise<void> {
    const journeyed = this.#last.then(() => this.#go(journey))
    this.#last = journeyed.catch(() => undefined)
    return journeyed
  }

  async #go({ ms, settle, isLook = never, ...journey }: Journey): Promise<void> {
    assert(ms >= 0 && ms < Infinity, `a journey of ${ms} ms`)
    const { isSpared: isAlwaysSpared = never, isOnce = never } = journey
    const firsts = new Set([...this.#timers].map(({ tag }) => tag).filter(isOnce))
    const isSpared = (tag: string): boolean =>
      isAlwaysSpared(tag) || (isOnce(tag) && !firsts.has(tag))
    const goalMs = this.#aheadMs + ms
    try {
      for (;;) {
        const leftMs = goalMs - this.#aheadMs
        const nextMs = this.#nextMs(isSpared)
        if (nextMs > leftMs) break
        const stepMs = nextMs === 0 ? 0 : Math.min(leftMs, Math.max(nextMs, ms / STOPS))
        this.#skip(stepMs, isSpared)
        for (const tag of this.#run(({ tag, dueMs }) => dueMs <= this.monoMs() && !isSpared(tag))) {
          firsts.delete(tag)
        }
        await settle()
      }
      this.#skip(goalMs - this.#aheadMs, isSpared)
      this.#run(({ tag }) => isLook(tag))
      await settle()
    } finally {
      for (const timer of this.#timers) this.#arm(timer)
    }
  }

  /** Until the first timer that feels the journey; 0 when it is late, Infinity without one. */
  #nextMs(isSpared: (tag: string) => boolean): number {
    let dueMs = Infinity
    for (const timer of this.#timers) {
      if (timer.dueMs < dueMs && !isSpared(timer.tag)) ({ dueMs } = timer)
    }
    return Math.max(0, dueMs - this.monoMs())
  }

  #skip(ms: number, isSpared: (tag: string) => boolean): void {
    this.#aheadMs += ms
    for (const timer of this.#timers) if (isSpared(timer.tag)) timer.dueMs += ms
  }

  /** Gives the tags of those that were meant. */
  #run(isMeant: (timer: TravelTimer) => boolean): readonly string[] {
    const timers = [...this.#timers].filter(isMeant).sort((a, b) => a.dueMs - b.dueMs)
    for (const timer of timers) this.#fire(timer)
    return timers.map(({ tag }) => tag)
  }

  /** Unless it was cancelled meanwhile, by one that ran before it. */
  #fire(timer: TravelTimer): void {
    if (!this.#timers.delete(timer)) return
    this.#disarm(timer)
    timer.fn()
  }

  #arm(timer: TravelTimer): void {
    this.#disarm(timer)
    const delayMs = Math.max(0, timer.dueMs - this.monoMs())
    timer.alarm = this.#machine.after(delayMs, timer.tag, () => this.#fire(timer))
  }

  #disarm(timer: TravelTimer): void {
    if (timer.alarm !== null) this.#machine.cancel(timer.alarm)
    timer.alarm = null
  }
}

/** The machine's pace with the wall time of a clock that was moved on. */
class SteadyFace implements Clock {
  readonly steady: Clock = this
  readonly wallMs: () => number
  readonly #machine: Clock

  constructor(machine: Clock, wallMs: () => number) {
    this.#machine = machine
    this.wallMs = wallMs
  }

  monoMs(): number {
    return this.#machine.monoMs()
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    return this.#machine.after(delayMs, tag, fn)
  }

  cancel(timer: Timer): void {
    this.#machine.cancel(timer)
  }
}

function never(): boolean {
  return false
}
