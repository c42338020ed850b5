import { formatDateStrings } from '../../src/base/dates/calendar.ts'

/** A herder operation that a request may have to wait for (Java's Stage). */
export interface Stage {
  /** Completes the sentence "The worker is currently ...". */
  readonly description: string
  /** Wall-clock time, like `completedMs`. */
  readonly startedMs: number
  readonly completedMs: number | null
}

/** Describes a stage for a timeout error, in Kafka Connect's wording. */
export function stageText({ description, startedMs, completedMs }: Stage): string {
  const began = `${description}, which began at ${instant(startedMs)}`
  return completedMs === null
    ? `The worker is currently ${began}.`
    : `The last operation the worker completed was ${began} and completed at ${instant(completedMs)}.`
}

/** Formats a time like Java's Instant, which omits a zero fraction. */
function instant(ms: number): string {
  return formatDateStrings(ms).timestamp.replace('.000Z', 'Z')
}
