// The part of a preview that Debezium's relational connectors share.
import {
  optionalSchema,
  STRING_SCHEMA,
  type Assume,
  type PreviewRecord,
  type PreviewSample,
  type SourcePreview,
} from '../../../connect/api/index.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import { keyColumnPatterns, matchesAnyOf, nameFilter, splitPatterns } from './name-filters.ts'
import { PreviewTables, type TableFilters } from './preview-inputs.ts'
import type { PreviewRecorder } from './preview-recorder.ts'
import { tableFromSample, type SampleColumn, type SampleTable } from './sample-table.ts'
import type { SharedValues } from './shared-settings.ts'
import { columnsNamedBy } from './filter-checker.ts'

/** A simulated database server. Its methods queue records on the recorder's emitter. */
export interface PreviewDatabase extends TableFilters {
  readonly values: SharedValues
  readonly readsRows: boolean
  readonly streams: boolean
  createTable(table: SampleTable, assume?: Assume): PreviewTable | Promise<PreviewTable>
}

export interface PreviewTable {
  read?(row: SampleRow): void
  /** Streams one transaction. A truncate has neither row. */
  change(before: SampleRow | null, after: SampleRow | null): void | Promise<void>
  /** The records that only this kind of database has. */
  takeOwnRecords?(): readonly PreviewRecord[] | Promise<readonly PreviewRecord[]>
}

export type SampleRow = readonly SampleColumn[]

const SIGNAL_ROW: SampleRow = [
  { name: 'id', schema: STRING_SCHEMA, value: 'signal-1' },
  { name: 'type', schema: STRING_SCHEMA, value: 'log' },
  { name: 'data', schema: optionalSchema('STRING'), value: '{"message":"sample"}' },
]

export function createRelationalPreview(
  database: PreviewDatabase,
  recorder: PreviewRecorder,
): Pick<SourcePreview, 'inputs' | 'emit'> {
  const signalTableId = signalTableOf(database.values)?.join('.')
  const tables = new PreviewTables({
    ...database,
    captures: (namespace, name) =>
      `${namespace}.${name}` !== signalTableId && database.captures(namespace, name),
  })

  return {
    inputs: (topics) => tables.inputs(topics),
    emit: async (sample: PreviewSample, options) => {
      const name = tables.tableOf(sample.topic)
      if (name === null) return []

      recorder.restart(sample.timestampMs)
      const given = tableFromSample(name, sample)
      const table = sample.isGenerated === true ? withNamedColumns(given, database.values) : given
      const records = await recordsOf(
        table,
        database,
        recorder,
        options?.isMainOnly === true,
        sample.assume,
      )
      return sample.value.value === null
        ? records.filter(({ kind }) => kind === 'tombstone')
        : records
    },
  }
}

export function operationOf(
  before: SampleRow | null,
  after: SampleRow | null,
): 'c' | 'u' | 'd' | 't' {
  if (before === null) return after === null ? 't' : 'c'
  return after === null ? 'd' : 'u'
}

async function recordsOf(
  sample: SampleTable,
  database: PreviewDatabase,
  recorder: PreviewRecorder,
  isMainOnly: boolean,
  assume: Assume | undefined,
): Promise<readonly PreviewRecord[]> {
  const { values, readsRows, streams } = database
  const table = await database.createTable(sample, assume)
  const row = sample.columns
  const isData = ({ kind }: PreviewRecord): boolean => kind !== 'transaction metadata'
  const stream = async (
    kind: string,
    before: SampleRow | null,
    after: SampleRow | null,
    target = table,
  ): Promise<PreviewRecord[]> => {
    if (streams) await target.change(before, after)
    return recorder.take(kind)
  }

  const isInSnapshot = nameFilter(values['snapshot.include.collection.list'])
  if (readsRows && isInSnapshot(`${sample.namespace}.${sample.name}`)) table.read?.(row)
  const reads = recorder.take('snapshot read')

  const keys = keyNamesOf(sample, values)
  const inserts = await stream('insert', null, row)
  if (isMainOnly && inserts.some(isData)) return inserts.filter(isData)

  const oldRow = values['skip.messages.without.change']
    ? earlierRow(row, (name) => !keys.includes(name))
    : row
  const updates = await stream('update', oldRow, row)
  const deletes = await stream('delete', row, null)
  const keyChanges = await stream(
    'key change',
    earlierRow(row, (name) => keys.includes(name)),
    row,
  )
  const records = [
    ...inserts,
    ...reads,
    ...updates,
    ...deletes,
    // A key change also emits a delete and a tombstone, which the preview already has.
    ...keyChanges.filter(({ record }) =>
      record.headers.some(({ key }) => key === '__debezium.oldkey'),
    ),
    ...(await stream('truncate', null, null)),
    ...((await table.takeOwnRecords?.()) ?? []),
  ]

  const [namespace, name] = signalTableOf(values) ?? []
  if (namespace !== undefined && name !== undefined) {
    const signals = await database.createTable({
      namespace,
      name,
      columns: SIGNAL_ROW,
      primaryKey: ['id'],
    })
    records.push(...(await stream('signal', null, SIGNAL_ROW, signals)))
  }

  const auxiliary = recorder.takeAuxiliary().filter(({ kind }) => streams || kind !== 'heartbeat')
  return [...records.filter(isData), ...inserts.filter((each) => !isData(each)), ...auxiliary]
}

function keyNamesOf(
  { namespace, name, columns, primaryKey }: SampleTable,
  values: SharedValues,
): readonly string[] {
  const isKey = matchesAnyOf(keyColumnPatterns(values['message.key.columns']) ?? [])
  const names = columns.map((column) => column.name)
  return [...primaryKey, ...names.filter((column) => isKey(`${namespace}.${name}.${column}`))]
}

/** Gives other values to the plain numbers and strings among the selected columns. */
function earlierRow(row: SampleRow, isSelected: (name: string) => boolean): SampleRow {
  return row.map((column) => {
    const { name, schema, value } = column
    if (schema.name !== null || !isSelected(name)) return column
    if (typeof value === 'number') return { ...column, value: value === 0 ? 1 : 0 }
    return typeof value === 'string' ? { ...column, value: value === '' ? 'old' : '' } : column
  })
}

/** A generated row stands for any row of the real table, which has the columns that the settings name. */
function withNamedColumns(table: SampleTable, values: SharedValues): SampleTable {
  const id = `${table.namespace}.${table.name}`
  const model = table.columns.find(({ name }) => table.primaryKey.includes(name))
  if (model === undefined) return table

  const patterns = [
    ...(keyColumnPatterns(values['message.key.columns']) ?? []),
    ...splitPatterns(values['column.include.list']),
  ]
  const columns = [...table.columns]
  for (const name of columnsNamedBy(patterns, id)) {
    if (columns.every((column) => column.name.toLowerCase() !== name.toLowerCase()))
      columns.push({ ...model, name })
  }

  const includes = nameFilter(values['column.include.list'], values['column.exclude.list'])
  const included = columns.map(({ name }) => name).filter((name) => includes(`${id}.${name}`))
  const keepsKey =
    included.length === 0 || table.primaryKey.every((name) => included.includes(name))
  return { ...table, columns, primaryKey: keepsKey ? table.primaryKey : included.slice(0, 1) }
}
