import { expect, it } from 'vitest'
import { INT32_SCHEMA, optionalSchema, STRING_SCHEMA, Struct } from '../../../connect/plugin-api.ts'
import { createConnector } from '../../support/fixture/connector-runs.ts'
import { localize, samplesOf } from '../support/samples.ts'
import { expectRows, produceStructs, structOf, type TestDatabase } from './test-database.ts'

const SAMPLES = ['Source', 'Sink'].flatMap((kind) =>
  samplesOf(`io.confluent.connect.jdbc.Jdbc${kind}Connector`),
)
const ROW = structOf(['id', INT32_SCHEMA, 1], ['name', optionalSchema('STRING'), 'one'])
const KEY = structOf(['id', INT32_SCHEMA, 1])
const COLUMNS = '(id INT PRIMARY KEY, name TEXT)'

function envelopeOf(row: Struct) {
  const schema = row.schema.with({ optional: true })
  const fields = [
    ['before', schema, null],
    ['after', row.schema, row],
    ['op', STRING_SCHEMA, 'c'],
  ] as const
  const { schema: envelope } = structOf(...fields)
  return new Struct(envelope.with({ name: 'birch.public.elm.Envelope' }), {
    before: null,
    after: row,
    op: 'c',
  })
}

/** Only a sample that sets currentSchema should write to the schema `app`. */
async function create(server: TestDatabase, name: string) {
  const db = await server.createDatabase(name)
  if (db.isPostgres)
    await db.query('CREATE SCHEMA app', `ALTER DATABASE ${name} SET search_path = public`)
  return db
}

export function sampleCases(
  getPostgres: () => TestDatabase,
  getMysql: () => TestDatabase,
  getMariadb: () => TestDatabase,
) {
  const databases = new Map<string, Promise<TestDatabase>>()

  /** Creates the database that the sample's URL names. */
  async function prepare(name: string, mysql = getMysql()) {
    const sample = SAMPLES.find((each) => each['name'] === name)!
    const [, kind, database = ''] = /^jdbc:(\w+):.*\/(\w+)/.exec(sample['connection.url']!)!
    const server = kind === 'mysql' ? mysql : getPostgres()
    if (!databases.has(`${server.kind}/${database}`))
      databases.set(`${server.kind}/${database}`, create(server, database))
    const db = await databases.get(`${server.kind}/${database}`)!
    return { db, start: () => createConnector(db.k, name, localize(sample, db.k, db.server.port)) }
  }

  const sinks = [
    ['case-05', 'alder', 'alder', [], ROW],
    ['case-08', 'birch.public.elm', 'elm', [], envelopeOf(ROW)],
    ['case-10', 'alder-birch', 'daisy', [`CREATE TABLE daisy ${COLUMNS}`], ROW],
    ['case-13', 'birch.birch.fern', 'app.fern', [], ROW],
    ['case-22', 'birch-cedar', '"birch-cedar"', [], ROW],
    ['case-58', 'cedar-daisy', 'birch', [`CREATE TABLE birch ${COLUMNS}`], ROW],
  ] as const

  it('covers every sample', () => {
    const covered = [...sinks.map(([name]) => name), 'case-32', 'case-65']
    expect(new Set(SAMPLES.map((sample) => sample['name']))).toEqual(new Set(covered))
  })

  it.each(sinks)('runs %s', async (name, topic, table, setup, value) => {
    const { db, start } = await prepare(name)
    await db.query(...setup)
    await produceStructs(db.k, topic, [[KEY, value]])
    await start()
    await expectRows(db, name, `SELECT id, name FROM ${table}`, [['1', 'one']])
  })

  it('rejects case-65, whose transform is a private class that no worker has', async () => {
    const { start } = await prepare('case-65')
    await expect(start()).rejects.toThrow('example.own6.StringifyJson')
  })

  it('runs case-32', async () => {
    // Another sample has a table with the same name on the MySQL server.
    const { db, start } = await prepare('case-32', getMariadb())
    await db.query(
      'CREATE TABLE birch (id INT, cedar DATETIME)',
      "INSERT INTO birch VALUES (7, '2024-01-01')",
    )
    await start()
    const [record] = await db.read('case-32', 'daisy-birch', 1)
    expect(record?.decoded).toMatchObject({ id: 7 })
  })
}
