import { describe, expect, it } from 'vitest'
import { clientSettings } from '../../../../connect/mirror/client-settings.ts'
import {
  offsetSyncsLocation,
  policyOf,
  replicatedTopics,
  spread,
} from '../../../../connect/mirror/flow.ts'
import { mirrorPlugins } from '../../../../connect/mirror/plugins.ts'
import {
  checkpointSettings,
  IDENTITY_POLICY,
  sourceSettings,
} from '../../../../connect/mirror/settings.ts'

const FLOW = {
  'source.cluster.alias': 'A',
  'target.cluster.alias': 'B',
  'source.cluster.bootstrap.servers': 'a:9092',
  'target.cluster.bootstrap.servers': 'b:9092',
}

const valuesOf = (more = {}) => sourceSettings.read({ ...FLOW, ...more })
const replicated = (more: object, topics: string) =>
  topics
    .split(' ')
    .filter(replicatedTopics(valuesOf(more)))
    .join(' ')

describe('the topics that a flow from A to B replicates', () => {
  it('leave out internal topics and every topic that has been on B', () => {
    const topics =
      't C.t B.t C.B.t Bt t.B __x .x t.replica mm2-offsets.B.internal C.checkpoints.internal my.internal'
    expect(replicated({}, topics)).toBe('t C.t Bt t.B my.internal')
    expect(replicated({ 'topics.exclude': '' }, '__x mm2-status.B.internal t.replica')).toBe(
      't.replica',
    )
  })

  it("leave out those with the source's own alias, except under the identity policy", () => {
    const topics = 'A.t C.A.t At t.A'
    expect(replicated({}, topics)).toBe('At t.A')
    expect(replicated({ 'replication.policy.class': IDENTITY_POLICY }, topics)).toBe(topics)
  })

  it('leave out those of an alias that contains the separator', () => {
    expect(replicated({ 'target.cluster.alias': 'us.east' }, 'us.east.t C.us.east.t us.t')).toBe(
      'us.t',
    )
  })

  it('match whole names, and exclusion wins', () => {
    expect(replicated({ topics: 'a.*, b', 'topics.exclude': 'ab' }, 'a ab abc b bb')).toBe(
      'a abc b',
    )
  })

  it('include heartbeats whatever the filter says, unless that is disabled', () => {
    const topics = 'heartbeats C.heartbeats B.heartbeats my-heartbeats'
    expect(replicated({ topics: '' }, topics)).toBe('heartbeats C.heartbeats')
    expect(replicated({ topics: '', 'heartbeats.replication.enabled': 'false' }, topics)).toBe('')
  })

  it('under the identity policy keep their names, except heartbeats', () => {
    const identity = { 'replication.policy.class': IDENTITY_POLICY }
    const policy = policyOf(valuesOf(identity))
    expect(['t', 'heartbeats'].map((topic) => policy.remoteTopic('A', topic))).toEqual([
      't',
      'A.heartbeats',
    ])
    expect(replicated(identity, 'B.t B.heartbeats')).toBe('B.t')
  })
})

it.each([
  [{}, 'A.t', 'A.checkpoints.internal', 'source mm2-offset-syncs.B.internal'],
  [
    { 'offset-syncs.topic.location': 'target', 'replication.policy.separator': '__' },
    'A__t',
    'A__checkpoints__internal',
    'target mm2-offset-syncs__A__internal',
  ],
  [
    {
      'replication.policy.separator': '_',
      'replication.policy.internal.topic.separator.enabled': 'false',
    },
    'A_t',
    'A.checkpoints.internal',
    'source mm2-offset-syncs.B.internal',
  ],
])('names the topics for %j', (more, ...names) => {
  const values = valuesOf(more)
  const { side, topic } = offsetSyncsLocation(values)
  const policy = policyOf(values)
  expect([policy.remoteTopic('A', 't'), policy.checkpointsTopic('A'), `${side} ${topic}`]).toEqual(
    names,
  )
})

it('resolves client settings from the general to the specific', () => {
  const properties = {
    ...FLOW,
    'source.cluster.client.id': 'cluster',
    'source.cluster.request.timeout.ms': '1',
    'consumer.client.id': 'role',
    'consumer.fetch.min.bytes': '2',
    'source.consumer.fetch.min.bytes': '3',
    'target.consumer.fetch.min.bytes': '4',
    'consumer.enable.auto.commit': 'true',
    'consumer.poll.timeout.ms': '5',
    'consumer.override.client.id': 'worker',
  }
  expect(clientSettings(properties, 'source', 'consumer')).toEqual({
    'bootstrap.servers': 'a:9092',
    'client.id': 'role',
    'request.timeout.ms': '1',
    'fetch.min.bytes': '3',
    'auto.offset.reset': 'earliest',
    'allow.auto.create.topics': 'false',
    'enable.auto.commit': 'false',
  })
})

it.each([
  [
    { 'source.cluster.bootstrap.servers': '' },
    'Cluster "A" has no address; set source.cluster.bootstrap.servers',
  ],
  [{ 'source.cluster.alias': 'a b' }, 'part of topic names'],
  [{ topics: 'a, (' }, 'Invalid regex'],
  [{ 'replication.factor': '0' }, 'expected -1 or at least 1'],
  [{ 'refresh.topics.interval.seconds': '0' }, 'expected at least 0.01 seconds'],
  [{ 'replication.policy.class': 'com.example.Policy' }, 'IdentityReplicationPolicy'],
  [{ 'topic.filter.class': 'com.example.Filter' }, 'topic.filter.class is not supported'],
  [{ 'consumer.isolation.level': 'some' }, 'Invalid consumer setting for cluster "A"'],
  [{ 'security.protocol': 'SSL' }, 'set source.cluster.security.protocol'],
  [{ 'exactly.once.support': 'required' }, 'isolation.level=read_committed'],
  [
    { 'emit.offset-syncs.enabled': 'false', 'offset-syncs.topic.location': 'target' },
    'cannot be combined',
  ],
])('rejects %j', (more, message) => {
  expect(() => valuesOf(more)).toThrow(message)
})

it('rejects a checkpoint connector that cannot work, unless it is disabled', () => {
  const properties = { ...FLOW, 'emit.offset-syncs.enabled': 'false' }
  expect(checkpointSettings.problems(properties)).toMatchObject([
    { name: 'emit.offset-syncs.enabled' },
  ])
  expect(checkpointSettings.problems({ ...properties, enabled: 'false' })).toEqual([])
})

it('reports an invalid client setting under its own name', () => {
  const name = 'source.consumer.max.poll.records'
  expect(sourceSettings.problems({ ...FLOW, [name]: '0' })).toMatchObject([{ name }])
})

it('deals partitions out to at most as many tasks as there are partitions', () => {
  expect(spread([1, 2, 3], 2)).toEqual([[1, 3], [2]])
  expect(spread([1], 5)).toEqual([[1]])
})

it('checks the offsets that the REST API submits', () => {
  const [source, checkpoint] = mirrorPlugins.map((plugin) => plugin.create())
  const partition = { cluster: 'A', group: 'g', topic: 't', partition: 0 }
  expect(
    source!.alterOffsets!({}, [
      { partition, offset: { offset: 7 } },
      { partition: {}, offset: null },
    ]),
  ).toBe(true)
  expect(() => source!.alterOffsets!({}, [{ partition, offset: { offset: -1 } }])).toThrow(
    'a non-negative integer for "offset"',
  )
  expect(() =>
    source!.alterOffsets!({}, [{ partition: { topic: 't' }, offset: { offset: 1 } }]),
  ).toThrow('a string for "cluster"')
  expect(() => checkpoint!.alterOffsets!({}, [{ partition, offset: { offset: 1 } }])).toThrow(
    'the value 0',
  )
})

const NO_SEPARATOR = { 'replication.policy.separator': '' }
const NO_ALIASES = { 'source.cluster.alias': '', 'target.cluster.alias': '' }
const KEPT_NAMES = { 'replication.policy.class': IDENTITY_POLICY }

// The topics are those that Apache Kafka 4.3.1 creates.
it.each([
  [
    { 'topics.blacklist': 'orders' },
    'A.orders A.Bills mm2-offset-syncs.B.internal',
    'Use topics.exclude',
  ],
  [{ 'target.cluster.alias': 'A' }, 'A.orders A.Bills mm2-offset-syncs.A.internal', 'are both "A"'],
  [{ ...NO_SEPARATOR, ...NO_ALIASES }, 'orders Bills mm2-offset-syncsinternal', IDENTITY_POLICY],
  [NO_SEPARATOR, 'Aorders mm2-offset-syncsBinternal', 'skips topics that have "A" or "B"'],
  [NO_ALIASES, '.orders .Bills mm2-offset-syncs..internal', 'an empty source.cluster.alias'],
  [
    { ...KEPT_NAMES, ...NO_SEPARATOR },
    'orders Bills mm2-offset-syncsBinternal',
    'an empty replication',
  ],
  [
    { ...KEPT_NAMES, ...NO_SEPARATOR, ...NO_ALIASES },
    'mm2-offset-syncsinternal',
    'mirrors no topic',
  ],
])('runs %j as Apache does, with a warning', (more, topics, warning) => {
  const values = valuesOf(more)
  const remote = ['orders', 'Bills']
    .filter(replicatedTopics(values))
    .map((topic) => policyOf(values).remoteTopic(values['source.cluster.alias'], topic))
  expect([...remote, offsetSyncsLocation(values).topic].join(' ')).toBe(topics)
  expect(sourceSettings.warnings({ ...FLOW, ...more })).toEqual([expect.stringContaining(warning)])
})
