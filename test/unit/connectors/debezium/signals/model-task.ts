// Runs the signals of one task against a database in memory, whose log the test delivers by hand.
import {
  INT32_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
  structSchema,
} from '../../../../../connect/api/data/schema.ts'
import { structOf, type Struct } from '../../../../../connect/api/data/struct.ts'
import type {
  Properties,
  SourceMap,
  SourceRecord,
  SourceTaskContext,
} from '../../../../../connect/api/plugin-types.ts'
import { ChangeEmitter } from '../../../../../connectors/debezium/common/change-emitter.ts'
import { mysqlSettings } from '../../../../../connectors/debezium/mysql/mysql-settings.ts'
import type { ChunkKey } from '../../../../../connectors/debezium/signals/chunk-keys.ts'
import { Signals } from '../../../../../connectors/debezium/signals/signals.ts'
import type {
  Quirks,
  SnapshotSource,
} from '../../../../../connectors/debezium/signals/snapshot-source.ts'

type Entry =
  | { readonly id: number; readonly version: number | null }
  | { readonly op: 'c' | 'd'; readonly fields: readonly unknown[] }

export const BASE_SETTINGS = {
  'database.hostname': '127.0.0.1',
  'database.user': 'app',
  'database.server.id': '1',
  'topic.prefix': 'shop',
  'signal.data.collection': 'db.signals',
}
const KEY = structSchema({ id: INT32_SCHEMA })
const VALUE = structSchema({ op: STRING_SCHEMA, version: optionalSchema('INT32') })

/** The table `db.t` maps IDs to versions. Queries of `db.broken` fail. */
export class ModelDatabase {
  readonly rows = new Map<number, number>()
  readonly log: Entry[] = []
  /** Runs before and after each read, as a concurrent writer would. */
  onRead: () => void = () => undefined

  constructor(count: number) {
    for (let id = 0; id < count; id += 1) this.rows.set(id, 0)
  }

  write(id: number, isDelete = false): void {
    const version = this.log.length + 1
    if (isDelete) this.rows.delete(id)
    else this.rows.set(id, version)
    this.log.push({ id, version: isDelete ? null : version })
  }

  signal(id: string, type: string, data: unknown): void {
    this.log.push({
      op: 'c',
      fields: [id, type, typeof data === 'string' ? data : JSON.stringify(data)],
    })
  }
}

export class ModelTask {
  readonly warnings: string[] = []
  readonly infos: string[] = []
  readonly records: SourceRecord[] = []
  readonly signals: Signals
  readonly source: SnapshotSource
  readonly #database: ModelDatabase
  readonly #emitter: ChangeEmitter
  #position: number

  constructor(
    database: ModelDatabase,
    options: { settings?: Properties; offset?: SourceMap; strict?: boolean; quirks?: Quirks } = {},
  ) {
    const { settings = {}, offset = { position: 0 }, strict, quirks = {} } = options
    const properties = { ...BASE_SETTINGS, 'incremental.snapshot.chunk.size': '3', ...settings }
    const values = mysqlSettings.read(properties)
    const context = {
      strict,
      signal: new AbortController().signal,
      offset: () => offset,
      nowMs: () => 0,
      sleep: (ms: number) => (ms < 5000 ? Promise.resolve() : new Promise<void>(() => undefined)),
      warn: (message: string) => void this.warnings.push(message),
      inform: (message: string) => void this.infos.push(message),
    } as Partial<SourceTaskContext> as SourceTaskContext
    this.#database = database
    this.#position = Number(offset['position'])
    this.#emitter = new ChangeEmitter('mysql', values, context)
    this.signals = new Signals(values, properties, this.#emitter, context)
    this.source = this.#createSource(quirks)
  }

  /** The records of `db.t`, where a null version is a delete. */
  get rows() {
    return this.records
      .filter(({ topic }) => topic === 'db.t')
      .map(({ key, value }) => ({
        id: (key as Struct).get('id') as number,
        version: (value as Struct).get('version') as number | null,
        isRead: (value as Struct).get('op') === 'r',
      }))
  }

  async start(): Promise<this> {
    await this.signals.attach(this.source)
    return this
  }

  /** Processes the next entries of the log. By default, it continues until the log is idle. */
  async deliver(count = Infinity): Promise<void> {
    const { log } = this.#database
    await this.signals.run()
    for (let left = count; left > 0 && this.#position < log.length; left -= 1) {
      const entry = log[this.#position++]!
      const offset = { position: this.#position }
      if ('id' in entry) this.#send('u', entry.id, entry.version, offset)
      else {
        const emit = () =>
          this.#emitter.send({ topic: 'db.signals', key: null, value: null }, offset)
        await this.signals.receive(entry.op, () => entry.fields, emit)
      }
      await this.signals.run()
    }
    const { queue } = this.#emitter
    while (!queue.isEmpty) this.records.push(...queue.take()!)
  }

  #send(op: string, id: number, version: number | null, offset: SourceMap): void {
    const message = {
      topic: 'db.t',
      key: structOf(KEY, [id]),
      value: structOf(VALUE, [op, version]),
    }
    this.#emitter.onChange?.('db.t', [message])
    this.#emitter.send(message, offset)
  }

  #createSource(quirks: Quirks): SnapshotSource {
    const database = this.#database
    const keyOf = (id: number): ChunkKey => [{ kind: 'Integer', text: String(id) }]
    const idOf = (key: ChunkKey | null) => Number(key?.[0]?.text ?? -1)
    const reader = {
      hasRecordKey: true,
      accepts: (key: ChunkKey) => key[0]?.kind === 'Integer',
      readMaximum: async () =>
        database.rows.size === 0 ? null : keyOf(Math.max(...database.rows.keys())),
      readChunk: async (after: ChunkKey | null, maximum: ChunkKey, limit: number) => {
        database.onRead()
        const rows = [...database.rows]
          .filter(([id]) => id > idOf(after) && id <= idOf(maximum))
          .toSorted(([a], [b]) => a - b)
          .slice(0, limit)
          .map(([id, version]) => ({
            position: keyOf(id),
            identity: structOf(KEY, [id]),
            emit: () => this.#send('r', id, version, this.#emitter.offset!),
          }))
        database.onRead()
        return { rows }
      },
    }
    return {
      quirks,
      listTables: async () => ['db.broken', 'db.signals', 'db.t'],
      openTable: async ({ id }) => {
        if (id === 'db.broken') throw new Error('Syntax error')
        return id === 'db.t' ? reader : 'UNKNOWN_SCHEMA'
      },
      insertWatermark: async (id, type, data) => database.signal(id, type, data),
      deleteWatermark: async (id) => void database.log.push({ op: 'd', fields: [id, '', null] }),
      markEndOfLog: async () => {
        const { length } = database.log
        return () => this.#position >= length
      },
      takeBlockingSnapshot: () => Promise.reject(new Error('Access denied')),
      endsSession: () => false,
    }
  }
}
