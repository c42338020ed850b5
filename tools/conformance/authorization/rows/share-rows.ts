import type { Body, Step } from '../../case.ts'
import { cluster, group, topic, type Row, type RowStep } from '../row.ts'
import {
  GROUP,
  idOf,
  mixedGrants,
  mixedTopics,
  revokeTopics,
  shareOffsetsBody,
} from './resources.ts'

const READ_GROUP = group('READ', GROUP)
const READ_DATA = [READ_GROUP, topic('READ', 'data')]
const ACCEPT = [{ firstOffset: 0, lastOffset: 1, acknowledgeTypes: [1] }]

function stateBody(names: readonly string[]): Body {
  const partitions = [{ partition: 0, stateEpoch: 1, leaderEpoch: 0, startOffset: 0 }]
  return { groupId: GROUP, topics: names.map((name) => ({ topicId: idOf(name), partitions })) }
}

const initialized = (...names: readonly string[]): Step => ({
  key: 83,
  version: 0,
  body: stateBody(names),
})

/** The body suits ShareFetch and ShareAcknowledge. */
function session(
  epoch: number,
  names: readonly string[],
  acknowledgementBatches: readonly Body[] = [],
): Body {
  const partitions = [{ partitionIndex: 0, acknowledgementBatches }]
  return {
    groupId: GROUP,
    memberId: 'member',
    shareSessionEpoch: epoch,
    // Only the first request finds records, so later ones do not wait.
    maxWaitMs: epoch === 0 ? 10_000 : 0,
    minBytes: 1,
    maxBytes: 1_000_000,
    maxRecords: 500,
    batchSize: 500,
    topics: names.map((name) => ({ topicId: idOf(name), partitions })),
  }
}

/** Opens a share session that has acquired the records of the topic. */
function acquired(name: string, more: Partial<RowStep> = {}): readonly RowStep[] {
  return [initialized(name), { key: 78, version: 1, body: session(0, [name]), ...more }]
}

const SESSION_ROWS: readonly Row[] = [
  {
    key: 78,
    name: 'one topic',
    needs: READ_DATA,
    before: [initialized('data')],
    body: session(0, ['data']),
  },
  {
    key: 78,
    name: 'mixed topics',
    holds: READ_DATA,
    before: [initialized('data', 'secret')],
    body: session(0, ['data', 'secret']),
    denials: 1,
  },
  {
    key: 78,
    name: "another user's session",
    holds: READ_DATA,
    before: acquired('secret'),
    body: session(1, []),
    denials: 1,
  },
  {
    key: 78,
    name: 'a denied acknowledgement',
    holds: READ_DATA,
    before: acquired('secret'),
    body: session(1, ['secret'], ACCEPT),
    denials: 2,
  },
  {
    key: 78,
    name: 'a session after its ACL was deleted',
    holds: READ_DATA,
    before: [...acquired('data', { isSentByUser: true }), ...revokeTopics()],
    body: session(1, []),
    denials: 1,
  },
  {
    key: 78,
    name: 'no group ID',
    holds: [],
    body: { ...session(0, []), groupId: null },
    denials: 0,
  },
  {
    key: 79,
    name: 'one topic',
    needs: READ_DATA,
    before: acquired('data'),
    body: session(1, ['data'], ACCEPT),
  },
  {
    key: 79,
    name: 'mixed topics',
    holds: READ_DATA,
    before: acquired('data'),
    body: session(1, ['data', 'secret'], ACCEPT),
    denials: 1,
  },
  {
    key: 79,
    name: 'no group ID',
    holds: [],
    body: { ...session(1, []), groupId: null },
    denials: 0,
  },
]

function describeOffsets(groupIds: readonly string[], names: readonly string[] | null): Body {
  const topics = names?.map((topicName) => ({ topicName, partitions: [0] })) ?? null
  return { groups: groupIds.map((groupId) => ({ groupId, topics })) }
}

const DESCRIBE_DATA = [group('DESCRIBE', 'sharer'), topic('DESCRIBE', 'data')]

const OFFSET_ROWS: readonly Row[] = [
  {
    key: 91,
    name: 'one topic',
    needs: [group('READ', 'sharer'), topic('READ', 'log')],
    body: shareOffsetsBody('sharer', ['log']),
  },
  {
    key: 91,
    name: 'mixed topics',
    holds: [group('READ', 'sharer'), ...mixedGrants('READ', 'log')],
    body: shareOffsetsBody('sharer', mixedTopics('log'), 1),
    denials: 2,
  },
  {
    key: 92,
    name: 'one topic',
    needs: [group('DELETE', 'sharer'), topic('READ', 'log')],
    body: shareOffsetsBody('sharer', ['log']),
  },
  {
    key: 92,
    name: 'mixed topics',
    holds: [group('DELETE', 'sharer'), ...mixedGrants('READ', 'log')],
    body: shareOffsetsBody('sharer', mixedTopics('log')),
    denials: 2,
  },
  { key: 90, name: 'one topic', needs: DESCRIBE_DATA, body: describeOffsets(['sharer'], ['data']) },
  {
    key: 90,
    name: 'all topics',
    needs: DESCRIBE_DATA,
    body: describeOffsets(['sharer'], null),
    shows: '"data"',
  },
  {
    key: 90,
    name: 'all topics, one denied',
    holds: DESCRIBE_DATA,
    body: describeOffsets(['sharer'], null),
    denials: 0,
    hides: 'secret',
  },
  {
    key: 90,
    name: 'mixed topics and groups',
    holds: [...DESCRIBE_DATA, topic('READ', 'missing')],
    body: describeOffsets(['sharer', 'secret'], mixedTopics()),
    denials: 3,
  },
  {
    key: 90,
    name: 'afterwards',
    holds: [group('ALL', '*'), topic('ALL', '*')],
    body: describeOffsets(['sharer'], ['secret']),
    denials: 0,
    shows: '"startOffset":0',
  },
]

const UNKNOWN_GROUP_ROWS: readonly Row[] = [91, 92].flatMap((key) =>
  ['reader', GROUP].map((groupId) => ({
    key,
    name: `a denied topic of ${groupId === GROUP ? 'an unknown' : 'a classic'} group`,
    holds: [group('ALL', groupId)],
    body: shareOffsetsBody(groupId, ['secret']),
    denials: key === 91 && groupId === GROUP ? 1 : 0,
  })),
)

const STATE_ROWS: readonly Row[] = [83, 84, 85, 86, 87].map((key) => ({
  key,
  name: 'one partition',
  needs: [cluster('CLUSTER_ACTION')],
  body: stateBody(['data']),
}))

export const SHARE_ROWS: readonly Row[] = [
  ...SESSION_ROWS,
  ...OFFSET_ROWS,
  ...UNKNOWN_GROUP_ROWS,
  ...STATE_ROWS,
]
