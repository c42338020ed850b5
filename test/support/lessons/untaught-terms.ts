import { findUntaughtTerms } from '../../../teaching/model/taught.ts'
import type { Observation, Round } from '../../../teaching/lessons/index.ts'

/** Lists each use of a term on a screen before the one that defines it. */
export function listEarlyTerms(
  lesson: string,
  rounds: readonly (Omit<Round, 'act'> & Observation)[],
) {
  return rounds.flatMap((round, index) => {
    const question = [round.context, round.question, round.action, ...round.choices].join('\n')
    const result = [round.answer, round.explanation, ...round.facts].join('\n')

    return [
      ...findUntaughtTerms(question, [lesson, index + 1, 'question']),
      ...findUntaughtTerms(result, [lesson, index + 1, 'result']),
    ].map((term) => `${term} in round ${index + 1}`)
  })
}
