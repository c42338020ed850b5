// Runs cases on the Java sink's task and on ours, and reads the tables that they leave.
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { RetriableConnectError } from '../../../connect/api/index.ts'
import type { SinkRecord, SinkTask, SinkTaskContext } from '../../../connect/api/plugin-types.ts'
import { jsonConverterPlugin } from '../../../connect/converters/json-converter.ts'
import { simpleHeaderConverterPlugin } from '../../../connect/converters/simple-header-converter.ts'
import { debeziumJdbcSinkPlugin } from '../../../connectors/debezium/debezium-plugins.ts'
import { Database } from '../../../connectors/jdbc/database.ts'
import { sinkSettings } from '../../../connectors/jdbc/sink/sink-settings.ts'
import { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import {
  createServerDirectory,
  PASSWORD,
  USER,
} from '../../../fixture/launch/servers/external-server.ts'
import { debeziumJdbcJars } from '../../../fixture/launch/servers/server-software.ts'
import { KafketteError } from '../../../src/base/errors.ts'
import { digest } from '../../../tools/recording.ts'
import { TYPE_SETUP } from '../debezium-postgres/column-samples.ts'
import type { TestDatabase } from '../jdbc/test-database.ts'

/** Stands for the case's own name in topics, settings and SQL. Its tables contain that name. */
export const ID = '@id'

const CONVERTER = jsonConverterPlugin.create({ 'replace.null.with.default': 'false' }, 'value')
const HEADERS = simpleHeaderConverterPlugin.create({})
const MAX_VALUE_CHARS = 120
const TABLES_PER_QUERY = 50
const POSTGRES_COLUMNS = `SELECT '"' || n.nspname || '"."' || c.relname || '"', a.attname,
    concat_ws(' ', format_type(a.atttypid, a.atttypmod), CASE WHEN a.attnotnull THEN 'NOT NULL' END,
      'DEFAULT ' || pg_get_expr(d.adbin, d.adrelid), 'KEY ' || array_position(k.conkey, a.attnum))
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0
  LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum
  LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND k.contype = 'p'
  WHERE c.relkind = 'r' AND n.nspname !~ '^(pg_|information_)' ORDER BY 1, a.attnum`
const MYSQL_COLUMNS = `SELECT CONCAT('"', table_schema, '"."', table_name, '"'), column_name,
    CONCAT_WS(' ', column_type, character_set_name, IF(is_nullable = 'NO', 'NOT NULL', NULL),
      CONCAT('DEFAULT ', column_default), NULLIF(extra, ''), NULLIF(column_key, ''))
  FROM information_schema.columns WHERE table_schema IN (DATABASE(), 'other_sink')
  ORDER BY 1, ordinal_position`

/** The key and the value are JsonConverter's text, with schemas. */
export interface CaseRecord {
  readonly topic: string
  readonly key: string | null
  readonly value: string | null
  readonly headers?: Readonly<Record<string, string>>
}

export interface SinkCase {
  readonly name: string
  /** `connection.url` is appended to the database's URL. */
  readonly settings: Readonly<Record<string, string>>
  readonly setup?: readonly string[]
  /** Each is one call of `put`. */
  readonly batches: readonly (readonly CaseRecord[])[]
  /** The statements that another connection runs before the batch with the same index. */
  readonly changes?: readonly (readonly string[])[]
}

export interface Outcome {
  readonly hasFailed: boolean
  readonly tables: Record<string, { columns: string[]; rows: string[] }>
}

/** Returns each case's error, or null. */
export type Runner = (cases: readonly SinkCase[]) => Promise<(string | null)[]>

/** Uses the databases `debezium_sink` and `other_sink`, or a schema with the second name. */
export async function runCases(server: TestDatabase, cases: readonly SinkCase[], run: Runner) {
  const drop = `DROP DATABASE IF EXISTS debezium_sink${server.isPostgres ? ' (FORCE)' : ''}`
  await server.query(drop, 'DROP SCHEMA IF EXISTS other_sink')
  const db = await server.createDatabase('debezium_sink')
  const idOf = (index: number) => `k${String(index).padStart(4, '0')}k`
  const named = cases.map((each, index): SinkCase => {
    const url = db.url + (each.settings['connection.url'] ?? '')
    const login = { 'connection.username': USER, 'connection.password': PASSWORD }
    const settings = { name: 'sink', ...login, ...each.settings, 'connection.url': url }
    return JSON.parse(JSON.stringify({ ...each, settings }).replaceAll(ID, idOf(index))) as SinkCase
  })
  const types = db.isPostgres ? [TYPE_SETUP] : []
  await db.query('CREATE SCHEMA other_sink', ...types, ...named.flatMap(({ setup = [] }) => setup))
  const errors = await run(named)
  const tables = await readTables(db)
  const outcomes = cases.map(({ name }, index): [string, Outcome] => {
    const id = idOf(index)
    const own = JSON.stringify(tables.filter(([table]) => table.toLowerCase().includes(id)))
    // The Java connector puts a time of day on the current date.
    const today = new Date().toISOString().slice(0, 10)
    const entries = JSON.parse(own.replaceAll(id, ID).replaceAll(today, 'TODAY')) as typeof tables
    return [name, { hasFailed: errors[index] !== null, tables: Object.fromEntries(entries) }]
  })
  return { outcomes: Object.fromEntries(outcomes), errors }
}

/** `pluginJars` is a directory. It is needed for any sink but Debezium's. */
export async function runOnJava(
  cases: readonly SinkCase[],
  { taskClassName } = debeziumJdbcSinkPlugin,
  pluginJars?: string,
): ReturnType<Runner> {
  const directory = createServerDirectory('debezium-jdbc')
  await using _ = { [Symbol.asyncDispose]: () => rm(directory, { recursive: true }) }
  const [input, output] = [join(directory, 'cases.json'), join(directory, 'errors.json')]
  await writeFile(input, JSON.stringify(cases))
  const { java, jars } = await ApacheKafka.find()
  const flags = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Duser.timezone=UTC']
  const quiet = '-Dorg.slf4j.simpleLogger.defaultLogLevel=off'
  const classPath = `${jars}/*:${pluginJars ?? (await debeziumJdbcJars())}/*`
  const driver = [join(import.meta.dirname, 'SinkDriver.java'), input, output, taskClassName!]
  await new LaunchedProcess([java, ...flags, quiet, '-cp', classPath, ...driver]).succeeded()
  return JSON.parse(await readFile(output, 'utf8')) as (string | null)[]
}

export async function runOnKafkette(
  cases: readonly SinkCase[],
  plugin = debeziumJdbcSinkPlugin,
  strict = false,
  overrides: Partial<SinkTaskContext> = {},
): ReturnType<Runner> {
  const context = {
    strict,
    signal: new AbortController().signal,
    nowMs: Date.now,
    sleep: (ms: number) => setTimeout(ms),
    warn: () => undefined,
    timeout: () => undefined,
    ...overrides,
  } as Partial<SinkTaskContext> as SinkTaskContext
  const errors: (string | null)[] = []
  let task: SinkTask | undefined
  let taskSettings = ''
  for (const { settings, batches, changes = [] } of cases) {
    try {
      if (task === undefined || JSON.stringify(settings) !== taskSettings) {
        await task?.stop()
        taskSettings = ''
        task = plugin.createTask()
        // A task that is not tolerant does not call its reporter.
        const errantRecords =
          'errors.log.enable' in settings ? { report: () => Promise.resolve() } : null
        await task.start(settings, { ...context, errantRecords, ...overrides })
        taskSettings = JSON.stringify(settings)
      }
      let offset = 0
      for (const [index, batch] of batches.entries()) {
        await execute(changes[index] ?? [], settings)
        await putWithRetries(
          task,
          batch.map((each) => convert(each, offset++)),
        )
      }
      errors.push(null)
    } catch (error) {
      // A TypeError would be a bug, even if the Java connector fails too.
      if (!(error instanceof KafketteError) || error.cause instanceof TypeError) throw error
      errors.push(error.message)
    }
  }
  await task?.stop()
  return errors
}

async function putWithRetries(task: SinkTask, records: readonly SinkRecord[]): Promise<void> {
  try {
    await task.put(records)
  } catch (error) {
    if (!(error instanceof RetriableConnectError)) throw error
    await putWithRetries(task, records)
  }
}

async function execute(statements: readonly string[], settings: SinkCase['settings']) {
  if (statements.length === 0) return
  const login = {
    'connection.url': settings['connection.url']!,
    'connection.user': USER,
    'connection.password': PASSWORD,
  }
  const database = new Database(sinkSettings.read(login), login)
  using _ = { [Symbol.dispose]: () => database.close() }
  const session = await database.session()
  for (const sql of statements) await session.execute(sql)
}

function convert({ topic, headers = {}, ...record }: CaseRecord, offset: number): SinkRecord {
  const read = (text: string | null) =>
    CONVERTER.toConnectData(topic, text === null ? null : Buffer.from(text))
  const [key, value] = [read(record.key), read(record.value)]
  return {
    topic,
    originalTopic: topic,
    kafkaPartition: 0,
    originalPartition: 0,
    offset,
    keySchema: key.schema,
    key: key.value,
    valueSchema: value.schema,
    value: value.value,
    timestampMs: null,
    timestampType: 'CreateTime',
    headers: Object.entries(headers).map(([name, text]) => ({
      key: name,
      ...HEADERS.toConnectHeader(topic, name, Buffer.from(text)),
    })),
  }
}

async function readTables(db: TestDatabase) {
  const columns = (await db.query(db.isPostgres ? POSTGRES_COLUMNS : MYSQL_COLUMNS)) as string[][]
  const tables = [...Map.groupBy(columns, ([table]) => table!)]
  const selects = tables.map(([table, own], index) => {
    const cells = own.map(([, name, type]) => mysqlCell(`"${name!.replaceAll('"', '""')}"`, type!))
    const row = db.isPostgres ? 'ROW(t.*)::text' : `CONCAT_WS(',', ${cells.join()})`
    return `SELECT ${index}, ${row} FROM ${table} t`
  })
  const queries = Array.from({ length: Math.ceil(selects.length / TABLES_PER_QUERY) }, (_, at) =>
    selects.slice(at * TABLES_PER_QUERY, (at + 1) * TABLES_PER_QUERY).join(' UNION ALL '),
  )
  const rows = (await Promise.all(queries.map((sql) => db.query(sql)))).flat()
  const rowsByTable = Map.groupBy(rows, ([index]) => Number(index))
  const shorten = (text: string) =>
    text.length > MAX_VALUE_CHARS ? `${text.slice(0, MAX_VALUE_CHARS)} ${digest(text)}` : text
  return tables.map(([table, own], index): [string, Outcome['tables'][string]] => [
    table,
    {
      columns: own.map(([, name, type]) => shorten(`${name} ${type}`)),
      rows: (rowsByTable.get(index) ?? []).map(([, row]) => shorten(row!)).sort(),
    },
  ])
}

export function mysqlCell(name: string, type: string): string {
  if (/^(?:\w*blob|\w*binary|bit|geometry|point|vector)/.test(type)) return `QUOTE(HEX(${name}))`
  // A FLOAT is printed with only six digits.
  const value = type.startsWith('float') ? `CAST(${name} AS DOUBLE)` : name
  return `QUOTE(CONVERT(${value} USING utf8mb4) COLLATE utf8mb4_bin)`
}
