import { differencesOf, type Difference } from './differences.ts'
import type { Normal } from './normal-form.ts'

const MAX_REPLAYS = 2

/** One case, asked of both clusters under names that end in `caseNumber`. */
export interface Play {
  readonly caseNumber: number
  readonly kafka: Normal
  readonly ours: Normal
}

export interface Judgement {
  readonly differences: readonly Difference[]
  /** What Apache Kafka said at first and not when it was asked again. */
  readonly unsteady: readonly Difference[]
}

/**
 * Apache Kafka has threads, and some of its answers depend on which is faster. So a case that differs is played anew.
 * The difference stands unless ours answers as it did before and Apache Kafka now agrees: an answer of ours that
 * changes is never excused.
 */
export async function judge(
  first: Play,
  replay: () => Promise<Play | null>,
  isTolerated: (difference: Difference) => boolean,
): Promise<Judgement> {
  const differences = differencesOf(first.kafka, first.ours)
  const disputed = differences.filter((difference) => !isTolerated(difference))
  for (let count = 0; disputed.length > 0 && count < MAX_REPLAYS; count += 1) {
    const next = await replay()
    if (next === null || ourAnswer(next) !== ourAnswer(first)) break
    const left = differencesOf(next.kafka, next.ours)
    if (left.every(isTolerated)) return { differences: left, unsteady: disputed }
  }
  return { differences, unsteady: [] }
}

function ourAnswer({ ours, caseNumber }: Play): string {
  return JSON.stringify(ours).replaceAll(new RegExp(`(?<=[a-z][-._])${caseNumber}\\b`, 'gi'), '{c}')
}
