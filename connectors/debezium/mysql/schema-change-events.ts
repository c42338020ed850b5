import {
  followsJava,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type Struct,
} from '../../../connect/api/index.ts'
import { namesInHashOrder } from '../../../src/base/java-hash-map.ts'
import type { UnpositionedRecord } from '../common/change-emitter.ts'
import { structOf } from '../common/envelope.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import type { Column, Table, TableName } from './catalog.ts'
import { COLUMN_TYPES } from './column-types.ts'
import type { SchemaChange } from './ddl/statements.ts'

const TEXT = optionalSchema('STRING')
const NUMBER = optionalSchema('INT32')
const FLAG = optionalSchema('BOOLEAN')
const TEXTS = new Schema('ARRAY', { valueSchema: STRING_SCHEMA, optional: true })
const COLUMN = structSchema(
  {
    name: STRING_SCHEMA,
    jdbcType: INT32_SCHEMA,
    nativeType: NUMBER,
    typeName: STRING_SCHEMA,
    typeExpression: TEXT,
    charsetName: TEXT,
    length: NUMBER,
    scale: NUMBER,
    position: INT32_SCHEMA,
    optional: FLAG,
    autoIncremented: FLAG,
    generated: FLAG,
    comment: TEXT,
    defaultValueExpression: TEXT,
    enumValues: TEXTS,
  },
  { name: 'io.debezium.connector.schema.Column', version: 1 },
)
const TABLE = structSchema(
  {
    defaultCharsetName: TEXT,
    primaryKeyColumnNames: TEXTS,
    columns: new Schema('ARRAY', { valueSchema: COLUMN }),
    comment: TEXT,
  },
  { name: 'io.debezium.connector.schema.Table', version: 1, optional: true },
)
const CHANGE = structSchema(
  { type: STRING_SCHEMA, id: STRING_SCHEMA, table: TABLE },
  { name: 'io.debezium.connector.schema.Change', version: 1 },
)
const KEY = structSchema(
  { databaseName: STRING_SCHEMA },
  { name: 'io.debezium.connector.mysql.SchemaChangeKey', version: 1 },
)

export class SchemaChangeEvents {
  readonly #scope: MysqlCaptureScope
  readonly #schema: Schema

  constructor(scope: MysqlCaptureScope) {
    this.#scope = scope
    this.#schema = structSchema(
      {
        source: scope.source.schema,
        ts_ms: INT64_SCHEMA,
        databaseName: TEXT,
        schemaName: TEXT,
        ddl: TEXT,
        tableChanges: new Schema('ARRAY', { valueSchema: CHANGE }),
      },
      { name: 'io.debezium.connector.mysql.SchemaChangeValue', version: 1 },
    )
  }

  publishes(change: SchemaChange): boolean {
    const scope = this.#scope
    if (!scope.values['include.schema.changes'] || change.type === 'TRUNCATE') return false
    return change.type === 'DATABASE' ? scope.tracksDatabase(change.database) : scope.tracks(change)
  }

  /** The value of `source.table` for the changes of one statement. */
  tableList(changes: readonly SchemaChange[]): string | null {
    const tables = changes.filter(({ name }) => name !== undefined)
    if (tables.length === 0) return null
    const listOf = (some: readonly SchemaChange[]): string => some.map(({ name }) => name).join()
    const ids = new Map(tables.map((table) => [`${table.database}.${table.name}`, table]))
    // The capacity of a HashSet that is created from another set.
    const order = namesInHashOrder([...ids.keys()], Math.max(16, Math.floor(ids.size / 0.75) + 1))
    const [ours, inDebezium] = [listOf(tables), listOf(order.flatMap((id) => ids.get(id) ?? []))]
    const message = `For a statement on several tables, source.table lists them in the statement's order. ${DEBEZIUM} orders them by a hash.`
    return ours !== inDebezium && followsJava(this.#scope.context, message) ? inDebezium : ours
  }

  create(
    change: SchemaChange,
    source: Struct,
    headers: UnpositionedRecord['headers'],
  ): UnpositionedRecord {
    const { values, context } = this.#scope
    const { database, ddl } = change
    const tableChanges: Struct[] = []
    if (change.type !== 'DATABASE') {
      const { table } = change
      const described =
        table && describeTable(this.#scope.asPublished(table), values['include.schema.comments'])
      tableChanges.push(structOf(CHANGE, [change.type, idOf(change), described ?? null]))
    }
    const fields = [source, Math.floor(context.nowMs()), database, null, ddl, tableChanges]
    const key = structOf(KEY, [database])
    const value = structOf(this.#schema, fields)
    return { topic: values['topic.prefix'], partition: 0, key, value, headers }
  }
}

function idOf({ database, name }: TableName): string {
  return [database, name].map((part) => `"${part.replaceAll('"', '""')}"`).join('.')
}

function enumValuesOf({ members, verbatimMembers }: Column): string[] | null {
  const escaped = verbatimMembers ?? members?.map((member) => member.replaceAll("'", "''"))
  return escaped?.map((member) => `'${member}'`) ?? null
}

function describeTable(table: Table, hasComments: boolean): Struct {
  const commentOf = ({ comment }: Table | Column): string | null =>
    hasComments ? (comment ?? null) : null
  const columns = table.columns.map((column, index) =>
    structOf(COLUMN, [
      column.name,
      COLUMN_TYPES[column.type].jdbcType,
      null,
      column.typeName,
      column.typeName,
      column.charset ?? null,
      column.length ?? null,
      column.scale ?? null,
      index + 1,
      column.isOptional,
      column.isGenerated,
      column.isGenerated,
      commentOf(column),
      column.default?.text ?? null,
      enumValuesOf(column),
    ]),
  )
  return structOf(TABLE, [table.charset, table.key, columns, commentOf(table)])
}
