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
  #looks: NodeJS.Timeout | null = setInterval(() => this.nowMs(), LOOK_EVERY_MS).unref()

  nowMs(): number {
    const machineMs = monotonicMs()
    const excessMs = machineMs - this.#lookedMs - LONGEST_STEP_MS
    if (excessMs > 0 && this.#looks !== null) this.#stalledMs += excessMs
    this.#lookedMs = machineMs
    return machineMs - this.#stalledMs
  }

  /** From now on all time counts. Safe to call again. */
  stop(): void {
    if (this.#looks !== null) clearInterval(this.#looks)
    this.#looks = null
  }
}
