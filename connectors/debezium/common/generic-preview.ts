// A preview for Debezium's relational connectors that Kafkette lacks, such as SQL Server's. It applies
// only the settings that all of them share, and emits only an insert.
import {
  ConnectorSettings,
  optionalSchema,
  type PreviewContext,
  type Properties,
  type SourcePreview,
} from '../../../connect/api/index.ts'
import { TableCompiler, type CapturedColumn } from './captured-table.ts'
import { SourceBlock } from './envelope.ts'
import { nameFilter } from './name-filters.ts'
import { DEBEZIUM } from './java-validation.ts'
import { PreviewRecorder, topicPrefixClaim } from './preview-recorder.ts'
import { createRelationalPreview, type PreviewDatabase } from './relational-preview.ts'
import { sampleText, sampleTypeOf, unchangedType, type SampleColumn } from './sample-table.ts'
import { decimalType, stringType, type ColumnType } from './semantic-types.ts'
import {
  readSettings,
  SHARED_RENAMED,
  SHARED_SETTINGS,
  type SharedValues,
} from './shared-settings.ts'

const SETTINGS = new ConnectorSettings({
  javaPlugin: DEBEZIUM,
  settings: SHARED_SETTINGS,
  renamed: SHARED_RENAMED,
})
const RECORD_SETTINGS =
  /^(?:topic\.|table\.|column\.|message\.key|decimal\.|\w+\.name\.adjustment|sanitize\.|extended\.|database\.server\.name)/
/** The fields of `source` in any of these connectors, so that a transform finds the one that it names. */
const POSITION_FIELDS =
  'txId lsn change_lsn commit_lsn event_serial_no scn commit_scn rs_id ssn row_id user_name server_id gtid file pos row'.split(
    ' ',
  )

export function createGenericPreview(
  properties: Properties,
  context: PreviewContext,
): SourcePreview {
  const known = Object.fromEntries(
    Object.entries(properties).filter(([name]) => RECORD_SETTINGS.test(name)),
  )
  const given = readSettings(SETTINGS, {
    ...known,
    'database.hostname': 'unused',
    'database.user': 'unused',
  })

  // The topics of SQL Server also have the name of the database.
  const databases = properties['database.names']?.split(',').map((name) => name.trim()) ?? [null]
  const previews = databases.map((database) =>
    previewDatabase(database, given, properties, context),
  )
  return {
    inputs: (topics) => previews.flatMap((preview) => preview.inputs(topics)),
    emit: async (sample) =>
      (await Promise.all(previews.map(async (preview) => await preview.emit(sample)))).flat(),
    needsServer: ['the login and its privileges', 'the tables, their columns and their keys'],
    claims: [topicPrefixClaim(given)],
  }
}

function previewDatabase(
  databaseName: string | null,
  given: SharedValues,
  properties: Properties,
  context: PreviewContext,
): Pick<SourcePreview, 'inputs' | 'emit'> {
  const connector = properties['connector.class']?.split('.').at(-2) ?? 'relational'
  const prefix = [given['topic.prefix'], databaseName ?? []].flat().join(given['topic.delimiter'])
  const values = { ...given, 'topic.prefix': prefix }
  const recorder = new PreviewRecorder(connector, given, context)

  const fields = ['schema', 'table', ...POSITION_FIELDS].map(
    (name) => [name, optionalSchema('STRING')] as const,
  )
  const source = new SourceBlock(connector, given['topic.prefix'], Object.fromEntries(fields))
  const compiler = new TableCompiler(values, properties, source.schema, context)
  const noun = connector === 'mariadb' ? 'database' : 'schema'
  const include = properties[`${noun}.include.list`] ?? null
  const exclude = properties[`${noun}.exclude.list`] ?? null
  const includesNamespace = nameFilter(include, exclude)

  const database: PreviewDatabase = {
    values,
    levels: [
      { noun, include, exclude },
      {
        noun: 'table',
        include: values['table.include.list'],
        exclude: values['table.exclude.list'],
      },
    ],
    defaultNamespace: connector === 'sqlserver' ? 'dbo' : 'sample',
    readsRows: false,
    streams: true,
    captures: (namespace, name) =>
      includesNamespace(namespace) && compiler.includes(namespace, name),
    createTable: (table) => ({
      change: (before, after) => {
        if (before !== null || after === null) return
        const own = [table.namespace, table.name, ...POSITION_FIELDS.map(() => '1')]
        const db = databaseName ?? properties['database.dbname'] ?? table.namespace
        recorder.emitter.change({
          table: compiler.compile({
            ...table,
            columns: table.columns.map((column) => describeColumn(column, values)),
          }),
          op: 'c',
          before,
          after: after.map(({ schema, value }) =>
            value === null ? null : sampleText(schema, value),
          ),
          source: source.create(recorder.timestampMs * 1000, 'false', db, null, own),
          offset: {},
        })
      },
    }),
  }
  return createRelationalPreview(database, recorder)
}

function describeColumn(column: SampleColumn, values: SharedValues): CapturedColumn<string> {
  const { name, schema } = column
  return {
    name,
    typeName: schema.type,
    length: null,
    scale: null,
    comment: null,
    type: typeOf(column, values),
    isOptional: schema.isOptional,
    defaultValue: null,
  }
}

function typeOf(column: SampleColumn, values: SharedValues): ColumnType<string> {
  const { kind, precision = 0, scale = null } = sampleTypeOf(column.schema)
  if (kind === 'decimal') return decimalType(values['decimal.handling.mode'], precision, scale)
  return kind === 'json' || kind === 'array' ? stringType() : unchangedType(column)
}
