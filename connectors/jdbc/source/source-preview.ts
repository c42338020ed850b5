import type {
  PreviewContext,
  PreviewInput,
  PreviewRecord,
  PreviewSample,
  Properties,
  SourcePreview,
  SourceRecord,
} from '../../../connect/api/index.ts'
import { Database } from '../database.ts'
import type { TableId } from '../dialect.ts'
import { offlineConnections } from '../preview/offline-connection.ts'
import { present } from '../../../src/base/assert.ts'
import { AssumedTables } from './assumed-tables.ts'
import { findOffsetColumns, offsetNamesOf } from './offset-columns.ts'
import { PolledQuery, topicOf } from './polled-query.ts'
import { numericMappingOf } from './row-mapping.ts'
import { SampleSession } from './sample-session.ts'
import { queryOf, querySettingOf, sourceSettings, type SourceValues } from './source-settings.ts'
import { findStatementProblem } from './statement-problems.ts'

/** An unknown dialect is previewed as MariaDB, which has booleans and ignores a column's case. */
const SCHEMES = ['mariadb', 'postgresql', 'mysql', 'sqlite', 'oracle'] as const

export async function createJdbcSourcePreview(
  properties: Properties,
  context: PreviewContext,
): Promise<SourcePreview> {
  const connection = present(offlineConnections(properties, SCHEMES)[0], 'a connection')
  const values = withoutUnknowns(sourceSettings.read(connection.properties), connection.isGuessed)
  const preview = new JdbcSourcePreview(values, connection.isGuessed, context)
  await preview.checkSettings()
  return preview
}

class JdbcSourcePreview implements SourcePreview {
  readonly needsServer: readonly string[]
  readonly #values: SourceValues
  readonly #database: Database
  /** Whether the real dialect is unknown, and with it the form of its table names. */
  readonly #isGuessed: boolean
  readonly #context: PreviewContext
  /** Null for a query. */
  readonly #tables: AssumedTables | null

  constructor(values: SourceValues, isGuessed: boolean, context: PreviewContext) {
    this.#values = values
    this.#database = new Database(values, {})
    this.#isGuessed = isGuessed
    this.#context = context
    this.#tables = queryOf(values) === '' ? new AssumedTables(values, this.#database) : null
    this.needsServer = [
      'the login',
      this.#tables === null
        ? 'the tables and columns of the query'
        : 'the tables and their columns',
      ...(values.mode === 'bulk'
        ? []
        : ['the types and NOT NULL constraints of the offset columns']),
    ]
  }

  async checkSettings(): Promise<void> {
    await this.#checkStatement()
    if (this.#isGuessed) return

    this.#tables?.checkFilters(this.#context)
    if (this.#database.target.kind === 'mysql' && numericMappingOf(this.#values) !== 'none') {
      const message =
        "numeric.mapping has no effect on MySQL's DECIMAL columns, which JsonConverter writes as Base64 unless it has decimal.format=NUMERIC."
      this.#context.report('doubtful', 'numeric.mapping', message)
    }
  }

  inputs(topics: readonly string[]): readonly PreviewInput[] {
    const tables = this.#tables
    if (tables === null) return [{ topic: topicOf(null, this.#values), isAssumed: false }]

    const named = tables.named().map((table) => topicOf(table, this.#values))
    const possible = topics.filter((topic) => {
      const table = this.#tableOf(topic)
      return table && tables.isMapped(table)
    })
    const all = new Set([...named, ...possible])
    const example = all.size === 0 ? tables.example() : undefined
    if (example !== undefined) all.add(topicOf(example, this.#values))
    return [...all].map((topic) => ({ topic, isAssumed: !named.includes(topic) }))
  }

  async emit(sample: PreviewSample): Promise<readonly PreviewRecord[]> {
    const table = this.#tableOf(sample.topic)
    if (table === undefined) return []

    const session = new SampleSession(this.#database, this.#values, sample)
    return (await this.#poll(table, session)).map((record) => ({ kind: 'row', record }))
  }

  /** Returns null for the query, and undefined if the connector does not write the topic. */
  #tableOf(topic: string): TableId | null | undefined {
    const prefix = this.#values['topic.prefix']
    if (this.#tables === null) return topic === prefix ? null : undefined
    return topic.startsWith(prefix) && topic !== prefix
      ? this.#tables.find(topic.slice(prefix.length))
      : undefined
  }

  async #checkStatement(): Promise<void> {
    const values = this.#values
    const table = this.#tables === null ? null : this.#tables.example()
    if (table === undefined) return

    const session = new SampleSession(this.#database, this.#values, null)
    await this.#poll(table, session)
    if (session.sql.includes('${')) return

    const { ids, times } = offsetNamesOf(table, values)
    // SQLite accepts the quotes of all the others.
    const kind = this.#isGuessed ? 'sqlite' : this.#database.target.kind
    const problem = findStatementProblem(session.sql, [...ids, ...times], kind)
    if (problem !== null)
      this.#context.report(
        problem.harm,
        table === null ? querySettingOf(values) : null,
        problem.message,
      )
  }

  async #poll(table: TableId | null, session: SampleSession): Promise<readonly SourceRecord[]> {
    const { ids, times } = offsetNamesOf(table, this.#values)
    for (const name of times) session.assumeTimestampColumn(name)
    for (const name of ids) session.assumeIdColumn(name)

    const input = { table, values: this.#values, database: this.#database, context: this.#context }
    const query = new PolledQuery({ ...input, columns: await findOffsetColumns(input, session) })
    const records: SourceRecord[] = []
    do records.push(...(await query.read(session)))
    while (query.isRunning)
    return records
  }
}

/** A placeholder may stand for any table or query, and an unknown dialect may qualify names in any way. */
function withoutUnknowns(values: SourceValues, isGuessed: boolean): SourceValues {
  const isKnown = (name: keyof SourceValues): boolean => !String(values[name]).includes('${')
  const whitelist = isKnown('table.whitelist') ? values['table.whitelist'] : []
  // JDBC escapes work in production, so they are read as nested expressions.
  const query = queryOf(values).replaceAll('{', '(').replaceAll('}', ')')
  const setting = querySettingOf(values)
  return {
    ...values,
    [setting]: isKnown(setting) ? query : 'SELECT * FROM sample',
    ...(!isKnown('query.suffix') && { 'query.suffix': '' }),
    ...(!(isKnown('incrementing.column.name') && isKnown('timestamp.column.name')) && {
      'quote.sql.identifiers': 'always',
    }),
    'table.whitelist': isGuessed
      ? whitelist.map((name) => name.replaceAll(/^.*\.|["`[\]]/g, ''))
      : whitelist,
    'schema.pattern': isKnown('schema.pattern') ? values['schema.pattern'] : null,
    'catalog.pattern': isKnown('catalog.pattern') ? values['catalog.pattern'] : null,
  }
}
