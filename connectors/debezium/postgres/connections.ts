import { Socket } from 'node:net'
import type { Client } from 'pg'
import { ConnectError } from '../../../connect/api/index.ts'
import type { DatabaseAddress, SslMode } from '../../databases/database-address.ts'
import { connectPostgres } from '../../databases/postgres.ts'
import type { PostgresValues } from './postgres-settings.ts'
import { readTlsFiles } from './tls-files.ts'

const CONNECT_TIMEOUT_MS = 30_000
/** Backpressure can stall a snapshot for any length of time. */
const SESSION_SETTINGS = `SET IntervalStyle = postgres; SET standard_conforming_strings = on;
  SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0`

/** Opens connections, and can destroy all of them, even while they connect. */
export class PostgresConnections {
  readonly #values: PostgresValues
  readonly #sockets: Socket[] = []
  #isDestroyed = false

  constructor(values: PostgresValues) {
    this.#values = values
  }

  get isDestroyed(): boolean {
    return this.#isDestroyed
  }

  async openForQueries(): Promise<Client> {
    const client = await this.#open({})
    for (const statement of this.#values['database.initial.statements'].match(/(?:[^;]|;;)+/g) ??
      []) {
      await client.query(statement.replaceAll(';;', ';'))
    }
    return client
  }

  openForReplication(): Promise<Client> {
    return this.#open({ replication: 'database' })
  }

  destroy(): void {
    this.#isDestroyed = true
    for (const socket of this.#sockets) socket.destroy()
  }

  async #open(options: { readonly replication?: 'database' }): Promise<Client> {
    const stream = (): Socket => {
      if (this.#isDestroyed) throw new ConnectError('The task has stopped')
      const socket = new Socket()
      this.#sockets.push(socket)
      return socket
    }
    const client = await connectPostgres(addressOf(this.#values), { ...options, stream })
    await client.query(SESSION_SETTINGS)
    return client
  }
}

function addressOf(values: PostgresValues): DatabaseAddress {
  const mode = values['database.sslmode']
  return {
    host: values['database.hostname'],
    port: values['database.port'],
    user: values['database.user'],
    password: values['database.password'],
    database: values['database.dbname'],
    sslMode: mode === 'allow' ? 'prefer' : (mode as SslMode),
    tls: mode === 'disable' ? {} : readTlsFiles(values),
    connectTimeoutMs: CONNECT_TIMEOUT_MS,
  }
}
