import type { Socket } from 'node:net'
import type * as Core from 'mysql2'
import type * as Driver from 'mysql2/promise'
import { ConnectError } from '../../connect/api/index.ts'
import { isError, messageOf } from '../../src/base/errors.ts'
import { loadDriver } from '../common/drivers.ts'
import { hasDriverCode, isSocketFailure } from '../common/driver-errors.ts'
import {
  describeAddress,
  tlsOptionsOf,
  verifiesHost,
  type DatabaseAddress,
} from './database-address.ts'

const UNAVAILABLE_CODES = [
  'PROTOCOL_CONNECTION_LOST',
  'ER_SERVER_SHUTDOWN',
  'ER_CON_COUNT_ERROR',
  'ER_TOO_MANY_USER_CONNECTIONS',
  'ER_SERVER_OFFLINE_MODE',
  'ER_SESSION_WAS_KILLED',
  'ER_CLIENT_INTERACTION_TIMEOUT',
]
/** MariaDB's ER_CONNECTION_KILLED. The driver has names only for MySQL's errors. */
const CONNECTION_KILLED = 1927
/** The driver gives these errors no code. */
const LOST_MESSAGES = /connection is in closed state|^This socket has been ended/

/**
 * Opens a connection to MySQL or MariaDB that returns BIGINT, DECIMAL, JSON and temporal values as
 * text, because the driver would round them. Rejects with a `ConnectError` whose `cause` is the
 * driver's error.
 */
export async function connectMysql(
  address: DatabaseAddress,
  more: Driver.ConnectionOptions = {},
): Promise<Driver.Connection> {
  const { default: mysql } = await loadDriver<{ default: typeof Core }>('MySQL', 'mysql2')
  const { host, port, user, password, database, sslMode } = address
  const tls = tlsOptionsOf(address) as Driver.SslOptions | null
  try {
    const connection = mysql.createConnection({
      host,
      port,
      user,
      password,
      database: database ?? undefined,
      ssl: tls === null ? undefined : { ...tls, verifyIdentity: verifiesHost(address) },
      connectTimeout: address.connectTimeoutMs,
      charset: 'utf8mb4',
      supportBigNumbers: true,
      bigNumberStrings: true,
      dateStrings: true,
      jsonStrings: true,
      ...more,
    })
    // For an IP address the driver gives TLS no host, and Node would verify the name "localhost".
    Object.assign(Reflect.get(connection, 'stream') as Socket, { _host: host })
    // An idle connection's failure also rejects the next query. A failed login may emit twice.
    connection.on('error', () => undefined)
    await new Promise<void>((resolve, reject) => {
      connection.connect((error) => (error ? reject(error) : resolve()))
    })
    return connection.promise()
  } catch (error) {
    if (sslMode === 'prefer' && hasDriverCode(error, 'HANDSHAKE_NO_SSL_SUPPORT')) {
      return await connectMysql({ ...address, sslMode: 'disable' }, more)
    }
    throw new ConnectError(
      `Cannot connect to MySQL at ${describeAddress(address)}: ${messageOf(error)}`,
      { cause: error },
    )
  }
}

/** Whether reconnecting may help. Looks through `cause`. */
export function isMysqlUnavailable(error: unknown): boolean {
  if (!isError(error)) return false
  if (isSocketFailure(error) || hasDriverCode(error, ...UNAVAILABLE_CODES)) return true
  if (Reflect.get(error, 'errno') === CONNECTION_KILLED) return true
  return LOST_MESSAGES.test(error.message) || isMysqlUnavailable(error.cause)
}

export function quoteMysqlName(name: string): string {
  return `\`${name.replaceAll('`', '``')}\``
}
