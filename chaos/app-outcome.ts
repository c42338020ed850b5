import { stripVTControlCharacters } from 'node:util'
import type { Outcome } from '../observer/model/recording.ts'
import type { CheckReport, RunReport, Violation } from './report.ts'

/** The verdict and the explanation of a run, for its replay. `endMs` is when the test ended. */
export function outcomeOf(
  {
    verdict,
    error,
    violation,
    checks,
  }: Pick<RunReport, 'verdict' | 'error' | 'violation' | 'checks'>,
  endMs: number,
): Outcome {
  const remedy = violation?.remedy ?? null
  // The application's output may contain colours and cursor movements.
  const plain = stripVTControlCharacters
  return {
    verdict,
    summary: plain(violation?.summary ?? error ?? 'Every expectation was met.'),
    details: [...(remedy === null ? [] : [`Remedy: ${remedy}`]), ...checks.map(describeCheck)].map(
      plain,
    ),
    violationMs: violation === null ? null : timeOf(violation, endMs),
    timeline: violation?.timeline ?? [],
  }
}

/** A record's timeline ends with what went wrong. Any other violation is found at the end. */
function timeOf({ record, timeline }: Violation, endMs: number): number {
  return (record === null ? undefined : timeline.at(-1)?.atMs) ?? endMs
}

function describeCheck({ name, passed, detail }: CheckReport): string {
  return `${passed ? 'Passed' : 'Failed'}: ${name}${detail === '' ? '' : ` (${detail})`}`
}
