import pg from 'pg'
import {
  PASSWORD,
  USER,
  type ExternalServer,
} from '../../../fixture/launch/servers/external-server.ts'

export const WAIT = { interval: 50, timeout: 60_000 }
export const CLASS_NAME = 'io.debezium.connector.postgresql.PostgresConnector'

/** One database on a test server. Each statement uses a new connection, so restarts do no harm. */
export class Database {
  readonly name: string
  readonly #port: number

  private constructor(name: string, port: number) {
    this.name = name
    this.#port = port
  }

  static main(server: ExternalServer): Database {
    return new Database('postgres', server.port)
  }

  static async create(server: ExternalServer, name: string, setup = ''): Promise<Database> {
    await Database.main(server).run(`CREATE DATABASE ${name}`)
    const database = new Database(name, server.port)
    if (setup !== '') await database.run(setup)
    return database
  }

  /** The topic prefix and the slot are named after the database. */
  get settings() {
    return {
      'connector.class': CLASS_NAME,
      'plugin.name': 'pgoutput',
      'database.hostname': '127.0.0.1',
      'database.port': String(this.#port),
      'database.user': USER,
      'database.password': PASSWORD,
      'database.dbname': this.name,
      'topic.prefix': this.name,
      'slot.name': this.name,
      'poll.interval.ms': '50',
      'retriable.restart.connector.wait.ms': '100',
    }
  }

  async connect(): Promise<pg.Client> {
    const address = { host: '127.0.0.1', port: this.#port, database: this.name }
    const client = new pg.Client({ ...address, user: USER, password: PASSWORD })
    client.on('error', () => undefined)
    await client.connect()
    return client
  }

  /** Runs each script in its own transaction. Returns the rows of the last one. */
  async run(...scripts: string[]): Promise<Record<string, unknown>[]> {
    const client = await this.connect()
    try {
      let rows: Record<string, unknown>[] = []
      for (const sql of scripts) rows = (await client.query(sql)).rows
      return rows
    } finally {
      await client.end()
    }
  }

  /** Counts the connectors that are streaming from this database. */
  async streams(): Promise<number> {
    const sql = `SELECT FROM pg_stat_replication JOIN pg_replication_slots ON active_pid = pid
      WHERE database = '${this.name}' AND state = 'streaming'`
    return (await new Database('postgres', this.#port).run(sql)).length
  }
}
