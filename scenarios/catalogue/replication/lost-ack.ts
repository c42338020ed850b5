import { listOf, NO_DUPLICATES, repeatedValues, shows, sometimes } from '../lib/expectation.ts'
import { at, kafkajs, leaderOf, producers, readers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/**
 * Produce requests succeed, but their responses are lost. The retries must not create duplicates.
 */
export const lostAck = scenario('lost-ack', {
  section: 'D',
  number: 33,
  summary: 'Responses are lost and batches are retried; idempotence prevents duplicates',
  lesson: 'A request without a response may have succeeded, so only idempotent retries are safe.',
  workload: [producers(3), readers(1)],
  faults: [1, 2, 3, 4, 5, 6].map((second) =>
    at(`${second}s`, 'lost-response', leaderOf('t', second % 3)),
  ),
  chaos: '9s',
  expect: [sometimes('produce.repeat-answered'), NO_DUPLICATES],
  invariants: [
    'no-duplicates',
    'acknowledged-offset-correct',
    'acknowledged-writes-survive',
    'requests-complete',
  ],
  negativeControls: [
    {
      name: 'idempotence off',
      description: 'Without idempotence, kafkajs retries write duplicates.',
      change: { workload: [kafkajs({ idempotent: false, everyMs: 10 }), ...readers(1)] },
      mustFail: ['every value is in the log once'],
      mustShow: [
        shows('duplicates are counted', (evidence) => {
          const repeated = repeatedValues(evidence)
          return { isMet: repeated.length > 0, detail: listOf(repeated) }
        }),
      ],
    },
  ],
  figures: [
    {
      name: 'retries deduplicated',
      value: ({ probes }) => probes['produce.repeat-answered'] ?? 0,
    },
  ],
})
