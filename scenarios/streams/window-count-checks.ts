// Judges a windowed count that lost an instance. A count's name is its key and its window.
import { listOf } from '../lib/outcome.ts'
import type { ScenarioResult } from '../lib/scenario.ts'

export const CHECKS = {
  uncommittedWork: 'the instance is killed with uncommitted results',
  restoration: 'the survivor restores the window store from the changelog',
  noUndercount: 'no click is missing from the final counts',
  noOvercount: 'no click is counted twice',
} as const

export interface InstanceLossEvidence {
  /** The number of acknowledged clicks, by the name of the count. */
  readonly expected: ReadonlyMap<string, number>
  /** The last value that a `read_committed` consumer receives, by the name of the count. */
  readonly counted: ReadonlyMap<string, number>
  /** The results that the killed instance wrote after its last commit. */
  readonly uncommittedResults: number
  readonly abortedResults: number
  readonly restoredRecords: number
}

export function judgeInstanceLoss(evidence: InstanceLossEvidence): ScenarioResult {
  const { expected, counted, uncommittedResults, abortedResults, restoredRecords } = evidence
  const tooLow: string[] = []
  const tooHigh: string[] = []
  for (const name of new Set([...expected.keys(), ...counted.keys()])) {
    const wanted = expected.get(name) ?? 0
    const found = counted.get(name) ?? 0
    if (found === wanted) continue
    const wrong = found < wanted ? tooLow : tooHigh
    wrong.push(`${name} is ${found} instead of ${wanted}`)
  }
  const checkCounts = (name: string, wrong: readonly string[]) => ({
    name,
    passed: wrong.length === 0,
    detail: wrong.length === 0 ? `${expected.size} counts checked` : listOf(wrong),
  })
  return {
    figures: {
      'clicks sent': sum(expected),
      'clicks counted': sum(counted),
      'aborted results': abortedResults,
      'changelog records restored': restoredRecords,
    },
    checks: [
      {
        name: CHECKS.uncommittedWork,
        passed: uncommittedResults > 0,
        detail: `${uncommittedResults} results`,
      },
      {
        name: CHECKS.restoration,
        passed: restoredRecords > 0,
        detail: `${restoredRecords} records`,
      },
      checkCounts(CHECKS.noUndercount, tooLow),
      checkCounts(CHECKS.noOvercount, tooHigh),
    ],
  }
}

function sum(counts: ReadonlyMap<string, number>): number {
  return [...counts.values()].reduce((total, count) => total + count, 0)
}
