import type * as Driver from 'pg'
import { ConnectError } from '../../connect/api/index.ts'
import { isError, messageOf } from '../../src/base/errors.ts'
import { loadDriver } from '../common/drivers.ts'
import { hasDriverCode, isSocketFailure } from '../common/driver-errors.ts'
import { describeAddress, tlsOptionsOf, type DatabaseAddress } from './database-address.ts'

/** SQLSTATE values for a broken connection, a shutdown, a startup and too many connections. */
const UNAVAILABLE_STATES = /^(?:08|57P0[123]|53300)/
/** The state with which `pg_hba.conf` rejects a connection. */
const INVALID_AUTHORIZATION = '28000'
/** The formats that the connectors parse. PgBouncer would reject them as startup `options`. */
export const OUTPUT_FORMATS =
  'SET DateStyle = ISO; SET extra_float_digits = 3; SET bytea_output = hex'
/** The driver gives these errors no code. */
const LOST_MESSAGES = /^Connection terminated|is not queryable$|^timeout expired$/
/** The driver's parsers round BIGINT in JSON and drop microseconds, so values stay as text. */
const AS_TEXT = { getTypeParser: () => (text: string) => text }

/**
 * Opens a connection whose results are PostgreSQL's text output in UTC, with ISO dates and exact
 * floats. Rejects with a `ConnectError` whose `cause` is the driver's error.
 */
export async function connectPostgres(
  address: DatabaseAddress,
  more: Driver.ClientConfig & { readonly replication?: 'database' } = {},
): Promise<Driver.Client> {
  const { default: pg } = await loadDriver<{ default: typeof Driver }>('PostgreSQL', 'pg')
  const { host, port, user, password, database, sslMode } = address
  const client = new pg.Client({
    host,
    port,
    user,
    // A function stops the driver from falling back on PGPASSWORD and ~/.pgpass.
    password: () => password,
    database: database ?? user,
    ssl: tlsOptionsOf(address) ?? false,
    connectionTimeoutMillis: address.connectTimeoutMs,
    keepAlive: true,
    application_name: 'Kafkette Connect',
    types: AS_TEXT,
    ...more,
    // Older releases of the driver take only a socket, and newer ones still accept that.
    stream: more.stream?.() as Driver.ClientConfig['stream'],
  })
  // An idle connection's failure also rejects the next query.
  client.on('error', () => undefined)
  try {
    await client.connect()
    await client.query(`SET TimeZone = 'UTC'; ${OUTPUT_FORMATS}`)
    return client
  } catch (error) {
    await client.end()
    const failure = new ConnectError(
      `Cannot connect to PostgreSQL at ${describeAddress(address)}: ${messageOf(error)}`,
      { cause: error },
    )
    const isRejected = hasDriverCode(error, INVALID_AUTHORIZATION)
    const lacksTls = messageOf(error).includes('does not support SSL')
    if (sslMode !== 'prefer' || !(lacksTls || isRejected)) throw failure
    // As in the JDBC driver, a server that rejects both attempts is reported with the first error.
    return await connectPostgres({ ...address, sslMode: 'disable' }, more).catch(
      (second: unknown) => {
        throw isRejected && isError(second) && hasDriverCode(second.cause, INVALID_AUTHORIZATION)
          ? failure
          : second
      },
    )
  }
}

/** Whether reconnecting may help. Looks through `cause`. */
export function isPostgresUnavailable(error: unknown): boolean {
  if (!isError(error)) return false
  if (isSocketFailure(error) || LOST_MESSAGES.test(error.message)) return true
  const state = 'code' in error ? String(error.code) : ''
  return UNAVAILABLE_STATES.test(state) || isPostgresUnavailable(error.cause)
}

export function quotePostgresName(name: string): string {
  return `"${name.replaceAll('"', '""')}"`
}
