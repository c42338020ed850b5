import {
  ConnectError,
  warnOnce,
  type PreviewContext,
  type Properties,
  type SinkPreview,
  type SinkRecord,
} from '../../../connect/api/index.ts'
import {
  offlineConnections,
  type OfflineConnection,
} from '../../jdbc/preview/offline-connection.ts'
import { OfflineDatabase, OfflineSession } from '../../jdbc/preview/offline-database.ts'
import { SqlPreview, type OfflineSink } from '../../jdbc/preview/sql-preview.ts'
import { ChangeReader, type SinkChange, type KeyedChange } from './change-reader.ts'
import { connectionValuesOf, debeziumJdbcSettings } from './sink-settings.ts'
import { describeWriteFailure, TargetTables } from './target-tables.ts'

const SCHEMES = ['postgresql', 'mysql', 'mariadb'] as const

export function createDebeziumJdbcPreview(
  properties: Properties,
  context: PreviewContext,
): SinkPreview {
  const connections = offlineConnections(properties, SCHEMES)
  return new SqlPreview(
    connections.map((each) => new OfflineDebeziumSink(each, context)),
    context,
  )
}

class OfflineDebeziumSink implements OfflineSink {
  readonly database: OfflineDatabase
  readonly createsTables: boolean
  readonly reducesBatches: boolean
  readonly needsSample: boolean
  readonly deleteSetting?: string
  readonly appliesDeleteEvents = true
  readonly #reader: ChangeReader
  readonly #tables: TargetTables

  constructor(connection: OfflineConnection, context: PreviewContext) {
    const properties = { ...connection.properties, 'connection.username': 'offline' }
    const values = debeziumJdbcSettings.read(properties, context)
    this.database = new OfflineDatabase(connectionValuesOf(values), connection)
    this.createsTables = values['schema.evolution'].toLowerCase() === 'basic'
    this.reducesBatches = values['use.reduction.buffer']
    this.needsSample =
      values['primary.key.mode'].toLowerCase() === 'record_header' ||
      values['collection.name.format'].includes('${source.')
    if (values['delete.enabled']) this.deleteSetting = 'delete.enabled'
    this.#reader = new ChangeReader(values, (message) => warnOnce(context, message))
    this.#tables = new TargetTables(values, this.database, { ...context, nowMs: () => 0 })
  }

  async write(record: SinkRecord): Promise<OfflineSession | null> {
    const change = this.#reader.read(record)
    if (change === null) return null
    const keyed = change.kind === 'truncate' ? null : this.#reader.withKey(change)

    try {
      return await (keyed === null ? this.#truncate(change) : this.#apply(keyed))
    } catch (error) {
      throw new ConnectError(describeWriteFailure(change.table, error), { cause: error })
    }
  }

  async #truncate({ table }: SinkChange): Promise<OfflineSession> {
    const session = new OfflineSession(this.database, { isNew: false, columns: [] })
    await this.#tables.truncate(session, table)
    return session
  }

  async #apply(change: KeyedChange): Promise<OfflineSession> {
    const { keys, values } = change.layout
    const columns = [...keys, ...values].map((field) => {
      const isKey = keys.includes(field)
      const name = this.database.dialect.storedName(this.#tables.columnNameOf(field), true)
      return { name, isKey, definition: () => this.#tables.typeOf(field, isKey).sql() }
    })
    const isNew = this.createsTables && change.kind === 'write'
    const session = new OfflineSession(this.database, { isNew, columns })

    const table = await this.#tables.prepare(session, change)
    const { statement, rows } = this.#tables.batchOf(table, change, [change])
    await session.write(statement, rows)
    return session
  }
}
