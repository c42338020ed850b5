import { acksIn, appliedFaults, finalValues, type Evidence } from '../lib/evidence.ts'
import { ackedBy, listOf, shows, within } from '../lib/expectation.ts'
import { at, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const SECOND_RECREATION_MS = 6000

/**
 * A topic is deleted and re-created twice while clients use it. No old record may appear in the new
 * topic, and the topic `other` must be unaffected.
 */
export const deleteRecreateTopic = scenario('delete-recreate-topic', {
  section: 'B',
  number: 26,
  summary: 'A topic is deleted and re-created under load; no old record reappears',
  lesson:
    'Topics are identified by ID, so a re-created topic shares only its name with the old one.',
  topics: [topic('t'), topic('other', { partitions: 1 })],
  workload: [
    producers(3),
    producers(1, { name: 'neighbour', topic: 'other', partitions: [0] }),
    readers(1),
    readers(1, { name: 'neighbour-reader', topic: 'other', partitions: [0] }),
  ],
  faults: [
    at('2s', 'recreate-topic', 't', { params: { topic: 't' } }),
    at(`${SECOND_RECREATION_MS}ms`, 'recreate-topic', 't', { params: { topic: 't' } }),
  ],
  chaos: '10s',
  expect: [
    shows('the topic is deleted and re-created', (evidence) => {
      const { length } = appliedFaults(evidence, 'recreate-topic')
      return { isMet: length === 2, detail: `${length} times` }
    }),
    shows('records of the old topic were acknowledged', (evidence) => {
      const { length } = oldValues(evidence)
      return { isMet: length > 0, detail: `${length} records` }
    }),
    shows('no old record is in the new topic', (evidence) => {
      const present = new Set(finalValues(evidence, 't'))
      const found = oldValues(evidence).filter((value) => present.has(value))
      return { isMet: found.length === 0, detail: listOf(found) }
    }),
    within('6s', ackedBy('t', 0), { after: SECOND_RECREATION_MS + 1000 }),
  ],
  invariants: [
    'no-phantom-reads',
    'offsets-increase',
    'replicas-converge',
    'partitions-recover',
    'requests-complete',
  ],
})

/** Values acknowledged before the last deletion. */
function oldValues(evidence: Evidence): readonly string[] {
  const untilMs = appliedFaults(evidence, 'recreate-topic').at(-1)?.atMs ?? 0
  const sends = acksIn(evidence, { fromMs: 0, untilMs }, ({ operation }) => operation.topic === 't')
  return sends.map(({ operation }) => operation.value)
}
