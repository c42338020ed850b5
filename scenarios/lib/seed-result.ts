import type { TestCase } from '../../chaos/report-junit.ts'
import {
  failureReason,
  planReportJson,
  planReportText,
  timelineMarkdown,
  withReleasedNames,
} from './plan-report-text.ts'
import type { PlanReport } from './plan-run.ts'

/** One run of a plan or a program, in every output format. `broken` is the released name. */
export interface SeedResult extends Pick<PlanReport, 'seed' | 'verdict' | 'broken' | 'reason'> {
  /** What failed and why. */
  readonly summary: string
  readonly json: string
  readonly text: string
  readonly testCase: TestCase
  /** The files that `--out` writes beside verdict.json, by name. */
  files(): Readonly<Record<string, string>>
}

export function planResult(report: PlanReport, isVerbose: boolean): SeedResult {
  const { seed, verdict, broken, reason, tookMs } = withReleasedNames(report)
  const [summary, text] = [failureReason(report), planReportText(report, isVerbose)]
  const problem = broken === null ? null : { message: summary, type: broken }
  return {
    seed,
    verdict,
    broken,
    reason,
    summary,
    json: planReportJson(report),
    text,
    testCase: { name: `seed ${seed}`, tookMs, text, problem },
    files: () => ({
      'history.jsonl': `${report.history.map((entry) => JSON.stringify(entry)).join('\n')}\n`,
      'story.md': timelineMarkdown(report),
    }),
  }
}
