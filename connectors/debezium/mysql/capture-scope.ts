import {
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  rejectDifference,
  STRING_SCHEMA,
  type Properties,
  type SourceTaskContext,
} from '../../../connect/api/index.ts'
import {
  TableCompiler,
  type CapturedTable,
  type TableDefinition,
} from '../common/captured-table.ts'
import { SourceBlock } from '../common/envelope.ts'
import { FilterChecker } from '../common/filter-checker.ts'
import { checkGuardrail } from '../common/guardrail.ts'
import { nameFilter, type NameFilter } from '../common/name-filters.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import { qualifiedName, type Catalog, type Table, type TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { definitionOf } from './connect-types.ts'
import { ConnectionZone } from './connection-zone.ts'
import { ColumnConverters } from './converters.ts'
import type { MysqlValues } from './mysql-settings.ts'
import { checkDefinition, publishedColumn } from './published-columns.ts'
import { listTables, type MysqlServer } from './server.ts'

const BUILT_IN_DATABASES = /^(?:mysql|performance_schema|sys|information_schema)$/i

/** Decides which tables a task captures, and builds their schemas. It outlives reconnects. */
export class MysqlCaptureScope {
  readonly values: MysqlValues
  readonly context: SourceTaskContext
  readonly source: SourceBlock
  readonly compiler: TableCompiler
  readonly filters: FilterChecker
  /** The signal table is captured regardless of the include and exclude lists. */
  readonly signalTable: readonly [string, string] | null
  readonly #includesDatabase: NameFilter
  readonly #converters: ColumnConverters
  readonly #zone: ConnectionZone
  readonly #compiled = new WeakMap<Table, CapturedTable<Cell>>()
  readonly #sources = new WeakMap<CapturedTable<Cell>, Table>()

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
    this.compiler = new TableCompiler(values, properties, this.source.schema, context)
    this.#converters = new ColumnConverters(properties, context)
    this.#zone = new ConnectionZone(properties, context)

    const { 'database.include.list': include, 'database.exclude.list': exclude } = values
    this.#includesDatabase = nameFilter(include, exclude)
    this.filters = new FilterChecker(
      { noun: 'database', include, exclude },
      values,
      properties,
      context,
    )
    this.filters.checkSettings()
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

  async checkServer(server: MysqlServer): Promise<void> {
    if (server.isMariadb) {
      rejectDifference(
        this.context,
        `MySqlConnector also captures MariaDB here. In ${DEBEZIUM} it fails, and MariaDB needs MariaDbConnector, whose records have other names.`,
      )
    }
    await this.#zone.compareWith(server)
    await checkGuardrail(this.values, this.context, async () => {
      const connection = await server.connect()
      const tables = await listTables(connection)
      connection.close()
      return tables.filter((table) => this.tracks(table)).length
    })
  }

  /** If the tracked tables do not fit into an offset, only the captured ones are stored. */
  historyOf(catalog: Catalog): string {
    return catalog.encode([(table) => this.tracks(table), (table) => this.captures(table)])
  }

  compile(table: Table): CapturedTable<Cell> {
    let compiled = this.#compiled.get(table)
    if (compiled !== undefined) return compiled
    this.#compiled.set(table, (compiled = this.compileDefinition(this.describe(table))))
    this.#sources.set(compiled, table)
    return compiled
  }

  /** Maps the column types, and applies `converters`. */
  describe(table: Table): TableDefinition<Cell> {
    checkDefinition(table, this.context)

    const published = this.asPublished(table)
    return this.#zone.guard(this.#converters.apply(published, definitionOf(published, this.values)))
  }

  compileDefinition(definition: TableDefinition<Cell>): CapturedTable<Cell> {
    const compiled = this.compiler.compile(definition)
    this.filters.checkTable(compiled, this.compiler.keyColumnsOf(definition))
    return compiled
  }

  /** The inverse of `compile`. */
  sourceOf(compiled: CapturedTable<Cell>): Table {
    return this.#sources.get(compiled) as Table
  }

  /** In strict mode, gives the columns the attributes that Debezium derives from their DDL. */
  asPublished(table: Table): Table {
    const hasComments = this.values['include.schema.comments']
    const columns = table.columns.map((column) =>
      publishedColumn(column, `${qualifiedName(table)}.${column.name}`, hasComments, this.context),
    )
    return { ...table, columns }
  }

  #isIgnored(database: string): boolean {
    return this.values['table.ignore.builtin'] && BUILT_IN_DATABASES.test(database)
  }
}
