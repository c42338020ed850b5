import type { Body, NeededTopic, Step, TestCase } from '../case.ts'
import {
  CLASSIC_JOINED,
  CLASSIC_LEFT,
  CONSUMER_JOINED,
  CONSUMER_LEFT,
} from './consumer-group-cases.ts'

const GROUP = 'g-{c}'
const REPARTITION = 'repartition-{c}'
const CHANGELOG = 'changelog-{c}'
const NO_TASKS: Body = { activeTasks: [], standbyTasks: [], warmupTasks: [] }
const ENDPOINT: Body = { host: 'app', port: 8080 }

export function subtopology(subtopologyId: string, fields: Body): Body {
  return {
    subtopologyId,
    sourceTopics: [],
    sourceTopicRegex: [],
    stateChangelogTopics: [],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
    ...fields,
  }
}

export function internal(name: string, fields: Body = {}): Body {
  return { name, partitions: 0, replicationFactor: 0, topicConfigs: [], ...fields }
}

/** The first heartbeat of a member whose topology has these subtopologies. */
export function joinWith(...subtopologies: readonly Body[]): Body {
  return {
    groupId: GROUP,
    memberId: 'member-a',
    memberEpoch: 0,
    rebalanceTimeoutMs: 30_000,
    topology: { epoch: 1, subtopologies },
    ...NO_TASKS,
    processId: 'process-a',
    clientTags: [{ key: 'zone', value: 'a' }],
  }
}

function copartitioned(sourceTopics: number[], repartitionSourceTopics: number[] = []): Body {
  return { copartitionGroups: [{ sourceTopics, sourceTopicRegex: [], repartitionSourceTopics }] }
}

const READS_DATA = subtopology('0', { sourceTopics: ['data'] })
const WRITES_REPARTITION = { ...READS_DATA, repartitionSinkTopics: [REPARTITION] }
const readsRepartition = (topic: Body = {}, more: Body = {}): Body =>
  subtopology('1', { repartitionSourceTopics: [internal(REPARTITION, topic)], ...more })
const withChangelog = (topic: Body = {}): Body => ({
  ...READS_DATA,
  stateChangelogTopics: [internal(CHANGELOG, topic)],
})
const COMPACTED: Body = { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] }

const joining = joinWith(READS_DATA)
const second: Body = { ...joining, memberId: 'member-b', processId: 'process-b' }
const staying: Body = { groupId: GROUP, memberId: 'member-a', memberEpoch: '$epoch' }
const leaving: Body = { ...staying, memberEpoch: -1 }
const owning = (subtopologyId: string, partitions: readonly number[]): Body => ({
  ...staying,
  ...NO_TASKS,
  activeTasks: [{ subtopologyId, partitions }],
})

const sent = (body: Body): Step => ({ key: 88, version: 0, body })
const joined = (body: Body): Step => ({ ...sent(body), capture: { epoch: 'memberEpoch' } })
const JOINED = joined(joining)
const LEFT = sent(leaving)
/** Heartbeats until the coordinator has created the internal topics. */
const READY: Step = { ...joined(staying), until: ['status.length', 0] }

/** Sets a group config, and waits until the broker has it. */
function configured(name: string, value: string): readonly Step[] {
  const resource = { resourceType: 32, resourceName: GROUP }
  const configs = [{ name, configOperation: 0, value }]
  return [
    { key: 44, version: 1, body: { resources: [{ ...resource, configs }] } },
    {
      key: 32,
      version: 4,
      body: { resources: [{ ...resource, configurationKeys: [name] }] },
      until: ['results.0.configs.0.value', value],
    },
  ]
}

function after(
  name: string,
  before: readonly Step[],
  body: Body,
  ...topics: readonly NeededTopic[]
): TestCase {
  return { name, before, body, topics, isVaried: false }
}

const TWO: NeededTopic = { name: 'two', partitions: 2 }

const TOPOLOGY_CASES: readonly TestCase[] = [
  after(
    'missing source topics',
    [],
    joinWith(
      subtopology('0', { sourceTopics: ['e', 'd', 'c', 'b', 'a'].map((name) => `none.${name}`) }),
    ),
  ),
  after('a missing changelog topic', [], joinWith(withChangelog(COMPACTED))),
  after(
    'a changelog topic of the wrong size',
    [],
    joinWith({ ...READS_DATA, stateChangelogTopics: [internal('two')] }),
    TWO,
  ),
  after('a changelog topic with a partition count', [], joinWith(withChangelog({ partitions: 3 }))),
  after(
    'joined topics of different sizes',
    [],
    joinWith(subtopology('0', { sourceTopics: ['two', 'data'], ...copartitioned([0, 1]) })),
    TWO,
  ),
  after(
    'a joined repartition topic of a fixed size',
    [],
    joinWith(
      WRITES_REPARTITION,
      readsRepartition({ partitions: 3 }, { sourceTopics: ['two'], ...copartitioned([0], [0]) }),
    ),
    TWO,
  ),
  after('a repartition topic that is never written', [], joinWith(READS_DATA, readsRepartition())),
  after('a loop', [], joinWith(readsRepartition({}, { repartitionSinkTopics: [REPARTITION] }))),
  after('a subtopology without sources', [], joinWith(subtopology('0', {}))),
  after(
    'an internal topic of Kafka',
    [],
    joinWith(subtopology('0', { sourceTopics: ['__consumer_offsets'] })),
  ),
  after('illegal topic names', [], joinWith(subtopology('0', { sourceTopics: ['a b', '.'] }))),
  after('a source topic pattern', [], joinWith({ ...READS_DATA, sourceTopicRegex: ['d.*'] })),
  after('a copartition index out of range', [], joinWith({ ...READS_DATA, ...copartitioned([1]) })),
  after('an older topology', [JOINED], { ...second, topology: { epoch: 0, subtopologies: [] } }),
  after('a newer topology', [JOINED], {
    ...second,
    topology: { epoch: 2, subtopologies: [READS_DATA] },
  }),
  after('another topology', [JOINED, LEFT], joinWith(withChangelog())),
]

const joiningStatic: Body = { ...joining, instanceId: 'static', userEndpoint: ENDPOINT }
const restarted: Body = { ...joiningStatic, memberId: 'member-b' }
const leavingStatic: Body = { ...staying, instanceId: 'static', memberEpoch: -2 }
const STATIC_JOINED = joined(joiningStatic)
const STATIC_LEFT = [STATIC_JOINED, sent(leavingStatic)]
const offsetOf = (partition: number, offset: number): Body => ({
  subtopologyId: '0',
  partition,
  offset,
})
const reporting: Body = {
  ...staying,
  taskOffsets: [offsetOf(1, 7), offsetOf(0, 5)],
  taskEndOffsets: [offsetOf(0, 9)],
}

/** For behaviour that an older release rejects during the setup. */
function since44(cases: readonly TestCase[]): readonly TestCase[] {
  return cases.map((each) => ({ ...each, since: '4.4' }))
}

const STATIC_MEMBER_CASES = since44([
  after('a temporary leave', [STATIC_JOINED], leavingStatic),
  after('a final leave', [STATIC_JOINED], { ...leavingStatic, memberEpoch: -1 }),
  after('a leave of another instance', [STATIC_JOINED], { ...leavingStatic, instanceId: 'x' }),
  after('an instance ID that is in use', [STATIC_JOINED], restarted),
  after('a restarted instance', STATIC_LEFT, restarted),
  after('a restart with the same member ID', STATIC_LEFT, joiningStatic),
  after('a restart without an endpoint', STATIC_LEFT, { ...restarted, userEndpoint: null }),
  after('a restart in another process', STATIC_LEFT, { ...restarted, processId: 'process-b' }),
  after('a replaced instance', [...STATIC_LEFT, sent(restarted)], {
    ...staying,
    instanceId: 'static',
  }),
])

const SETTING_CASES = since44([
  after('task offsets', [JOINED], reporting),
  after('a repeated task offset', [JOINED], {
    ...staying,
    taskEndOffsets: [offsetOf(0, 1), offsetOf(0, 2)],
  }),
  after(
    'missing client tags',
    configured('streams.rack.aware.assignment.tags', 'zone,cluster,row'),
    joining,
  ),
  after(
    'new rack-aware tags',
    [JOINED, ...configured('streams.rack.aware.assignment.tags', 'zone')],
    staying,
  ),
])

export const STREAMS_HEARTBEAT_CASES: readonly TestCase[] = [
  { name: 'the first member', body: { ...joining, userEndpoint: ENDPOINT } },
  { name: 'a member', before: [JOINED], body: owning('0', [0]) },
  { name: 'a stateful topology', body: joinWith(withChangelog(COMPACTED)) },
  after('no changes', [JOINED], staying),
  after('a second member within the assignment interval', [JOINED], second),
  after(
    'the initial rebalance delay',
    configured('streams.initial.rebalance.delay.ms', '60000'),
    joining,
  ),
  after('joining again', [JOINED], joining),
  after('an unknown member', [JOINED], { ...staying, memberId: 'unknown' }),
  after('a future epoch', [JOINED], { ...staying, memberEpoch: 99 }),
  after('an old epoch', [JOINED], { ...staying, memberEpoch: 1 }),
  after('an unknown task', [JOINED], owning('0', [1])),
  after('an unknown subtopology', [JOINED], owning('1', [0])),
  after('leaving', [JOINED], leaving),
  after('leaving an unknown group', [], leaving),
  after('an unknown group', [], { ...staying, memberEpoch: 1 }),
  after('a static member', [], { ...joining, instanceId: 'static' }),
  after('a shutdown request', [JOINED], { ...staying, shutdownApplication: true }),
  after(
    'a shutdown request of a member that left',
    [JOINED, sent(second), sent({ ...leaving, memberId: 'member-b', shutdownApplication: true })],
    staying,
  ),
  after('outdated endpoint information', [joined({ ...joining, userEndpoint: ENDPOINT })], {
    ...staying,
    endpointInformationEpoch: 7,
  }),
  after('a classic group', [CLASSIC_JOINED], joining),
  after('an empty classic group', [CLASSIC_JOINED, CLASSIC_LEFT], joining),
  after('an empty consumer group', [CONSUMER_JOINED, CONSUMER_LEFT], joining),
  ...TOPOLOGY_CASES,
  ...STATIC_MEMBER_CASES,
  ...SETTING_CASES,
  after(
    'a changelog topic that cannot be created',
    [
      joined(joinWith(withChangelog({ replicationFactor: 2 }))),
      { ...sent(staying), until: ['status.0.statusDetail', /Creation failed/] },
    ],
    staying,
  ),
]

const described: Body = { groupIds: [GROUP], includeAuthorizedOperations: false }
const IMMEDIATE = configured('streams.assignment.interval.ms', '0')
const JOIN_OF_REPARTITIONED = joinWith(
  WRITES_REPARTITION,
  readsRepartition(
    {},
    {
      sourceTopics: ['two'],
      stateChangelogTopics: [internal(CHANGELOG, COMPACTED)],
      ...copartitioned([0], [0]),
    },
  ),
)
const TWO_TASKS = joinWith(subtopology('0', { sourceTopics: ['two'] }))

const node = (name: string, nodeType: number, fields: Body = {}): Body => ({
  name,
  nodeType,
  sourceTopics: [],
  sinkTopic: null,
  stores: [],
  successors: [],
  ...fields,
})
const SOURCE = node('in', 1, { sourceTopics: ['data', 'data'], successors: ['count'] })
const PROCESSOR = node('count', 2, { stores: ['counts'], successors: ['out'], sinkTopic: 'x' })
const SINK = node('out', 3, { sinkTopic: 'wide' })
const description: Body = {
  groupId: GROUP,
  memberId: 'member-a',
  topologyEpoch: 1,
  topologyDescription: {
    subtopologies: [{ subtopologyId: '0', nodes: [SOURCE, PROCESSOR, SINK] }],
    globalStores: [{ source: SOURCE, processor: PROCESSOR }],
  },
}
const DESCRIBED: Step = { key: 93, version: 0, body: description }
const withDescription: Body = { ...described, includeTopologyDescription: true }

export const TOPOLOGY_DESCRIPTION_CASES: readonly TestCase[] = [
  { name: 'a member', before: [JOINED], body: description },
  after('an unknown group', [], description),
  after('a consumer group', [CONSUMER_JOINED], description),
  after('a member that left', [JOINED, LEFT], description),
]

/** The second member has the standby of the only task, and then the first member leaves. */
const STANDBY_PROMOTED: readonly Step[] = [
  ...IMMEDIATE,
  ...configured('streams.num.standby.replicas', '1'),
  joined(joinWith(withChangelog())),
  READY,
  joined({ ...joinWith(withChangelog()), memberId: 'member-b', processId: 'process-b' }),
  LEFT,
  sent({ ...staying, memberId: 'member-b' }),
]

export const STREAMS_DESCRIBE_CASES: readonly TestCase[] = [
  { name: 'an unknown group', body: described },
  after('a stable group', [joined({ ...joining, userEndpoint: ENDPOINT, rackId: 'r' })], described),
  after('an empty group', [JOINED, LEFT], described),
  after(
    'a group that is not ready',
    [joined(joinWith(subtopology('0', { sourceTopics: ['none'] })))],
    described,
  ),
  after(
    'created internal topics',
    [...IMMEDIATE, joined(JOIN_OF_REPARTITIONED), READY],
    described,
    TWO,
  ),
  after(
    'a revocation',
    [
      ...IMMEDIATE,
      joined(TWO_TASKS),
      sent({ ...second, topology: TWO_TASKS['topology'] ?? null }),
      sent(staying),
    ],
    described,
    TWO,
  ),
  after(
    'a standby task',
    [
      ...IMMEDIATE,
      ...configured('streams.num.standby.replicas', '1'),
      joined(joinWith(withChangelog())),
      READY,
      sent({ ...joinWith(withChangelog()), memberId: 'member-b', processId: 'process-b' }),
    ],
    described,
  ),
  after('a promoted standby task', STANDBY_PROMOTED, described),
  ...since44([
    after('a static member that left', STATIC_LEFT, described),
    after('a restarted static member', [...STATIC_LEFT, sent(restarted)], described),
    after('task offsets', [JOINED, sent(reporting)], described),
    after('a missing description', [JOINED], withDescription),
    after('a description', [JOINED, DESCRIBED], withDescription),
    after('a description that is not requested', [JOINED, DESCRIBED], described),
    after('the description of an empty group', [JOINED, DESCRIBED, LEFT], withDescription),
    after(
      'the description of a deleted group',
      [JOINED, DESCRIBED, LEFT, { key: 42, version: 2, body: { groupsNames: [GROUP] } }, JOINED],
      withDescription,
    ),
  ]),
  after('a consumer group', [CONSUMER_JOINED], described),
  after('with operations', [JOINED], { ...described, includeAuthorizedOperations: true }),
  after('illegal names', [], { ...described, groupIds: ['', 'none', 'none'] }),
]

const DATA: Body = { name: 'data', topicId: '$topicId:data' }
const commitOf = (memberId: string, generationIdOrMemberEpoch: string | number): Body => ({
  groupId: GROUP,
  generationIdOrMemberEpoch,
  memberId,
  topics: [{ ...DATA, partitions: [{ partitionIndex: 0, committedOffset: 3 }] }],
})
const fetchOf = (memberId: string | null, memberEpoch: string | number): Body => {
  const topics = [{ ...DATA, partitionIndexes: [0] }]
  return { groupId: GROUP, topics, groups: [{ groupId: GROUP, memberId, memberEpoch, topics }] }
}
const classicMember: Body = { groupId: GROUP, generationId: '$epoch', memberId: 'member-a' }
const offsetDeletion: Body = {
  groupId: GROUP,
  topics: [{ name: 'data', partitions: [{ partitionIndex: 0 }] }],
}
const inBoth = (body: Body): readonly TestCase[] => [
  after('a streams group', [JOINED], body),
  after('an empty streams group', [JOINED, LEFT], body),
]

/** Cases that call the other group APIs on a streams group, by API key. */
export const ON_STREAMS_GROUPS: ReadonlyMap<number, readonly TestCase[]> = new Map([
  [
    8,
    [
      ...inBoth(commitOf('', -1)),
      after('a streams group member', [JOINED], commitOf('member-a', '$epoch')),
      after('a streams group member with an old epoch', [JOINED], commitOf('member-a', 1)),
      after('a streams group member with a future epoch', [JOINED], commitOf('member-a', 9)),
    ],
  ],
  [
    9,
    [
      after('a streams group', [JOINED], fetchOf(null, -1)),
      after('a streams group member with an old epoch', [JOINED], fetchOf('member-a', 1)),
      ...inBoth(fetchOf('member-a', '$epoch')),
    ],
  ],
  [11, inBoth(CLASSIC_JOINED.body)],
  [12, [after('a streams group', [JOINED], classicMember)]],
  [
    13,
    [after('a streams group', [JOINED], { ...classicMember, members: [{ memberId: 'member-a' }] })],
  ],
  [15, [after('a streams group', [JOINED], { groups: [GROUP] })]],
  [
    16,
    [
      after('streams groups', [JOINED], { statesFilter: ['stable'], typesFilter: ['Streams'] }),
      after(
        'streams groups that are not ready',
        [joined(joinWith(subtopology('0', { sourceTopics: ['none'] })))],
        { statesFilter: ['not_ready'] },
      ),
    ],
  ],
  [42, inBoth({ groupsNames: [GROUP] })],
  [47, inBoth(offsetDeletion)],
  [68, inBoth(CONSUMER_JOINED.body)],
  [69, [after('a streams group', [JOINED], described)]],
])
