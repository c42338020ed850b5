// The parts that the previews of Confluent's and Debezium's JDBC sinks share.
import type {
  PreviewContext,
  PreviewWrite,
  SinkPreview,
  SinkRecord,
} from '../../../connect/api/index.ts'
import type { OfflineDatabase, OfflineSession } from './offline-database.ts'

/** Runs a sink's record code for one dialect. */
export interface OfflineSink {
  readonly database: OfflineDatabase
  readonly createsTables: boolean
  /** A batch has only the last change of each key. */
  readonly reducesBatches?: boolean
  readonly needsSample?: boolean
  readonly deleteSetting?: string
  readonly appliesDeleteEvents?: boolean
  /** Returns null if the record is skipped. */
  write(record: SinkRecord): Promise<OfflineSession | null>
}

/** Each record gets a table of its own shape, because the samples need not share a schema. */
export class SqlPreview implements SinkPreview {
  readonly needsSample: boolean
  readonly deleteSetting?: string
  readonly appliesDeleteEvents?: boolean
  readonly #sinks: readonly OfflineSink[]
  readonly #context: PreviewContext
  readonly #needs = new Set(['the login and its privileges'])
  readonly #shownDefinitions = new Set<string>()
  /** The inserted columns for each table and key. */
  readonly #inserted = new Map<string, string>()

  /** A record fails only if it fails in all `sinks`, which are the dialects that the URL allows. */
  constructor(sinks: readonly OfflineSink[], context: PreviewContext) {
    this.#sinks = sinks
    this.#context = context

    const [first] = sinks
    this.needsSample = first?.needsSample === true
    this.deleteSetting = first?.deleteSetting
    this.appliesDeleteEvents = first?.appliesDeleteEvents
    if (first?.database.connection.isGuessed === true) {
      this.#needs.add("the SQL and the column types of the database's dialect")
    }
    this.#needs.add(
      first?.createsTables === true
        ? 'the columns and constraints of any table that already exists'
        : 'the tables, with their columns and constraints',
    )
  }

  get needsServer(): readonly string[] {
    return [...this.#needs]
  }

  async write(record: SinkRecord): Promise<readonly PreviewWrite[]> {
    const errors: unknown[] = []
    for (const sink of this.#sinks) {
      try {
        const session = await sink.write(record)
        if (session === null) return []

        this.#checkKeys(session, sink)
        return this.#withoutRepeatedDefinition(session)
      } catch (error) {
        errors.push(error)
      }
    }
    throw errors[0]
  }

  #withoutRepeatedDefinition({ table, writes }: OfflineSession): readonly PreviewWrite[] {
    const [definition, ...rest] = writes
    if (!table.isNew || definition === undefined || rest.length === 0) return writes
    if (this.#shownDefinitions.has(definition.text)) return rest

    this.#shownDefinitions.add(definition.text)
    return writes
  }

  #checkKeys(
    { written }: OfflineSession,
    { database, createsTables, reducesBatches = false }: OfflineSink,
  ): void {
    if (written === null || written.statement.keys.length === 0) return
    const { kind, table, values } = written.statement
    const { target } = database

    if (kind === 'upsert' && !createsTables)
      this.#needs.add('a unique constraint on the key columns')
    if (
      kind === 'upsert' &&
      !reducesBatches &&
      values.length > 0 &&
      target.kind === 'postgres' &&
      target.rewritesInserts
    ) {
      const message =
        'With reWriteBatchedInserts=true, PostgreSQL rejects a batch of upserts that repeats a key.'
      this.#context.report('doubtful', 'connection.url', message)
    }

    const row = `${table} ${written.key}`
    const columns = values.map(({ name }) => name).join()
    if (kind === 'insert' && this.#inserted.get(row) === columns) {
      const message = `insert.mode=insert inserts the same key into ${table} twice, which violates a primary key. To apply updates, set insert.mode=upsert.`
      this.#context.report('doubtful', 'insert.mode', message)
    }
    if (kind === 'insert') this.#inserted.set(row, columns)
    else this.#inserted.delete(row)
  }
}
