import { expect, it, onTestFinished } from 'vitest'
import { DataError } from '../../../../connect/api/errors.ts'
import { Decimal } from '../../../../connect/plugin-api.ts'
import { Database } from '../../../../connectors/jdbc/database.ts'
import type { WriteStatement } from '../../../../connectors/jdbc/dialect.ts'
import { parseJdbcUrl } from '../../../../connectors/jdbc/jdbc-url.ts'
import { sourceSettings } from '../../../../connectors/jdbc/source/source-settings.ts'
import { startCluster } from '../../../../fixture/index.ts'
import { recordWarnings } from '../../../support/process/process-warnings.ts'
import { sqliteFile } from '../../../unit/connectors/jdbc/sqlite-file.ts'

const TABLE = 'CREATE TABLE t (id BIGINT PRIMARY KEY, price NUMERIC(5,1), photo BLOB)'
const ENDLESS = 'WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT max(i) FROM n'
const INSERT: WriteStatement = {
  kind: 'insert',
  table: 't',
  keys: [{ name: 'id', type: 'INT64', typeName: 'BIGINT' }],
  values: [
    { name: 'price', type: 'DECIMAL', typeName: 'NUMERIC' },
    { name: 'photo', type: 'BYTES', typeName: 'BLOB' },
  ],
}

function open(path: string, timeoutMs: number) {
  const properties = {
    'connection.url': `jdbc:sqlite:${path}?synchronous=off`,
    mode: 'bulk',
    'query.timeout.ms': String(timeoutMs),
  }
  const database = new Database(sourceSettings.read(properties), properties)
  onTestFinished(() => database.close())
  return database
}

it.each([
  ['postgresql://db/shop?socketTimeout=7', 7000],
  ['mysql://db/shop?socketTimeout=7', 7],
  ['mariadb://db/shop?socketTimeout=0', 0],
  ['oracle:thin:@//db:1521/shop?oracle.jdbc.ReadTimeout=7', 7],
])("reads the timeout of %s in its driver's unit", (url, socketTimeoutMs) => {
  expect(parseJdbcUrl(`jdbc:${url}`, [], 'UTC')).toMatchObject({ socketTimeoutMs, warnings: [] })
})

it('keeps the values and errors of a SQLite session that has a timeout', async () => {
  const database = open(sqliteFile(TABLE).path, 60_000)
  const session = await database.session()
  const [id, photo] = [2n ** 63n - 1n, Buffer.from([0, 255])]
  const insert = () => session.write(INSERT, [[id, Decimal.parse('1.5'), photo]])
  await insert()
  expect(await (await session.openCursor('SELECT * FROM t', 10)).read()).toStrictEqual([
    [id, '1.5', photo],
  ])
  await expect(insert()).rejects.toSatisfy((error) => database.dialect.classify(error) === 'data')
  await expect(session.describe({ schema: 'other', name: 't' })).rejects.toThrow(DataError)
})

it('ends a SQLite query and a write at the timeout, and rolls the write back', async () => {
  const db = sqliteFile(`${TABLE}; CREATE TRIGGER slow AFTER INSERT ON t BEGIN ${ENDLESS}; END`)
  const database = open(db.path, 100)
  await expect((await database.session()).openCursor(ENDLESS, 1)).rejects.toThrow('within 100 ms')
  const writing = (await database.session()).write(INSERT, [[1n, null, null]])
  await expect(writing).rejects.toSatisfy((error) => database.isTransient(error))
  db.exec('PRAGMA busy_timeout = 30000; BEGIN EXCLUSIVE')
  expect(db.rows('SELECT id FROM t')).toEqual([])
})

it('copies a SQLite table with a source and a sink that have a timeout', async () => {
  const warnings = recordWarnings()
  const from = sqliteFile(`${TABLE}; INSERT INTO t VALUES (1, 1.5, x'00ff')`)
  const to = sqliteFile('PRAGMA busy_timeout = 30000')
  const login = (path: string) => ({
    'connection.url': `jdbc:sqlite:${path}`,
    'query.timeout.ms': 60_000,
  })
  await using k = await startCluster({ connect: {}, topics: { t: {} } })
  await k.connect.run({
    name: 'out',
    'connector.class': 'JdbcSink',
    ...login(to.path),
    topics: 't',
    'auto.create': true,
  })
  await k.connect.run({
    name: 'in',
    'connector.class': 'JdbcSource',
    ...login(from.path),
    mode: 'incrementing',
    'incrementing.column.name': 'id',
  })
  await k.until.offsetsCommitted('connect-out', [{ topic: 't', partition: 0, offset: 1 }])
  expect(to.rows('SELECT * FROM t')).toEqual(from.rows('SELECT * FROM t'))
  expect(warnings).toContainEqual(expect.stringContaining('query.timeout.ms applies here'))
})
