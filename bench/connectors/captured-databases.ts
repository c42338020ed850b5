import type { Properties } from '../../fixture/launch/process/properties.ts'
import {
  mongoUri,
  PASSWORD,
  startMongo,
  startMysql,
  startPostgres,
  USER,
  type ExternalServer,
} from '../../fixture/launch/servers/index.ts'
import {
  connectMysql,
  connectPostgres,
  createMongoClient,
  type DatabaseAddress,
} from '../../connectors/databases/index.ts'
import { STRING_CONVERTER } from '../support/measured-worker.ts'
import { NOTE } from './orders.ts'

export const TRANSACTION_ROWS = 1000

/** A database with tables of orders in the schema `shop`. */
export interface CapturedDatabase extends AsyncDisposable {
  /** The jars of the Java connector to compare with. Default: Debezium's. */
  readonly jars?: 'mongodb'
  createTable(name: string): Promise<unknown>
  /** Inserts TRANSACTION_ROWS rows, whose IDs follow `afterId`. */
  insert(table: string, afterId: number): Promise<unknown>
  connector(name: string, tables: readonly string[], bootstrapServers: string): Properties
  /** Releases the resources that a deleted connector has left in the database. */
  cleanUp(name: string): Promise<unknown>
}

export const CAPTURED_DATABASES: Readonly<Record<string, () => Promise<CapturedDatabase>>> = {
  'cdc-postgres': capturedPostgres,
  'cdc-mysql': capturedMysql,
  'cdc-mongodb': capturedMongo,
}

export function addressOf({ port }: ExternalServer, database: string | null): DatabaseAddress {
  const login = { host: '127.0.0.1', port, user: USER, password: PASSWORD, database }
  return { ...login, sslMode: 'prefer', tls: {}, connectTimeoutMs: 10_000 }
}

async function capturedPostgres(): Promise<CapturedDatabase> {
  const server = await startPostgres()
  const client = await connectPostgres(addressOf(server, 'postgres'))
  await client.query('CREATE SCHEMA shop')
  return {
    createTable: (name) => client.query(createTableSql(name, 'TIMESTAMP')),
    insert: (table, afterId) =>
      client.query(insertSql(table, afterId, `generate_series(1, ${TRANSACTION_ROWS}) AS n`)),
    connector: (name, tables) => ({
      ...commonSettings(server, name, tables),
      'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
      'database.dbname': 'postgres',
      'plugin.name': 'pgoutput',
      'slot.name': name,
    }),
    cleanUp: (name) =>
      client.query(
        'SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE NOT active AND slot_name <> $1',
        [name],
      ),
    [Symbol.asyncDispose]: () => client.end().then(() => server.stop()),
  }
}

async function capturedMysql(): Promise<CapturedDatabase> {
  const server = await startMysql()
  const client = await connectMysql(addressOf(server, null))
  const numbers = Array.from({ length: TRANSACTION_ROWS }, (_, index) => `(${index + 1})`)
  await client.query('CREATE DATABASE shop')
  await client.query('CREATE TABLE shop.numbers (n INT PRIMARY KEY)')
  await client.query(`INSERT INTO shop.numbers VALUES ${numbers.join()}`)
  return {
    createTable: (name) => client.query(createTableSql(name, 'DATETIME(6)')),
    insert: (table, afterId) => client.query(insertSql(table, afterId, 'shop.numbers')),
    connector: (name, tables, bootstrapServers) => ({
      ...commonSettings(server, name, tables),
      'connector.class': 'io.debezium.connector.mysql.MySqlConnector',
      'database.server.id': String(100 + Number(name.replaceAll(/\D/g, ''))),
      'database.ssl.mode': 'disabled',
      'database.allowPublicKeyRetrieval': 'true',
      'schema.history.internal.kafka.bootstrap.servers': bootstrapServers,
      'schema.history.internal.kafka.topic': `${name}-history`,
    }),
    cleanUp: () => Promise.resolve(),
    [Symbol.asyncDispose]: () => client.end().then(() => server.stop()),
  }
}

async function capturedMongo(): Promise<CapturedDatabase> {
  const server = await startMongo()
  const { client, driver } = await createMongoClient('The benchmark', mongoUri(server.port))
  const shop = client.db('shop')
  return {
    jars: 'mongodb',
    createTable: (name) => shop.createCollection(name),
    insert: (table, afterId) =>
      shop.collection(table).insertMany(
        Array.from({ length: TRANSACTION_ROWS }, (_, n) => ({
          number: driver.Long.fromNumber(afterId + n),
          customer: `customer-${n}`,
          quantity: n % 10,
          amount: new driver.Decimal128((n * 1.25).toFixed(2)),
          created: new Date(),
          note: NOTE,
        })),
      ),
    connector: (name, tables) => ({
      'connector.class': 'com.mongodb.kafka.connect.MongoSourceConnector',
      'connection.uri': mongoUri(server.port),
      database: 'shop',
      'topic.prefix': name,
      'startup.mode': 'copy_existing',
      'startup.mode.copy.existing.namespace.regex': `\\.(${tables.join('|')})$`,
      // The values are JSON text already.
      'key.converter': STRING_CONVERTER,
      'value.converter': STRING_CONVERTER,
    }),
    cleanUp: (name) => shop.dropCollection(name),
    [Symbol.asyncDispose]: () => client.close().then(() => server.stop()),
  }
}

function commonSettings(
  { port }: ExternalServer,
  name: string,
  tables: readonly string[],
): Properties {
  return {
    'database.hostname': '127.0.0.1',
    'database.port': String(port),
    'database.user': USER,
    'database.password': PASSWORD,
    'table.include.list': tables.map((table) => `shop.${table}`).join(),
    'topic.prefix': name,
  }
}

function createTableSql(name: string, timestampType: string): string {
  return `CREATE TABLE shop.${name} (id BIGINT PRIMARY KEY, customer VARCHAR(40) NOT NULL,
    quantity INT NOT NULL, amount DECIMAL(12, 2), created ${timestampType}, note VARCHAR(200))`
}

function insertSql(table: string, afterId: number, numbers: string): string {
  return `INSERT INTO shop.${table} SELECT ${afterId} + n, CONCAT('customer-', n), n % 10, n * 1.25,
    LOCALTIMESTAMP(6), '${NOTE}' FROM ${numbers}`
}
