import { ZERO_UUID } from '../../../../src/base/uuid.ts'
import type { Body } from '../../case.ts'
import { cluster, denied, group, prefixed, topic, type Row } from '../row.ts'
import { idOf, mixedGrants, mixedTopics } from './resources.ts'

const byName = (names: readonly string[]): Body[] =>
  names.map((name) => ({ name, topicId: ZERO_UUID }))
const byId = (names: readonly string[]): Body[] =>
  names.map((name) => ({ name: null, topicId: idOf(name) }))
const metadata = (topics: readonly Body[] | null, more: Body = {}): Body => ({
  topics,
  allowAutoTopicCreation: false,
  ...more,
})
const AUTO_CREATE = metadata(byName(['auto-{c}']), { allowAutoTopicCreation: true })
const WITH_OPERATIONS = metadata(byName(['data', 'secret', 'missing']), {
  includeClusterAuthorizedOperations: true,
  includeTopicAuthorizedOperations: true,
})
const DESCRIBE_DATA = [topic('DESCRIBE', 'data')]

const METADATA_ROWS: readonly Row[] = [
  { key: 3, name: 'by name', needs: DESCRIBE_DATA, body: metadata(byName(['data'])) },
  { key: 3, name: 'by ID', minVersion: 12, needs: DESCRIBE_DATA, body: metadata(byId(['data'])) },
  {
    key: 3,
    name: 'all topics',
    needs: [topic('DESCRIBE', 'wide')],
    body: metadata(null),
    shows: '"wide"',
    hides: 'AUTHORIZATION',
  },
  {
    key: 3,
    name: 'auto-creation',
    needs: [topic('DESCRIBE', 'auto-{c}'), topic('CREATE', 'auto-{c}')],
    body: AUTO_CREATE,
  },
  {
    key: 3,
    name: 'auto-creation with CREATE on the cluster',
    holds: [topic('DESCRIBE', 'auto-{c}'), cluster('CREATE')],
    body: AUTO_CREATE,
    denials: 0,
  },
  {
    key: 3,
    name: 'auto-creation with only CREATE on the cluster',
    holds: [cluster('CREATE')],
    body: AUTO_CREATE,
    denials: 1,
  },
  {
    key: 3,
    name: 'auto-creation of an invalid name',
    holds: [topic('DESCRIBE', '*')],
    body: metadata(byName(['not valid']), { allowAutoTopicCreation: true }),
    denials: 1,
  },
  {
    key: 3,
    name: 'mixed names',
    minVersion: 4,
    holds: mixedGrants('READ'),
    body: metadata(byName(mixedTopics())),
    denials: 2,
  },
  {
    key: 3,
    name: 'mixed IDs',
    minVersion: 12,
    holds: mixedGrants('READ'),
    body: metadata(byId(mixedTopics())),
    denials: 1,
    hides: '"secret"',
  },
  {
    key: 3,
    name: 'an allowed name with a denied ID',
    minVersion: 12,
    holds: DESCRIBE_DATA,
    body: metadata([{ name: 'data', topicId: idOf('secret') }]),
    denials: 1,
    hides: '"secret"',
  },
  {
    key: 3,
    name: 'a denied topic twice',
    holds: [],
    body: metadata(byName(['secret', 'secret'])),
    denials: 1,
  },
  ...(
    [
      ['without the cluster', mixedGrants('READ')],
      [
        'with the cluster',
        [
          ...mixedGrants('ALL'),
          denied(topic('WRITE', 'data')),
          cluster('ALTER'),
          cluster('ALTER_CONFIGS'),
        ],
      ],
      ['without DESCRIBE on the cluster', [...mixedGrants('WRITE'), cluster('CREATE')]],
    ] as const
  ).map(([name, holds]) => ({
    key: 3,
    name: `authorized operations ${name}`,
    minVersion: 8,
    versions: [10],
    holds,
    body: WITH_OPERATIONS,
    denials: 1,
  })),
]

const partitionsOf = (names: readonly string[], more: Body = {}): Body => ({
  topics: byName(names),
  responsePartitionLimit: 100,
  ...more,
})

const TOPIC_PARTITIONS_ROWS: readonly Row[] = [
  { key: 75, name: 'one topic', needs: DESCRIBE_DATA, body: partitionsOf(['data']) },
  {
    key: 75,
    name: 'all topics',
    needs: [topic('DESCRIBE', 'wide')],
    body: partitionsOf([], { cursor: { topicName: 'u', partitionIndex: 0 } }),
    shows: '"wide"',
    hides: 'AUTHORIZATION',
  },
  {
    key: 75,
    name: 'mixed topics',
    holds: mixedGrants('READ'),
    body: partitionsOf(mixedTopics()),
    denials: 2,
  },
  {
    key: 75,
    name: 'a page of all topics',
    holds: [topic('READ', 'log'), topic('READ', 'wide')],
    body: partitionsOf([], { responsePartitionLimit: 1 }),
    denials: 0,
    hides: 'secret',
  },
  {
    key: 75,
    name: 'a page with a denied topic',
    holds: [topic('READ', 'data'), topic('READ', 'wide')],
    body: partitionsOf(['data', 'secret', 'wide'], { responsePartitionLimit: 1 }),
    denials: 1,
  },
  {
    key: 75,
    name: 'a cursor at a denied topic',
    holds: [topic('READ', 'wide')],
    body: partitionsOf(['data', 'secret', 'wide'], {
      cursor: { topicName: 'secret', partitionIndex: 1 },
    }),
    denials: 1,
  },
]

function create(names: readonly string[], validateOnly = true): Body {
  const topics = names.map((name) => ({ name, numPartitions: 1, replicationFactor: 1 }))
  return { timeoutMs: 5000, validateOnly, topics }
}

function remove(topics: readonly Body[]): Body {
  return { timeoutMs: 5000, topics, topicNames: topics.map(({ name }) => name ?? '') }
}

function grow(names: readonly string[], validateOnly = true): Body {
  const topics = names.map((name) => ({ name, count: 2, assignments: null }))
  return { timeoutMs: 5000, validateOnly, topics }
}

const CONFIGS_HIDDEN = { minVersion: 5, denials: 1, body: create(['new-{c}'], false) }
const NEW = [topic('CREATE', 'new'), topic('DESCRIBE_CONFIGS', 'new')]

const CREATE_ROWS: readonly Row[] = [
  {
    key: 19,
    name: 'without configs in the response',
    minVersion: 1,
    maxVersion: 4,
    needs: [topic('CREATE', 'new')],
    body: create(['new']),
  },
  {
    key: 19,
    name: 'with configs in the response',
    minVersion: 5,
    needs: NEW,
    body: create(['new']),
  },
  { key: 19, name: 'CREATE on the topic', holds: [topic('CREATE', 'new-{c}')], ...CONFIGS_HIDDEN },
  {
    key: 19,
    name: 'CREATE on the cluster over a DENY',
    holds: [cluster('CREATE'), denied(topic('CREATE', '*'))],
    ...CONFIGS_HIDDEN,
  },
  {
    key: 19,
    name: 'mixed topics',
    holds: [...NEW, topic('CREATE', 'data')],
    body: create(['new', 'data', 'secret', 'unknown', 'not valid']),
    denials: 3,
  },
  { key: 19, name: 'a denied topic', holds: [], body: create(['unknown'], false), denials: 1 },
  {
    key: 19,
    name: 'a denied topic twice',
    holds: [],
    body: create(['unknown', 'unknown'], false),
    denials: 0,
  },
  {
    key: 19,
    name: 'the metadata topic',
    holds: [],
    body: create(['__cluster_metadata']),
    denials: 0,
  },
  { key: 37, name: 'one topic', needs: [topic('ALTER', 'log')], body: grow(['log']) },
  {
    key: 37,
    name: 'mixed topics',
    holds: mixedGrants('ALTER', 'log'),
    body: grow(mixedTopics('log')),
    denials: 2,
  },
  {
    key: 37,
    name: 'ALTER on the cluster',
    holds: [cluster('ALL')],
    body: grow(['secret'], false),
    denials: 1,
  },
  {
    key: 37,
    name: 'a denied topic twice',
    holds: [],
    body: grow(['secret', 'secret'], false),
    denials: 0,
  },
]

const OLD = 'old-{c}'
const DELETE = { key: 20, topic: OLD }
const DELETE_BY_ID = { key: 20, minVersion: 6 }

const DELETE_ROWS: readonly Row[] = [
  {
    ...DELETE_BY_ID,
    name: 'a denied name with its ID',
    holds: [],
    body: remove([{ name: 'secret', topicId: idOf('secret') }]),
    denials: 0,
  },
  { ...DELETE, name: 'by name', needs: [topic('DELETE', OLD)], body: remove(byName([OLD])) },
  {
    ...DELETE,
    ...DELETE_BY_ID,
    listener: 'broker',
    name: 'by ID',
    needs: [topic('DELETE', OLD)],
    body: remove(byId([OLD])),
  },
  {
    ...DELETE,
    name: 'DELETE on the cluster',
    holds: [cluster('DELETE')],
    body: remove(byName([OLD, 'unknown'])),
    denials: 0,
  },
  {
    ...DELETE,
    name: 'mixed names',
    holds: mixedGrants('DELETE', OLD),
    body: remove(byName(mixedTopics(OLD))),
    denials: 2,
  },
  {
    ...DELETE,
    ...DELETE_BY_ID,
    name: 'mixed IDs',
    holds: mixedGrants('DELETE', OLD),
    body: remove(byId(mixedTopics(OLD))),
    denials: 1,
    hides: '"secret"',
  },
  {
    ...DELETE,
    name: 'DELETE with a DENY of DESCRIBE',
    holds: [topic('DELETE', OLD), denied(topic('DESCRIBE', OLD))],
    body: remove(byName([OLD])),
    denials: 1,
  },
  {
    ...DELETE,
    ...DELETE_BY_ID,
    name: 'DELETE by ID with a DENY of DESCRIBE',
    holds: [topic('DELETE', OLD), denied(topic('DESCRIBE', OLD))],
    body: remove(byId([OLD])),
    denials: 0,
  },
  {
    key: 20,
    name: 'DESCRIBE on a missing topic',
    holds: mixedGrants('DESCRIBE'),
    body: remove(byName(['missing'])),
    denials: 0,
  },
  {
    key: 20,
    name: 'a denied topic twice',
    holds: [],
    body: remove(byName(['secret', 'secret'])),
    denials: 0,
  },
  {
    ...DELETE_BY_ID,
    name: 'a denied ID twice',
    holds: [],
    body: remove(byId(['secret', 'secret'])),
    denials: 0,
    hides: '"secret"',
  },
  {
    ...DELETE_BY_ID,
    name: 'a denied topic by name and by ID',
    holds: [],
    body: remove([...byName(['secret']), ...byId(['secret'])]),
    denials: 2,
  },
  {
    ...DELETE_BY_ID,
    name: 'an allowed name with a denied ID',
    holds: mixedGrants('DELETE'),
    body: remove([{ name: 'missing', topicId: idOf('secret') }]),
    denials: 0,
  },
]

const ResourceType = { UNKNOWN: 0, TOPIC: 2, BROKER: 4, LOGGER: 8, CLIENT_METRICS: 16, GROUP: 32 }
type Resource = readonly [type: number, name: string, config: string, value: string]

const topicConfig = (name: string): Resource => [
  ResourceType.TOPIC,
  name,
  'retention.ms',
  '987654321',
]
const groupConfig = (name: string): Resource => [
  ResourceType.GROUP,
  name,
  'consumer.session.timeout.ms',
  '50000',
]
const BROKER: Resource = [ResourceType.BROKER, '1', 'log.cleaner.backoff.ms', '20000']
const DEFAULTS: Resource = [ResourceType.BROKER, '', 'log.cleaner.backoff.ms', '20000']
const LOGGER: Resource = [ResourceType.LOGGER, '1', 'no.such.logger', 'WARN']
const METRICS: Resource = [ResourceType.CLIENT_METRICS, 'metrics', 'interval.ms', '60000']

/** The body suits DescribeConfigs, AlterConfigs and IncrementalAlterConfigs. */
function configs(resources: readonly Resource[], validateOnly = true): Body {
  return {
    validateOnly,
    resources: resources.map(([resourceType, resourceName, name, value]) => ({
      resourceType,
      resourceName,
      configurationKeys: [name],
      configs: [{ name, configOperation: 0, value }],
    })),
  }
}

const CONFIG_ROWS: readonly Row[] = [32, 33, 44].flatMap((key): Row[] => {
  const operation = key === 32 ? 'DESCRIBE_CONFIGS' : 'ALTER_CONFIGS'
  // With ZooKeeper, one resource of a type that the release lacks fails the whole request.
  const since = '3.3'
  const others = [BROKER, DEFAULTS, METRICS]
  const invalid: Resource[] = [
    [ResourceType.TOPIC, 'secret', 'retention.ms', 'soon'],
    [ResourceType.BROKER, '9', 'log.cleaner.backoff.ms', '1'],
    [ResourceType.BROKER, '1', 'log.cleaner.backoff.ms', 'soon'],
  ]
  return [
    { key, name: 'a topic', needs: [topic(operation, 'log')], body: configs([topicConfig('log')]) },
    {
      key,
      name: 'a group',
      needs: [group(operation, 'reader')],
      body: configs([groupConfig('reader')]),
    },
    { key, name: 'a broker', needs: [cluster(operation)], body: configs([BROKER]) },
    {
      key,
      name: 'mixed topics',
      holds: mixedGrants(operation, 'log'),
      body: configs(mixedTopics('log').map(topicConfig)),
      denials: 2,
    },
    {
      key,
      name: 'cluster resources',
      since,
      holds: [prefixed(topic('ALL', 'm'))],
      body: configs(others, false),
      denials: 3,
    },
    {
      key,
      name: 'only the cluster',
      since,
      holds: [cluster(operation)],
      body: configs([...others, topicConfig('secret'), groupConfig('secret')]),
      denials: 2,
    },
    {
      key,
      name: 'a denied topic and group',
      since,
      holds: [],
      body: configs([topicConfig('secret'), groupConfig('secret')], false),
      denials: 2,
    },
    {
      key,
      name: 'invalid values',
      listener: 'broker',
      until: '4.3',
      holds: [],
      body: configs(invalid),
      denials: key === 32 ? 3 : 1,
    },
    {
      key,
      name: 'invalid values',
      listener: 'broker',
      since: '4.4',
      holds: [],
      body: configs(invalid),
      denials: 3,
    },
    {
      key,
      name: 'an unknown resource type',
      holds: [],
      body: configs([[ResourceType.UNKNOWN, 'x', 'a', 'b']]),
      denials: 0,
    },
    { key, name: 'a logger', holds: [], body: configs([LOGGER]), denials: key === 33 ? 0 : 1 },
  ]
})

export const TOPIC_ROWS: readonly Row[] = [
  ...METADATA_ROWS,
  ...TOPIC_PARTITIONS_ROWS,
  ...CREATE_ROWS,
  ...DELETE_ROWS,
  ...CONFIG_ROWS,
  {
    key: 44,
    name: 'a logger with ALTER_CONFIGS',
    listener: 'controller',
    holds: [cluster('ALTER_CONFIGS')],
    body: configs([LOGGER]),
    denials: 1,
  },
  {
    key: 44,
    name: 'a logger with CLUSTER_ACTION',
    listener: 'broker',
    holds: [cluster('CLUSTER_ACTION')],
    body: configs([LOGGER]),
    denials: 1,
  },
  {
    key: 32,
    name: 'a denied topic and an unknown type',
    holds: [],
    body: configs([topicConfig('secret'), [ResourceType.UNKNOWN, 'x', 'a', 'b']]),
    denials: 0,
    hides: 'retention',
  },
  {
    key: 32,
    name: 'an ALLOW for every user',
    holds: [],
    body: configs([topicConfig('public')]),
    denials: 0,
  },
  {
    key: 32,
    name: 'afterwards',
    holds: [topic('ALL', 'secret'), group('ALL', 'secret')],
    body: configs([topicConfig('secret'), groupConfig('secret')]),
    denials: 0,
    hides: '987654321',
  },
  {
    key: 75,
    name: 'afterwards',
    holds: [topic('ALL', '*')],
    body: partitionsOf(['secret', 'unknown']),
    denials: 0,
    shows: 'UNKNOWN_TOPIC_OR_PARTITION',
    hides: '"partitionIndex":1',
  },
]
