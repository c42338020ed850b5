import {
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
import { nameFilter, type NameFilter } from '../common/name-filters.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { readSettings, type SharedValues } from '../common/shared-settings.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import {
  differentModes,
  identityRules,
  POSTGRES_SETTINGS,
  type PostgresValues,
} from './postgres-settings.ts'

const SYSTEM_SCHEMAS = /^(?:pg_.*|information_schema)$/
/** PostGIS's table of coordinate systems, which Debezium never captures. */
const SYSTEM_TABLE = 'spatial_ref_sys'

/** The settings and filters of a task. Unlike a session, it outlives reconnects. */
export class CaptureScope {
  readonly values: PostgresValues
  readonly shared: SharedValues
  readonly context: SourceTaskContext
  readonly source: SourceBlock
  readonly tables: TableCompiler
  readonly filters: FilterChecker
  /** Stops `snapshot.mode=always` from repeating its snapshot after a reconnect. */
  hasTakenSnapshot = false
  /** The signal table is captured regardless of the include and exclude lists. */
  readonly signalTable: readonly [string, string] | null
  readonly #includesSchema: NameFilter
  readonly #warnings = new Set<string>()

  constructor(values: PostgresValues, properties: Properties, context: SourceTaskContext) {
    const number = optionalSchema('INT64')
    this.values = values
    this.shared = { ...values, 'include.schema.comments': false }
    this.context = context
    this.signalTable = signalTableOf(values)
    this.source = new SourceBlock('postgresql', values['topic.prefix'], {
      schema: STRING_SCHEMA,
      table: STRING_SCHEMA,
      txId: number,
      lsn: number,
      xmin: number,
      origin: optionalSchema('STRING'),
      origin_lsn: number,
    })
    this.tables = new TableCompiler(this.shared, properties, this.source.schema, context)

    const { 'schema.include.list': include, 'schema.exclude.list': exclude } = values
    const identities = identityRules(values['replica.identity.autoset.values']) ?? []
    this.#includesSchema = nameFilter(include, exclude)
    this.filters = new FilterChecker(
      { noun: 'schema', include, exclude },
      this.shared,
      properties,
      context,
    )
    this.filters.checkSettings({
      'replica.identity.autoset.values': identities.map(({ tablePattern }) => tablePattern),
    })
  }

  /** Unlike a preview, a task depends on the modes that only Debezium has. */
  static forTask(properties: Properties, context: SourceTaskContext): CaptureScope {
    const values = readSettings(POSTGRES_SETTINGS, properties)
    for (const message of differentModes(values)) rejectDifference(context, message)
    return new CaptureScope(values, properties, context)
  }

  includes({ namespace, name }: Pick<TableDefinition<string>, 'namespace' | 'name'>): boolean {
    if (this.signalTable?.[0] === namespace && this.signalTable[1] === name) return true
    if (SYSTEM_SCHEMAS.test(namespace) || name === SYSTEM_TABLE) return false
    return this.#includesSchema(namespace) && this.tables.includes(namespace, name)
  }

  compile(table: TableDefinition<string>): CapturedTable<string> {
    for (const { name, typeName } of table.columns.filter(({ type }) => type === null)) {
      this.warnOnce(
        `Column ${table.namespace}.${table.name}.${name} is omitted, because its type ${typeName} has no mapping`,
      )
    }
    const names = new Set(table.columns.map(({ name }) => name.toLowerCase()))
    if (names.size < table.columns.length) {
      rejectDifference(
        this.context,
        `Table ${table.namespace}.${table.name} has columns whose names differ only in case. They are captured here, but ${DEBEZIUM} fails.`,
      )
    }

    const captured = this.tables.compile(table)
    this.filters.checkTable(captured, this.tables.keyColumnsOf(table))
    return captured
  }

  warnOnce(message: string): void {
    if (this.#warnings.has(message)) return
    this.#warnings.add(message)
    this.context.warn(message)
  }
}
