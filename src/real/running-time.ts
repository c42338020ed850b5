import { clearInterval, monotonicMs, setInterval } from './system-timers.ts'

const SAMPLE_INTERVAL_MS = 50
/** The most that one stall counts for: above the sampling interval, below any node timeout. */
const LONGEST_STEP_MS = 100

/**
 * Monotonic time that excludes stalls of this process, such as a breakpoint, `execSync` or CPU
 * starvation. See `docs/decisions/0025-event-loop-stalls.md`. Its timer is unref'd.
 */
export class RunningTime {
  #sampledAtMs = monotonicMs()
  #stalledMs = 0
  #sampler: NodeJS.Timeout | null = setInterval(
    () => this.#noteLoopTurn(),
    SAMPLE_INTERVAL_MS,
  ).unref()

  /** Reading the time does not end a stall: code that reads it can still block the event loop. */
  nowMs(): number {
    const machineMs = monotonicMs()
    return machineMs - this.#stalledMs - this.#excessMs(machineMs)
  }

  /** Stops excluding stalls. Safe to call twice. */
  stop(): void {
    if (this.#sampler !== null) clearInterval(this.#sampler)
    this.#noteLoopTurn()
    this.#sampler = null
  }

  #noteLoopTurn(): void {
    const machineMs = monotonicMs()
    this.#stalledMs += this.#excessMs(machineMs)
    this.#sampledAtMs = machineMs
  }

  #excessMs(machineMs: number): number {
    return this.#sampler === null ? 0 : Math.max(0, machineMs - this.#sampledAtMs - LONGEST_STEP_MS)
  }
}
