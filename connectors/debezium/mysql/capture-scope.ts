import {
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
} from '../../../connect/api/data/schema.ts'
import type { Properties, SourceTaskContext } from '../../../connect/api/plugin-types.ts'
import { TableCompiler, type CapturedTable } from '../common/captured-table.ts'
import { SourceBlock } from '../common/envelope.ts'
import { nameFilter, type NameFilter } from '../common/name-filters.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import type { Catalog, Table, TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { definitionOf } from './connect-types.ts'
import type { MysqlValues } from './mysql-settings.ts'

const BUILT_IN_DATABASES = /^(?:mysql|performance_schema|sys|information_schema)$/i

/** Decides which tables a task captures, and builds their schemas. It outlives reconnects. */
export class CaptureScope {
  readonly values: MysqlValues
  readonly context: SourceTaskContext
  readonly source: SourceBlock
  readonly compiler: TableCompiler
  /** It is captured regardless of the include and exclude lists. */
  readonly signalTable: readonly [string, string] | null
  readonly #includesDatabase: NameFilter
  readonly #compiled = new WeakMap<Table, CapturedTable<Cell>>()

  constructor(values: MysqlValues, properties: Properties, context: SourceTaskContext) {
    this.values = values
    this.context = context
    this.signalTable = signalTableOf(values)
    this.source = new SourceBlock('mysql', values['topic.prefix'], {
      table: optionalSchema('STRING'),
      server_id: INT64_SCHEMA,
      gtid: optionalSchema('STRING'),
      file: STRING_SCHEMA,
      pos: INT64_SCHEMA,
      row: INT32_SCHEMA,
      thread: optionalSchema('INT64'),
      query: optionalSchema('STRING'),
    })
    const warn = (message: string): void => context.warn(message)
    this.compiler = new TableCompiler(values, properties, this.source.schema, warn)
    this.#includesDatabase = nameFilter(
      values['database.include.list'],
      values['database.exclude.list'],
    )
  }

  captures({ database, name }: TableName): boolean {
    if (this.signalTable?.[0] === database && this.signalTable[1] === name) return true
    if (this.#isIgnored(database) || !this.#includesDatabase(database)) return false
    return this.compiler.includes(database, name)
  }

  /** Whether to keep and publish a definition. A table may be renamed to a captured name later. */
  tracks(table: TableName): boolean {
    const isCapturedOnly = this.values['schema.history.internal.store.only.captured.tables.ddl']
    return isCapturedOnly ? this.captures(table) : this.tracksDatabase(table.database)
  }

  tracksDatabase(database: string): boolean {
    const isCapturedOnly =
      this.values['schema.history.internal.store.only.captured.databases.ddl'] ||
      this.values['schema.history.internal.store.only.captured.tables.ddl']
    if (database === '' || database === this.signalTable?.[0]) return true
    return !this.#isIgnored(database) && (!isCapturedOnly || this.#includesDatabase(database))
  }

  /** If the tracked tables do not fit into an offset, only the captured ones are stored. */
  historyOf(catalog: Catalog): string {
    return catalog.encode([(table) => this.tracks(table), (table) => this.captures(table)])
  }

  compile(table: Table): CapturedTable<Cell> {
    const compiled =
      this.#compiled.get(table) ?? this.compiler.compile(definitionOf(table, this.values))
    this.#compiled.set(table, compiled)
    return compiled
  }

  #isIgnored(database: string): boolean {
    return this.values['table.ignore.builtin'] && BUILT_IN_DATABASES.test(database)
  }
}
