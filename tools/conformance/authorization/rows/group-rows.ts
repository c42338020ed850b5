import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import type { Body, Step } from '../../case.ts'
import { cluster, denied, group, topic, transactionalId, type Row, type RowStep } from '../row.ts'
import {
  byNameAndId,
  commitBody,
  committed,
  GROUP,
  idOf,
  mixedGrants,
  mixedTopics,
} from './resources.ts'

const READ_GROUP = group('READ', GROUP)
const DESCRIBE_GROUP = group('DESCRIBE', GROUP)
const DESCRIBE_READER = group('DESCRIBE', 'reader')
const MIXED_GROUPS = ['reader', 'secret', 'missing', 'unknown']
const KeyType = { GROUP: 0, TRANSACTION: 1, SHARE: 2 }

function find(keyType: number, keys: readonly string[]): Body {
  return { keyType, key: keys[0] ?? '', coordinatorKeys: keys }
}

const COORDINATOR_ROWS: readonly Row[] = [
  {
    key: 10,
    name: 'a group',
    versions: [3, 4],
    needs: [DESCRIBE_READER],
    body: find(KeyType.GROUP, ['reader']),
  },
  {
    key: 10,
    name: 'a transaction',
    minVersion: 1,
    needs: [transactionalId('DESCRIBE', 'open')],
    body: find(KeyType.TRANSACTION, ['open']),
  },
  {
    key: 10,
    name: 'a share partition',
    minVersion: 6,
    needs: [cluster('CLUSTER_ACTION')],
    body: find(KeyType.SHARE, [`g:${ZERO_UUID}:0`]),
  },
  {
    key: 10,
    name: 'a share partition in an old version',
    minVersion: 1,
    maxVersion: 5,
    holds: [],
    body: find(KeyType.SHARE, ['g']),
    denials: 0,
  },
  {
    key: 10,
    name: 'an invalid share key',
    minVersion: 6,
    holds: [],
    body: find(KeyType.SHARE, ['a', 'b']),
    denials: 2,
  },
  {
    key: 10,
    name: 'mixed groups',
    minVersion: 4,
    holds: [DESCRIBE_READER],
    body: find(KeyType.GROUP, [...MIXED_GROUPS, '']),
    denials: 4,
  },
]

function fetchOffsets(groupIds: readonly string[], names: readonly string[] | null): Body {
  const topics =
    names?.map((name) => ({ name, topicId: idOf(name), partitionIndexes: [0] })) ?? null
  return {
    groupId: groupIds[0] ?? '',
    topics,
    groups: groupIds.map((groupId) => ({ groupId, topics })),
  }
}

function deleteOffsets(groupId: string, names: readonly string[]): Body {
  return { groupId, topics: names.map((name) => ({ name, partitions: [{ partitionIndex: 0 }] })) }
}

const OFFSET_ROWS: readonly Row[] = [
  {
    key: 8,
    name: 'the zero topic ID',
    minVersion: 10,
    holds: [group('READ', 'reader')],
    body: {
      groupId: 'reader',
      topics: [{ topicId: ZERO_UUID, partitions: [{ partitionIndex: 0 }] }],
    },
    denials: 0,
  },
  {
    key: 8,
    name: 'one topic',
    versions: [9],
    needs: [group('READ', 'writer'), topic('READ', 'data')],
    body: commitBody('writer', ['data']),
  },
  ...byNameAndId(10, {
    key: 8,
    holds: [group('READ', 'reader'), ...mixedGrants('READ')],
    body: commitBody('reader', mixedTopics()),
  }),
  {
    key: 8,
    name: 'a denied group',
    holds: mixedGrants('READ'),
    body: commitBody('secret', mixedTopics()),
    denials: 4,
  },
  {
    key: 8,
    name: 'an unknown member',
    holds: [READ_GROUP, topic('READ', 'data')],
    body: { ...commitBody(GROUP, ['secret', 'data']), memberId: 'm', generationIdOrMemberEpoch: 4 },
    denials: 1,
  },
  {
    key: 9,
    name: 'one topic',
    versions: [2, 7, 8, 9],
    needs: [DESCRIBE_READER, topic('DESCRIBE', 'data')],
    body: fetchOffsets(['reader'], ['data']),
  },
  {
    key: 9,
    name: 'all topics',
    minVersion: 2,
    versions: [8],
    needs: [DESCRIBE_READER, topic('DESCRIBE', 'data')],
    body: fetchOffsets(['reader'], null),
    shows: '"committedOffset"',
  },
  {
    key: 9,
    name: 'all topics, one denied',
    minVersion: 2,
    versions: [9],
    holds: [DESCRIBE_READER, topic('READ', 'data')],
    body: fetchOffsets(['reader'], null),
    denials: 0,
    hides: 'secret',
  },
  ...byNameAndId(10, {
    key: 9,
    holds: [DESCRIBE_READER, ...mixedGrants('DESCRIBE')],
    body: fetchOffsets(['reader'], mixedTopics()),
  }),
  {
    key: 9,
    name: 'mixed groups',
    minVersion: 8,
    holds: [DESCRIBE_READER, group('READ', 'missing'), topic('READ', 'data')],
    body: fetchOffsets([...MIXED_GROUPS, 'secret'], ['data']),
    denials: 3,
  },
  {
    key: 47,
    name: 'one topic',
    needs: [group('DELETE', 'reader'), topic('READ', 'log')],
    body: deleteOffsets('reader', ['log']),
  },
  {
    key: 47,
    name: 'mixed topics',
    holds: [group('DELETE', 'reader'), ...mixedGrants('READ', 'log')],
    body: deleteOffsets('reader', mixedTopics('log')),
    denials: 2,
  },
  {
    key: 47,
    name: 'an unknown group',
    holds: [group('DELETE', 'missing')],
    body: deleteOffsets('missing', ['secret']),
    denials: 0,
  },
]

const JOIN: Body = {
  groupId: GROUP,
  sessionTimeoutMs: 300_000,
  rebalanceTimeoutMs: 300_000,
  memberId: '',
  protocolType: 'other',
  protocols: [{ name: 'range', metadata: Buffer.from('metadata') }],
}
const JOINED: Step = { key: 11, version: 1, body: JOIN, capture: { member: 'memberId' } }
const MEMBER: Body = {
  groupId: GROUP,
  generationId: 1,
  memberId: '$member',
  members: [{ memberId: '$member' }],
  protocolType: 'other',
  protocolName: 'range',
}
const describeGroups = (groups: readonly string[]): Body => ({
  groups,
  groupIds: groups,
  includeAuthorizedOperations: true,
})

const CLASSIC_ROWS: readonly Row[] = [
  { key: 11, name: 'a new member', needs: [READ_GROUP], body: JOIN },
  ...[12, 13, 14].map((key) => ({
    key,
    name: 'a member',
    needs: [READ_GROUP],
    before: [JOINED],
    body: MEMBER,
  })),
  { key: 11, name: 'an empty group ID', holds: [], body: { ...JOIN, groupId: '' }, denials: 1 },
  {
    key: 14,
    name: 'no protocol type',
    minVersion: 5,
    holds: [],
    body: { groupId: 'secret', protocolType: null },
    denials: 0,
  },
  {
    key: 15,
    name: 'one group',
    versions: [3],
    needs: [DESCRIBE_READER],
    body: describeGroups(['reader']),
  },
  {
    key: 15,
    name: 'mixed groups',
    versions: [3, 5],
    holds: [group('ALL', 'reader'), denied(group('DELETE', 'reader')), group('READ', 'missing')],
    body: describeGroups([...MIXED_GROUPS, 'secret']),
    denials: 3,
  },
  { key: 16, name: 'one group', needs: [DESCRIBE_READER], body: {}, shows: '"reader"' },
  {
    key: 16,
    name: 'DESCRIBE on the cluster',
    needs: [cluster('DESCRIBE')],
    body: {},
    shows: '"secret"',
  },
  {
    key: 16,
    name: 'the cluster over a DENY',
    holds: [cluster('DESCRIBE'), denied(group('ALL', '*'))],
    body: {},
    denials: 0,
    shows: '"secret"',
  },
  {
    key: 42,
    name: 'one group',
    needs: [group('DELETE', GROUP)],
    before: [committed(GROUP, 'data')],
    body: { groupsNames: [GROUP] },
  },
  {
    key: 42,
    name: 'mixed groups',
    holds: [group('DELETE', 'missing')],
    body: { groupsNames: [...MIXED_GROUPS, 'secret'] },
    denials: 3,
  },
]

function heartbeat(subscribedTopicNames: readonly string[], more: Body = {}): Body {
  const member = { memberId: 'member', memberEpoch: 0, rebalanceTimeoutMs: 30_000 }
  return { groupId: GROUP, ...member, subscribedTopicNames, topicPartitions: [], ...more }
}

/** Joins repeatedly until there is an assignment, which Kafka computes in the background. */
function assigned(key: number, body: Body): RowStep {
  return { key, version: 1, body, until: ['assignment.topicPartitions.0.partitions.0', 0] }
}

/** Consumer groups and share groups have the same rules. */
function heartbeatRows(key: number, describeKey: number): readonly Row[] {
  const body = describeGroups([GROUP])
  const describeMissing = topic('DESCRIBE', 'missing')
  return [
    {
      key,
      name: 'a new member',
      needs: [READ_GROUP, describeMissing],
      body: heartbeat(['missing']),
    },
    {
      key,
      name: 'mixed topics',
      holds: [READ_GROUP, ...mixedGrants('READ')],
      body: heartbeat(mixedTopics()),
      denials: 1,
    },
    {
      key,
      name: 'an invalid request',
      holds: [],
      body: heartbeat([], { groupId: '', memberEpoch: -7 }),
      denials: 1,
    },
    {
      key: describeKey,
      name: 'one group',
      needs: [DESCRIBE_GROUP],
      before: [{ key, version: 1, body: heartbeat(['missing']) }],
      body,
    },
    {
      key: describeKey,
      name: 'an allowed assignment',
      holds: [READ_GROUP, topic('READ', 'data')],
      before: [assigned(key, heartbeat(['data']))],
      body,
      denials: 0,
      shows: '"topicName":"data"',
    },
    {
      key: describeKey,
      name: 'a denied assignment',
      holds: [READ_GROUP, topic('READ', 'data')],
      before: [assigned(key, heartbeat(['data', 'secret']))],
      body,
      denials: 1,
      hides: 'secret',
    },
    {
      key: describeKey,
      name: 'mixed groups',
      holds: [DESCRIBE_READER, group('READ', 'missing')],
      body: describeGroups([...MIXED_GROUPS, 'secret']),
      denials: 3,
    },
  ]
}

const BY_REGEX = heartbeat([], { subscribedTopicRegex: 'regex\\..*' })

export const GROUP_ROWS: readonly Row[] = [
  ...COORDINATOR_ROWS,
  ...OFFSET_ROWS,
  ...CLASSIC_ROWS,
  ...heartbeatRows(68, 69),
  ...heartbeatRows(76, 77),
  {
    key: 68,
    name: 'a regular expression',
    minVersion: 1,
    holds: [READ_GROUP, topic('DESCRIBE', 'regex.open')],
    before: [{ ...assigned(68, BY_REGEX), isSentByUser: true }],
    body: BY_REGEX,
    denials: 0,
    shows: 'regex.open',
    hides: 'secret',
  },
  {
    key: 9,
    name: 'afterwards',
    minVersion: 8,
    holds: [group('ALL', '*'), topic('ALL', '*')],
    body: fetchOffsets(['secret'], ['data']),
    denials: 0,
    shows: '"committedOffset":1',
  },
  {
    key: 9,
    name: 'afterwards',
    minVersion: 8,
    holds: [group('ALL', '*'), topic('ALL', '*')],
    body: fetchOffsets(['reader'], ['secret']),
    denials: 0,
    shows: '"committedOffset":1',
  },
]
