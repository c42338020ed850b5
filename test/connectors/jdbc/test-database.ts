import {
  PASSWORD,
  USER,
  type ExternalServer,
} from '../../../fixture/launch/servers/external-server.ts'
import { Schema, Struct, type Value } from '../../../connect/plugin-api.ts'
import { connectMysql } from '../../../connectors/databases/mysql.ts'
import { connectPostgres } from '../../../connectors/databases/postgres.ts'
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import {
  createConnector,
  waitWhileRunning,
  withSchema,
} from '../../support/fixture/connector-runs.ts'

export type Kind = 'postgresql' | 'mysql' | 'mariadb'

/** A database on a real server, and connectors for it. Their names and topics start with `kind`. */
export class TestDatabase {
  readonly k: Cluster
  readonly kind: Kind
  readonly server: ExternalServer
  readonly name: string

  constructor(k: Cluster, kind: Kind, server: ExternalServer, name: string) {
    this.k = k
    this.kind = kind
    this.server = server
    this.name = name
  }

  get isPostgres() {
    return this.kind === 'postgresql'
  }

  get url() {
    return `jdbc:${this.kind}://127.0.0.1:${this.server.port}/${this.name}`
  }

  async createDatabase(name: string) {
    await this.query(`CREATE DATABASE ${name}`)
    return new TestDatabase(this.k, this.kind, this.server, name)
  }

  /** Returns the last statement's rows as text. Names may be in double quotes on every server. */
  async query(...statements: string[]): Promise<(string | null)[][]> {
    const login = { host: '127.0.0.1', port: this.server.port, user: USER, password: PASSWORD }
    const address = {
      ...login,
      database: this.name,
      sslMode: 'prefer',
      tls: {},
      connectTimeoutMs: 30_000,
    } as const
    let rows: unknown = []
    if (this.isPostgres) {
      const client = await connectPostgres(address)
      await using _ = { [Symbol.asyncDispose]: () => client.end() }
      for (const text of statements) rows = (await client.query({ text, rowMode: 'array' })).rows
    } else {
      const client = await connectMysql(address, { rowsAsArray: true, typeCast: false })
      await using _ = { [Symbol.asyncDispose]: () => client.end() }
      for (const sql of ["SET sql_mode = 'ANSI_QUOTES'", ...statements])
        [rows] = await client.query(sql)
    }
    const cells = Array.isArray(rows) ? (rows as (Buffer | string | null)[][]) : []
    return cells.map((row) => row.map((cell) => cell?.toString() ?? null))
  }

  /** Copies the table `name`, unless the settings have a query. Returns the connector's name. */
  async source(name: string, settings: ConnectorSettings) {
    const isQuery = 'query' in settings
    return await this.#create(`${name}-source`, 'Source', {
      ...(!isQuery && { 'table.whitelist': name }),
      'topic.prefix': `${this.kind}-${isQuery ? name : ''}`,
      'poll.interval.ms': 200,
      ...settings,
    })
  }

  /** Writes the topic `kind-name` to the table `name`. Returns the connector's name. */
  async sink(name: string, settings: ConnectorSettings) {
    const defaults = {
      topics: `${this.kind}-${name}`,
      'table.name.format': name,
      'retry.backoff.ms': 100,
    }
    return await this.#create(`${name}-sink`, 'Sink', { ...defaults, ...settings })
  }

  async produce(
    name: string,
    records: readonly (readonly [key: Struct | null, value: Struct | null])[],
  ) {
    await produceStructs(this.k, `${this.kind}-${name}`, records)
  }

  /** Waits until the topic exists and has at least `count` records. */
  async read(connector: string, topic: string, count: number) {
    const read = () => this.k.read(topic).catch(() => [])
    await waitWhileRunning(this.k, connector, async () => (await read()).length >= count)
    return await read()
  }

  async #create(suffix: string, kind: string, settings: ConnectorSettings) {
    const name = `${this.kind}-${suffix}`
    await createConnector(this.k, name, {
      'connector.class': `io.confluent.connect.jdbc.Jdbc${kind}Connector`,
      'connection.url': this.url,
      'connection.user': USER,
      'connection.password': PASSWORD,
      'connection.backoff.ms': 100,
      ...settings,
    })
    return name
  }
}

export function structOf(
  ...fields: readonly (readonly [name: string, schema: Schema, value: Value])[]
) {
  const struct = new Struct(
    new Schema('STRUCT', { fields: fields.map(([name, schema]) => ({ name, schema })) }),
  )
  for (const [name, , value] of fields) struct.put(name, value)
  return struct
}

export async function produceStructs(
  k: Cluster,
  topic: string,
  records: readonly (readonly [key: Struct | null, value: Struct | null])[],
) {
  const bytesOf = (struct: Struct | null) => withSchema(struct?.schema ?? null, struct)
  await k.produce(
    topic,
    records.map(([key, value]) => ({ key: bytesOf(key), value: bytesOf(value) })),
  )
}

/** Waits until the query returns the rows. The table need not exist yet. */
export async function expectRows(
  db: TestDatabase,
  connector: string,
  sql: string,
  expected: readonly (readonly (string | null)[])[],
) {
  let found = ''
  const matches = async () => {
    found = await db.query(sql).then(JSON.stringify, String)
    return found === JSON.stringify(expected)
  }
  await waitWhileRunning(db.k, connector, matches).catch((error: unknown) => {
    throw new Error(`Expected ${JSON.stringify(expected)}, but found ${found}`, { cause: error })
  })
}
