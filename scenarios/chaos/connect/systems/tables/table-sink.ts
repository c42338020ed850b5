// Which table a JDBC sink writes a topic to, and which changes it is meant to apply.
import {
  splitTableName,
  type ListedTable,
  type TableId,
} from '../../../../../connectors/jdbc/index.ts'
import { splitList } from '../../../../../src/base/split-list.ts'
import { isTrue, SCRATCH_PREFIX, type Changes, type Settings } from '../settings.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import { readTable } from './table-copy.ts'
import type { TableShape } from './table-shape.ts'
import type { Limits } from './table-sources.ts'
import {
  convertFields,
  selectFields,
  traceTransforms,
  type TransformTrace,
} from './transform-trace.ts'

const COORDINATES = ['__connect_topic', '__connect_partition', '__connect_offset']

/** Confluent's sink or Debezium's. */
export class TableSink {
  readonly name: string
  readonly settings: Settings
  readonly database: ScratchDatabase
  readonly isDebezium: boolean
  readonly insertMode: string
  readonly keyMode: string
  /** The fields that the settings name as the key. */
  readonly keyFields: readonly string[]
  readonly keySetting: string
  readonly createsTables: boolean

  constructor(settings: Settings, database: ScratchDatabase, isDebezium: boolean) {
    const key = isDebezium ? 'primary.key' : 'pk'
    this.name = settings['name'] ?? ''
    this.settings = settings
    this.database = database
    this.isDebezium = isDebezium
    this.insertMode = settings['insert.mode']?.toLowerCase() ?? 'insert'
    this.keyMode = settings[`${key}.mode`]?.toLowerCase() ?? 'none'
    this.keySetting = `${key}.fields`
    this.keyFields = this.keyMode === 'none' ? [] : splitList(settings[this.keySetting])
    this.createsTables = isDebezium
      ? settings['schema.evolution']?.toLowerCase() === 'basic'
      : isTrue(settings['auto.create'])
  }

  get limits(): Limits {
    const { name, insertMode, keyMode, settings } = this
    const appends = insertMode === 'insert' ? `${name} has insert.mode=insert` : undefined
    return {
      update: keyMode === 'kafka' ? `${name} uses the offset as the key` : appends,
      delete: isTrue(settings['delete.enabled']) ? undefined : `${name} lacks delete.enabled=true`,
    }
  }

  /** Applies the transforms and the lists of fields. `key` has the columns of the record's key. */
  trace(start: TransformTrace, key: readonly string[] = []): TransformTrace {
    const { settings, keyMode, keyFields } = this
    const unit = settings['timestamp.precision.mode']?.toLowerCase() ?? 'microseconds'
    const times = splitList(settings['timestamp.fields.list'])
    const trace = convertFields(traceTransforms(settings, start), times, {
      to: 'time',
      unit,
      format: "yyyy-MM-dd'T'HH:mm:ss'Z'",
    })
    const namesIn = (setting: string): readonly string[] =>
      splitList(settings[setting])
        .filter((entry) => !entry.includes(':') || entry.startsWith(`${trace.topic}:`))
        .map((entry) => entry.replace(/.*:/, ''))

    const keys = keyFields.length === 0 && keyMode === 'record_key' ? key : keyFields
    const included = namesIn(this.isDebezium ? 'field.include.list' : 'fields.whitelist')
    const kept = included.length === 0 ? [] : [...included, ...keys]
    return {
      ...selectFields(trace, kept, namesIn('field.exclude.list')),
      added: [...trace.added, ...(keyMode === 'kafka' ? [...COORDINATES, ...keyFields] : [])],
    }
  }

  listTables(): Promise<readonly ListedTable[]> {
    return this.database.use(async (session) => {
      const isOwn = (schema: string | null): boolean =>
        this.database.kind !== 'mysql' || schema === (session.schema ?? schema)
      const listed = await session.listTables()
      return listed.filter(({ schema, name }) => isOwn(schema) && !name.startsWith(SCRATCH_PREFIX))
    })
  }

  /** Confluent's sink finds a partitioned table only if `table.types` has that type. */
  async ignoresPartitioned(id: TableId): Promise<boolean> {
    if (this.isDebezium || /partitioned/i.test(this.settings['table.types'] ?? '')) return false
    return (
      (await this.database.use((session) => session.describe(id)))?.type === 'PARTITIONED TABLE'
    )
  }

  /** `topic` is the name after the transforms, and `origin` the table of a change event. */
  tableNameOf(topic: string, origin?: TableId): string {
    const { settings, isDebezium } = this
    const format = settings['collection.name.format'] ?? settings['table.name.format']
    const keepsDots =
      !isDebezium || /Passthrough/.test(settings['collection.naming.strategy'] ?? '')
    const [name = '', schema = ''] = topic.split('.').reverse()

    return (format || '${topic}')
      .replaceAll('${topic}', () => (keepsDots ? topic : topic.replaceAll('.', '_')))
      .replaceAll('${source.table}', () => origin?.name ?? name)
      .replaceAll(/\$\{source\.(?:schema|db)\}/g, () => origin?.schema ?? schema)
  }

  /** Returns null unless a table has this name. */
  async findTable(text: string): Promise<TableShape | null> {
    const { database, settings } = this
    const isQuoted = this.isDebezium
      ? isTrue(settings['quote.identifiers'])
      : settings['quote.sql.identifiers']?.toLowerCase() !== 'never'
    const current = await database.use((session) => Promise.resolve(session.schema))
    const [name = '', schema = current] = splitTableName(text)
      .map((part) => database.dialect.storedName(part, isQuoted))
      .reverse()

    if (database.kind === 'sqlite') {
      return (schema ?? 'main') === 'main' ? readTable(database, { schema: null, name }) : null
    }
    const definition = await database.use((session) => session.describe({ schema, name }))
    return definition && readTable(database, { schema, name })
  }

  /** Whether a qualified name is one that the sink could create, or that the user could have. */
  async canResolve(text: string): Promise<boolean> {
    const { database } = this
    const [, schema, catalog = null, ...rest] = splitTableName(text).toReversed()
    if (schema === undefined) return true
    if (database.kind === 'sqlite') return schema === 'main'

    const isOwn =
      catalog === null || this.isDebezium ? 'TRUE' : `catalog_name = ${database.literal(catalog)}`
    const rows = await database.select(`SELECT 1 FROM information_schema.schemata
      WHERE lower(schema_name) = lower(${database.literal(schema)}) AND ${isOwn}`)
    return rest.length === 0 && rows.length > 0
  }

  /** Whatever its topic, a record can reach only a table with the scratch prefix. */
  confine(schema: string | null, mustCreate: boolean): Changes {
    const qualifier =
      schema === null
        ? ''
        : `${/^\w+$/.test(schema) ? schema : this.database.dialect.quote(schema)}.`
    const format = `${qualifier}${this.database.prefix}_\${topic}`

    return this.isDebezium
      ? { 'collection.name.format': format, ...(mustCreate && { 'schema.evolution': 'basic' }) }
      : { 'table.name.format': format, ...(mustCreate && { 'auto.create': 'true' }) }
  }
}
