import type { Body, TestCase, Step } from '../case.ts'

/** The consumer protocol's metadata: version 0, one topic `data`, no user data. */
const SUBSCRIPTION = Buffer.from('00000000000100046461746100000000', 'hex')
const GROUP = 'g-{c}'

const joining: Body = {
  groupId: GROUP,
  memberId: 'member-a',
  memberEpoch: 0,
  instanceId: null,
  rackId: null,
  rebalanceTimeoutMs: 30_000,
  subscribedTopicNames: ['data'],
  subscribedTopicRegex: null,
  serverAssignor: null,
  topicPartitions: [],
}

/** A heartbeat that changes nothing. */
const staying: Body = {
  ...joining,
  memberEpoch: '$epoch',
  rebalanceTimeoutMs: -1,
  subscribedTopicNames: null,
  topicPartitions: null,
}

/** Creates a consumer group with one member that owns all of `data`. */
export const CONSUMER_JOINED: Step = {
  key: 68,
  version: 1,
  body: joining,
  capture: { epoch: 'memberEpoch' },
}
const STATIC_JOINED: Step = {
  ...CONSUMER_JOINED,
  body: { ...joining, instanceId: 'static' },
}
const STATIC_PAUSED: Step = {
  key: 68,
  version: 1,
  body: { ...staying, instanceId: 'static', memberEpoch: -2 },
}
export const CONSUMER_LEFT: Step = { key: 68, version: 1, body: { ...staying, memberEpoch: -1 } }
export const CLASSIC_JOINED: Step = {
  key: 11,
  version: 1,
  body: {
    groupId: GROUP,
    sessionTimeoutMs: 30_000,
    rebalanceTimeoutMs: 30_000,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: SUBSCRIPTION }],
  },
  capture: { member: 'memberId', generation: 'generationId' },
}

export const CLASSIC_LEFT: Step = {
  key: 13,
  version: 0,
  body: { groupId: GROUP, memberId: '$member' },
}
/** An assignment of partition `data-0`, as a classic group's leader encodes it. */
const ASSIGNMENT = Buffer.from('000000000001000464617461000000010000000000000000', 'hex')
const syncedWith = (assignment: Buffer): Step => ({
  key: 14,
  version: 0,
  body: {
    groupId: GROUP,
    generationId: '$generation',
    memberId: '$member',
    assignments: [{ memberId: '$member', assignment }],
  },
})

const after = (name: string, before: readonly Step[], body: Body): TestCase => ({
  name,
  before,
  body,
  isVaried: false,
})

export const CONSUMER_GROUP_HEARTBEAT_CASES: readonly TestCase[] = [
  { name: 'the first member', body: joining },
  { name: 'of a member', before: [CONSUMER_JOINED], body: staying },
  after('all that a member can tell', [CONSUMER_JOINED], {
    ...staying,
    rebalanceTimeoutMs: 30_000,
    subscribedTopicNames: ['data'],
    topicPartitions: [],
  }),
  after('of a topic that does not exist', [], { ...joining, subscribedTopicNames: ['none'] }),
  after('of no topic', [], { ...joining, subscribedTopicNames: [] }),
  after('with an assignor', [], { ...joining, serverAssignor: 'range' }),
  after('with an unknown assignor', [], { ...joining, serverAssignor: 'none' }),
  after('of a second member', [CONSUMER_JOINED], { ...joining, memberId: 'member-b' }),
  after('of a stranger', [CONSUMER_JOINED], { ...staying, memberId: 'stranger' }),
  after('of an epoch to come', [CONSUMER_JOINED], { ...staying, memberEpoch: 99 }),
  after('of an old epoch', [CONSUMER_JOINED], { ...staying, memberEpoch: 1 }),
  after('joining again', [CONSUMER_JOINED], joining),
  after('leaving', [CONSUMER_JOINED], { ...staying, memberEpoch: -1 }),
  after('leaving a group that is not there', [], { ...staying, memberEpoch: -1 }),
  after('of a group that is not there', [], { ...staying, memberEpoch: 1 }),
  after('of a static member', [], { ...joining, instanceId: 'static' }),
  after('under the instance id of another', [STATIC_JOINED], {
    ...joining,
    memberId: 'member-b',
    instanceId: 'static',
  }),
  after('of a static member that joins again', [STATIC_JOINED], {
    ...joining,
    instanceId: 'static',
  }),
  after('of a static member that comes back', [STATIC_JOINED, STATIC_PAUSED], {
    ...joining,
    instanceId: 'static',
  }),
  after('of a static member that comes back under another id', [STATIC_JOINED, STATIC_PAUSED], {
    ...joining,
    memberId: 'member-b',
    instanceId: 'static',
  }),
  after('of a static member that goes for a while', [STATIC_JOINED], {
    ...staying,
    instanceId: 'static',
    memberEpoch: -2,
  }),
  after('of a static member under another id', [STATIC_JOINED], {
    ...staying,
    memberId: 'member-b',
    instanceId: 'static',
  }),
  after('in a classic group', [CLASSIC_JOINED, syncedWith(ASSIGNMENT)], joining),
  after(
    'in a classic group with assignments of its own',
    [CLASSIC_JOINED, syncedWith(Buffer.from('own'))],
    joining,
  ),
  // Kafka picks arbitrarily which of two new members gets the only partition.
  after('in a classic group that rebalances', [CLASSIC_JOINED], {
    ...joining,
    subscribedTopicNames: [],
  }),
  after(
    'in an empty classic group',
    [CLASSIC_JOINED, syncedWith(ASSIGNMENT), CLASSIC_LEFT],
    joining,
  ),
  after('of a member of a classic group', [CLASSIC_JOINED], { ...staying, memberEpoch: 1 }),
  after('an expression that is none', [], {
    ...joining,
    subscribedTopicNames: null,
    subscribedTopicRegex: 'a**',
  }),
  after('an expression', [], {
    ...joining,
    subscribedTopicNames: null,
    subscribedTopicRegex: 'dat.',
  }),
]

const described: Body = { groupIds: [GROUP], includeAuthorizedOperations: false }

export const CONSUMER_GROUP_DESCRIBE_CASES: readonly TestCase[] = [
  { name: 'nothing of this name', body: described },
  after('a stable group', [CONSUMER_JOINED], described),
  after('an empty group', [CONSUMER_JOINED, CONSUMER_LEFT], described),
  after('a static member', [STATIC_JOINED], described),
  after(
    'a member that changed its assignor',
    [CONSUMER_JOINED, { ...CONSUMER_JOINED, body: { ...staying, serverAssignor: 'range' } }],
    described,
  ),
  after('a classic group', [CLASSIC_JOINED], described),
  after('with operations', [CONSUMER_JOINED], { ...described, includeAuthorizedOperations: true }),
  after('of illegal names', [], { ...described, groupIds: ['', 'none', 'none'] }),
]

const commitOf = (memberId: string, epoch: string | number): Body => ({
  groupId: GROUP,
  generationIdOrMemberEpoch: epoch,
  memberId,
  groupInstanceId: null,
  topics: [
    {
      name: 'data',
      topicId: '$topicId:data',
      partitions: [{ partitionIndex: 0, committedOffset: 3, committedMetadata: 'm' }],
    },
  ],
})
const asked = [{ name: 'data', topicId: '$topicId:data', partitionIndexes: [0] }]
const fetchOf = (memberId: string | null, memberEpoch: string | number): Body => ({
  groupId: GROUP,
  topics: asked,
  groups: [{ groupId: GROUP, memberId, memberEpoch, topics: asked }],
})

const classicJoin: Body = {
  groupId: GROUP,
  sessionTimeoutMs: 30_000,
  rebalanceTimeoutMs: 30_000,
  memberId: '',
  groupInstanceId: null,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: SUBSCRIPTION }],
}
const ofClassicMember: Body = {
  groupId: GROUP,
  generationId: '$generation',
  memberId: '$member',
  groupInstanceId: null,
}

/** Cases that call the other group APIs on a consumer group, by API key. */
export const ON_CONSUMER_GROUPS: ReadonlyMap<number, readonly TestCase[]> = new Map([
  [
    8,
    [
      after('to a consumer group', [CONSUMER_JOINED], commitOf('member-a', '$epoch')),
      after('of an old epoch', [CONSUMER_JOINED], commitOf('member-a', 1)),
      after('of an epoch to come', [CONSUMER_JOINED], commitOf('member-a', 9)),
      after('to the group of others', [CONSUMER_JOINED], commitOf('', -1)),
      after('of no member of it', [CONSUMER_JOINED], commitOf('stranger', 2)),
      after('to an empty consumer group', [CONSUMER_JOINED, CONSUMER_LEFT], commitOf('', -1)),
    ],
  ],
  [
    9,
    [
      after('of a consumer group', [CONSUMER_JOINED], fetchOf('member-a', '$epoch')),
      after('of an old epoch', [CONSUMER_JOINED], fetchOf('member-a', 1)),
      after('of no member of it', [CONSUMER_JOINED], fetchOf('stranger', 2)),
      after('by an administrator', [CONSUMER_JOINED], fetchOf(null, -1)),
    ],
  ],
  [
    11,
    [
      after('to a consumer group', [CONSUMER_JOINED], classicJoin),
      after('to a consumer group with another protocol type', [CONSUMER_JOINED], {
        ...classicJoin,
        protocolType: 'connect',
      }),
      after('to a consumer group, static', [CONSUMER_JOINED], {
        ...classicJoin,
        groupInstanceId: 'static',
      }),
      after('in the place of a consumer', [STATIC_JOINED], {
        ...classicJoin,
        groupInstanceId: 'static',
      }),
      after('to an empty consumer group', [CONSUMER_JOINED, CONSUMER_LEFT], classicJoin),
    ],
  ],
  [
    12,
    [
      after('in a consumer group', [CONSUMER_JOINED, CLASSIC_JOINED], ofClassicMember),
      after('of a consumer', [CONSUMER_JOINED], {
        ...ofClassicMember,
        memberId: 'member-a',
        generationId: '$epoch',
      }),
      after('in a consumer group, of an old generation', [CONSUMER_JOINED, CLASSIC_JOINED], {
        ...ofClassicMember,
        generationId: 1,
      }),
    ],
  ],
  [
    13,
    [
      after('a consumer group', [CONSUMER_JOINED, CLASSIC_JOINED], {
        groupId: GROUP,
        memberId: '$member',
        members: [{ memberId: '$member' }, { memberId: 'stranger' }],
      }),
    ],
  ],
  [
    14,
    [
      after('in a consumer group', [CONSUMER_JOINED, CLASSIC_JOINED], {
        ...ofClassicMember,
        protocolType: 'consumer',
        protocolName: 'range',
        assignments: [],
      }),
      after('in a consumer group with another protocol', [CONSUMER_JOINED, CLASSIC_JOINED], {
        ...ofClassicMember,
        protocolType: 'consumer',
        protocolName: 'other',
        assignments: [],
      }),
    ],
  ],
  [15, [after('a consumer group', [CONSUMER_JOINED], { groups: [GROUP] })]],
  [
    16,
    [
      after('consumer groups', [CONSUMER_JOINED], {
        statesFilter: ['stable'],
        typesFilter: ['Consumer'],
      }),
    ],
  ],
  [
    42,
    [
      after('a consumer group with members', [CONSUMER_JOINED], { groupsNames: [GROUP] }),
      after('an empty consumer group', [CONSUMER_JOINED, CONSUMER_LEFT], { groupsNames: [GROUP] }),
    ],
  ],
  [
    47,
    [
      after('of a consumer group', [CONSUMER_JOINED], {
        groupId: GROUP,
        topics: [{ name: 'data', partitions: [{ partitionIndex: 0 }] }],
      }),
    ],
  ],
])
