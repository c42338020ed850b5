import { formatDateStrings } from '../../src/base/dates/calendar.ts'
import type { Clock } from '../../src/ports/clock.ts'

/** A herder operation that a request may have to wait for (Java's Stage). */
export interface HerderStage {
  /** Completes the sentence "The worker is currently ...". */
  readonly description: string
  /** Wall-clock time, like `completedMs`. */
  readonly startedMs: number
  readonly completedMs: number | null
}

/** Describes a stage for a timeout error, in Kafka Connect's wording. */
export function stageText({ description, startedMs, completedMs }: HerderStage): string {
  const began = `${description}, which began at ${instant(startedMs)}`
  return completedMs === null
    ? `The worker is currently ${began}.`
    : `The last operation the worker completed was ${began} and completed at ${instant(completedMs)}.`
}

/** Formats a time like Java's Instant, which omits a zero fraction. */
function instant(ms: number): string {
  return formatDateStrings(ms).timestamp.replace('.000Z', 'Z')
}

/** Tracks the herder's current stage, which REST timeout errors report. */
export class StageTracker {
  readonly #clock: Clock
  #stage: HerderStage

  constructor(clock: Clock) {
    this.#clock = clock
    this.#stage = this.#newStage('awaiting startup')
  }

  get current(): HerderStage {
    return this.#stage
  }

  /** `description` completes the sentence "The worker is currently ...". */
  async during<T>(description: string, work: () => T | Promise<T>): Promise<T> {
    const stage = this.#newStage(description)
    this.#stage = stage
    try {
      return await work()
    } finally {
      this.#stage = { ...stage, completedMs: this.#clock.wallMs() }
    }
  }

  #newStage(description: string): HerderStage {
    return { description, startedMs: this.#clock.wallMs(), completedMs: null }
  }
}
