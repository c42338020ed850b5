// Each bare loop sends one transaction per batch, and for a server one statement with all its rows.
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import type { RowDataPacket } from 'mysql2/promise'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { PASSWORD, startMysql, startPostgres, USER } from '../../fixture/launch/servers/index.ts'
import { connectMysql, connectPostgres } from '../../connectors/databases/index.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { addressOf } from './captured-databases.ts'
import { NOTE, type Order, type SinkTarget } from './orders.ts'

const BATCH_ROWS = 3000
const COLUMNS = `(id BIGINT PRIMARY KEY, customer VARCHAR(40) NOT NULL, quantity INT NOT NULL,
  amount DOUBLE PRECISION NOT NULL, created BIGINT NOT NULL, note VARCHAR(200) NOT NULL)`
const VALUE_COLUMNS = ['customer', 'quantity', 'amount', 'created', 'note'] as const
/** The columns of `orderOf(id)`. */
const ORDER_SQL = `id, CONCAT('customer-', id % 1000), id % 10, id * 1.25, 1700000000000 + id, '${NOTE}'`

/** A database server. Its `countRows` returns the highest ID. */
export interface ServerTarget extends SinkTarget {
  execute(sql: string): Promise<unknown>
  select(sql: string): Promise<readonly unknown[]>
  /** Inserts the orders with the IDs from 1 to `rows`, and updates the table's statistics. */
  fill(name: string, rows: number): Promise<unknown>
  /** The IDs must be distinct. */
  upsert(name: string, orders: readonly Order[]): Promise<unknown>
  delete(name: string, ids: readonly number[]): Promise<unknown>
}

export async function postgresTarget(): Promise<ServerTarget> {
  const server = await startPostgres()
  const client = await connectPostgres(addressOf(server, 'postgres'))
  const parameters = Array.from(
    { length: BATCH_ROWS },
    (_, row) => `(${[1, 2, 3, 4, 5, 6].map((column) => `$${row * 6 + column}`).join()})`,
  ).join()
  return {
    ...jdbcTarget(`postgresql://127.0.0.1:${server.port}/postgres`),
    create: (name) => client.query(`CREATE TABLE ${name} ${COLUMNS}`),
    countRows: async (name) =>
      Number((await client.query<{ max: string }>(`SELECT MAX(id) FROM ${name}`)).rows[0]?.max),
    write: (name, orders) =>
      client.query({
        name,
        text: `INSERT INTO ${name} VALUES ${parameters}`,
        values: orders.flatMap(valuesOf),
      }),
    execute: (sql) => client.query(sql),
    select: async (text) => (await client.query({ text, rowMode: 'array' })).rows,
    fill: (name, rows) =>
      client.query(
        `INSERT INTO ${name} SELECT ${ORDER_SQL} FROM generate_series(1, ${rows}) id; ANALYZE ${name}`,
      ),
    upsert: (name, orders) =>
      client.query({
        name: `upsert ${name}`,
        text: `INSERT INTO ${name}
          SELECT * FROM unnest($1::int8[], $2::text[], $3::int4[], $4::float8[], $5::int8[], $6::text[])
          ON CONFLICT (id) DO UPDATE SET ${VALUE_COLUMNS.map((each) => `${each} = EXCLUDED.${each}`).join()}`,
        values: (['id', ...VALUE_COLUMNS] as const).map((each) => orders.map((row) => row[each])),
      }),
    delete: (name, ids) =>
      client.query({
        name: `delete ${name}`,
        text: `DELETE FROM ${name} WHERE id = ANY($1)`,
        values: [ids],
      }),
    [Symbol.asyncDispose]: () => client.end().then(() => server.stop()),
  }
}

export async function mysqlTarget(): Promise<ServerTarget> {
  const server = await startMysql()
  const client = await connectMysql(addressOf(server, null))
  await client.query('CREATE DATABASE shop')
  await client.query('USE shop')
  return {
    ...jdbcTarget(`mysql://127.0.0.1:${server.port}/shop`),
    create: (name) => client.query(`CREATE TABLE ${name} ${COLUMNS}`),
    countRows: async (name) =>
      Number(
        (await client.query<RowDataPacket[]>(`SELECT MAX(id) AS id FROM ${name}`))[0][0]?.['id'],
      ),
    write: (name, orders) => client.query(`INSERT INTO ${name} VALUES ?`, [orders.map(valuesOf)]),
    execute: (sql) => client.query(sql),
    select: async (sql) => (await client.query<RowDataPacket[]>({ sql, rowsAsArray: true }))[0],
    fill: async (name, rows) => {
      await client.query(`SET cte_max_recursion_depth = ${rows}`)
      await client.query(`INSERT INTO ${name}
        WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < ${rows})
        SELECT ${ORDER_SQL} FROM ids`)
      await client.query(`ANALYZE TABLE ${name}`)
    },
    upsert: (name, orders) =>
      client.query(
        `INSERT INTO ${name} VALUES ?
          ON DUPLICATE KEY UPDATE ${VALUE_COLUMNS.map((each) => `${each} = VALUES(${each})`).join()}`,
        [orders.map(valuesOf)],
      ),
    delete: (name, ids) => client.query(`DELETE FROM ${name} WHERE id IN (?)`, [ids]),
    [Symbol.asyncDispose]: () => client.end().then(() => server.stop()),
  }
}

export async function sqliteTarget(): Promise<SinkTarget> {
  const directory = temporaryDirectory()
  const file = join(directory, 'shop.db')
  const database = new DatabaseSync(file, { timeout: 10_000 })
  // In this mode, counting the rows does not block the connector.
  database.exec('PRAGMA journal_mode = WAL')
  return {
    ...jdbcTarget(`sqlite:${file}`),
    create: async (name) => database.exec(`CREATE TABLE ${name} ${COLUMNS}`),
    countRows: async (name) =>
      Number(database.prepare(`SELECT MAX(id) AS id FROM ${name}`).get()?.['id']),
    write: async (name, orders) => {
      const insert = database.prepare(`INSERT INTO ${name} VALUES (?, ?, ?, ?, ?, ?)`)
      database.exec('BEGIN')
      for (const order of orders) insert.run(...valuesOf(order))
      database.exec('COMMIT')
    },
    [Symbol.asyncDispose]: async () => {
      database.close()
      removeDirectory(directory)
    },
  }
}

function jdbcTarget(url: string): Pick<SinkTarget, 'batchRows' | 'needsSchema' | 'connector'> {
  const connector = (name: string): Properties => ({
    'connector.class': 'io.confluent.connect.jdbc.JdbcSinkConnector',
    'connection.url': `jdbc:${url}`,
    ...(!url.startsWith('sqlite') && { 'connection.user': USER, 'connection.password': PASSWORD }),
    'table.name.format': name,
    'batch.size': String(BATCH_ROWS),
    // A batch holds the records of one poll at most.
    'consumer.override.max.poll.records': String(BATCH_ROWS),
  })
  return { batchRows: BATCH_ROWS, needsSchema: true, connector }
}

export function valuesOf({
  id,
  customer,
  quantity,
  amount,
  created,
  note,
}: Order): (string | number)[] {
  return [id, customer, quantity, amount, created, note]
}
