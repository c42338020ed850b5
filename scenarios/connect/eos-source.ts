import { copiesLines, copiesTwice, linesTwice } from '../lib/connect-evidence.ts'
import { at, c3, connectWorkers, leaderOf, topic } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

/** Workers and a broker are killed. An exactly-once source (KIP-618) must write each line once. */
export const eosSource = scenario('eos-source', {
  section: 'F',
  number: 55,
  summary:
    'an exactly-once source while its workers and a broker die: each line once, whoever copied it',
  lesson:
    'Lines and their offset are in one transaction, and a new set of tasks fences the producers of the old one.',
  modes: ['sim', 'real', 'kafka'],
  cluster: c3(),
  topics: [topic('t')],
  workload: [connectWorkers({ exactlyOnce: true, delayMs: 1000 })],
  faults: [
    at('2s', 'client-kill', 'worker-1', { until: '3s' }),
    at('5s', 'kill', leaderOf('t', 0), { until: '7s' }),
    at('9s', 'client-kill', 'worker-2', { until: '10s' }),
  ],
  chaos: '14s',
  profile: 'connect',
  expect: [copiesLines(50)],
  figures: [linesTwice],
  invariants: ['C3', 'C1', 'C4'],
  twins: [
    {
      name: 'without transactions',
      says: 'exactly.once.source.support=disabled: lines whose offset was not stored yet are copied again',
      change: (plan) => ({
        ...plan,
        workload: plan.workload.map((part) =>
          part.kind === 'connect-group' ? { ...part, exactlyOnce: false } : part,
        ),
      }),
      mustShow: [copiesTwice],
    },
    {
      name: 'records without their offset',
      says: 'the transaction has the lines and not how far they go: the next worker begins anew',
      plant: 'transaction-without-its-offset',
      seeds: 2,
      mustFail: ['C3'],
    },
  ],
})
