// Reads the user's tables, and maps each source table to the tables of the sinks.
import { compileRegex } from '../../../../../connectors/datagen/regex-strings.ts'
import { findColumn, plainNameOf, type TableId } from '../../../../../connectors/jdbc/index.ts'
import { ConfigError } from '../../../../../src/base/errors.ts'
import { JavaPattern } from '../../../../../src/base/patterns/java-pattern.ts'
import { splitList } from '../../../../../src/base/split-list.ts'
import { converterOf } from '../../sample-records.ts'
import { SCRATCH_PREFIX, transformsOf, type Settings } from '../settings.ts'
import { fillRoute } from './flow-fields.ts'
import { Outbox } from './outbox.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import { createFallbackTable, defaultColumns, portableTypeOf, TIMESTAMP } from './fallback-table.ts'
import { readTable, TableCopy } from './table-copy.ts'
import type { TableDestination, TableRoute, SinkTable } from './table-flow.ts'
import type { ShapeColumn, TableShape } from './table-shape.ts'
import type { TableSink } from './table-sink.ts'
import type { PollingCursor, TableSource } from './table-sources.ts'
import { startTrace, traceTransforms, undoRenames, type TransformTrace } from './transform-trace.ts'
import type { Generator } from './value-generators.ts'

const MAX_TABLES = 12
const NO_CURSOR: PollingCursor = { incrementing: null, timestamps: [] }

export interface PlannerOptions {
  readonly sinks: readonly TableSink[]
  /** The sinks that write no table. */
  readonly otherSinks: readonly Settings[]
  readonly worker: Settings
  readonly topic: string
  /** The fields of the default row, apart from `note`. */
  readonly fields: readonly string[]
}

export class RoutePlanner {
  readonly sinkTables: SinkTable[] = []
  /** Each entry completes "Not tested:". */
  readonly untested: string[] = []
  /** Why the pipeline may fail in production although it passes the run. */
  readonly risks: string[] = []
  readonly #options: PlannerOptions
  readonly #schemas = new Map<ScratchDatabase, string | null>()
  #tableCount = 0

  constructor(options: PlannerOptions) {
    this.#options = options
  }

  async routeSource(source: TableSource): Promise<readonly TableRoute[]> {
    const { sinks, otherSinks } = this.#options
    const tables = await this.#readSource(source)
    const shapes = tables.length > 0 ? tables : [await this.#fallbackTableFor(source)]

    // A sink that subscribes to no table's topic is tested with the first table.
    const traces = shapes.map((shape) => this.#traceSource(source, shape))
    const isStray = (settings: Settings): boolean =>
      !traces.some(({ topic }) => subscribes(settings, topic))
    for (const { name } of [...sinks.map(({ settings }) => settings), ...otherSinks].filter(
      isStray,
    )) {
      const topics = traces.map(({ topic }) => topic).join(', ')
      const isCertain =
        tables.length > 0 && traces.every(({ untraceableReason }) => untraceableReason === null)
      if (isCertain)
        this.risks.push(
          `${name} subscribes to none of the source's topics (${topics}); correct its setting topics or topics.regex`,
        )
      else this.untested.push(`whether ${name} subscribes to the source's topics`)
    }

    const routes: TableRoute[] = []
    for (const [at, shape] of shapes.entries()) {
      const readers = sinks.filter(({ settings }) =>
        isStray(settings) ? at === 0 : subscribes(settings, traces[at]?.topic ?? ''),
      )
      routes.push(await this.#sourceRoute(source, shape, readers, tables.length === 0))
    }
    return routes
  }

  /** A source of default rows, for checks that expect those. */
  async routeDefaultRows(source: TableSource, reason: string): Promise<TableRoute> {
    const shape = this.#createFallbackTable(source, defaultColumns(this.#options.fields))
    const route = await this.#sourceRoute(source, shape, [], true)

    this.untested.push(`the tables of ${source.settings['name']}, because ${reason}`)
    return { ...route, trace: { ...route.trace, untraceableReason: reason } }
  }

  /** One route for each table that the sinks write. `validatorOf` returns the place for its origin. */
  async routeSinks(
    validatorOf: (sink: TableSink) => ScratchDatabase,
  ): Promise<readonly TableRoute[]> {
    const routes: TableRoute[] = []

    for (const sink of this.#options.sinks) {
      for (const topic of this.#limit(await this.#topicsOf(sink), String, MAX_TABLES)) {
        const table = await this.#findSinkTable(sink, sink.trace(startTrace(topic)).topic)
        const isKnown = routes.some(({ destinations }) => destinations[0]?.table === table)
        if (!isKnown) routes.push(this.#sinkRoute(table, topic, validatorOf(sink)))
      }
    }
    return routes
  }

  /** The table for records that the runner does not shape: the user's own, or default rows. */
  async addUnshaped(sink: TableSink, reason: string, areOwn: boolean): Promise<void> {
    const [topic = '', ...others] = await this.#topicsOf(sink)
    const fields = defaultColumns(this.#options.fields)
    const fits = ({ columns, checks }: TableShape): boolean =>
      checks.length === 0 &&
      [...fields.keys()].every((name) => findColumn(columns, name) !== undefined) &&
      columns.every(({ name, kind, limit, isRequired, filling }) =>
        fields.has(name)
          ? (kind === 'text' && limit >= 12) || (kind === 'integer' && limit > 2e9)
          : !isRequired || filling !== 'none',
      )

    const name = sink.tableNameOf(sink.trace(startTrace(topic)).topic)
    const shape = await sink.findTable(name)
    this.untested.push(`updates, deletes and the final rows of ${name}, because ${reason}`)
    if (others.length > 0)
      this.untested.push(`the tables for ${others.join(', ')}, because ${reason}`)

    const isCopied = shape === null || areOwn || fits(shape)
    await this.#addSinkTable(sink, name, isCopied ? shape : null)
    if (shape === null) await this.#noteMissing(sink, name)
    if (isCopied) return

    this.untested.push(`the columns and constraints of ${name}, because ${reason}`)
    if (sink.insertMode === 'insert' && shape.uniqueKeys.length > 0) {
      this.risks.push(
        `${name} has a unique key that the run could not copy, and with insert.mode=insert a redelivered record would violate it; test ${sink.name} on its own`,
      )
    }
  }

  async #readSource(source: TableSource): Promise<readonly TableShape[]> {
    const { sinks, otherSinks } = this.#options
    const readers = otherSinks.length > 0 ? otherSinks : sinks.map(({ settings }) => settings)
    const topicOf = (id: TableId): string =>
      traceTransforms(source.settings, startTrace(source.topicOf(id))).topic
    const rank = (id: TableId): number =>
      readers.filter((each) => subscribes(each, topicOf(id))).length

    // Another run may have scratch tables in the same database.
    const listed = (await source.listTables())
      .filter((id) => !id.name.startsWith(SCRATCH_PREFIX) && topicOf(id) !== '')
      .sort((a, b) => rank(b) - rank(a))

    const shapes: TableShape[] = []
    for (const id of this.#limit(listed, plainNameOf, otherSinks.length > 0 ? 1 : MAX_TABLES)) {
      const shape = await readTable(source.database, id)
      if (shape !== null) shapes.push(shape)
      else this.untested.push(`${plainNameOf(id)}, because it is not an ordinary table`)
    }
    return shapes
  }

  #limit<Item>(
    all: readonly Item[],
    nameOf: (item: Item) => string,
    limit: number,
  ): readonly Item[] {
    const others = all.slice(limit).map(nameOf)
    const names = others.length > MAX_TABLES ? `${others.length} further tables` : others.join(', ')
    if (others.length > 0)
      this.untested.push(`${names}, because this run can copy only ${limit} of the tables`)
    return all.slice(0, limit)
  }

  /** The fallback table gets the columns of the first sink's table, if that table exists. */
  async #fallbackTableFor(source: TableSource): Promise<TableShape> {
    const {
      sinks: [sink],
      fields,
    } = this.#options
    const [topic = ''] = sink === undefined ? [] : await this.#topicsOf(sink)
    const shape = await sink?.findTable(sink.tableNameOf(sink.trace(startTrace(topic)).topic))

    this.untested.push(
      `the tables of ${source.settings['name']}, because ${source.fallbackTable.reason}`,
    )
    if (sink === undefined || !shape)
      return this.#createFallbackTable(source, defaultColumns(fields))

    const { added } = sink.trace(this.#traceSource(source, shape))
    const nameOf = (name: string): string =>
      undoRenames(source.settings, undoRenames(sink.settings, name))
    const columns = shape.columns.filter(
      (each) => !['generated', 'identity'].includes(each.filling) && !added.includes(each.name),
    )
    const types = new Map(columns.map((column) => [nameOf(column.name), portableTypeOf(column)]))
    return this.#createFallbackTable(source, types, shape.key.map(nameOf))
  }

  #createFallbackTable(
    source: TableSource,
    given: ReadonlyMap<string, string>,
    key: readonly string[] = [],
  ): TableShape {
    const types = new Map(this.#outboxOf(source)?.columns ?? given)
    const { incrementing, timestamps } = source.cursorOf(null)
    if (incrementing !== null) types.set(incrementing, 'BIGINT')
    for (const name of timestamps) types.set(name, TIMESTAMP)

    const hasKey = key.length > 0 && key.every((name) => types.has(name))
    return createFallbackTable(
      source.database,
      source.fallbackTable.id,
      types,
      hasKey ? key : undefined,
    )
  }

  #outboxOf({ settings }: TableSource): Outbox | undefined {
    const { sinks, otherSinks } = this.#options
    const router = transformsOf(settings).find(({ type }) => type === 'EventRouter')
    return (
      router && new Outbox(router.values, [...sinks.map((each) => each.settings), ...otherSinks])
    )
  }

  #traceSource(source: TableSource, shape: TableShape): TransformTrace {
    return traceTransforms(
      source.settings,
      source.describe(shape).trace,
      this.#outboxOf(source)?.topic,
    )
  }

  async #sourceRoute(
    source: TableSource,
    shape: TableShape,
    readers: readonly TableSink[],
    isFallback: boolean,
  ): Promise<TableRoute> {
    const { worker, otherSinks } = this.#options
    const trace = this.#traceSource(source, shape)
    const key = shape.key.length > 0 ? shape.key : trace.keyed

    const destinations: TableDestination[] = []
    for (const sink of readers) {
      const [topic = ''] = subscribes(sink.settings, trace.topic)
        ? [trace.topic]
        : await this.#topicsOf(sink)
      const stored = sink.trace({ ...trace, topic }, key)
      if (stored.topic === '') continue
      destinations.push({
        topic,
        trace: stored,
        table: await this.#findSinkTable(sink, stored.topic, shape.id),
      })
    }

    const converter = converterOf('value', source.settings, worker).name
    const untraceableReason = [
      trace.untraceableReason,
      !/Json|Avro|Protobuf/.test(converter) &&
        `the runner cannot read the fields that ${converter} writes`,
      otherSinks[0] && `${otherSinks[0]['name']} writes no SQL table`,
    ].find((each) => typeof each === 'string')

    return {
      name: isFallback ? 'the fallback table' : plainNameOf(shape.id),
      origin: new TableCopy(
        source.database,
        shape,
        await this.#newTable(source.database, shape.id),
      ),
      trace: { ...trace, untraceableReason: untraceableReason ?? null },
      key,
      cursor: source.cursorOf(isFallback ? null : shape.id),
      limits: source.describe(shape).limits,
      destinations,
      presets: trace.isOutbox ? await this.#fillOutbox(source, shape, destinations[0]) : new Map(),
    }
  }

  async #fillOutbox(
    source: TableSource,
    shape: TableShape,
    to?: TableDestination,
  ): Promise<ReadonlyMap<string, Generator>> {
    const outbox = this.#outboxOf(source)
    if (to === undefined) return outbox?.presetsFor(shape, []) ?? new Map()

    const route = this.#sinkRoute(to.table, to.topic, to.table.sink.database)
    const { fields, identity } = await fillRoute(route, {
      hasSource: false,
      shiftsTimes: false,
      routes: [],
    })
    const row = fields.flatMap((field) => {
      const name = route.trace.fields.get(field.name)
      return name === undefined ? [] : { ...field, name }
    })
    return (
      outbox?.presetsFor(
        shape,
        row,
        to.table.sink.keyMode === 'record_key' ? identity[0] : undefined,
      ) ?? new Map()
    )
  }

  #sinkRoute(table: SinkTable, topic: string, validator: ScratchDatabase): TableRoute {
    const { sink, copy, name, id } = table
    const shape =
      copy?.shape ?? createFallbackTable(validator, id, defaultColumns(this.#options.fields))
    const isEnvelope = transformsOf(sink.settings).some(
      ({ type }) => type === 'ExtractNewRecordState',
    )
    const start = {
      ...startTrace(topic),
      isEnvelope,
      deletes: { hasValue: isEnvelope, tombstones: 1 },
    }
    const { added } = sink.trace(start)

    const hasKey = sink.keyMode.startsWith('record_')
    const named = hasKey
      ? sink.keyFields.flatMap((each) => findColumn(shape.columns, each)?.name ?? [])
      : []
    const key = named.length > 0 ? named : shape.key
    const listed = splitList(
      sink.settings['fields.whitelist'] ?? sink.settings['field.include.list'],
    )
    const isLeftOut = (column: ShapeColumn): boolean => {
      if ((hasKey && key.includes(column.name)) || listed.includes(column.name)) return false
      if (column.kind === 'other') return !column.isRequired || column.filling !== 'none'
      return column.filling === 'default'
        ? shape.key.join() === column.name
        : column.filling !== 'none'
    }

    const writable = shape.columns.filter(
      (each) => each.filling !== 'generated' && !added.includes(each.name),
    )
    const leftOut = writable.filter(isLeftOut).map((each) => each.name)
    if (leftOut.length > 0) {
      this.untested.push(
        `records that set ${leftOut.join(', ')} in ${name}, which the generated records leave to the database`,
      )
    }

    const spell = (column: string): string => sink.keyFields[named.indexOf(column)] ?? column
    const sent = writable.filter((each) => !isLeftOut(each)).map((each) => each.name)
    const trace = {
      ...start,
      fields: new Map(sent.map((each) => [each, undoRenames(sink.settings, spell(each))])),
    }
    const stored = sink.trace(trace, key)

    return {
      name,
      origin: new TableCopy(validator, shape, { ...id, name: `${id.name}_input` }),
      trace,
      key: key.every((each) => stored.fields.has(each)) ? key : [],
      cursor: NO_CURSOR,
      limits: {},
      destinations: [{ table, topic, trace: stored }],
      presets: new Map(),
    }
  }

  /** For `topics.regex`, the names that match it and lead to an existing table. */
  async #topicsOf(sink: TableSink): Promise<readonly string[]> {
    const { settings } = sink
    const listed = splitList(settings['topics'])
    if (listed.length > 0) return listed

    const example = exampleOf(settings['topics.regex'] ?? '') ?? this.#options.topic
    const starts = Array.from({ length: example.length + 1 }, (_, end) => example.slice(0, end))
    const found = (await sink.listTables()).flatMap(({ name }) => {
      const ends = Array.from(name, (_, start) => name.slice(start))
      const leadsHere = (topic: string): boolean =>
        subscribes(settings, topic) &&
        sink.tableNameOf(sink.trace(startTrace(topic)).topic).replaceAll(/.*\.|["`]/g, '') === name
      const topics = starts.flatMap((start) => ends.map((end) => start + end))
      return [example, ...topics].find(leadsHere) ?? []
    })
    return found.length > 0 ? found : [example]
  }

  async #findSinkTable(sink: TableSink, topic: string, origin?: TableId): Promise<SinkTable> {
    const name = sink.tableNameOf(topic, origin)
    const known = this.sinkTables.find((each) => each.sink === sink && each.name === name)
    if (known !== undefined) return known

    const shape = (await sink.canResolve(name)) ? await sink.findTable(name) : null
    if (shape === null) await this.#noteMissing(sink, name)
    return this.#addSinkTable(sink, name, shape)
  }

  async #addSinkTable(sink: TableSink, name: string, shape: TableShape | null): Promise<SinkTable> {
    const id = await this.#newTable(sink.database, shape?.id)
    const table = { sink, name, id, copy: shape && new TableCopy(sink.database, shape, id) }
    this.sinkTables.push(table)

    if (shape !== null && (await sink.ignoresPartitioned(shape.id))) {
      this.risks.push(
        `${name} is partitioned, so ${sink.name} needs table.types=PARTITIONED TABLE,TABLE`,
      )
    }
    return table
  }

  /** Reports a missing table. An empty database says nothing about production, so it is no risk. */
  async #noteMissing(sink: TableSink, name: string): Promise<void> {
    const format = sink.isDebezium ? 'collection.name.format' : 'table.name.format'
    const creation = sink.isDebezium ? 'schema.evolution=basic' : 'auto.create=true'
    const mayBeView = /view/i.test(sink.settings['table.types'] ?? '')

    if (!(await sink.canResolve(name))) {
      this.risks.push(
        `${sink.name} would write to ${name}, whose schema or database does not exist; set ${format}, or rename the topic with RegexRouter`,
      )
    } else if (!sink.createsTables && !mayBeView && (await sink.listTables()).length > 0) {
      this.risks.push(
        `${sink.name} would write to ${name}, which does not exist; create it, correct ${format}, or set ${creation}`,
      )
    } else if (!sink.createsTables) {
      this.untested.push(
        `the columns and constraints of ${name}, because there is no such table; the run sets ${creation} for ${sink.name}`,
      )
    }
  }

  /** All copies are in the login's default schema if it can create tables there. */
  async #newTable(database: ScratchDatabase, original?: TableId): Promise<TableId> {
    if (!this.#schemas.has(database)) {
      this.#schemas.set(database, (await database.findWritableSchema()) ?? original?.schema ?? null)
    }

    this.#tableCount += 1
    const schema = database.kind === 'sqlite' ? null : (this.#schemas.get(database) ?? null)
    return { schema, name: `${database.prefix}_${this.#tableCount}` }
  }
}

function subscribes(sink: Settings, topic: string): boolean {
  const regex = sink['topics.regex'] ?? ''
  return regex === ''
    ? splitList(sink['topics']).includes(topic)
    : new JavaPattern(regex).test(topic)
}

/** A topic that matches the expression. An unescaped dot usually stands for itself. */
function exampleOf(regex: string): string | undefined {
  const source = regex
    .replaceAll(/^\^|\$$/g, '')
    .replaceAll(/(?:(?<!\\)\.|\[\^.*?\])[*+]/g, 'records')
    .replaceAll(/(?<!\\)\./g, '\\.')

  try {
    return compileRegex(source, null).generate(() => 0)
  } catch (error) {
    if (error instanceof ConfigError) return undefined
    throw error
  }
}
