import { ZERO_UUID } from '../../../src/base/uuid.ts'
import type { Body, TestCase, Step } from '../case.ts'

const named = (name: string, body: Body): TestCase => ({ name, body, isVaried: false })

export const METADATA_CASES: readonly TestCase[] = [
  {
    name: 'of a topic',
    body: {
      topics: [{ topicId: ZERO_UUID, name: 'wide' }],
      allowAutoTopicCreation: false,
      includeClusterAuthorizedOperations: false,
      includeTopicAuthorizedOperations: false,
    },
  },
  named('by id', {
    topics: [{ topicId: '$topicId:wide', name: null }],
    allowAutoTopicCreation: false,
  }),
  named('with operations', {
    topics: [{ name: 'wide' }],
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: true,
    includeTopicAuthorizedOperations: true,
  }),
  named('created by asking', { topics: [{ name: 'auto-{c}' }], allowAutoTopicCreation: true }),
]

export const API_VERSIONS_CASES: readonly TestCase[] = [
  { name: 'as a client', body: { clientSoftwareName: 'conformance', clientSoftwareVersion: '1' } },
  ...(['broker', 'controller'] as const).flatMap((listener) =>
    Object.entries({
      'this node': { clusterId: '$clusterId', nodeId: 1 },
      'another node': { clusterId: '$clusterId', nodeId: 2 },
      'another cluster': { clusterId: 'other', nodeId: 1 },
      'only a cluster': { clusterId: '$clusterId', nodeId: -1 },
      'only a node': { clusterId: null, nodeId: 1 },
    }).map(([name, target]) => ({
      name: `for ${name}, on the ${listener}`,
      listener,
      minVersion: 5,
      body: { clientSoftwareName: 'conformance', clientSoftwareVersion: '1', ...target },
      isVaried: false,
    })),
  ),
]

export const PRODUCER_ID_CASES: readonly TestCase[] = [
  {
    name: 'idempotent',
    body: { transactionalId: null, transactionTimeoutMs: 1000, producerId: -1, producerEpoch: -1 },
  },
]

/** Each case uses a new client instance, because Kafka remembers each one's last push. */
const subscribe = {
  key: 71,
  version: 0,
  body: { clientInstanceId: ZERO_UUID },
  capture: { instance: 'clientInstanceId', subscription: 'subscriptionId' },
}
const push = {
  clientInstanceId: '$instance',
  subscriptionId: '$subscription',
  terminating: false,
  compressionType: 0,
  metrics: Buffer.from('none'),
}

const pushed = (more: Body = {}): Step => ({ key: 72, version: 0, body: { ...push, ...more } })
const subscribed = (name: string, body: Body, ...steps: readonly Step[]): TestCase => ({
  ...named(name, body),
  before: [subscribe, ...steps],
})
const sameClient = { clientInstanceId: '$instance' }

export const TELEMETRY_CASES: readonly TestCase[] = [
  { name: 'a new client', body: { clientInstanceId: ZERO_UUID } },
  subscribed('again at once', sameClient),
  subscribed('after a push', sameClient, pushed()),
  subscribed('after a push for another subscription', sameClient, pushed({ subscriptionId: 5 })),
  subscribed('after a push in an unknown codec', sameClient, pushed({ compressionType: 9 })),
]

export const PUSH_TELEMETRY_CASES: readonly TestCase[] = [
  { name: 'of a new client', before: [subscribe], body: push },
  subscribed('again at once', push, pushed()),
  subscribed('after one that was refused', push, pushed({ subscriptionId: 5 })),
  subscribed('the last one, at once', { ...push, terminating: true }, pushed()),
  subscribed('after the last one', push, pushed({ terminating: true })),
]

export const CONFIG_RESOURCES_CASES: readonly TestCase[] = [
  { name: 'of client metrics', body: { resourceTypes: [16] } },
  named('of topics and brokers', { resourceTypes: [4, 8] }),
  named('of nothing known', { resourceTypes: [99] }),
]

export const DESCRIBE_CLUSTER_CASES: readonly TestCase[] = [
  {
    name: 'brokers',
    body: {
      includeClusterAuthorizedOperations: false,
      endpointType: 1,
      includeFencedBrokers: true,
    },
  },
  {
    name: 'controllers',
    listener: 'controller',
    body: { includeClusterAuthorizedOperations: false, endpointType: 2 },
    isVaried: false,
  },
]

export const TOPIC_PARTITIONS_CASES: readonly TestCase[] = [
  {
    name: 'of a topic',
    body: {
      topics: [{ name: 'wide' }],
      responsePartitionLimit: 2,
      cursor: { topicName: 'wide', partitionIndex: 1 },
    },
  },
  named('from the start', {
    topics: [{ name: 'wide' }, { name: 'none' }],
    responsePartitionLimit: 2,
  }),
]

const METADATA_PARTITION = '__cluster_metadata'

export const QUORUM_CASES: readonly TestCase[] = [
  {
    name: 'of the metadata',
    body: { topics: [{ topicName: METADATA_PARTITION, partitions: [{ partitionIndex: 0 }] }] },
  },
]

export const FEATURES_CASES: readonly TestCase[] = [
  {
    name: 'of an unknown feature',
    body: {
      timeoutMs: 3000,
      validateOnly: true,
      featureUpdates: [
        { feature: 'none', maxVersionLevel: 1, allowDowngrade: false, upgradeType: 1 },
      ],
    },
  },
  named('a level that is not known', {
    timeoutMs: 3000,
    validateOnly: true,
    featureUpdates: [{ feature: 'metadata.version', maxVersionLevel: 999, upgradeType: 1 }],
  }),
]

/** These use stale epochs, so that they cannot depose the quorum leader. */
export const VOTE_CASES: readonly TestCase[] = [
  {
    name: 'of an old epoch',
    listener: 'controller',
    isVaried: false,
    body: {
      clusterId: '$clusterId',
      voterId: 1,
      topics: [
        {
          topicName: METADATA_PARTITION,
          partitions: [
            { partitionIndex: 0, replicaEpoch: 0, replicaId: 1, lastOffsetEpoch: 0, lastOffset: 0 },
          ],
        },
      ],
    },
  },
  {
    name: 'of another cluster',
    listener: 'controller',
    isVaried: false,
    body: { clusterId: 'other', voterId: 1, topics: [] },
  },
  {
    name: 'of another topic',
    listener: 'controller',
    isVaried: false,
    body: {
      clusterId: '$clusterId',
      topics: [
        { topicName: 'none', partitions: [{ partitionIndex: 0, replicaEpoch: 0, replicaId: 1 }] },
      ],
    },
  },
]

const oldLeader = (clusterId: string, topicName: string): Body => ({
  clusterId,
  voterId: 1,
  topics: [{ topicName, partitions: [{ partitionIndex: 0, leaderId: 1, leaderEpoch: 0 }] }],
  leaderEndpoints: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }],
})

export const QUORUM_EPOCH_CASES: readonly TestCase[] = [
  ['of an old epoch', oldLeader('$clusterId', METADATA_PARTITION)] as const,
  ['of another cluster', oldLeader('other', METADATA_PARTITION)] as const,
  ['of another topic', oldLeader('$clusterId', 'none')] as const,
].map(([name, body]) => ({ name, body, listener: 'controller', isVaried: false }))

export const ALTER_PARTITION_CASES: readonly TestCase[] = [
  {
    name: 'of a stale broker',
    listener: 'controller',
    body: {
      brokerId: 1,
      brokerEpoch: -1,
      topics: [
        {
          topicId: '$topicId:wide',
          partitions: [
            {
              partitionIndex: 0,
              leaderEpoch: 0,
              newIsr: [1],
              newIsrWithEpochs: [{ brokerId: 1, brokerEpoch: -1 }],
              leaderRecoveryState: 0,
              partitionEpoch: 0,
            },
          ],
        },
      ],
    },
  },
]

export const ENVELOPE_CASES: readonly TestCase[] = [
  {
    name: 'of nothing',
    listener: 'controller',
    body: {
      requestData: Buffer.from('none'),
      requestPrincipal: null,
      clientHostAddress: Buffer.from([127, 0, 0, 1]),
    },
  },
]

export const REGISTRATION_CASES: readonly TestCase[] = [
  {
    name: 'of another cluster',
    listener: 'controller',
    body: {
      brokerId: 1,
      clusterId: 'other',
      incarnationId: 'conformanceincarnatioA',
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 1, securityProtocol: 0 }],
      features: [{ name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 29 }],
      logDirs: ['conformancedirectoryxA'],
      rack: null,
    },
  },
]

export const BROKER_HEARTBEAT_CASES: readonly TestCase[] = [
  {
    name: 'of a stale broker',
    listener: 'controller',
    body: {
      brokerId: 77,
      brokerEpoch: -1,
      currentMetadataOffset: 0,
      wantFence: false,
      wantShutDown: false,
    },
    isVaried: false,
  },
]

export const UNREGISTER_CASES: readonly TestCase[] = [named('an unknown broker', { brokerId: 77 })]

export const ALLOCATE_CASES: readonly TestCase[] = [
  { name: 'of a stale broker', listener: 'controller', body: { brokerId: 1, brokerEpoch: -1 } },
]

export const ASSIGN_DIRECTORIES_CASES: readonly TestCase[] = [
  {
    name: 'of a stale broker',
    listener: 'controller',
    body: {
      brokerId: 77,
      brokerEpoch: -1,
      directories: [
        {
          id: 'conformancedirectoryxA',
          topics: [{ topicId: 'conformancetopicidxxxA', partitions: [{ partitionIndex: 0 }] }],
        },
      ],
    },
    isVaried: false,
  },
]

const CONTROLLER = {
  controllerId: 7,
  incarnationId: 'conformanceincarnatioA',
  zkMigrationReady: false,
  listeners: [{ name: 'CONTROLLER', host: 'localhost', port: 1, securityProtocol: 0 }],
  features: [{ name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 33 }],
}

/** There are no variations, because a listener without a host crashes Kafka's active controller. */
export const CONTROLLER_CASES: readonly TestCase[] = [
  ['of a controller', CONTROLLER] as const,
  ['of one without listeners', { ...CONTROLLER, listeners: [], features: [] }] as const,
  ['of an impossible one', { ...CONTROLLER, controllerId: -1, incarnationId: ZERO_UUID }] as const,
].map(([name, body]) => ({ name, body, listener: 'controller', isVaried: false }))

/** `CONTROLLER_CASES` registers controller 7, if the selection includes it. */
export const UNREGISTER_CONTROLLER_CASES: readonly TestCase[] = [
  named('an unknown controller', { controllerId: 77 }),
  named('the active controller', { controllerId: 1 }),
  { name: 'an unknown controller, directly', listener: 'controller', body: { controllerId: 77 } },
  { name: 'a registered controller', body: { controllerId: 7 }, isVaried: false },
]
