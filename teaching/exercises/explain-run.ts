// Shortens the report of a run that did not pass to what happened, and leaves out the remedy.
import type { Cause, RunReport, Violation } from '../../scenarios/chaos/index.ts'
import { OBSERVATIONS } from '../../scenarios/chaos/internal.ts'
import { DEFAULT_INPUT, type Grading } from './exercise-scenario.ts'

const NEVER_COMMITTED =
  'The program never committed an offset, so every restart would repeat all records'

/** Returns up to three sentences. `install` has the commands that install the client library. */
export function explainRun(run: RunReport, grading: Grading, install: readonly string[]): string[] {
  const { violation } = run
  const lines =
    violation === null ? explainUntested(run, grading, install) : explainViolation(violation, run)
  return lines.map((line) => line.replace(/\.?$/, '.'))
}

function explainViolation(violation: Violation, run: RunReport): string[] {
  const { kind, summary } = violation
  if (kind === 'check') return run.checks.flatMap(({ passed, detail }) => (passed ? [] : detail))
  if (kind === 'stalled' && hasOnlyWritten(run)) return [NEVER_COMMITTED]
  if (kind === 'crashed' || kind === 'stalled') return [firstLine(summary), ...explainStall(run)]

  const fired = run.faults.filter(({ firedMs }) => firedMs !== null)
  const suspects = fired.filter(({ number }) => violation.suspects.includes(number))
  const faults = (suspects.length > 0 ? suspects : fired).map(({ description }) => description)
  const label = faults.length === 1 ? 'Fault' : 'Faults'
  return [
    firstLine(summary),
    ...(faults.length === 0 ? [] : [`${label}: ${faults.join('. ')}`]),
    ...explainCause(violation),
  ]
}

/** A wrong guess would mislead a student, so an uncertain cause gives way to the record's last requests. */
function explainCause(violation: Violation): string[] {
  const { cause, otherCauses = [], missingFrom, timeline, record } = violation
  const observations: Partial<Record<Cause, string>> = OBSERVATIONS
  const observation = otherCauses.length === 0 ? observations[cause] : undefined
  if (observation !== undefined) return [observation]
  // Whatever the cause, a lost record without a partition was in no Produce request.
  if (missingFrom?.partition === -1) return [OBSERVATIONS['skipped-records']]

  const texts = timeline.map(({ text }) => text)
  const last = record === null ? -1 : texts.findLastIndex((text) => text.includes(record.id))
  return last < 0 ? [] : [texts.slice(Math.max(0, last - 1), last + 2).join('. ')]
}

/** Progress is measured by commits, so such a program seems to have stalled. */
function hasOnlyWritten({ observed }: RunReport): boolean {
  return observed?.hasCommitted === false && observed.writes.length > 0
}

function explainStall({ stall }: RunReport): string[] {
  const [stuck] = stall?.partitions ?? []
  if (stuck === undefined) return []

  const { topic, partition, committedOffset } = stuck
  return [
    `It never gets past the record in ${topic}-${partition} at offset ${committedOffset ?? 0}`,
  ]
}

/** The runner's own advice for these cases names flags that a student does not have. */
function explainUntested(run: RunReport, grading: Grading, install: readonly string[]): string[] {
  const { input = DEFAULT_INPUT, expect } = grading
  const { reads = [], writes = [], hasCommitted = false } = run.observed ?? {}

  if (!reads.includes(input)) {
    const advice = `If the client library is missing, run: ${install.join(' && ')}`
    return [`The program never read the topic "${input}"`, ...(install.length > 0 ? [advice] : [])]
  }
  if (!writes.includes(expect.output)) return [`The program wrote nothing to "${expect.output}"`]
  if (!hasCommitted) return [NEVER_COMMITTED]
  return [`The run could not show that the program is right: ${firstLine(run.error ?? '')}`]
}

function firstLine(text: string): string {
  return text.replace(/\n.*/s, '')
}
