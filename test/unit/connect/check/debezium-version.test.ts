import { expect, it } from 'vitest'
import { parseSamples, type CheckReport } from '../../../../connect/check/index.ts'
import { check, POSTGRES, transforms, UNWRAP, type Settings } from './check-files.ts'

const { 'topic.prefix': _, ...UNNAMED } = POSTGRES
const OLD_POSTGRES = { ...UNNAMED, 'database.server.name': 'shop' }
const OLD_MYSQL = {
  name: 'cdc',
  'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
  'database.hostname': 'db.invalid',
  'database.user': 'app',
  'database.server.name': 'shop',
  'database.history.kafka.topic': 'history',
  'database.history.kafka.bootstrap.servers': 'kafka.invalid:9092',
}
const OLD_MONGODB = {
  name: 'cdc',
  'connector.class': 'MongoDbConnector',
  'mongodb.hosts': 'rs0/db.invalid:27017',
  'mongodb.name': 'shop',
}

const unwrap = (own: Settings = {}): Settings => transforms({ u: { type: UNWRAP, ...own } })

function problemsOf({ connectors }: CheckReport): readonly string[] {
  return connectors
    .flatMap(({ findings }) => findings)
    .filter(({ severity }) => severity === 'error' || severity === 'unchecked')
    .map(({ kind, setting }) => `${kind} ${setting}`)
}

it.each<[string, string, Settings]>([
  [
    '1.9.7.Final',
    '2.0: database.server.name is ignored; rename it to topic.prefix',
    { ...OLD_POSTGRES, 'tasks.max': '1' },
  ],
  [
    '1.2',
    '2.0: column.blacklist is ignored, so the data',
    { ...OLD_POSTGRES, 'column.blacklist': 'a.b.c' },
  ],
  ['1.9', '2.0: plugin.name=wal2json is rejected', { ...OLD_POSTGRES, 'plugin.name': 'wal2json' }],
  [
    '1.4',
    '2.0: the default of schema.name.adjustment.mode changes from avro to none',
    OLD_POSTGRES,
  ],
  ['1.9', '2.0: database.server.id is required', OLD_MYSQL],
  [
    '1.9',
    '2.0: database.history.producer.sasl.mechanism is ignored',
    { ...OLD_MYSQL, 'database.history.producer.sasl.mechanism': 'PLAIN' },
  ],
  [
    '1.9',
    '3.3: snapshot.mode=schema_only is rejected',
    { ...OLD_MYSQL, 'snapshot.mode': 'schema_only' },
  ],
  [
    '1.9',
    '2.4: mongodb.hosts is ignored; set mongodb.connection.string=mongodb://db.invalid:27017/?replicaSet=rs0',
    OLD_MONGODB,
  ],
  [
    '1.1',
    '1.2: UnwrapFromEnvelope is removed',
    { ...OLD_POSTGRES, ...unwrap({ type: 'io.debezium.transforms.UnwrapFromEnvelope' }) },
  ],
  ['2.7', '3.2: a delete becomes a record with a null value', { ...POSTGRES, ...unwrap() }],
  [
    '3.1',
    'set transforms.u.delete.tombstone.handling.mode=rewrite-with-tombstone',
    { ...POSTGRES, ...unwrap({ 'delete.handling.mode': 'rewrite', 'drop.tombstones': 'false' }) },
  ],
])('passes a file for Debezium %s, and reports "%s"', async (debeziumVersion, text, settings) => {
  const report = await check([settings], { debeziumVersion })
  const upgrades = report.connectors[0]?.findings.filter(({ kind }) => kind === 'upgrade')

  expect(problemsOf(report)).toEqual([])
  expect(upgrades?.map(({ message }) => message).join('\n')).toContain(text)
})

it.each<[string, string[], Settings]>([
  ['1.9', ['invalid database.server.name', 'unknown topic.prefix'], POSTGRES],
  ['1.9', [], { ...POSTGRES, ...OLD_POSTGRES }],
  ['1.2', ['unknown column.exclude.list'], { ...OLD_POSTGRES, 'column.exclude.list': 'a.b.c' }],
  [
    '1.9',
    ['ignored column.blacklist'],
    { ...OLD_POSTGRES, 'column.exclude.list': 'a.b.c', 'column.blacklist': 'a.b.d' },
  ],
  ['1.9', ['invalid table.whitelist'], { ...OLD_POSTGRES, 'table.whitelist': '(' }],
  ['2.0', ['removed column.blacklist'], { ...POSTGRES, 'column.blacklist': 'a.b.c' }],
  ['1.2', ['invalid skipped.operations'], { ...OLD_POSTGRES, 'skipped.operations': 'u,t' }],
  ['2.5', ['invalid snapshot.mode'], { ...POSTGRES, 'snapshot.mode': 'no_data' }],
  [
    '2.4',
    ['unknown transforms.u.delete.tombstone.handling.mode'],
    { ...POSTGRES, ...unwrap({ 'delete.tombstone.handling.mode': 'rewrite' }) },
  ],
  [
    '2.1',
    ['invalid transforms.u.type'],
    { ...POSTGRES, ...unwrap({ type: 'io.debezium.transforms.ExtractChangedRecordState' }) },
  ],
])('finds in Debezium %s the problems %j', async (debeziumVersion, expected, settings) => {
  expect(problemsOf(await check([settings], { debeziumVersion }))).toEqual(expected)
})

it('runs the records with the meaning that the older settings had', async () => {
  const file = {
    ...OLD_POSTGRES,
    'table.whitelist': 'public.users',
    'column.blacklist': 'public.users.ssn',
  }
  const samples = parseSamples('{"key":{"id":1},"value":{"id":1,"city":"Oslo","ssn":"123"}}')

  const { connectors } = await check([file], { debeziumVersion: '1.9', samples })
  const written = JSON.stringify(connectors[0]?.records[0]?.at(-1))

  expect(written).toMatch(/shop\.public\.users.*Oslo/)
  expect(written).not.toContain('ssn')
})

it('does not pass a release that it does not know', async () => {
  const file = {
    name: 'cdc',
    'connector.class': 'MongoDbConnector',
    'topic.prefix': 'shop',
    'mongodb.connection.string': 'mongodb://db.invalid/?replicaSet=rs0',
  }
  expect(problemsOf(await check([file], { debeziumVersion: '3.8' }))).toEqual([
    'unchecked connector.class',
  ])

  for (const debeziumVersion of ['0.9', '2', '2.8', 'latest', '']) {
    await expect(check([POSTGRES], { debeziumVersion })).rejects.toThrow('from 1.0 to 3.8')
  }
})
