import { writeBatch } from '../../../../src/wire/record-batch.ts'
import type { Body } from '../../case.ts'
import { batch } from '../../cases/data-cases.ts'
import {
  cluster,
  denied,
  group,
  prefixed,
  topic,
  transactionalId,
  type Row,
  type RowStep,
} from '../row.ts'
import { byNameAndId, GROUP, idOf, mixedGrants, mixedTopics, revokeTopics } from './resources.ts'

const TRANSACTIONAL_BATCH = writeBatch({
  records: [{ key: null, value: Buffer.from('v') }],
  timestampMs: Date.now(),
  producerId: 4242,
  producerEpoch: 0,
  baseSequence: 0,
  isTransactional: true,
})

function produce(names: readonly string[], records = batch(), index = 0): Body {
  const partitionData = [{ index, records }]
  const topicData = names.map((name) => ({ name, topicId: idOf(name), partitionData }))
  return { acks: 1, timeoutMs: 5000, topicData }
}

const PRODUCE_ROWS: readonly Row[] = [
  {
    key: 0,
    name: 'one topic',
    versions: [12],
    needs: [topic('WRITE', 'log')],
    body: produce(['log']),
  },
  {
    key: 0,
    name: 'a transactional batch',
    needs: [transactionalId('WRITE', 'txn'), topic('WRITE', 'log')],
    body: { ...produce(['log'], TRANSACTIONAL_BATCH), transactionalId: 'txn' },
  },
  ...byNameAndId(13, {
    key: 0,
    holds: mixedGrants('WRITE', 'log'),
    body: produce(mixedTopics('log')),
  }),
  ...(
    [
      ['a transactional batch without its ID', produce(['log'], TRANSACTIONAL_BATCH), 1],
      ['a denied ID with a plain batch', { ...produce(['log']), transactionalId: 'secret' }, 0],
      ['a DENY for every user', produce(['public']), 1],
      ['a missing partition of a denied topic', produce(['secret'], batch(), 7), 1],
      ['a corrupt batch for a denied topic', produce(['secret'], batch().subarray(0, 50)), 1],
      ['a denied topic twice', produce(['secret', 'secret']), 1],
      ['invalid acks', { ...produce(['log', 'secret']), acks: 5 }, 1],
      ['acks=0, which closes the connection', { ...produce(['secret']), acks: 0 }, 0],
    ] as const
  ).map(([name, body, denials]) => ({
    key: 0,
    name,
    holds: [topic('WRITE', 'log'), topic('ALL', 'public')],
    body,
    denials,
  })),
]

function fetch(names: readonly string[], more: Body = {}): Body {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 100_000 }]
  const topics = names.map((name) => ({ topic: name, topicId: idOf(name), partitions }))
  return { maxWaitMs: 0, minBytes: 0, maxBytes: 1_000_000, topics, ...more }
}

const asReplica = (replicaId: number): Body => ({ replicaId, replicaState: { replicaId } })
const INCREMENTAL = { sessionId: '$session', sessionEpoch: 1 }

function fetchSessionRows(version: number): readonly Row[] {
  const opened = (names: readonly string[]): RowStep => ({
    key: 1,
    version,
    body: fetch(names, { sessionEpoch: 0 }),
    capture: { session: 'sessionId' },
  })
  const own: RowStep = { ...opened(['data']), isSentByUser: true }
  return (
    [
      ["another user's session", [opened(['data', 'secret'])], []],
      ['a denied topic added to a session', [own], ['secret']],
      ['a session after its ACL was deleted', [own, ...revokeTopics()], []],
    ] as const
  ).map(([name, before, added]) => ({
    key: 1,
    name,
    listener: 'broker',
    minVersion: version,
    maxVersion: version,
    holds: [topic('READ', 'data'), group('READ', GROUP)],
    before,
    body: fetch(added, INCREMENTAL),
    denials: 1,
  }))
}

const FETCH = { key: 1, listener: 'broker' } as const
const FETCH_ROWS: readonly Row[] = [
  {
    ...FETCH,
    name: 'a consumer',
    versions: [12, 13],
    needs: [topic('READ', 'data')],
    body: fetch(['data']),
  },
  {
    ...FETCH,
    name: 'a follower',
    versions: [14, 15],
    needs: [cluster('CLUSTER_ACTION')],
    body: fetch(['data'], asReplica(2)),
  },
  ...byNameAndId(13, { ...FETCH, holds: mixedGrants('READ'), body: fetch(mixedTopics()) }),
  ...(
    [
      ['a follower with READ', fetch(['data', 'missing'], asReplica(2)), 2],
      ['the debugging replica ID', fetch(['data', 'secret'], asReplica(-2)), 1],
      ['the future replica ID', fetch(['data', 'secret'], asReplica(-3)), 1],
      ['a denied topic twice', fetch(['secret', 'data', 'secret']), 1],
      ['a new session', fetch(['secret', 'data'], { sessionEpoch: 0 }), 1],
    ] as const
  ).map(([name, body, denials]) => ({ ...FETCH, name, holds: mixedGrants('READ'), body, denials })),
  {
    ...FETCH,
    name: 'a consumer with CLUSTER_ACTION',
    holds: [cluster('ALL')],
    body: fetch(['data']),
    denials: 1,
  },
  ...fetchSessionRows(12),
  ...fetchSessionRows(17),
]

function listOffsets(names: readonly string[], replicaId = -1): Body {
  const partitions = [{ partitionIndex: 0, timestamp: -1 }]
  return { replicaId, timeoutMs: 1000, topics: names.map((name) => ({ name, partitions })) }
}

function deleteRecords(names: readonly string[]): Body {
  const partitions = [{ partitionIndex: 0, offset: -1 }]
  return { timeoutMs: 5000, topics: names.map((name) => ({ name, partitions })) }
}

function leaderEpochs(names: readonly string[], replicaId = -1): Body {
  const partitions = [{ partition: 0, leaderEpoch: 0 }]
  return { replicaId, topics: names.map((name) => ({ topic: name, partitions })) }
}

function producers(names: readonly string[]): Body {
  return { topics: names.map((name) => ({ name, partitionIndexes: [0] })) }
}

const PARTITION_ROWS: readonly Row[] = [
  ...(
    [
      [2, 'DESCRIBE', 'data', listOffsets],
      [21, 'DELETE', 'log', deleteRecords],
      [23, 'DESCRIBE', 'data', leaderEpochs],
      [61, 'READ', 'data', producers],
    ] as const
  ).flatMap(([key, operation, name, body]) => [
    { key, name: 'one topic', needs: [topic(operation, name)], body: body([name]) },
    {
      key,
      name: 'mixed topics',
      holds: mixedGrants(operation, name),
      body: body(mixedTopics(name)),
      denials: 2,
    },
    {
      key,
      name: 'a denied topic twice',
      holds: [],
      body: body(['secret', 'secret']),
      denials: key === 21 ? 1 : 2,
    },
  ]),
  {
    key: 2,
    name: 'as a replica',
    holds: [cluster('ALL')],
    body: listOffsets(['data'], 2),
    denials: 1,
  },
  {
    key: 23,
    name: 'as a replica',
    needs: [cluster('CLUSTER_ACTION')],
    body: leaderEpochs(['data'], 2),
  },
  { key: 61, name: 'an invalid name', holds: [], body: producers(['not valid']), denials: 0 },
  ...(
    [
      [
        'a DENY of READ does not deny DESCRIBE',
        [topic('ALL', 'data'), denied(topic('READ', 'data'))],
        0,
      ],
      [
        'a DENY of DESCRIBE over READ',
        [topic('READ', 'data'), denied(topic('DESCRIBE', 'data'))],
        1,
      ],
      ['a DENY of ALL on the wildcard', [topic('DESCRIBE', 'data'), denied(topic('ALL', '*'))], 1],
      ['a literal DENY over the wildcard', [topic('ALL', '*'), denied(topic('ALL', 'data'))], 1],
      [
        'a DENY for another host',
        [topic('ALL', 'data'), { ...denied(topic('ALL', 'data')), host: '::1' }],
        0,
      ],
      ['a host name', [{ ...topic('ALL', 'data'), host: 'localhost' }], 1],
      ['the whole name as a prefix', [prefixed(topic('READ', 'data'))], 0],
      ['a longer prefix', [prefixed(topic('READ', 'data1'))], 1],
      ['an asterisk as a prefix', [prefixed(topic('READ', '*'))], 1],
      ['an asterisk within a name', [topic('READ', 'd*')], 1],
      ['a name in another case', [topic('READ', 'DATA')], 1],
      ['a group of the same name', [group('ALL', 'data')], 1],
      ['WRITE implies DESCRIBE', [topic('WRITE', 'data')], 0],
      ['DELETE implies DESCRIBE', [topic('DELETE', 'data')], 0],
    ] as const
  ).map(([name, holds, denials]) => ({
    key: 2,
    name,
    holds,
    body: listOffsets(['data']),
    denials,
  })),
]

export const DATA_ROWS: readonly Row[] = [...PRODUCE_ROWS, ...FETCH_ROWS, ...PARTITION_ROWS]

/** Shows that no denied request changed the topic `secret`. */
export const SECRET_TOPIC_ROWS: readonly Row[] = [
  {
    ...FETCH,
    name: 'afterwards',
    holds: [topic('READ', 'secret')],
    body: fetch(['secret']),
    denials: 0,
    shows: '"highWatermark":2,',
  },
  {
    ...FETCH,
    name: 'afterwards',
    minVersion: 5,
    holds: [topic('READ', 'secret')],
    body: fetch(['secret']),
    denials: 0,
    shows: '"logStartOffset":0,',
  },
]
