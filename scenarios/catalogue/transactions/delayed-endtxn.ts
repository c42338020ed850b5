import type { Fault } from '../../simulator/plan/fault.ts'

import { appliedFaults } from '../lib/evidence.ts'
import { shows } from '../lib/expectation.ts'
import {
  at,
  changeClients,
  readers,
  transactional,
  txnCoordinatorOf,
} from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'
import { commitsAtLeast } from '../lib/transaction-outcome.ts'

const ENDS = { openMs: 60, everyMs: 10, requestTimeoutMs: 700, abortPermille: 400 } as const
const CLIENTS = ['one', 'two', 'three'] as const

/**
 * Stalls connections to the coordinator. The client times out, retries on a new connection, and is
 * in a later transaction when the original request arrives.
 */
const HELD: readonly Fault[] = Array.from({ length: 12 }, (_, index) => {
  const from = 500 + index * 1000
  const client = CLIENTS[index % CLIENTS.length] ?? 'one'
  const params = { peers: client }
  return at(from, 'hold', txnCoordinatorOf(client), { until: from + 900 + 20 * index, params })
})

/**
 * A delayed EndTxn arrives during the next transaction (KAFKA-17754). Transaction protocol 2 gives
 * each transaction its own epoch, so the request must be rejected. Protocol 1 ends the wrong
 * transaction.
 */
export const delayedEndTxn = scenario('delayed-endtxn', {
  section: 'D',
  number: 39,
  summary: 'A delayed EndTxn arrives during the next transaction and is rejected',
  lesson: 'A request can arrive after its retry, so each transaction needs its own producer epoch.',
  profile: 'transactions',
  workload: [
    ...CLIENTS.map((name) => transactional(name, ENDS)),
    readers(1, { isolation: 'read_committed' }),
  ],
  faults: HELD,
  chaos: '13s',
  expect: [
    commitsAtLeast(20),
    shows('requests were held until after their retry', (evidence) => {
      const held = appliedFaults(evidence, 'hold')
      return { isMet: held.length > 0, detail: `${held.length} times` }
    }),
  ],
  invariants: [
    'transactions-isolated',
    'atomic-transactions',
    'no-aborted-reads',
    'no-dirty-reads',
    'zombie-producers-fenced',
    'transactions-end',
  ],
  negativeControls: [
    {
      name: 'transaction protocol 1',
      description:
        'With clients older than 4.0, the delayed EndTxn ends the next transaction (KAFKA-17754).',
      change: changeClients('transactional', { protocol: 1 }),
      seeds: 10,
      mustFail: ['atomic-transactions', 'no-aborted-reads', 'no-dirty-reads'],
    },
    {
      name: 'epochs not compared',
      description:
        'The coordinator ignores the epoch and applies the delayed EndTxn to the current transaction.',
      mutant: 'late-end-ends-the-next',
      seeds: 10,
      mustFail: [
        'atomic-transactions',
        'no-aborted-reads',
        'no-dirty-reads',
        'transactions-isolated',
      ],
    },
  ],
})
