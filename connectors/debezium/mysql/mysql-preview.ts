// Creates the table of a sample row through the task's DDL parser, and emits changes of that row.
import {
  DataError,
  type Claim,
  type PreviewContext,
  type Properties,
  type SourcePreview,
  type Struct,
} from '../../../connect/api/index.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import type { ChangeOperation } from '../common/change-emitter.ts'
import type { SnapshotMarker } from '../common/envelope.ts'
import { PreviewRecorder, topicPrefixClaim } from '../common/preview-recorder.ts'
import {
  createRelationalPreview,
  operationOf,
  type PreviewDatabase,
  type PreviewTable,
  type SampleRow,
} from '../common/relational-preview.ts'
import {
  sampleText,
  sampleTypeOf,
  withOtherTypes,
  type SampleColumn,
  type SampleKind,
  type SampleTable,
} from '../common/sample-table.ts'
import { readSettings } from '../common/shared-settings.ts'
import { MysqlCaptureScope } from './capture-scope.ts'
import { Catalog, type Table } from './catalog.ts'
import type { Cell } from './cells.ts'
import { applyStatement, type SchemaChange } from './ddl/statements.ts'
import { DEFAULT_SQL_MODE } from './ddl/tokens.ts'
import { mysqlSettings, type MysqlValues } from './mysql-settings.ts'
import { SchemaChangeEvents } from './schema-change-events.ts'
import { resultParserOf } from './text-cells.ts'

const OFFSET = { file: 'binlog.000001', pos: 4 }
const CHARSET = 'utf8mb4'
const HISTORY_TOPIC = 'schema.history.internal.kafka.topic'
const ROW_SNAPSHOT_MODES = new Set(['initial', 'initial_only', 'always', 'when_needed'])
const VARCHAR_LENGTH = 255
const MAX_PRECISION = 65
const TYPE_NAMES: Readonly<Record<SampleKind, string>> = {
  boolean: 'bit(1)',
  int8: 'tinyint',
  int16: 'smallint',
  int32: 'int',
  int64: 'bigint',
  float32: 'float',
  float64: 'double',
  string: 'varchar',
  bytes: 'blob',
  array: 'json',
  json: 'json',
  decimal: 'decimal',
  date: 'date',
  time: 'time',
  timestamp: 'datetime',
  other: 'text',
}

export function createMysqlPreview(properties: Properties, context: PreviewContext): SourcePreview {
  const values = readSettings(mysqlSettings, properties)
  const recorder = new PreviewRecorder('mysql', values, context)
  const scope = new MysqlCaptureScope(values, properties, recorder.context)
  const mode = values['snapshot.mode']
  const streams = mode !== 'initial_only'

  if (values['include.schema.changes'] && values[HISTORY_TOPIC] === values['topic.prefix']) {
    context.report(
      'doubtful',
      HISTORY_TOPIC,
      `${HISTORY_TOPIC} equals topic.prefix, so the schema history and the schema change events share a topic.`,
    )
  }

  const database: PreviewDatabase = {
    values,
    levels: scope.filters.levels,
    defaultNamespace: 'sample',
    readsRows: ROW_SNAPSHOT_MODES.has(mode),
    streams,
    captures: (namespace, name) => scope.captures({ database: namespace, name }),
    createTable: (table) => createTable(table, scope, recorder),
  }
  return {
    ...createRelationalPreview(database, recorder),
    needsServer: [
      'the login and its privileges',
      'the tables, their columns and their keys',
      ...(streams ? ['a binlog with full row images'] : []),
      ...(mode.endsWith('recovery')
        ? [`the stored offset that snapshot.mode=${mode} requires`]
        : []),
    ],
    claims: claimsOf(values, streams),
  }
}

function claimsOf(values: MysqlValues, streams: boolean): readonly Claim[] {
  const claims = [topicPrefixClaim(values)]
  if (streams && values['database.server.id'] !== null) {
    claims.push({
      resource: `the server ID ${values['database.server.id']} on ${values['database.hostname'].toLowerCase()}:${values['database.port']}`,
      setting: 'database.server.id',
      harm: 'fails',
      consequence: 'the server disconnects each connector when the other connects',
    })
  }

  if (values[HISTORY_TOPIC] !== '') {
    claims.push({
      resource: `the schema history topic ${values[HISTORY_TOPIC]} on ${values['schema.history.internal.kafka.bootstrap.servers']}`,
      setting: HISTORY_TOPIC,
      harm: 'doubtful',
      consequence: 'Debezium can recover wrong table definitions after a restart',
    })
  }
  return claims
}

function createTable(
  sample: SampleTable,
  scope: MysqlCaptureScope,
  recorder: PreviewRecorder,
): PreviewTable {
  const { emitter, timestampMs } = recorder
  const statement = {
    sql: createStatement(sample),
    database: sample.namespace,
    mode: DEFAULT_SQL_MODE,
    serverCharset: CHARSET,
  }
  const [creation] = applyStatement(new Catalog(0), statement)
  if (creation?.type !== 'CREATE' || creation.table === undefined) {
    throw new DataError('The fields of the sample cannot be the columns of a MySQL table')
  }

  const { table } = creation
  const captured = scope.compileDefinition(withOtherTypes(scope.describe(table), sample))
  const sourceOf = ({ database, name }: SchemaChange, marker: SnapshotMarker): Struct => {
    const own = [
      name ?? null,
      marker === 'false' ? 1 : 0,
      null,
      OFFSET.file,
      OFFSET.pos,
      0,
      null,
      null,
    ]
    return scope.source.create(timestampMs * 1000, marker, database, null, own)
  }
  const send = (op: ChangeOperation, before: SampleRow | null, after: SampleRow | null): void =>
    emitter.change({
      table: captured,
      op,
      before: before && cellsOf(before, table, scope.values),
      after: after && cellsOf(after, table, scope.values),
      source: sourceOf(creation, op === 'r' ? 'last' : 'false'),
      offset: OFFSET,
    })

  return {
    read: (row) => send('r', null, row),
    change: (before, after) => {
      emitter.beginTransaction(`file=${OFFSET.file},pos=${OFFSET.pos}`, timestampMs, OFFSET)
      send(operationOf(before, after), before, after)
      emitter.endTransaction(timestampMs, OFFSET)
    },
    takeOwnRecords: () => {
      const events = new SchemaChangeEvents(scope)
      if (events.publishes(creation))
        emitter.send(events.create(creation, sourceOf(creation, 'true'), emitter.headers), OFFSET)
      return recorder.take('schema change')
    },
  }
}

function createStatement({ name, columns, primaryKey }: SampleTable): string {
  const definitions = columns.map((column) => {
    const nullability = column.schema.isOptional ? '' : ' NOT NULL'
    return `${quoteMysqlName(column.name)} ${sqlTypeOf(column)}${nullability}${defaultClause(column)}`
  })
  if (primaryKey.length > 0)
    definitions.push(`PRIMARY KEY (${primaryKey.map(quoteMysqlName).join(', ')})`)
  return `CREATE TABLE ${quoteMysqlName(name)} (${definitions.join(', ')}) DEFAULT CHARSET=${CHARSET}`
}

function sqlTypeOf({ schema, value }: SampleColumn): string {
  const { kind, precision = MAX_PRECISION, scale } = sampleTypeOf(schema)
  const name = TYPE_NAMES[kind]
  const text = value === null ? '' : sampleText(schema, value)
  if (kind === 'string') return `${name}(${Math.max(VARCHAR_LENGTH, text.length)})`
  if (kind === 'decimal')
    return `${name}(${precision},${Math.max(0, scale ?? text.split('.')[1]?.length ?? 0)})`
  return scale === undefined ? name : `${name}(${scale})`
}

function defaultClause({ schema }: SampleColumn): string {
  if (schema.defaultValue === null) return ''
  const text = sampleText(schema, schema.defaultValue).replaceAll(/['\\]/g, '\\$&')
  return ` DEFAULT ${Buffer.isBuffer(schema.defaultValue) ? 'x' : ''}'${text}'`
}

function cellsOf(row: SampleRow, table: Table, values: MysqlValues): Cell[] {
  return table.columns.map((column, index) => {
    const { schema, value } = row[index] as SampleColumn
    if (value === null || Buffer.isBuffer(value)) return value
    if (typeof value === 'boolean') return Buffer.of(Number(value))
    return resultParserOf(
      column,
      values['enable.time.adjuster'],
    )(Buffer.from(sampleText(schema, value)))
  })
}
