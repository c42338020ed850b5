// Judges a windowed count that lost an instance. A count's name is its key and its window.
import type { Figures } from '../../chaos/index.ts'
import { compareRecords } from '../../../src/base/compare-records.ts'
import { verify, verifyNone, type EvidenceChecks } from '../lib/program-checks.ts'

export const CHECKS = {
  uncommittedWork: 'the instance is killed with uncommitted results',
  restoration: 'the survivor restores the window store from the changelog',
  noUndercount: 'no click is missing from the final counts',
  noOvercount: 'no click is counted twice',
} as const

export interface InstanceLossEvidence {
  /** The name of the count of each acknowledged click. */
  readonly sent: readonly string[]
  /** The name of each count, as often as its last committed value says. */
  readonly counted: readonly string[]
  /** The results that the killed instance wrote after its last commit. */
  readonly uncommittedResults: number
  readonly abortedResults: number
  readonly restoredRecords: number
}

export const INSTANCE_LOSS_CHECKS: EvidenceChecks<InstanceLossEvidence> = {
  [CHECKS.uncommittedWork]: ({ uncommittedResults: count }) =>
    verify(count > 0, `${count} results`),
  [CHECKS.restoration]: ({ restoredRecords: count }) => verify(count > 0, `${count} records`),
  [CHECKS.noUndercount]: (evidence) => verifyCounts(evidence, (found, sent) => found < sent),
  [CHECKS.noOvercount]: (evidence) => verifyCounts(evidence, (found, sent) => found > sent),
}

export function instanceLossFigures(evidence: InstanceLossEvidence): Figures {
  return {
    'clicks sent': evidence.sent.length,
    'clicks counted': evidence.counted.length,
    'aborted results': evidence.abortedResults,
    'changelog records restored': evidence.restoredRecords,
  }
}

function verifyCounts(
  { sent, counted }: InstanceLossEvidence,
  isWrong: (found: number, sent: number) => boolean,
): string {
  const { groups } = compareRecords(sent, counted)
  const wrong = groups
    .filter(({ expected, found }) => isWrong(found.length, expected.length))
    .map(
      ({ id, expected, found }) => `${String(id)} is ${found.length} instead of ${expected.length}`,
    )
  return verifyNone(wrong, `${groups.length} counts checked`)
}
