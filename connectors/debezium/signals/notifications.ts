import {
  INT64_SCHEMA,
  Schema,
  STRING_SCHEMA,
  structOf,
  structSchema,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import type { ChangeEmitter } from '../common/change-emitter.ts'
import { signalTableOf, type SignalValues } from './signal-settings.ts'

export type Details = Readonly<Record<string, string | number>>

const NAME = 'io.debezium.connector.common.Notification'
const KEY = structSchema({ id: STRING_SCHEMA }, { name: `${NAME}Key`, version: 1 })
const VALUE = structSchema(
  {
    id: STRING_SCHEMA,
    type: STRING_SCHEMA,
    aggregate_type: STRING_SCHEMA,
    additional_data: new Schema('MAP', {
      keySchema: STRING_SCHEMA,
      valueSchema: STRING_SCHEMA,
      optional: true,
    }),
    timestamp: INT64_SCHEMA,
  },
  { name: NAME, version: 1 },
)

/** Reports the progress of snapshots to the channels in `notification.enabled.channels`. */
export class Notifications {
  readonly #values: SignalValues
  readonly #emitter: ChangeEmitter
  readonly #context: SourceTaskContext

  constructor(values: SignalValues, emitter: ChangeEmitter, context: SourceTaskContext) {
    this.#values = values
    this.#emitter = emitter
    this.#context = context
  }

  incremental(type: string, id: string | null, details: Details = {}): void {
    this.#send('Incremental Snapshot', type, id ?? this.#emitter.createId(), details)
  }

  /** Debezium also reports a blocking snapshot as an initial one. */
  initial(type: string, details: Details = {}): void {
    this.#send('Initial Snapshot', type, this.#emitter.createId(), details)
  }

  /** Reports the start and the end of an initial or blocking snapshot. */
  async aroundSnapshot(take: () => Promise<void>): Promise<void> {
    this.initial('STARTED')
    try {
      await take()
    } catch (error) {
      this.initial('ABORTED')
      throw error
    }
    this.initial('COMPLETED')
  }

  /**
   * Reads the tables of an initial or blocking snapshot in order. `read` returns the number of rows,
   * or is null for a snapshot without rows. The signal table is listed, but never read.
   */
  async readTables<Table>(
    tables: readonly Table[],
    idOf: (table: Table) => string,
    read: ((table: Table) => Promise<number>) | null,
  ): Promise<void> {
    const signalTableId = signalTableOf(this.#values)?.join('.')
    const all = tables.map(idOf)
    const readable = all.filter((id) => id !== signalTableId)
    this.initial('DATA_COLLECTIONS_RESOLVED', { data_collections: all.toSorted().join() })
    if (read === null) return
    const [allList, readableList] = [all.join(), readable.join()]
    for (const table of tables) {
      const id = idOf(table)
      if (id === signalTableId) continue
      const details = { current_collection_in_progress: id, data_collections: readableList }
      this.initial('IN_PROGRESS', details)
      const rows = await read(table).catch((error: unknown) => {
        this.initial('TABLE_SCAN_COMPLETED', { scanned_collection: id, status: 'SQL_EXCEPTION' })
        throw error
      })
      this.initial('TABLE_SCAN_COMPLETED', {
        scanned_collection: id,
        total_rows_scanned: rows,
        status: 'SUCCEEDED',
        data_collections: allList,
      })
    }
  }

  #send(aggregate: string, type: string, id: string, details: Details): void {
    const { 'notification.enabled.channels': channels, 'topic.prefix': name } = this.#values
    if (channels.length === 0) return
    const entries = Object.entries<string | number>({ connector_name: name, ...details })
    const data = new Map(entries.map(([key, value]) => [key, String(value)]))
    const timestampMs = Math.floor(this.#context.nowMs())
    if (channels.includes('log')) {
      const list = entries.map((entry) => entry.join('=')).join(', ')
      this.#context.inform?.(
        `[Notification Service] {id='${id}', aggregateType='${aggregate}', type='${type}', additionalData={${list}}, timestamp=${timestampMs}}`,
      )
    }
    if (!channels.includes('sink')) return
    this.#emitter.sendInPlace({
      topic: this.#values['notification.sink.topic.name'],
      key: structOf(KEY, [id]),
      value: structOf(VALUE, [id, type, aggregate, data, timestampMs]),
    })
  }
}
