import type { MongoClientOptions } from 'mongodb'
import { ConnectError } from '../../../connect/api/index.ts'
import { isError } from '../../../src/base/errors.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { keyStoreOptions, trustStoreOptions } from '../../databases/key-store-options.ts'
import { parseMongoUri } from '../../databases/mongodb-uri.ts'
import { createMongoClient, type MongoConnection } from '../../databases/mongodb.ts'
import { DEBEZIUM, URI, type MongoValues } from './mongodb-settings.ts'

export const DRIVER_USER = 'The Debezium MongoDB connector'
/** The oplog no longer reaches back to the resume token. */
export const HISTORY_LOST = '286'

const NETWORK_ERROR = /Network|ServerSelection|PoolCleared|ServerClosed/
/** The errors of a shutdown, an election or a lost cursor, from the change streams specification. */
const RESUMABLE_CODES =
  '6 7 43 63 89 91 133 134 150 189 234 237 262 9001 10107 11600 11602 13388 13435 13436'

export function isRetriable(error: unknown): boolean {
  if (hasDriverCode(error, HISTORY_LOST, ...RESUMABLE_CODES.split(' '))) return true
  return isError(error) && NETWORK_ERROR.test(error.name)
}

/** The client connects on first use. */
export function createClient(values: MongoValues): Promise<MongoConnection> {
  return createMongoClient(DRIVER_USER, values[URI], clientOptions(values))
}

/** Debezium makes this check during validation, which works offline here. */
export async function checkTopology({ client }: MongoConnection): Promise<void> {
  const { setName } = (await client.db('admin').command({ hello: 1 })) as { setName?: string }
  if (setName === undefined || client.options.replicaSet !== undefined) return
  throw new ConnectError(
    `${DEBEZIUM} requires the name of a replica set. Add the option replicaSet=${setName} to ${URI}.`,
  )
}

/** In Debezium the connection string overrides the settings, whereas the driver prefers these. */
function clientOptions(values: MongoValues): MongoClientOptions {
  const [address = '', query] = parseMongoUri(values[URI]).driverUri.split('?')
  const given = new URLSearchParams(query)
  const options = Object.entries({
    connectTimeoutMS: values['mongodb.connect.timeout.ms'],
    serverSelectionTimeoutMS: values['mongodb.server.selection.timeout.ms'],
    socketTimeoutMS: values['mongodb.socket.timeout.ms'],
    heartbeatFrequencyMS: values['mongodb.heartbeat.frequency.ms'],
    tls: values['mongodb.ssl.enabled'],
    tlsAllowInvalidHostnames: values['mongodb.ssl.invalid.hostname.allowed'],
  }).filter(([name, value]) => value !== false && !given.has(name.toLowerCase()))
  const username = values['mongodb.user']
  const login = {
    auth: { username: username ?? '', password: values['mongodb.password'] ?? '' },
    authSource: values['mongodb.authsource'],
  }
  const store = (name: `mongodb.ssl.${'keystore' | 'truststore'}`) =>
    [name, values[name] ?? '', values[`${name}.password`] ?? ''] as const
  return {
    ...Object.fromEntries(options),
    ...(username === null || address.includes('@') ? {} : login),
    ...keyStoreOptions(...store('mongodb.ssl.keystore')),
    ...trustStoreOptions(...store('mongodb.ssl.truststore')),
  }
}
