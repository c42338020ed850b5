import type { Evidence } from '../lib/evidence.ts'
import { listOf, shows } from '../lib/expectation.ts'
import { neverProcessed, processedTwice } from '../lib/group-evidence.ts'
import { at, changeClients, group, producers } from '../lib/plan-builders.ts'
import { scenario, type Figure } from '../lib/scenario.ts'

/** Slow processing makes it likely that a kill interrupts a batch. */
const SLOW = { members: 2, processMs: 80, sessionTimeoutMs: 1500, commitEveryMs: 400 } as const

/**
 * Consumers in two groups are killed. The group that commits after processing must see duplicates
 * but no loss, and the group that commits first must see loss but no duplicates.
 */
export const atMostVsAtLeast = scenario('at-most-vs-at-least', {
  section: 'E',
  number: 51,
  summary: 'Consumers are killed between processing and committing, causing duplicates or loss',
  lesson:
    'Committing after processing gives at-least-once delivery. Committing first gives at-most-once.',
  workload: [
    producers(2, { everyMs: 30 }),
    // The first commit is due after at least half the interval, so the first kill precedes it.
    group({ ...SLOW, name: 'least', groupId: 'least', commitEveryMs: 9000 }),
    group({ ...SLOW, name: 'most', groupId: 'most', commit: 'before-processing' }),
  ],
  faults: ['least', 'most'].flatMap((name) =>
    [1, 2, 3, 4].map((round) =>
      at(2200 * round, 'client-kill', `${name}-${1 + (round % 2)}`, { until: 2200 * round + 900 }),
    ),
  ),
  chaos: '12s',
  profile: 'groups',
  expect: [
    shows('committing after processing causes duplicates but no loss', (evidence) => {
      const twice = processedTwice(evidence, 'least').length
      const lost = neverProcessed(evidence, 'least')
      return {
        isMet: twice > 0 && lost.length === 0,
        detail: `${twice} duplicated; lost: ${listOf(lost)}`,
      }
    }),
    shows('committing before processing causes loss but no duplicates', (evidence) => {
      const twice = processedTwice(evidence, 'most')
      const lost = neverProcessed(evidence, 'most').length
      return {
        isMet: twice.length === 0 && lost > 0,
        detail: `${lost} lost; duplicated: ${listOf(twice)}`,
      }
    }),
  ],
  invariants: ['delivery-semantics', 'committed-offset-current', 'single-owner'],
  figures: [
    figure('at least once: processed twice', (evidence) => processedTwice(evidence, 'least')),
    figure('at most once: never processed', (evidence) => neverProcessed(evidence, 'most')),
  ],
  negativeControls: [
    {
      name: 'both commit first',
      description: 'A consumer that commits before processing loses records when it is killed.',
      change: changeClients('group', { commit: 'before-processing' }),
      mustFail: ['committing after processing causes duplicates but no loss'],
    },
  ],
})

function figure(name: string, values: (evidence: Evidence) => readonly string[]): Figure {
  return { name, value: (evidence) => values(evidence).length }
}
