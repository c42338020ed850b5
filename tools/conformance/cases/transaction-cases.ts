import type { Body, TestCase, Step } from '../case.ts'
import {
  TRANSACTION_STATES,
  initStep,
  ID,
  PRODUCER,
  type TransactionState,
} from './transaction-states.ts'

/** A producer ID that was never assigned. */
const STRANGER = { producerId: 999_999, producerEpoch: 0 }

const named = (name: string, body: Body, before: readonly Step[] = []): TestCase => ({
  name,
  body,
  before,
  isVaried: false,
})

/** Sends the request in each transaction state. Only the `varied` state gets variations. */
function inEachState(body: Body, varied: TransactionState = 'ongoing'): readonly TestCase[] {
  return Object.entries(TRANSACTION_STATES).map(([state, before]) => ({
    name: `of ${state} transactions`,
    body,
    before,
    isVaried: state === varied,
  }))
}

export const TRANSACTIONAL_ID_CASES: readonly TestCase[] = [
  ...inEachState(
    { transactionalId: ID, transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 },
    'new',
  ),
  ...inEachState({ transactionalId: ID, transactionTimeoutMs: 60_000, ...PRODUCER }).map(
    (testCase) => ({ ...testCase, name: `${testCase.name}, by their producer`, isVaried: false }),
  ),
]

/** Versions up to 3 carry one transaction. Version 4 and later, used by brokers, carry a batch. */
function addingPartitions(producer: Body, verifyOnly = false): Body {
  const topics = [{ name: 'wide', partitions: [0, 1] }]
  return {
    v3AndBelowTransactionalId: ID,
    v3AndBelowProducerId: producer['producerId'] ?? -1,
    v3AndBelowProducerEpoch: producer['producerEpoch'] ?? -1,
    v3AndBelowTopics: topics,
    transactions: [{ transactionalId: ID, ...producer, verifyOnly, topics }],
  }
}

export const ADD_PARTITIONS_CASES: readonly TestCase[] = [
  ...inEachState(addingPartitions(PRODUCER), 'new'),
  ...inEachState(addingPartitions(PRODUCER, true)).map((testCase) => ({
    ...testCase,
    name: `${testCase.name}, to verify`,
    isVaried: false,
  })),
  named('of a stranger', addingPartitions(STRANGER)),
]

export const ADD_OFFSETS_CASES: readonly TestCase[] = [
  ...inEachState({ transactionalId: ID, ...PRODUCER, groupId: 'txn-group' }),
  named('of a stranger', { transactionalId: ID, ...STRANGER, groupId: 'txn-group' }),
]

export const END_TXN_CASES: readonly TestCase[] = [
  ...inEachState({ transactionalId: ID, ...PRODUCER, committed: true }),
  ...inEachState({ transactionalId: ID, ...PRODUCER, committed: false }).map((testCase) => ({
    ...testCase,
    name: `${testCase.name}, to abort`,
    isVaried: false,
  })),
  named('of a stranger', { transactionalId: ID, ...STRANGER, committed: true }),
]

const MARKED = { name: 'marked-{c}', partitions: 2 }

function marker(producerEpoch: number, more: Body = {}): Body {
  return {
    producerId: 4242,
    producerEpoch,
    transactionResult: true,
    topics: [{ name: MARKED.name, partitionIndexes: [0] }],
    coordinatorEpoch: 3,
    transactionVersion: 0,
    ...more,
  }
}

const mark: Step = {
  key: 27,
  version: 1,
  body: { markers: [marker(5)] },
}
const marking = (name: string, markers: readonly Body[]): TestCase => ({
  name,
  body: { markers },
  topics: [MARKED],
  before: [mark],
  isVaried: false,
})

export const WRITE_MARKERS_CASES: readonly TestCase[] = [
  named('of nothing', { markers: [] }),
  { ...marking('of a producer', [marker(6)]), isVaried: true },
  marking('of an older producer epoch', [marker(4)]),
  marking('of an older coordinator', [marker(5, { coordinatorEpoch: 2 })]),
  marking('of the same epoch again', [marker(5, { transactionVersion: 2 })]),
  marking('of two producers', [
    marker(5),
    marker(0, { producerId: 4243, transactionResult: false }),
  ]),
  named('of partitions that are not there', {
    markers: [marker(0, { topics: [{ name: 'nothing', partitionIndexes: [0] }] })],
  }),
]

function committingOffsets(producer: Body, more: Body = {}): Body {
  return {
    transactionalId: ID,
    groupId: 'txn-group-{c}',
    ...producer,
    generationIdOrMemberEpoch: -1,
    memberId: '',
    groupInstanceId: null,
    topics: [
      {
        name: 'wide',
        topicId: '$topicId:wide',
        partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }],
      },
    ],
    ...more,
  }
}

const addOffsets: Step = {
  key: 25,
  version: 3,
  body: { transactionalId: ID, ...PRODUCER, groupId: 'txn-group-{c}' },
}

export const TXN_OFFSET_COMMIT_CASES: readonly TestCase[] = [
  {
    name: 'of a group that was added',
    body: committingOffsets(PRODUCER),
    before: [initStep(), addOffsets],
  },
  named('of a member that is none', committingOffsets(PRODUCER, { memberId: 'nobody' }), [
    initStep(),
    addOffsets,
  ]),
  named(
    'of a generation that is none',
    committingOffsets(PRODUCER, { generationIdOrMemberEpoch: 3 }),
    [initStep(), addOffsets],
  ),
  named(
    'of a member whose group is gone',
    committingOffsets(PRODUCER, { memberId: 'gone', generationIdOrMemberEpoch: 3 }),
    [initStep(), addOffsets],
  ),
  ...inEachState(committingOffsets(PRODUCER)).map((testCase) => ({ ...testCase, isVaried: false })),
  named('of a stranger', committingOffsets(STRANGER)),
]

export const DESCRIBE_PRODUCERS_CASES: readonly TestCase[] = [
  {
    name: 'of a producer',
    body: { topics: [{ name: MARKED.name, partitionIndexes: [0, 1] }] },
    topics: [MARKED],
    before: [mark],
  },
  named('of partitions that are not there', {
    topics: [
      { name: 'nothing', partitionIndexes: [0] },
      { name: 'wide', partitionIndexes: [99, -1] },
    ],
  }),
  named('of quiet partitions', { topics: [{ name: 'wide', partitionIndexes: [2] }] }),
]

export const DESCRIBE_TRANSACTIONS_CASES: readonly TestCase[] = [
  named('of none', { transactionalIds: [] }),
  named('of an unknown id', { transactionalIds: ['nobody', ''] }),
  named('of one twice', { transactionalIds: [ID, ID] }, [initStep()]),
  ...inEachState({ transactionalIds: [ID] }),
]

const listed = (more: Body): Body => ({
  stateFilters: [],
  producerIdFilters: [],
  durationFilter: -1,
  transactionalIdPattern: null,
  ...more,
})

export const LIST_TRANSACTIONS_CASES: readonly TestCase[] = [
  ...inEachState(listed({})),
  named('in one state', listed({ stateFilters: ['Ongoing'] }), TRANSACTION_STATES.ongoing),
  named('in other states', listed({ stateFilters: ['Empty', 'Dead'] }), TRANSACTION_STATES.ongoing),
  named('in an unknown state', listed({ stateFilters: ['Nowhere'] })),
  named(
    'of a producer',
    listed({ producerIdFilters: ['$producerId'] }),
    TRANSACTION_STATES.ongoing,
  ),
  named('of an unknown producer', listed({ producerIdFilters: [987_654] })),
  named('that take long', listed({ durationFilter: 3_600_000 }), TRANSACTION_STATES.ongoing),
  ...['txn-{c}', 'txn-{c}.*', '[a-z]+-{c}', '(', '(?i)TXN-{c}', '(?=t)txn-{c}'].map((pattern) =>
    named(
      `named like ${pattern}`,
      listed({ transactionalIdPattern: pattern }),
      TRANSACTION_STATES.ongoing,
    ),
  ),
]
