import { afterAll, beforeAll, expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { startPostgres } from '../../../fixture/launch/servers/database-servers.ts'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { postgresProgram } from '../../../fixture/launch/servers/server-software.ts'
import { CORE } from '../../support/tiers/core-tests.ts'
import { TestDatabase } from '../jdbc/test-database.ts'
import { expectStop, jdbcSinkOf, run } from './scratch-runs.ts'

let root: TestDatabase
let databases = 0

beforeAll(async () => {
  const server = await startPostgres(['wal_retrieve_retry_interval=100'])
  root = new TestDatabase(await startCluster(), 'postgresql', server, 'postgres')
  await root.query(`CREATE USER plain PASSWORD '${PASSWORD}'`)
})
afterAll(() => Promise.all([root.k.stop(), root.server.stop()]))

async function createShop(...statements: string[]): Promise<TestDatabase> {
  const db = await root.createDatabase(`shop${++databases}`)
  await db.query(
    'CREATE TABLE orders (id BIGINT PRIMARY KEY, item TEXT)',
    'GRANT ALL ON SCHEMA public TO plain; GRANT SELECT ON orders TO plain',
    ...statements,
  )
  return db
}

const urlOf = ({ server, name }: TestDatabase) =>
  `postgres://${USER}:${PASSWORD}@127.0.0.1:${server.port}/${name}`

it('leaves a subscriber working, whether or not it is connected', CORE, async () => {
  const db = await createShop(
    'CREATE PUBLICATION everything FOR ALL TABLES',
    "SELECT pg_create_logical_replication_slot('copy', 'pgoutput')",
  )
  const copy = await createShop(
    `CREATE SUBSCRIPTION copy CONNECTION '${urlOf(db)}' PUBLICATION everything
      WITH (create_slot = false, copy_data = false, enabled = false)`,
  )
  const source = {
    name: 'source',
    'connector.class': 'PostgresConnector',
    'database.hostname': '127.0.0.1',
    'database.port': db.server.port,
    'database.user': USER,
    'database.password': PASSWORD,
    'database.dbname': db.name,
    'topic.prefix': 'shop',
  }

  await expectStop(source, 'the publication everything')
  await copy.query('ALTER SUBSCRIPTION copy ENABLE')
  await expectStop(jdbcSinkOf(db, 'plain'), 'the publication everything')

  await db.query('INSERT INTO orders VALUES (1)')
  await expect.poll(() => copy.query('SELECT id FROM orders')).toEqual([['1']])
})

it.each([
  ['FOR TABLES IN SCHEMA public', 'CREATE PUBLICATION p FOR TABLES IN SCHEMA public'],
  [
    'FOR TABLES IN SCHEMA own',
    'REVOKE CREATE ON SCHEMA public FROM plain; CREATE SCHEMA own AUTHORIZATION plain; CREATE PUBLICATION p FOR TABLES IN SCHEMA own',
  ],
  [
    'slot audit (test_decoding)',
    "SELECT pg_create_logical_replication_slot('audit', 'test_decoding')",
  ],
  [
    'the event trigger publish',
    `CREATE FUNCTION f() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN END';
      CREATE EVENT TRIGGER publish ON ddl_command_end EXECUTE FUNCTION f()`,
  ],
  ['cannot list (permission denied', 'REVOKE SELECT ON pg_publication FROM PUBLIC'],
])('stops with "%s"', async (follower, sql) => {
  await expectStop(jdbcSinkOf(await createShop(sql), 'plain'), follower)
})

it('runs beside followers of other tables, schemas and databases', async () => {
  const db = await createShop(
    'CREATE SCHEMA other; CREATE PUBLICATION p FOR TABLE orders, TABLES IN SCHEMA other',
    "SELECT pg_create_logical_replication_slot('narrow', 'pgoutput')",
  )

  await run(jdbcSinkOf(db))

  const changes = `SELECT count(*) FROM pg_logical_slot_peek_binary_changes(
    'narrow', NULL, NULL, 'proto_version', '1', 'publication_names', 'p')`
  expect(await db.query(changes)).toEqual([['0']])
})

it('needs consent for physical replication, with or without a slot', async () => {
  const db = await createShop("SELECT pg_create_physical_replication_slot('standby')")
  await expectStop(jdbcSinkOf(db, 'plain'), 'slot standby (physical)')
  await db.query("SELECT pg_drop_replication_slot('standby')")

  const options = ['-d', urlOf(db), '-D', db.server.directory, '--no-loop']
  const receiver = new LaunchedProcess([postgresProgram('pg_receivewal'), ...options])
  try {
    const senders = "SELECT 1 FROM pg_stat_replication WHERE application_name = 'pg_receivewal'"
    await expect.poll(() => db.query(senders)).toHaveLength(1)
    await expectStop(jdbcSinkOf(db, 'plain'), 'a standby or WAL receiver')
    await run(jdbcSinkOf(db), true)
  } finally {
    await receiver.stop()
  }
})
