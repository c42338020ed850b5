// One case for each column of a table that Debezium's source has captured, so that a type that
// fails the task does not hide the others.
import type { ConnectorSettings } from '../../../fixture/index.ts'
import { createConnector } from '../../support/fixture/connector-runs.ts'
import * as mysql from '../debezium-mysql/column-samples.ts'
import { runSql, settingsFor } from '../debezium-mysql/database.ts'
import * as postgres from '../debezium-postgres/column-samples.ts'
import { Database } from '../debezium-postgres/database.ts'
import type { TestDatabase } from '../jdbc/test-database.ts'
import { ID, type CaseRecord, type SinkCase } from './sink-runs.ts'

export const UPSERT = {
  'insert.mode': 'upsert',
  'primary.key.mode': 'record_key',
  'delete.enabled': 'true',
  'schema.evolution': 'basic',
}

export const SOURCE_MODES = {
  plain: {},
  propagated: { 'column.propagate.source.type': '.*' },
  connect: { 'time.precision.mode': 'connect', 'decimal.handling.mode': 'double' },
}
const MYSQL_COLUMNS = [...mysql.MYSQL_COLUMNS, ...mysql.EXTREME_COLUMNS]

export type SourceMode = keyof typeof SOURCE_MODES

interface JsonSchema {
  readonly field: string
  readonly fields: readonly JsonSchema[]
}

interface ChangeEvent {
  readonly schema: JsonSchema
  readonly payload: { readonly after: Readonly<Record<string, unknown>> }
}

export async function capturePostgresTypes(
  db: TestDatabase,
  modes: readonly SourceMode[],
): Promise<SinkCase[]> {
  const source = await Database.create(
    db.server,
    'debezium_source',
    `${postgres.TYPE_SETUP} ${postgres.createTypesTable('types')}
    ${postgres.insertSample('types', 1, 'ordinary')} INSERT INTO types VALUES (2);
    ${postgres.insertSample('types', 3, 'extreme')}
    ${postgres.createDefaultsTable('defaults')}
    INSERT INTO defaults (at, local, day, random) VALUES (NULL, '2001-02-03', NULL, NULL)`,
  )
  return await capture(db, modes, { 'public.types': 3, 'public.defaults': 1 }, (mode) => ({
    ...source.settings,
    'slot.name': `debezium_source_${mode}`,
    'publication.name': mode,
    'slot.drop.on.stop': true,
    ...(mode === 'connect' && { 'hstore.handling.mode': 'map' }),
  }))
}

export async function captureMysqlTypes(
  db: TestDatabase,
  modes: readonly SourceMode[],
): Promise<SinkCase[]> {
  await runSql(
    db.server,
    `CREATE DATABASE debezium_source; USE debezium_source; ${mysql.LENIENT_SESSION}
    SET timestamp = 1700000000; ${mysql.createSampleTable('types', MYSQL_COLUMNS)}
    ${mysql.insertSampleRows('types', MYSQL_COLUMNS)}`,
  )
  return await capture(db, modes, { 'debezium_source.types': mysql.SAMPLE_ROWS }, () => ({
    ...settingsFor(db.server, 'debezium_source'),
    'event.converting.failure.handling.mode': 'skip',
    'snapshot.locking.mode': 'none',
  }))
}

async function capture(
  db: TestDatabase,
  modes: readonly SourceMode[],
  rowCounts: Readonly<Record<string, number>>,
  settingsOf: (mode: string) => ConnectorSettings,
): Promise<SinkCase[]> {
  const casesByInput = new Map<string, SinkCase>()
  for (const mode of modes) {
    const prefix = `debezium_${db.kind}_${mode}`
    await createConnector(db.k, prefix, {
      ...settingsOf(mode),
      ...SOURCE_MODES[mode],
      'topic.prefix': prefix,
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.replace.null.with.default': false,
    })
    for (const [table, count] of Object.entries(rowCounts)) {
      const records = await db.read(prefix, `${prefix}.${table}`, count)
      const events = records.map(({ value }) => parseExactly(String(value)))
      for (const { field } of events[0]!.schema.fields[0]!.fields.slice(1)) {
        const batches = events.map((event, index) => [
          { ...selectColumn(event, field), key: String(records[index]!.key) },
        ])
        const name = `${prefix}.${table}.${field}`
        const input = JSON.stringify(batches.flat().map(({ value }) => value)).replaceAll(
          prefix,
          '',
        )
        if (!casesByInput.has(input)) casesByInput.set(input, { name, settings: UPSERT, batches })
      }
    }
    await db.k.connect.request('DELETE', `connectors/${prefix}`)
  }
  return [...casesByInput.values()]
}

/** Also removes the source block and the timestamps, which differ in every run. */
function selectColumn({ schema, payload }: ChangeEvent, column: string): Omit<CaseRecord, 'key'> {
  const kept = ['id', column]
  const fields = schema.fields
    .filter(({ field }) => ['before', 'after', 'op'].includes(field))
    .map((row) => ({ ...row, fields: row.fields?.filter(({ field }) => kept.includes(field)) }))
  const after = Object.fromEntries(kept.map((name) => [name, payload.after[name]]))
  const event = { schema: { ...schema, fields }, payload: { before: null, after, op: 'r' } }
  return { topic: ID, value: JSON.stringify(event) }
}

function parseExactly(text: string): ChangeEvent {
  const { rawJSON } = JSON as unknown as { rawJSON: (text: string) => unknown }
  const keepDigits = (_: string, value: unknown, context?: { source: string }) =>
    typeof value === 'number' ? rawJSON(context!.source) : value
  return JSON.parse(text, keepDigits) as ChangeEvent
}
