// Finds, creates and alters the tables, and builds the statements that write to them.
import {
  DataError,
  warnOnce,
  type Field,
  type PluginContext,
  type TaskContext,
} from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { findTimeZone, UTC } from '../../common/time-zone.ts'
import { selectAll, type Database } from '../../jdbc/database.ts'
import type {
  Parameter,
  Session,
  TableId,
  WriteBatch,
  WriteStatement,
  WrittenColumn,
} from '../../jdbc/dialect.ts'
import { mysqlLiteral } from '../../jdbc/dialects/mysql-statements.ts'
import { splitTableName } from '../../jdbc/table-names.ts'
import { valuesOf, type KeyedChange } from './change-reader.ts'
import { sourceColumn, type SinkColumnType, type TypeMapping } from './column-type.ts'
import { MysqlTypes } from './mysql-types.ts'
import { PostgresTypes } from './postgres-types.ts'
import { flavorOf, type SinkValues } from './sink-settings.ts'
import { TemporalValues } from './temporal-values.ts'

/** Hibernate quotes every other name, even with `quote.identifiers=false`. */
const PLAIN_NAME = /^[\p{L}_][\p{L}\p{Nd}_]*$/u
/** Outside strict mode, a table is searched for this often, only to warn if it is ambiguous. */
const SEARCH_INTERVAL_MS = 10_000

type TableContext = PluginContext & Pick<TaskContext, 'nowMs'>

export interface TargetTable {
  readonly sqlName: string
  /** The type name of each column. */
  readonly columns: ReadonlyMap<string, string>
}

export class TargetTables {
  readonly #values: SinkValues
  readonly #database: Database
  readonly #context: TableContext
  readonly #types: TypeMapping
  readonly #isPostgres: boolean
  /** Where each table was last found, and when it was last searched for. */
  readonly #locations = new Map<string, { readonly id: TableId; readonly searchedMs: number }>()

  constructor(values: SinkValues, database: Database, context: TableContext) {
    this.#values = values
    this.#database = database
    this.#context = context
    const { target } = database
    this.#isPostgres = target.kind === 'postgres'
    const zone = findTimeZone(values['use.time.zone']) ?? UTC
    const temporal = new TemporalValues(database, zone, context)
    const postgis = this.#identifier(values['dialect.postgres.postgis.schema'], false)
    this.#types =
      target.kind === 'postgres'
        ? new PostgresTypes(temporal, postgis, target.hasUntypedStrings)
        : new MysqlTypes(temporal, flavorOf(values) === 'mariadb')
  }

  /** Returns the change's table, after creating it or adding columns if that is needed. */
  async prepare(session: Session, change: KeyedChange): Promise<TargetTable> {
    const table = (await this.#find(session, change.table)) ?? (await this.#create(session, change))
    const missing = this.#missingFields(table, change)
    if (missing.length === 0) return table
    const required = missing.find(
      ({ schema }) => !schema.isOptional && schema.defaultValue === null,
    )
    if (!this.#evolves) throw this.#missingColumn(missing, 'schema.evolution is none')
    if (required !== undefined) {
      throw this.#missingColumn([required], 'its field is neither optional nor has a default')
    }
    // Unlike CREATE TABLE, this keeps the case of an unquoted name.
    const definitions = missing.map((field) => {
      const isKey = change.layout.keys.includes(field)
      return this.#definitionOf(sourceNameOf(field), field, isKey, field.schema.isOptional)
    })
    for (const sql of this.#database.dialect.addColumnsSql(table.sqlName, definitions)) {
      await session.execute(sql)
    }
    const altered = (await this.#find(session, change.table)) ?? table
    const unmatched = this.#missingFields(altered, change)
    if (unmatched.length === 0) return altered
    throw this.#missingColumn(unmatched, 'it was added in another case. Set quote.identifiers=true')
  }

  lacksColumns(table: TargetTable, change: KeyedChange): boolean {
    return this.#missingFields(table, change).length > 0
  }

  async truncate(session: Session, name: string): Promise<void> {
    const table = await this.#find(session, name)
    if (table === null) throw new DataError('It does not exist, so it cannot be truncated')
    await session.execute(`TRUNCATE TABLE ${table.sqlName}`)
  }

  /** The changes have the kind and the layout of `first`. */
  batchOf(table: TargetTable, first: KeyedChange, changes: readonly KeyedChange[]): WriteBatch {
    const { keys, values } = first.layout
    const mode = this.#values['insert.mode'].toLowerCase() as WriteStatement['kind']
    const kind = first.kind === 'delete' ? 'delete' : mode
    if (kind === 'upsert' && keys.length === 0) throw new DataError('An upsert needs a key field')
    if (kind === 'update' && values.length === 0) {
      throw new DataError('An update needs a field that is not part of the key')
    }
    const fields = kind === 'delete' ? keys : [...keys, ...values]
    const types = fields.map((field) => this.typeOf(field, false))
    const rows = changes.map((change) =>
      valuesOf(change).map((value, index) => {
        const { bind } = types[index] as SinkColumnType
        if (value === null || bind === undefined) return value as Parameter
        return forField(fields[index] as Field, () => bind(value))
      }),
    )
    const columns = fields.map((field, index): WrittenColumn => {
      const name = this.columnNameOf(field)
      const typeName = table.columns.get(name)
      if (typeName === undefined) throw this.#missingColumn([field], 'this record cannot add it')
      const isAlwaysNull = rows.every((row) => row[index] === null)
      const expression = this.#types.expressionOf(
        types[index] as SinkColumnType,
        typeName,
        isAlwaysNull,
      )
      // Only a float's notation depends on this type.
      const type = field.schema.type.startsWith('FLOAT') ? 'FLOAT64' : 'STRING'
      return { name: this.#identifier(name), type, typeName, expression }
    })
    const [keyColumns, valueColumns] = [columns.slice(0, keys.length), columns.slice(keys.length)]
    return {
      statement: { kind, table: table.sqlName, keys: keyColumns, values: valueColumns },
      rows,
    }
  }

  get #evolves(): boolean {
    return this.#values['schema.evolution'].toLowerCase() === 'basic'
  }

  async #create(session: Session, change: KeyedChange): Promise<TargetTable> {
    if (!this.#evolves) throw new DataError('It does not exist, and schema.evolution is none')
    if (change.row === null)
      throw new DataError('It does not exist, and a tombstone has no columns')
    const { keys, values } = change.layout
    const definitions = [...keys, ...values].map((field) => {
      const isKey = keys.includes(field)
      const isOptional = field.schema.isOptional && !isKey
      return this.#definitionOf(this.columnNameOf(field), field, isKey, isOptional)
    })
    const keyNames = keys.map((field) => this.#identifier(sourceNameOf(field)))
    if (keys.length > 0) definitions.push(`PRIMARY KEY (${keyNames.join(', ')})`)
    const sql = `CREATE TABLE ${this.#sqlNameOf(parseTableId(change.table))} (${definitions.join(', ')})`
    // Another task may have created the table in the meantime.
    const failure = await session.execute(sql).catch((error: unknown) => ({ error }))
    if (failure !== undefined && this.#database.isTransient(failure.error)) throw failure.error
    const table = await this.#find(session, change.table)
    if (table !== null) return table
    throw (
      failure?.error ?? new DataError('It was created under another name or in another database')
    )
  }

  async #find(session: Session, text: string): Promise<TargetTable | null> {
    let id = await this.#knownLocation(session, text)
    let definition = id === null ? null : await session.describe(id)
    if (id === null || definition === null) {
      id = await this.#search(session, text)
      definition = id.schema === null ? null : await session.describe(id)
      if (definition === null) return null
      this.#locations.set(text, { id, searchedMs: this.#context.nowMs() })
    }
    if (definition.hasForeignKey === true && this.#values['use.reduction.buffer']) {
      warnOnce(
        this.#context,
        `With use.reduction.buffer, Debezium's JDBC sink writes the rows of a batch in an unpredictable order, which can violate a foreign key of ${text}. Here they have the order of their first changes`,
      )
    }

    const columns = new Map(definition.columns.map(({ name, typeName }) => [name, typeName]))
    return { sqlName: this.#sqlNameOf(id), columns }
  }

  /** Debezium searches before every batch, so strict mode remembers no location. */
  async #knownLocation(session: Session, text: string): Promise<TableId | null> {
    const known = this.#locations.get(text)
    if (known === undefined || this.#context.strict === true) return null

    const { id, searchedMs } = known
    const nowMs = this.#context.nowMs()
    if (nowMs - searchedMs < SEARCH_INTERVAL_MS) return id

    this.#locations.set(text, { id, searchedMs: nowMs })
    const { schema } = await this.#search(session, text)
    if (schema !== null && schema !== id.schema && (await session.describe(id)) !== null) {
      warnOnce(
        this.#context,
        `The rows for ${text} still go to the schema ${id.schema} here, but Debezium's JDBC sink now writes to the table with that name in ${schema}. Add the schema to collection.name.format`,
      )
    }
    return id
  }

  /** As in Debezium, an unqualified name matches a table in any schema or database. */
  async #search(session: Session, text: string): Promise<TableId> {
    const foldsCase = this.#isPostgres && !this.#values['quote.identifiers']
    const { schema, name } = parseTableId(foldsCase ? text.toLowerCase() : text)
    return { schema: schema ?? (await this.#schemaOf(session, name)), name }
  }

  async #schemaOf(session: Session, name: string): Promise<string | null> {
    const { dialect, target } = this.#database
    if (target.kind === 'mysql' && target.listsOnlyCurrentDatabase) return session.schema
    const literal = this.#isPostgres ? dialect.defaultLiteral(name, 'STRING') : mysqlLiteral(name)
    const rows = await selectAll(
      session,
      `SELECT table_schema FROM information_schema.tables WHERE table_name = ${literal}
      ORDER BY table_type, table_schema`,
    )
    const schemas = rows.map(([schema]) => String(schema))
    // On MySQL the statements go to the connection's database, wherever the table was found.
    if (!this.#isPostgres && schemas.includes(session.schema ?? '')) return session.schema
    return schemas[0] ?? null
  }

  #sqlNameOf({ schema, name }: TableId): string {
    const table = this.#identifier(name)
    return schema === null || !this.#isPostgres ? table : `${this.#identifier(schema)}.${table}`
  }

  /** Debezium adds no columns for a tombstone or with `primary.key.mode=kafka`. */
  #missingFields({ columns }: TargetTable, { row, layout }: KeyedChange): readonly Field[] {
    if (row === null) return []
    const isKafka = this.#values['primary.key.mode'].toLowerCase() === 'kafka'
    const fields = isKafka ? layout.keys : [...layout.keys, ...layout.values]
    return fields.filter((field) => !columns.has(this.columnNameOf(field)))
  }

  #missingColumn(fields: readonly Field[], reason: string): DataError {
    const names = fields.map((field) => this.columnNameOf(field)).join(', ')
    return new DataError(`It has no column ${names}, and ${reason}`)
  }

  #definitionOf(name: string, field: Field, isKey: boolean, isOptional: boolean): string {
    const type = this.typeOf(field, isKey)
    const sql = forField(field, type.sql)
    const { defaultValue } = field.schema
    const initial = defaultValue === null ? null : forField(field, () => type.literal(defaultValue))
    const constraint = `${initial === null ? '' : `DEFAULT ${initial} `}${isOptional ? '' : 'NOT '}NULL`
    if (sql.endsWith(',-1)')) {
      warnOnce(
        this.#context,
        `As in Debezium's JDBC sink, the column ${name} is declared as ${sql}, which rounds to tens or is rejected. Create the column beforehand.`,
      )
    }
    return `${this.#identifier(name)} ${sql} ${constraint}`
  }

  typeOf({ name, schema }: Field, isKey: boolean): SinkColumnType {
    const type = this.#types.typeOf(schema, isKey)
    if (type !== null) return type
    const kind = schema.name === null ? schema.type : `${schema.type} (${schema.name})`
    throw new DataError(`The field ${name} has the type ${kind}, for which there is no column type`)
  }

  columnNameOf(field: Field): string {
    const name = sourceNameOf(field)
    return this.#values['quote.identifiers'] ? name : name.toLowerCase()
  }

  /** An unquoted keyword is a syntax error, as in Debezium. */
  #identifier(name: string, isQuoted = this.#values['quote.identifiers']): string {
    if (name.includes('\0')) throw new DataError(`${JSON.stringify(name)} is not a valid name`)
    // Hibernate does not recognize backticks, and finds a parameter in such a name.
    if (!this.#isPostgres && /[?:]/.test(name)) {
      throw new DataError(`Debezium's JDBC sink cannot use the name ${name}, which contains ? or :`)
    }
    return !isQuoted && PLAIN_NAME.test(name) ? name : this.#database.dialect.quote(name)
  }
}

export function describeWriteFailure(table: string, error: unknown): string {
  return `Cannot write to the table ${table}: ${messageOf(error)}`
}

function forField<T>({ name }: Field, convert: () => T): T {
  try {
    return convert()
  } catch (error) {
    throw error instanceof DataError ? new DataError(`Field ${name}: ${error.message}`) : error
  }
}

function sourceNameOf({ name, schema }: Field): string {
  return sourceColumn(schema, 'name') ?? name
}

function parseTableId(text: string): TableId {
  const parts = splitTableName(text)
  if (parts.length > 3) throw new DataError('A table name has at most three parts')
  return { schema: parts.at(-2) ?? null, name: parts.at(-1) ?? '' }
}
