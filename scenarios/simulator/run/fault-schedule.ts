import type { Fault } from '../plan/fault.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

export interface FaultScheduleOptions {
  after(delayMs: number, fn: () => void): void
  /** `isInStep` is true if a probe triggered the fault from inside a node's step. */
  fire(fault: Fault, isInStep: boolean): void
}

/** A fault that waits for a probe. */
interface Waiting {
  readonly fault: Fault
  hitsLeft: number
}

/** Fires each fault at its time, or at a later hit of its probe. */
export class FaultSchedule {
  readonly #options: FaultScheduleOptions
  readonly #waiting = new Map<string, Waiting[]>()
  #isOver = false

  constructor(options: FaultScheduleOptions) {
    this.#options = options
  }

  /** Schedules the faults relative to now. */
  begin(faults: readonly Fault[]): void {
    for (const fault of faults) {
      this.#options.after(fault.atMs, () => {
        if (this.#isOver) return
        if (fault.atProbe === undefined) this.#options.fire(fault, false)
        else this.#await(fault, fault.atProbe.name, fault.atProbe.hit)
      })
    }
  }

  /** Cancels the faults that have not fired. */
  end(): void {
    this.#isOver = true
    this.#waiting.clear()
  }

  onProbe(name: string): void {
    const waiting = this.#waiting.get(name)
    if (waiting === undefined) return
    for (const each of waiting.slice()) {
      each.hitsLeft -= 1
      if (each.hitsLeft > 0) continue
      waiting.splice(waiting.indexOf(each), 1)
      this.#options.fire(each.fault, true)
    }
    if (waiting.length === 0) this.#waiting.delete(name)
  }

  #await(fault: Fault, name: string, hit: number): void {
    getOrInsert(this.#waiting, name, () => []).push({ fault, hitsLeft: hit })
  }
}
