import { DEAD_LETTERS, isPoison } from '../../simulator/plan/poison.ts'
import { finalValues, type Evidence } from '../lib/evidence.ts'
import { listOf, shows } from '../lib/expectation.ts'
import { neverProcessed, processedBy } from '../lib/group-evidence.ts'
import { at, changeClients, group, producers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * About one record in a hundred cannot be processed. The group that retries must block, and the
 * groups that skip it or write it to a dead letter topic must process everything else.
 */
export const poisonPill = scenario('poison-pill', {
  section: 'E',
  number: 50,
  summary: 'Three groups handle a poison record by retrying, skipping or dead-lettering it',
  lesson: 'Without an error-handling policy, one bad record blocks its partition forever.',
  topics: [topic('t'), topic(DEAD_LETTERS, { partitions: 1 })],
  workload: [
    producers(2),
    group({ name: 'stubborn', groupId: 'stubborn', poison: 'block' }),
    group({ name: 'careless', groupId: 'careless', poison: 'skip' }),
    group({ name: 'careful', groupId: 'careful', poison: 'dead-letter' }),
  ],
  faults: [at('5s', 'client-kill', 'careful-1', { until: '6s' })],
  chaos: '10s',
  profile: 'groups',
  expect: [
    shows('the group that retries is blocked', (evidence) => {
      const left = neverProcessed(evidence, 'stubborn').length
      const read = processedBy(evidence, 'stubborn').size
      return { isMet: read > 0 && left > read, detail: `${read} processed, ${left} are left` }
    }),
    shows('the group that skips continues', (evidence) => {
      const missing = neverProcessed(evidence, 'careless')
      const skipped = poisonOf(evidence).length
      const isMet = missing.length === 0 && skipped > 0
      return { isMet, detail: `${skipped} skipped; unprocessed: ${listOf(missing)}` }
    }),
    shows('dead-lettering loses no record', (evidence) => {
      const deadLettered = new Set(
        finalValues(evidence, DEAD_LETTERS).map((value) => value.split('#')[2]),
      )
      const missing = [
        ...neverProcessed(evidence, 'careful'),
        ...poisonOf(evidence).filter((value) => !deadLettered.has(value)),
      ]
      const isMet = deadLettered.size > 0 && missing.length === 0
      return { isMet, detail: `${deadLettered.size} dead-lettered; missing: ${listOf(missing)}` }
    }),
  ],
  invariants: [
    'delivery-semantics',
    'committed-offset-current',
    'acknowledged-writes-survive',
    'no-phantom-reads',
  ],
  negativeControls: [
    {
      name: 'no error handling',
      description: 'Every group retries forever, so all of them block.',
      change: changeClients('group', { poison: 'block' }),
      mustFail: ['dead-lettering loses no record'],
    },
  ],
})

function poisonOf(evidence: Evidence): readonly string[] {
  return finalValues(evidence, 't').filter(isPoison)
}
