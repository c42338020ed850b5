import type { Body, TestCase, Step } from '../case.ts'

const GROUP = 'share-{c}'
const MEMBER = 'member-{c}'

const named = (name: string, body: Body, before: readonly Step[] = []): TestCase => ({
  name,
  body,
  before,
  isVaried: false,
})

/** All share state requests identify partitions in the same way. */
function stateBody(partition: Body, topic = 'wide'): Body {
  const topics = [{ topicId: `$topicId:${topic}`, partitions: [{ partition: 0, ...partition }] }]
  return { groupId: GROUP, topics }
}

function initialized(topic = 'wide', startOffset = 0): Step {
  return { key: 83, version: 0, body: stateBody({ stateEpoch: 1, startOffset }, topic) }
}

const WRITTEN: Body = {
  stateEpoch: 1,
  leaderEpoch: 2,
  startOffset: 2,
  deliveryCompleteCount: 3,
  stateBatches: [
    { firstOffset: 2, lastOffset: 4, deliveryState: 2, deliveryCount: 1 },
    { firstOffset: 5, lastOffset: 9, deliveryState: 0, deliveryCount: 2 },
  ],
}
const written: Step = { key: 85, version: 1, body: stateBody(WRITTEN) }

export const INITIALIZE_STATE_CASES: readonly TestCase[] = [
  { name: 'of a new group', body: stateBody({ stateEpoch: 1, startOffset: -1 }) },
  named('of an older epoch', stateBody({ stateEpoch: 0, startOffset: 1 }), [initialized()]),
  named('again', stateBody({ stateEpoch: 1, startOffset: 1 }), [initialized()]),
]

export const READ_STATE_CASES: readonly TestCase[] = [
  { name: 'written before', body: stateBody({ leaderEpoch: 2 }), before: [initialized(), written] },
  named('never begun', stateBody({ leaderEpoch: 2 })),
  named('by a leader of the past', stateBody({ leaderEpoch: 1 }), [
    initialized(),
    { key: 84, version: 0, body: stateBody({ leaderEpoch: 2 }) },
  ]),
]

export const WRITE_STATE_CASES: readonly TestCase[] = [
  { name: 'of two batches', body: stateBody(WRITTEN), before: [initialized()] },
  named('never begun', stateBody(WRITTEN)),
  named('of an older epoch', stateBody({ ...WRITTEN, stateEpoch: 0 }), [initialized()]),
]

export const DELETE_STATE_CASES: readonly TestCase[] = [
  { name: 'written before', body: stateBody({}), before: [initialized(), written] },
  named('never begun', stateBody({})),
]

export const STATE_SUMMARY_CASES: readonly TestCase[] = [
  { name: 'written before', body: stateBody({ leaderEpoch: 2 }), before: [initialized(), written] },
  named('never begun', stateBody({ leaderEpoch: 2 })),
  named('after a write with a lower count', stateBody({ leaderEpoch: 2 }), [
    initialized(),
    written,
    { ...written, body: stateBody({ ...WRITTEN, deliveryCompleteCount: 1 }) },
  ]),
]

const joinBody: Body = {
  groupId: GROUP,
  memberId: MEMBER,
  memberEpoch: 0,
  rackId: null,
  subscribedTopicNames: ['wide'],
}
const joined: Step = { key: 76, version: 1, body: joinBody, capture: { epoch: 'memberEpoch' } }

export const SHARE_HEARTBEAT_CASES: readonly TestCase[] = [
  { name: 'of a new member', body: joinBody },
  named('that goes on', { ...joinBody, memberEpoch: '$epoch', subscribedTopicNames: null }, [
    joined,
  ]),
  named('of a second member', { ...joinBody, memberId: 'other-{c}' }, [joined]),
  named('that leaves', { ...joinBody, memberEpoch: -1 }, [joined]),
  named('of a stranger that leaves', { ...joinBody, memberId: 'other-{c}', memberEpoch: -1 }, [
    joined,
  ]),
  named('of an unknown group', { ...joinBody, memberEpoch: 3 }),
  named('of an unknown group that is left', { ...joinBody, memberEpoch: -1 }),
  named('of an epoch to come', { ...joinBody, memberEpoch: 99 }, [joined]),
]

export const SHARE_DESCRIBE_CASES: readonly TestCase[] = [
  {
    name: 'of one member',
    body: { groupIds: [GROUP], includeAuthorizedOperations: false },
    before: [joined],
  },
  named('of an empty group', { groupIds: [GROUP] }, [
    joined,
    { key: 76, version: 1, body: { ...joinBody, memberEpoch: -1 } },
  ]),
  named('of an unknown group', { groupIds: ['share-nothing'], includeAuthorizedOperations: true }),
]

const fetchBody: Body = {
  groupId: GROUP,
  memberId: MEMBER,
  shareSessionEpoch: 0,
  maxWaitMs: 10_000,
  minBytes: 1,
  maxBytes: 1_000_000,
  maxRecords: 500,
  batchSize: 500,
  shareAcquireMode: 0,
  isRenewAck: false,
  topics: [
    { topicId: '$topicId:data', partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] },
  ],
  forgottenTopicsData: [],
}
const begun = initialized('data')
const fetched: Step = { key: 78, version: 2, body: fetchBody }

function acknowledging(firstOffset: number, lastOffset: number, types: readonly number[]): Body {
  const batches = [{ firstOffset, lastOffset, acknowledgeTypes: types }]
  const partitions = [{ partitionIndex: 0, acknowledgementBatches: batches }]
  return { topics: [{ topicId: '$topicId:data', partitions }] }
}

const noWait: Body = { shareSessionEpoch: 1, maxWaitMs: 0 }
const renewal: Body = { isRenewAck: true, maxBytes: 0, minBytes: 0, maxRecords: 0 }

/** Apache Kafka rejects a fetch for an unknown group only after `maxWaitMs`. */
const shortFetch: Body = { ...fetchBody, maxWaitMs: 2000 }

export const SHARE_FETCH_CASES: readonly TestCase[] = [
  { name: 'of all there is', body: shortFetch, before: [begun] },
  named('of a group that never began', shortFetch),
  named('of some records', { ...fetchBody, maxRecords: 2 }, [begun]),
  named('of two records at most', { ...fetchBody, maxRecords: 2, shareAcquireMode: 1 }, [begun]),
  named('of what is left', { ...fetchBody, ...noWait, topics: [] }, [begun, fetched]),
  named('that accepts all', { ...fetchBody, ...noWait, ...acknowledging(0, 4, [1]) }, [
    begun,
    fetched,
  ]),
  // The fetch waits, because released records are available only after the state has been written.
  named(
    'that gives some back',
    { ...fetchBody, shareSessionEpoch: 1, ...acknowledging(1, 2, [2, 1]) },
    [begun, fetched],
  ),
  named('that accepts too much', { ...fetchBody, ...noWait, ...acknowledging(0, 9, [1]) }, [
    begun,
    fetched,
  ]),
  named('that renews', { ...fetchBody, ...noWait, ...renewal, ...acknowledging(0, 4, [4]) }, [
    begun,
    fetched,
  ]),
  named('that renews and reads', { ...fetchBody, ...noWait, isRenewAck: true }, [begun, fetched]),
  named('that accepts before it has', { ...fetchBody, ...acknowledging(0, 4, [1]) }, [begun]),
  named('of a lost session', { ...fetchBody, shareSessionEpoch: 5 }, [begun]),
  named('of a wrong epoch', { ...fetchBody, shareSessionEpoch: 5 }, [begun, fetched]),
  named('that ends the session', { ...fetchBody, shareSessionEpoch: -1, topics: [] }, [
    begun,
    fetched,
  ]),
]

const acknowledgeBody: Body = {
  groupId: GROUP,
  memberId: MEMBER,
  shareSessionEpoch: 1,
  isRenewAck: false,
  ...acknowledging(0, 4, [1]),
}

export const SHARE_ACKNOWLEDGE_CASES: readonly TestCase[] = [
  { name: 'of all', body: acknowledgeBody, before: [begun, fetched] },
  named('of each', { ...acknowledgeBody, ...acknowledging(0, 4, [1, 2, 3, 0, 1]) }, [
    begun,
    fetched,
  ]),
  named('of too few', { ...acknowledgeBody, ...acknowledging(0, 4, [1, 2]) }, [begun, fetched]),
  named('of what is past', { ...acknowledgeBody, ...acknowledging(7, 9, [1]) }, [begun, fetched]),
  named('twice', acknowledgeBody, [begun, fetched, { key: 79, version: 2, body: acknowledgeBody }]),
  named('of the same records again', { ...acknowledgeBody, shareSessionEpoch: 2 }, [
    begun,
    fetched,
    { key: 79, version: 2, body: { ...acknowledgeBody, ...acknowledging(0, 2, [1]) } },
  ]),
  named('that renews', { ...acknowledgeBody, isRenewAck: true, ...acknowledging(0, 4, [4]) }, [
    begun,
    fetched,
  ]),
  named('without a session', acknowledgeBody, [begun]),
  named('that opens a session', { ...acknowledgeBody, shareSessionEpoch: 0 }, [begun]),
  named('that ends the session', { ...acknowledgeBody, shareSessionEpoch: -1 }, [begun, fetched]),
]

const alterBody: Body = {
  groupId: GROUP,
  topics: [{ topicName: 'data', partitions: [{ partitionIndex: 0, startOffset: 2 }] }],
}
const altered: Step = { key: 91, version: 0, body: alterBody }

export const DESCRIBE_SHARE_OFFSETS_CASES: readonly TestCase[] = [
  {
    name: 'of one topic',
    body: { groups: [{ groupId: GROUP, topics: [{ topicName: 'data', partitions: [0] }] }] },
    before: [altered],
  },
  named('of all topics', { groups: [{ groupId: GROUP, topics: null }] }, [altered]),
  named('of an unknown group', { groups: [{ groupId: 'share-nothing', topics: null }] }),
]

export const ALTER_SHARE_OFFSETS_CASES: readonly TestCase[] = [
  { name: 'of a new group', body: alterBody },
  named('of a group at work', alterBody, [joined]),
]

export const DELETE_SHARE_OFFSETS_CASES: readonly TestCase[] = [
  {
    name: 'of one topic',
    body: { groupId: GROUP, topics: [{ topicName: 'data' }] },
    before: [altered],
  },
  named('of a topic without any', { groupId: GROUP, topics: [{ topicName: 'wide' }] }, [altered]),
  named('of an unknown group', { groupId: 'share-nothing', topics: [{ topicName: 'data' }] }),
  named('of a group at work', { groupId: GROUP, topics: [{ topicName: 'wide' }] }, [joined]),
]
