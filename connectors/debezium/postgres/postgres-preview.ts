// Passes the messages that pgoutput would send for a sample row through the task's change stream.
import {
  isList,
  type Assume,
  type Claim,
  type PreviewContext,
  type Properties,
  type Schema,
  type SourcePreview,
  type Value,
} from '../../../connect/api/index.ts'
import { splitPatterns } from '../common/name-filters.ts'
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
  type SampleKind,
  type SampleTable,
} from '../common/sample-table.ts'
import { readSettings } from '../common/shared-settings.ts'
import { exampleMatches } from '../../../connect/common/pattern-examples.ts'
import { CaptureScope } from './capture-scope.ts'
import type { PostgresTable } from './catalog.ts'
import { PostgresChangeStream } from './change-stream.ts'
import { ColumnTypes, numericModifier, sizeOf, type PostgresType } from './column-types.ts'
import type { Relation, Tuple, WalMessage } from './pgoutput.ts'
import { POSTGRES_SETTINGS, type PostgresValues } from './postgres-settings.ts'
import { identityRuleFinder, publicationName } from './publication.ts'
import { policyOf } from './snapshot-policy.ts'

const OID = 16_384
const LSN = 24_000_000
const TX_ID = 750
const MONEY_SCALE = 2
const ROW_MESSAGES = { c: 'INSERT', u: 'UPDATE', d: 'DELETE' } as const
const TYPE_NAMES: Readonly<Record<Exclude<SampleKind, 'array'>, string>> = {
  boolean: 'bool',
  int8: 'int2',
  int16: 'int2',
  int32: 'int4',
  int64: 'int8',
  float32: 'float4',
  float64: 'float8',
  string: 'text',
  bytes: 'bytea',
  json: 'json',
  decimal: 'numeric',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  other: 'text',
}

export function createPostgresPreview(
  properties: Properties,
  context: PreviewContext,
): SourcePreview {
  const values = readSettings(POSTGRES_SETTINGS, properties)
  const recorder = new PreviewRecorder('postgresql', values, context)
  const scope = new CaptureScope(values, properties, recorder.context)

  const { atFirstStart, afterGap, streams } = policyOf(values)
  if (!atFirstStart && !streams) {
    context.report(
      'fails',
      'snapshot.mode',
      'snapshot.mode=configuration_based neither takes a snapshot nor streams, unless its settings enable one of them.',
    )
  }

  const database: PreviewDatabase = {
    values: scope.shared,
    levels: scope.filters.levels,
    defaultNamespace: 'public',
    readsRows: atFirstStart || (afterGap && streams),
    streams,
    captures: (namespace, name) => scope.includes({ namespace, name }),
    createTable: (table, assume) => createTable(table, scope, recorder, assume),
  }
  return {
    ...createRelationalPreview(database, recorder),
    needsServer: [
      'the login and its privileges',
      'the tables, their columns and their keys',
      ...(streams ? streamingNeeds(values) : []),
    ],
    claims: [topicPrefixClaim(values), ...(streams ? streamingClaims(scope) : [])],
  }
}

function streamingNeeds(values: PostgresValues): readonly string[] {
  return [
    'wal_level=logical',
    values['plugin.name'].toLowerCase() === 'pgoutput'
      ? 'the slot and the publication'
      : 'the slot and the decoderbufs extension',
    values['message.key.columns'] === null
      ? 'the replica identities'
      : 'replica identities that include message.key.columns',
  ]
}

function streamingClaims({ values, filters, signalTable }: CaptureScope): readonly Claim[] {
  const server = `${values['database.hostname'].toLowerCase()}:${values['database.port']}`
  // The databases of a server share its slot names.
  const slot: Claim = {
    resource: `the slot ${values['slot.name']} on ${server}`,
    setting: 'slot.name',
    harm: 'fails',
    consequence: 'only one of the connectors can stream from it',
  }

  const mode = values['publication.autocreate.mode']
  const createsPublication =
    values['plugin.name'].toLowerCase() === 'pgoutput' &&
    (mode === 'filtered' || mode === 'all_tables')
  if (!createsPublication) return [slot]

  const lists = filters.levels
    .flatMap(({ include, exclude }) => [include, exclude])
    .map((list) => splitPatterns(list).toSorted())
  const publication: Claim = {
    resource: `the publication ${publicationName(values)} in ${values['database.dbname']} on ${server}`,
    setting: 'publication.name',
    harm: 'fails',
    use: mode === 'filtered' ? JSON.stringify([lists, signalTable]) : mode,
    consequence:
      'publication.autocreate.mode=filtered limits it to the tables of one connector, or fails if it is for all tables',
  }
  return [slot, publication]
}

async function createTable(
  table: SampleTable,
  scope: CaptureScope,
  recorder: PreviewRecorder,
  assume: Assume | undefined,
): Promise<PreviewTable> {
  const { streams } = policyOf(scope.values)
  const definition = describeTable(table, scope)
  const relation = relationOf(definition, scope)
  assume?.(`the table has REPLICA IDENTITY ${relation.identity === 'f' ? 'FULL' : 'DEFAULT'}`)

  const catalog = {
    describeRelation: () => Promise.resolve(definition),
    refreshLabels: () => false,
  }
  const signals = { tableId: null, receiveRow: () => Promise.resolve() }
  const stream = new PostgresChangeStream(scope, catalog, recorder.emitter, signals, {
    lsn: LSN,
    lastCommitLsn: null,
    progress: null,
  })
  await stream.process([{ kind: 'RELATION', relation }])

  const commit = (message: WalMessage): Promise<void> =>
    stream.process([
      { kind: 'BEGIN', lsn: LSN, txId: TX_ID, epochMicros: recorder.timestampMs * 1000 },
      message,
      { kind: 'COMMIT', lsn: LSN },
    ])
  return {
    read: (row) =>
      stream.emitSnapshotRow(table, scope.compile(definition), tupleOf(row), 'last', TX_ID),
    change: (before, after) => commit(messageOf(relation, before, after)),
    takeOwnRecords: async () => {
      const [prefix = 'sample'] = splitPatterns(
        scope.values['message.prefix.include.list'],
      ).flatMap(exampleMatches)
      if (streams)
        await commit({
          kind: 'MESSAGE',
          lsn: LSN,
          isTransactional: true,
          prefix,
          content: Buffer.from('{}'),
        })
      return recorder.take('logical decoding message')
    },
  }
}

function describeTable(table: SampleTable, { values, context }: CaptureScope): PostgresTable {
  const types = new ColumnTypes(values, MONEY_SCALE, context)
  const columns = table.columns.map(({ name, schema }) => {
    const postgresType = postgresTypeOf(schema)
    const type = types.of(postgresType, `${table.namespace}.${table.name}.${name}`)
    const [length, scale] = sizeOf(postgresType)
    const defaultText = textOf(schema, schema.defaultValue)
    const defaultValue = type === null || defaultText === null ? null : type.convert(defaultText)
    return {
      name,
      typeName: postgresType.name,
      length,
      scale,
      comment: null,
      labels: null,
      type,
      isOptional: schema.isOptional,
      defaultValue,
    }
  })
  return withOtherTypes({ ...table, columns }, table)
}

/** A table is assumed to have a full replica identity if its record key needs one. */
function relationOf(table: PostgresTable, scope: CaptureScope): Relation {
  const { namespace, name, primaryKey } = table
  const needsFull = scope.tables
    .keyColumnsOf(table)
    .some((column) => !primaryKey.includes(column.name))
  const identity = identityRuleFinder(scope.values)(table)?.identity
  const isFull = identity === 'FULL' || (needsFull && identity !== 'DEFAULT')

  const columns = table.columns.map((column) => ({
    name: column.name,
    typeOid: 0,
    modifier: -1,
    isIdentity: isFull || primaryKey.includes(column.name),
  }))
  return { oid: OID, namespace, name, identity: isFull ? 'f' : 'd', columns }
}

/** By default, the old row has only the key, and an update that keeps the key has no old row. */
function messageOf(
  { identity, columns }: Relation,
  oldRow: SampleRow | null,
  newRow: SampleRow | null,
): WalMessage {
  const op = operationOf(oldRow, newRow)
  if (op === 't') return { kind: 'TRUNCATE', lsn: LSN, oids: [OID] }

  const after = newRow && tupleOf(newRow)
  const before =
    oldRow &&
    tupleOf(oldRow).map((text, index) => (columns[index]?.isIdentity === true ? text : null))
  const keepsKey = columns.every(
    ({ isIdentity }, index) => !isIdentity || before?.[index] === after?.[index],
  )
  const hasOldRow = op === 'd' || identity === 'f' || !keepsKey
  return { kind: ROW_MESSAGES[op], lsn: LSN, oid: OID, before: hasOldRow ? before : null, after }
}

function postgresTypeOf(schema: Schema): PostgresType {
  const { kind, precision, scale = -1 } = sampleTypeOf(schema)
  if (kind === 'array') {
    const element = postgresTypeOf(schema.valueSchema)
    return { ...element, name: `_${element.name}`, element }
  }

  const modifier = precision === undefined ? scale : numericModifier(precision, scale)
  return { name: TYPE_NAMES[kind], modifier, labels: null, element: null, delimiter: ',' }
}

function tupleOf(row: SampleRow): Tuple {
  return row.map(({ schema, value }) => textOf(schema, value))
}

function textOf(schema: Schema, value: Value): string | null {
  if (value === null) return null

  const { kind } = sampleTypeOf(schema)
  if (kind === 'array' && isList(value)) {
    const items = value.map((item) =>
      textOf(schema.valueSchema, item)?.replaceAll(/["\\]/g, '\\$&'),
    )
    return `{${items.map((text) => (text === undefined ? 'NULL' : `"${text}"`)).join()}}`
  }
  return (kind === 'bytes' ? '\\x' : '') + sampleText(schema, value)
}
