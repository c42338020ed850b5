import type { Body } from '../../case.ts'
import { ID, initStep, PRODUCER } from '../../cases/transaction-states.ts'
import { cluster, denied, group, prefixed, topic, transactionalId, type Row } from '../row.ts'
import { commitBody, mixedGrants, mixedTopics, OTHER_HOST } from './resources.ts'

const WRITE_ID = transactionalId('WRITE', ID)
const INITIALIZED = [initStep()]
const IDEMPOTENT: Body = { transactionalId: null, transactionTimeoutMs: 60_000 }

const PRODUCER_ID_ROWS: readonly Row[] = [
  {
    key: 22,
    name: 'transactional',
    needs: [WRITE_ID],
    body: { ...IDEMPOTENT, transactionalId: ID },
  },
  { key: 22, name: 'idempotent', needs: [cluster('IDEMPOTENT_WRITE')], body: IDEMPOTENT },
  {
    key: 22,
    name: 'idempotent with WRITE on a topic',
    needs: [topic('WRITE', 'log')],
    body: IDEMPOTENT,
  },
  {
    key: 22,
    name: 'an empty transactional ID',
    holds: [cluster('ALL')],
    body: { ...IDEMPOTENT, transactionalId: '' },
    denials: 1,
  },
  // This runs as soon as version 6 is served.
  {
    key: 22,
    name: 'two-phase commit',
    minVersion: 6,
    holds: [WRITE_ID],
    body: { ...IDEMPOTENT, transactionalId: ID, enable2Pc: true },
    denials: 1,
  },
  ...(
    [
      ['a DENY of the only topic', [topic('WRITE', 'log'), denied(topic('ALL', 'log'))], 1],
      ['a DENY of another topic', [topic('WRITE', 'log'), denied(topic('WRITE', 'data'))], 0],
      ['a DENY of the wildcard', [topic('WRITE', 'log'), denied(topic('WRITE', '*'))], 1],
      [
        'a DENY for another host',
        [topic('WRITE', 'log'), { ...denied(topic('WRITE', '*')), host: OTHER_HOST }],
        0,
      ],
      [
        'a DENY within a prefix',
        [prefixed(topic('WRITE', 'l')), denied(prefixed(topic('WRITE', 'lo')))],
        0,
      ],
      [
        'a DENY of a shorter prefix',
        [prefixed(topic('WRITE', 'lo')), denied(prefixed(topic('WRITE', 'l')))],
        1,
      ],
      [
        'a literal DENY of a prefix',
        [prefixed(topic('WRITE', 'lo')), denied(topic('WRITE', 'lo'))],
        0,
      ],
      [
        'a DENY within the wildcard',
        [topic('WRITE', '*'), denied(prefixed(topic('WRITE', 'h')))],
        0,
      ],
      ['a DENY for every user', [topic('WRITE', 'public')], 1],
      [
        'a DENY of IDEMPOTENT_WRITE',
        [topic('WRITE', 'log'), denied(cluster('IDEMPOTENT_WRITE'))],
        0,
      ],
    ] as const
  ).map(([name, holds, denials]) => ({ key: 22, name, holds, body: IDEMPOTENT, denials })),
]

function addPartitions(names: readonly string[]): Body {
  const topics = names.map((name) => ({ name, partitions: [0] }))
  return {
    v3AndBelowTransactionalId: ID,
    v3AndBelowProducerId: PRODUCER.producerId,
    v3AndBelowProducerEpoch: PRODUCER.producerEpoch,
    v3AndBelowTopics: topics,
    transactions: [{ transactionalId: ID, ...PRODUCER, verifyOnly: false, topics }],
  }
}

const FROM_CLIENT = { key: 24, maxVersion: 3, before: INITIALIZED }
const OF_PRODUCER: Body = { transactionalId: ID, ...PRODUCER }
const READ_GROUP = group('READ', 'transactional')
const MARKERS: Body = {
  markers: [
    {
      producerId: 4243,
      producerEpoch: 0,
      transactionResult: false,
      topics: [{ name: 'log', partitionIndexes: [0] }],
      coordinatorEpoch: 0,
    },
  ],
}
const DESCRIBE_OPEN = transactionalId('DESCRIBE', 'open')

export const TRANSACTION_ROWS: readonly Row[] = [
  ...PRODUCER_ID_ROWS,
  {
    ...FROM_CLIENT,
    name: 'from a client',
    needs: [WRITE_ID, topic('WRITE', 'wide')],
    body: addPartitions(['wide']),
  },
  {
    ...FROM_CLIENT,
    name: 'mixed topics',
    holds: [WRITE_ID, ...mixedGrants('WRITE')],
    body: addPartitions(mixedTopics()),
    denials: 2,
  },
  {
    ...FROM_CLIENT,
    name: 'an internal topic',
    holds: [WRITE_ID, topic('ALL', '*')],
    body: addPartitions(['__consumer_offsets']),
    denials: 1,
  },
  {
    key: 24,
    name: 'from a broker',
    minVersion: 4,
    needs: [cluster('CLUSTER_ACTION')],
    before: INITIALIZED,
    body: addPartitions(['wide']),
  },
  {
    key: 25,
    name: 'one group',
    needs: [WRITE_ID, READ_GROUP],
    before: INITIALIZED,
    body: { ...OF_PRODUCER, groupId: 'transactional' },
  },
  {
    key: 26,
    name: 'an abort',
    needs: [WRITE_ID],
    before: INITIALIZED,
    body: { ...OF_PRODUCER, committed: false },
  },
  {
    key: 27,
    name: 'with CLUSTER_ACTION',
    needs: [cluster('CLUSTER_ACTION')],
    alsoAllowedBy: 'ALTER',
    body: MARKERS,
  },
  { key: 27, name: 'with ALTER', holds: [cluster('ALTER')], body: MARKERS, denials: 0 },
  {
    key: 28,
    name: 'one topic',
    versions: [5],
    needs: [WRITE_ID, READ_GROUP, topic('READ', 'data')],
    before: INITIALIZED,
    body: { ...commitBody('transactional', ['data']), ...OF_PRODUCER },
  },
  {
    key: 28,
    name: 'mixed topic names',
    maxVersion: 5,
    holds: [WRITE_ID, READ_GROUP, ...mixedGrants('READ')],
    before: INITIALIZED,
    body: { ...commitBody('transactional', mixedTopics()), ...OF_PRODUCER },
    denials: 2,
  },
  {
    key: 65,
    name: 'one transaction',
    needs: [DESCRIBE_OPEN],
    body: { transactionalIds: ['open'] },
  },
  {
    key: 65,
    name: 'mixed IDs and topics',
    holds: [DESCRIBE_OPEN, transactionalId('WRITE', 'missing'), topic('READ', 'data')],
    body: { transactionalIds: ['open', 'secret', 'missing', 'unknown'] },
    denials: 2,
    shows: '"topic":"data"',
    hides: '"topic":"secret"',
  },
  { key: 66, name: 'one transaction', needs: [DESCRIBE_OPEN], body: {}, shows: '"open"' },
  {
    key: 66,
    name: 'ALL on the cluster',
    holds: [cluster('ALL')],
    body: {},
    denials: 0,
    hides: 'secret',
  },
]
