import { describeCheck } from '../../fixture/observer/describe-check.ts'
import { stripVTControlCharacters } from 'node:util'
import type { Outcome } from '../../fixture/observer/model/recording.ts'
import type { RunReport, Violation } from './report.ts'

export type RunOutcome = Omit<RunReport, 'shrunk' | 'rerun'>

/** The verdict and the explanation of a run, for its replay. `endMs` is when the test ended. */
export function outcomeOf(run: RunOutcome, endMs: number): Outcome {
  const { verdict, error, violation, checks } = run
  const remedies = violation?.remedy ? [`Remedy: ${violation.remedy}`] : []
  // The application's output may contain colours and cursor movements.
  const plain = stripVTControlCharacters
  return {
    verdict: verdict === 'inconclusive' ? 'error' : verdict,
    summary: plain(violation?.summary ?? error ?? 'Every expectation was met.'),
    details: [...remedies, ...checks.map(describeCheck)].map(plain),
    violationMs: violation === null ? null : timeOf(violation, endMs),
    timeline: violation?.timeline ?? [],
  }
}

/** A record's timeline ends with what went wrong. Any other violation is found at the end. */
function timeOf({ record, timeline }: Violation, endMs: number): number {
  return (record === null ? undefined : timeline.at(-1)?.atMs) ?? endMs
}
