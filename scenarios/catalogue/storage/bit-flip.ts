import { countFetchErrors, entriesOf, finalValues } from '../lib/evidence.ts'
import { LOSES_NOTHING, shows, sometimes, type ScenarioExpectation } from '../lib/expectation.ts'
import { at, followerOf, leaderOf, producers, readers, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** A consumer that reads the leader's corrupt segment must detect it and decode nothing. */
const READER_REJECTS: ScenarioExpectation = shows(
  'a consumer rejects corrupt batches',
  (evidence) => {
    const rejected = countFetchErrors(evidence, 'CORRUPT_MESSAGE')
    return { isMet: rejected > 0, detail: `${rejected} times` }
  },
)

const ONLY_WHAT_WAS_SENT: ScenarioExpectation = shows('no corrupt value is read', (evidence) => {
  const sent = new Set(
    entriesOf(evidence, 'send', 'invoke').map(({ operation }) => operation.value),
  )
  const unsent = finalValues(evidence, 't').filter((value) => !sent.has(value)).length
  return { isMet: unsent === 0, detail: `${unsent} values` }
})

/**
 * Bits flip in closed segments of a follower and of the leader. The follower's disk is then wiped,
 * and it must reject the corrupt batch when it replicates from the leader. The third, intact
 * replica takes over and the follower catches up from it.
 */
export const bitFlip = scenario('bit-flip', {
  section: 'B',
  number: 18,
  summary: 'Bits flip in old segments of two replicas; followers and consumers reject the batches',
  lesson: 'Every reader verifies the CRC, so corruption does not spread.',
  modes: ['sim', 'real'],
  topics: [topic('t', { partitions: 1, configs: { 'internal.segment.bytes': '100000' } })],
  workload: [
    // The CRC does not cover the first 17 bytes of a batch, so large batches keep flips out of them.
    producers(1, { partitions: [0], batchRecords: 10, valueBytes: 5000, everyMs: 250 }),
    readers(1, { partitions: [0] }),
    readers(1, { name: 'late', partitions: [0] }),
  ],
  faults: [
    at('3s', 'corrupt', followerOf('t', 0, 0), { params: { where: 'closed', topic: 't' } }),
    at('4500ms', 'corrupt', leaderOf('t', 0), { params: { where: 'closed', topic: 't' } }),
    at('6s', 'wipe-disk', followerOf('t', 0, 0), { until: '6500ms' }),
    at('7500ms', 'client-kill', 'late', { until: '8s' }),
    // Waits for the follower, whose restart can take seconds on a busy machine. The leader
    // stays down until the heal phase, because recovery may reject its corrupt segment.
    at('10s', 'kill', leaderOf('t', 0), {
      atProbe: { name: 'replica.corrupt-batch-refused', hit: 1 },
    }),
  ],
  chaos: '18s',
  expect: [
    shows('a follower rejects corrupt batches', ({ probes }) => {
      const count = probes['replica.corrupt-batch-refused'] ?? 0
      return { isMet: count > 0, detail: `${count} times` }
    }),
    READER_REJECTS,
    ONLY_WHAT_WAS_SENT,
    LOSES_NOTHING,
    sometimes('replica.caught-up'),
  ],
  invariants: ['corruption-contained', 'no-phantom-reads', 'log-matching', 'replicas-converge'],
  negativeControls: [
    {
      name: 'crc-skipped-in-replication',
      description: 'Followers skip the CRC check and replicate the corruption.',
      mutant: 'crc-skipped-in-replication',
      seeds: 3,
      mustFail: [
        'corruption-contained',
        'log-matching',
        'replicas-agree',
        'no-phantom-reads',
        'replicas-converge',
        'a follower rejects corrupt batches',
      ],
    },
  ],
})
