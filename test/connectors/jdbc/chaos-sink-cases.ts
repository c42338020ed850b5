import { expect, it } from 'vitest'
import { isNotCreatedYet, openSink } from '../../../scenarios/chaos/external/sink.ts'
import { assertScenario, connectorScenario, runScenario } from '../../../scenarios/chaos/index.ts'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { hookContext } from '../../system/scenarios/chaos/external/hook-context.ts'
import type { TestDatabase } from './test-database.ts'

const postgresSourceOf = (db: TestDatabase) => ({
  name: 'source',
  'connector.class': 'PostgresConnector',
  'database.hostname': '127.0.0.1',
  'database.port': db.server.port,
  'database.user': USER,
  'database.password': PASSWORD,
  'database.dbname': db.name,
  'topic.prefix': 'shop',
  'table.include.list': 'public.orders',
})

const upsertSinkOf = (db: TestDatabase) => ({
  'connector.class': 'JdbcSink',
  'connection.url': `jdbc:${db.isPostgres ? 'postgresql' : 'mysql'}://127.0.0.1:${db.server.port}/${db.name}`,
  'connection.user': USER,
  'connection.password': PASSWORD,
  'insert.mode': 'upsert',
  'pk.mode': 'record_key',
})

/** The SQL sink of `kafkette chaos` shares the connectors' sessions. */
export function chaosSinkCases(get: () => TestDatabase): void {
  async function open(sql: string, password = PASSWORD, timeoutMs = 60_000) {
    const { kind, server, name } = get()
    const database = `${kind}://${USER}:${password}@127.0.0.1:${server.port}/${name}`
    const sink = await openSink({ sql, database }, hookContext({ timeoutMs }))
    return { read: () => sink.read(), [Symbol.asyncDispose]: () => sink.close() }
  }

  it('reads current rows without holding a lock, and reconnects', async () => {
    const db = get()
    await using sink = await open('SELECT id, id AS n, note FROM stored_ids ORDER BY id DESC;')
    await expect(sink.read()).rejects.toSatisfy(isNotCreatedYet)
    await db.query('CREATE TABLE stored_ids (id BIGINT, note TEXT)')
    expect(await sink.read()).toEqual([])
    const rows = Array.from({ length: 4000 }, (_, id) => `(${id}, NULL)`)
    await db.query(`INSERT INTO stored_ids VALUES (9007199254740993, 'é'), ${rows.join()}`)
    const found = await sink.read()
    expect(found).toHaveLength(4001)
    expect(found[0]).toEqual({ id: '9007199254740993', value: '{"n":9007199254740993,"note":"é"}' })
    await db.query('TRUNCATE TABLE stored_ids')
    expect(await sink.read()).toEqual([])

    await using self = await open(`SELECT ${db.isPostgres ? 'pg_backend_pid' : 'connection_id'}()`)
    const [before] = await self.read()
    await db.query(
      db.isPostgres ? `SELECT pg_terminate_backend(${before?.id}, 60000)` : `KILL ${before?.id}`,
    )
    expect(await self.read()).not.toEqual([before])
  })

  it("leaves the user's table and slot alone, and removes its own", async ({ skip }) => {
    skip(!get().isPostgres)
    const db = await get().createDatabase('chaos_pipeline')
    await db.query(
      'CREATE SEQUENCE calls',
      "CREATE FUNCTION audit(INT) RETURNS BOOL LANGUAGE sql AS $$SELECT nextval('calls') > 0$$",
      'CREATE DOMAIN audited AS INT CHECK (audit(VALUE))',
      'CREATE DOMAIN quantity AS audited CHECK (VALUE > 500)',
      'CREATE TABLE orders (id INT PRIMARY KEY, total NUMERIC(8, 2), items quantity)',
      "SELECT pg_create_logical_replication_slot('users_slot', 'pgoutput')",
      'INSERT INTO orders VALUES (1)',
    )
    const inventory = () =>
      db.query(`SELECT 'row ' || id FROM orders
        UNION SELECT tablename FROM pg_tables WHERE schemaname = 'public'
        UNION SELECT 'calls ' || last_value FROM calls
        UNION SELECT pubname FROM pg_publication
        UNION SELECT slot_name || confirmed_flush_lsn FROM pg_replication_slots WHERE database = '${db.name}'
        ORDER BY 1`)
    const before = await inventory()
    const source = {
      ...postgresSourceOf(db),
      'slot.name': 'users_slot',
      'database.initial.statements': 'SET lock_timeout = 60000; DELETE FROM orders',
    }
    const target = 'source.database.hostname'
    const faults = [{ fault: 'dependency', target, effect: 'refuse', for: '300ms' }] as const
    await assertScenario(await connectorScenario({ connectors: [source], faults }))
    expect(await inventory()).toEqual(before)
  })

  it('does not pass a pipeline that lacks its publication and rejects tombstones', async ({
    skip,
  }) => {
    skip(!get().isPostgres)
    const db = await get().createDatabase('chaos_doubts')
    await db.query(
      'CREATE TABLE orders (id INT PRIMARY KEY, note TEXT)',
      'CREATE PUBLICATION other FOR TABLE orders WHERE (id > 0)',
    )
    const connectors = [
      {
        ...postgresSourceOf(db),
        'publication.autocreate.mode': 'disabled',
        transforms: 'row',
        'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState',
      },
      { ...upsertSinkOf(db), topics: 'shop.public.orders', 'table.name.format': 'orders' },
    ]

    const faults = [{ fault: 'restart-task', before: 'OffsetCommit' }] as const
    const { verdict, runs } = await runScenario(
      await connectorScenario({ connectors, cluster: { connect: { workers: 1 } }, faults }),
    )
    expect(verdict).toBe('inconclusive')
    expect(runs[0]?.untested?.join()).toContain('the row filter or column list')
    expect(JSON.stringify(runs[0])).toMatch(
      /set delete.enabled=true.*dbz_publication does not exist/,
    )
  })

  it("writes to copies of the user's tables, and advances none of their sequences", async () => {
    const db = await get().createDatabase('chaos_copies')
    await db.query(
      "CREATE TABLE customers (id INT PRIMARY KEY, email VARCHAR(80) NOT NULL CHECK (email LIKE '%@%'))",
      `CREATE TABLE orders (customer INT, line SMALLINT, number SERIAL, total DECIMAL(8, 2) CHECK (total > 500),
      PRIMARY KEY (customer, line), FOREIGN KEY (customer) REFERENCES customers (id))`,
    )
    const sink = {
      ...upsertSinkOf(db),
      topics: 'orders,customers',
      'delete.enabled': true,
    }

    const faults = [{ fault: 'restart-task', before: 'OffsetCommit' }] as const
    const { runs } = await assertScenario(
      await connectorScenario({ connectors: [sink], cluster: { connect: { workers: 1 } }, faults }),
    )
    const detail = expect.stringMatching(/ [1-9]\d* updates, [1-9]\d* deletes, no difference/)
    expect(runs[0]?.checks.slice(1)).toMatchObject([{ detail }, { detail }])
    expect(runs[0]?.untested?.join()).not.toContain('CHECK')

    await db.query(
      "INSERT INTO customers VALUES (1, '@')",
      'INSERT INTO orders (customer, line) VALUES (1, 1)',
    )
    expect(await db.query('SELECT 1 FROM orders WHERE number = 1')).toHaveLength(1)
    expect(
      await db.query(
        "SELECT 1 FROM information_schema.tables WHERE table_name LIKE 'kafkette_chaos%'",
      ),
    ).toEqual([])
  })

  it('rejects a write, a wrong password and a slow query', async () => {
    const db = get()
    await db.query('CREATE TABLE guarded_ids (id INT)')
    await using writer = await open(`${db.isPostgres ? 'SELECT 1; ' : ''}DROP TABLE guarded_ids`)
    await expect(writer.read()).rejects.toThrow(/read.only/i)
    await using stranger = await open('SELECT 1', 'hunter2')
    await expect(stranger.read()).rejects.toThrow(
      /^the SQL sink failed: Cannot connect(?!.*hunter)/,
    )
    await using slow = await open(`SELECT ${db.isPostgres ? 'pg_' : ''}sleep(5)`, PASSWORD, 500)
    await expect(slow.read()).rejects.toThrow('the SQL sink did not finish within 500 ms')
  })
}
