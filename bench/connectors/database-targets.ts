// Each bare loop sends one transaction per batch, and for a server one statement with all its rows.
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import type { RowDataPacket } from 'mysql2/promise'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { PASSWORD, startMysql, startPostgres, USER } from '../../fixture/launch/servers/index.ts'
import { connectMysql, connectPostgres } from '../../connectors/databases/index.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { addressOf } from './captured-databases.ts'
import type { Order, SinkTarget } from './orders.ts'

const BATCH_ROWS = 3000
const COLUMNS = `(id BIGINT PRIMARY KEY, customer VARCHAR(40) NOT NULL, quantity INT NOT NULL,
  amount DOUBLE PRECISION NOT NULL, created BIGINT NOT NULL, note VARCHAR(200) NOT NULL)`

export async function postgresTarget(): Promise<SinkTarget> {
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
    [Symbol.asyncDispose]: () => client.end().then(() => server.stop()),
  }
}

export async function mysqlTarget(): Promise<SinkTarget> {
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

function valuesOf({ id, customer, quantity, amount, created, note }: Order): (string | number)[] {
  return [id, customer, quantity, amount, created, note]
}
