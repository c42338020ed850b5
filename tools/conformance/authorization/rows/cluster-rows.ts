import { deleteTopicsApi } from '../../../../src/wire/messages/20-delete-topics.ts'
import { encodeRequest } from '../../../../src/wire/request.ts'
import type { Body } from '../../case.ts'
import { CASES } from '../../cases/index.ts'
import { cluster, topic, user, type OperationName, type Row } from '../row.ts'
import { OTHER_HOST } from './resources.ts'

/** These APIs need one operation on the cluster, and use the first case of the main comparison. */
const CLUSTER_APIS: readonly (readonly [OperationName, readonly number[]])[] = [
  ['ALTER', [34, 43, 45, 51, 57, 64, 80, 81, 94]],
  ['ALTER_CONFIGS', [49]],
  ['DESCRIBE', [46, 55]],
  ['DESCRIBE_CONFIGS', [48, 74]],
  ['CLUSTER_ACTION', [52, 53, 54, 56, 59, 62, 63, 67, 70, 73, 82]],
]
/** SASL, ApiVersions and telemetry. */
const OPEN_APIS = [17, 18, 36, 71, 72]
/** Tokens are disabled on both sides, and Kafkette's controllers do not serve these APIs. */
const TOKEN_APIS = [38, 39, 40, 41]

function firstCaseOf(key: number): Pick<Row, 'key' | 'name' | 'body' | 'before'> {
  const { name, body, before = [] } = CASES.get(key)![0]!
  return { key, name, body, before }
}

/** Kafka's DefaultPrincipalData: a version, two compact strings, a flag and no tagged fields. */
function serializedUser(name: string): Buffer {
  const compact = (text: string): number[] => [text.length + 1, ...Buffer.from(text)]
  return Buffer.from([0, 0, ...compact('User'), ...compact(name), 0, 0])
}

/** Forwards a request to delete the topic `missing`, which only `remote` may do from OTHER_HOST. */
function envelope(user: string, host: string): Body {
  const body = { topicNames: ['missing'], timeoutMs: 5000 }
  const frame = Buffer.concat(encodeRequest(deleteTopicsApi, 3, 7, 'conformance', body))
  return {
    requestData: frame.subarray(4),
    requestPrincipal: serializedUser(user),
    clientHostAddress: Buffer.from(host.split('.').map(Number)),
  }
}

/** The end of the enveloped response: the topic name, then the error code. */
const endingIn = (errorCode: number): string =>
  `${Buffer.from('missing').toString('hex')}${errorCode.toString(16).padStart(4, '0')}"`
const [UNKNOWN_TOPIC, DENIED] = [endingIn(3), endingIn(29)]
const FORWARDER = [cluster('CLUSTER_ACTION'), topic('ALL', '*')]

const ENVELOPE_ROWS: readonly Row[] = [
  {
    key: 58,
    name: 'for the super user',
    needs: [cluster('CLUSTER_ACTION')],
    body: envelope('ANONYMOUS', OTHER_HOST),
    shows: UNKNOWN_TOPIC,
  },
  ...(
    [
      ['for a user without ACLs', envelope('nobody', OTHER_HOST), DENIED],
      ["from the user's host", envelope('remote', OTHER_HOST), UNKNOWN_TOPIC],
      ['from another host', envelope('remote', '127.0.0.1'), DENIED],
      [
        'without a principal',
        { ...envelope('', OTHER_HOST), requestPrincipal: null },
        'PRINCIPAL_DESERIALIZATION',
      ],
      [
        'with a corrupt principal',
        { ...envelope('', OTHER_HOST), requestPrincipal: Buffer.from('none') },
        'PRINCIPAL_DESERIALIZATION',
      ],
      ['with an invalid address', envelope('ANONYMOUS', '1.2.3'), 'INVALID_REQUEST'],
    ] as const
  ).map(([name, body, shows]) => ({ key: 58, name, holds: FORWARDER, body, denials: 0, shows })),
]

const describeCluster = (endpointType: number): Body => ({
  includeClusterAuthorizedOperations: true,
  endpointType,
})

export const CLUSTER_ROWS: readonly Row[] = [
  ...CLUSTER_APIS.flatMap(([operation, keys]) =>
    keys.map((key) => ({ ...firstCaseOf(key), needs: [cluster(operation)] })),
  ),
  ...OPEN_APIS.map((key) => ({ ...firstCaseOf(key), needs: [] })),
  ...TOKEN_APIS.map((key): Row => ({ ...firstCaseOf(key), listener: 'broker', needs: [] })),
  {
    key: 38,
    name: 'for another user',
    listener: 'broker',
    minVersion: 3,
    needs: [user('CREATE_TOKENS', 'User:owner')],
    body: { ownerPrincipalType: 'User', ownerPrincipalName: 'owner' },
  },
  {
    key: 38,
    name: 'a renewer that is not a user',
    listener: 'broker',
    holds: [],
    body: {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [{ principalType: 'Group', principalName: 'g' }],
    },
    denials: 0,
  },
  ...ENVELOPE_ROWS,
  // Before version 3, the response has no error code.
  { ...firstCaseOf(35), needs: [cluster('DESCRIBE')], shows: '"data"' },
  { ...firstCaseOf(50), listener: 'broker', needs: [cluster('DESCRIBE')] },
  {
    key: 50,
    name: 'all users',
    listener: 'controller',
    needs: [cluster('DESCRIBE')],
    body: { users: null },
    isBrokenInKafka: true,
  },
  {
    key: 1,
    name: 'the metadata log',
    listener: 'controller',
    needs: [cluster('CLUSTER_ACTION')],
    minVersion: 13,
    body: {
      clusterId: 'other',
      topics: [{ topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partitions: [{ partition: 0 }] }],
    },
  },
  {
    key: 35,
    name: 'all topics',
    holds: [topic('ALL', '*')],
    minVersion: 3,
    body: { topics: null },
    denials: 1,
    hides: 'secret',
  },
  {
    key: 43,
    name: 'all partitions',
    holds: [topic('ALL', '*')],
    minVersion: 1,
    body: { topicPartitions: null },
    denials: 1,
    hides: 'secret',
  },
  { key: 60, name: 'brokers', listener: 'broker', needs: [], body: describeCluster(1) },
  ...(['ALTER', 'ALTER_CONFIGS', 'ALL'] as const).map((operation): Row => ({
    key: 60,
    name: `authorized operations with ${operation}`,
    listener: 'broker',
    holds: [cluster(operation)],
    body: describeCluster(1),
    denials: 0,
  })),
  {
    key: 60,
    name: 'controllers',
    listener: 'controller',
    needs: [cluster('ALTER')],
    body: describeCluster(2),
  },
]
