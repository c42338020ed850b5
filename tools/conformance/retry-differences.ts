import { differencesOf, type Difference } from './differences.ts'
import type { Normal } from './normal-form.ts'
import { unnumbered } from './recordings.ts'

const MAX_REPLAYS = 2

/** The responses of both clusters to one run of a case. Its names end in `caseNumber`. */
export interface Play {
  readonly caseNumber: number
  readonly kafka: Normal
  readonly ours: Normal
}

export interface Judgement {
  /** The run that the differences come from. */
  readonly play: Play
  readonly differences: readonly Difference[]
  /** Differences that disappeared when the case was repeated. */
  readonly unsteady: readonly Difference[]
}

/**
 * Some of Apache Kafka's responses depend on thread timing, so a case that differs is repeated. The
 * difference is dropped only if Kafka now matches and Kafkette's response is unchanged.
 */
export async function judge(
  first: Play,
  replay: (attempt: number) => Promise<Play | null>,
  isTolerated: (difference: Difference) => boolean,
): Promise<Judgement> {
  const differences = differencesOf(first.kafka, first.ours)
  const disputed = differences.filter((difference) => !isTolerated(difference))
  for (let count = 0; disputed.length > 0 && count < MAX_REPLAYS; count += 1) {
    const next = await replay(count + 1)
    if (next === null || ourResponse(next) !== ourResponse(first)) break
    const left = differencesOf(next.kafka, next.ours)
    if (left.every(isTolerated)) return { play: next, differences: left, unsteady: disputed }
  }
  return { play: first, differences, unsteady: [] }
}

function ourResponse({ ours, caseNumber }: Play): string {
  return unnumbered(ours, caseNumber)
}
