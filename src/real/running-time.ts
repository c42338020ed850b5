import { clearInterval, monotonicMs, setInterval } from './system-timers.ts'

const LOOK_EVERY_MS = 50
/** What one stall counts for at most: well below any time-out between nodes, and above the time between two looks. */
const LONGEST_STEP_MS = 100

/**
 * Monotonic time without the stretches in which this process stood still: at a breakpoint, in `execSync`, on a machine that
 * is busy with others (`docs/decisions/0025-a-stall-is-no-failure.md`). It does not keep the process alive.
 */
export class RunningTime {
  #lookedMs = monotonicMs()
  #stalledMs = 0
  #looks: NodeJS.Timeout | null = setInterval(() => this.#noteLoopTurn(), LOOK_EVERY_MS).unref()

  /** Reading the time does not end a stall: code that reads it can still block the event loop. */
  nowMs(): number {
    const machineMs = monotonicMs()
    return machineMs - this.#stalledMs - this.#excessMs(machineMs)
  }

  /** From now on all time counts. Safe to call again. */
  stop(): void {
    if (this.#looks !== null) clearInterval(this.#looks)
    this.#noteLoopTurn()
    this.#looks = null
  }

  #noteLoopTurn(): void {
    const machineMs = monotonicMs()
    this.#stalledMs += this.#excessMs(machineMs)
    this.#lookedMs = machineMs
  }

  #excessMs(machineMs: number): number {
    return this.#looks === null ? 0 : Math.max(0, machineMs - this.#lookedMs - LONGEST_STEP_MS)
  }
}
