import { connect, type Socket } from 'node:net'
import type { Connection as CallbackConnection } from 'mysql2'
import type { Connection as DriverConnection } from 'mysql2/promise'
import { RetriableConnectError } from '../../../connect/api/index.ts'
import { isError } from '../../../src/base/errors.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import type { DatabaseAddress, SslMode } from '../../databases/database-address.ts'
import { keyStoreOptions, trustStoreOptions } from '../../databases/key-store-options.ts'
import { connectMysql, isMysqlUnavailable } from '../../databases/mysql.ts'
import type { RecordQueue } from '../common/record-queue.ts'
import type { MysqlValues } from './mysql-settings.ts'

export type RawRow = readonly (Buffer | null)[]

export interface RowConsumer {
  onColumns(names: readonly string[]): void
  onRow(row: RawRow): void
}

const SSL_MODES: Readonly<Record<string, SslMode>> = {
  disabled: 'disable',
  preferred: 'prefer',
  required: 'require',
  verify_ca: 'verify-ca',
  verify_identity: 'verify-full',
}
/** Concurrent statements cause these errors during a snapshot. */
const CONFLICT_CODES = [
  'ER_LOCK_WAIT_TIMEOUT',
  'ER_LOCK_DEADLOCK',
  'ER_TABLE_DEF_CHANGED',
  'ER_QUERY_INTERRUPTED',
]
const DAY_SECONDS = 86_400
const RAW = { rowsAsArray: true, typeCast: false } as const

/** A connection whose results are unparsed. */
export class MysqlRawConnection {
  readonly #driver: DriverConnection
  readonly #core: CallbackConnection & { readonly stream: Socket }

  constructor(driver: DriverConnection) {
    this.#driver = driver
    this.#core = Reflect.get(driver, 'connection') as CallbackConnection & { stream: Socket }
  }

  /** The TLS socket, if there is one. */
  get socket(): Socket {
    return this.#core.stream
  }

  /** Returns the rows as text, with an empty string for NULL. */
  async query(sql: string): Promise<string[][]> {
    return (await this.queryRaw(sql)).map((row) => row.map((cell) => cell?.toString() ?? ''))
  }

  async queryRaw(sql: string): Promise<readonly RawRow[]> {
    const [result] = await this.#driver.query({ sql, ...RAW })
    return Array.isArray(result) ? (result as unknown as RawRow[]) : []
  }

  /** Passes the rows on as they arrive, and stops reading while the queue is full. */
  async stream(sql: string, queue: RecordQueue, consumer: RowConsumer): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const core = this.#core
    const onClose = (): void => reject(new RetriableConnectError('MySQL closed the connection'))
    // After a failure, the driver still delivers the rows that it buffered during a pause.
    let isSettled = false
    const guarded =
      <Argument>(listener: (argument: Argument) => void) =>
      (argument: Argument): void => {
        if (isSettled) return
        try {
          listener(argument)
        } catch (error) {
          core.pause()
          reject(error)
        }
      }
    const onColumns = (fields: readonly { name: string }[] = []): void =>
      consumer.onColumns(fields.map(({ name }) => name))
    const onRow = (row: unknown): void => {
      consumer.onRow(row as RawRow)
      if (!queue.isFull) return
      core.pause()
      void queue.whenSpace().then(() => core.resume())
    }
    this.socket.once('close', onClose)
    core.once('error', reject)
    const query = core.query({ sql, ...RAW })
    query.on('fields', guarded(onColumns) as () => void).on('result', guarded(onRow))
    query.on('error', reject).on('end', resolve)
    await promise.finally(() => {
      isSettled = true
      this.socket.off('close', onClose)
      core.off('error', reject)
    })
  }

  /** Sends COM_QUIT, so that the server does not log an aborted connection. */
  close(): void {
    this.#driver.end().catch(() => undefined)
  }
}

/** Opens a session's connections, and owns their sockets so that all can be destroyed at once. */
export class MysqlConnections {
  readonly #values: MysqlValues
  readonly #address: DatabaseAddress
  readonly #sockets = new Set<Socket>()
  #isDestroyed = false

  constructor(values: MysqlValues, address: DatabaseAddress) {
    this.#values = values
    this.#address = address
  }

  async open(): Promise<MysqlRawConnection> {
    const stream = (): Socket => this.#openSocket()
    const allowPublicKeyRetrieval = this.#values['database.allowPublicKeyRetrieval']
    const connection = new MysqlRawConnection(
      await connectMysql(this.#address, { stream, allowPublicKeyRetrieval }),
    )
    const statements = this.#values['database.initial.statements'].match(/(?:[^;]|;;)+/g) ?? []
    for (const sql of statements.filter((each) => each.trim() !== '')) {
      await connection.query(sql.replaceAll(';;', ';'))
    }
    const writeTimeout = this.#values['binlog.net.write.timeout'] || DAY_SECONDS
    const lockTimeout = Math.max(1, Math.ceil(this.#values['snapshot.lock.timeout.ms'] / 1000))
    await connection.query(
      `SET net_write_timeout = ${writeTimeout}, wait_timeout = ${DAY_SECONDS}, lock_wait_timeout = ${lockTimeout}`,
    )
    return connection
  }

  /** Like `open`, with the session settings that the parsers of results and definitions expect. */
  async openForReading(): Promise<MysqlRawConnection> {
    const connection = await this.open()
    await connection.query(
      "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = '', sql_quote_show_create = 1",
    )
    return connection
  }

  destroy(): void {
    this.#isDestroyed = true
    for (const socket of this.#sockets) socket.destroy(new RetriableConnectError('Disconnected'))
  }

  #openSocket(): Socket {
    if (this.#isDestroyed) throw new RetriableConnectError('Disconnected')
    const { host, port } = this.#address
    const keepAliveInitialDelay = this.#values['connect.keep.alive.interval.ms']
    const socket = connect({ host, port, noDelay: true, keepAlive: true, keepAliveInitialDelay })
    this.#sockets.add(socket)
    return socket.on('error', () => undefined).once('close', () => this.#sockets.delete(socket))
  }
}

/** Whether reconnecting may help. */
export function isRetriable(error: unknown): boolean {
  if (error instanceof RetriableConnectError || isMysqlUnavailable(error)) return true
  if (hasDriverCode(error, ...CONFLICT_CODES)) return true
  return isError(error) && isRetriable(error.cause)
}

/** Throws `ConfigError` if a key store or trust store cannot be read. */
export function addressOf(values: MysqlValues): DatabaseAddress {
  const [keys, trusted] = ['database.ssl.keystore', 'database.ssl.truststore'] as const
  return {
    host: values['database.hostname'],
    port: values['database.port'],
    user: values['database.user'],
    password: values['database.password'],
    database: null,
    sslMode: SSL_MODES[values['database.ssl.mode']] ?? 'verify-full',
    tls: {
      ...keyStoreOptions(keys, values[keys], values[`${keys}.password`]),
      ...trustStoreOptions(trusted, values[trusted], values[`${trusted}.password`]),
    },
    connectTimeoutMs: values['connect.timeout.ms'],
  }
}
