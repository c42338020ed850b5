import { leaderChange, losesAcked, sometimes, within } from '../lib/expectation.ts'
import { at, leaderOf, offsetsWatcher, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * The other producers time out during the pause, and a slow follower can make them reach their
 * limit of requests in flight before it. This one keeps sending to the paused leader, and waits for
 * its responses.
 */
const PATIENT_PRODUCER = producers(1, {
  name: 'patient',
  partitions: [0],
  idempotent: false,
  inFlight: 50,
  everyMs: 100,
  requestTimeoutMs: 8000,
  // A Metadata request would delay the Produce requests behind it.
  metadataMaxAgeMs: 60_000,
})

/**
 * A leader is paused for longer than its session timeout and is replaced. When it resumes, it must
 * not acknowledge the records that it appends, and must truncate them.
 */
export const zombieLeader = scenario('zombie-leader', {
  section: 'A',
  number: 7,
  summary:
    'A paused leader is replaced; the records that it appends on resuming are never acknowledged',
  lesson:
    'A leader may not know that it was replaced, so every request is fenced by the leader epoch.',
  workload: [producers(4), PATIENT_PRODUCER, readers(2), offsetsWatcher()],
  faults: [at('2s', 'pause', leaderOf('t', 0), { until: '7s' })],
  chaos: '10s',
  expect: [
    within('3s', leaderChange('t', 0)),
    sometimes('broker.fenced-for-silence'),
    sometimes('replica.truncated'),
    sometimes('isr.whole-again'),
  ],
  invariants: [
    'one-leader-per-epoch',
    'safe-truncation',
    'stale-fetches-ignored',
    'acknowledged-writes-survive',
    'failed-writes-invisible',
    'partitions-recover',
    'requests-complete',
  ],
  negativeControls: [
    {
      name: 'acks=1',
      description: 'With acks=1, the stale leader acknowledges records that it later truncates.',
      change: {
        workload: [
          ...producers(4, { acks: 1, idempotent: false, requestTimeoutMs: 8000 }),
          ...readers(2),
        ],
      },
      seeds: 5,
      mustShow: [losesAcked()],
    },
  ],
})
