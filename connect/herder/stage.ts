import { calendarOf } from '../api/data/calendar.ts'

/** Something that a worker does and that a request may have to wait for. */
export interface Stage {
  /** Goes on from "The worker is currently". */
  readonly description: string
  /** Wall times. */
  readonly startedMs: number
  readonly completedMs: number | null
}

/** Kafka Connect's sentence about it, for requests that were not answered in time. */
export function stageText({ description, startedMs, completedMs }: Stage): string {
  const began = `${description}, which began at ${instant(startedMs)}`
  return completedMs === null
    ? `The worker is currently ${began}.`
    : `The last operation the worker completed was ${began} and completed at ${instant(completedMs)}.`
}

/** As Java's Instant: without a fraction when there is none. */
function instant(ms: number): string {
  return calendarOf(ms).timestamp.replace('.000Z', 'Z')
}
