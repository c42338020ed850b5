import {
  ConnectError,
  DataError,
  followsJava,
  NULL_VALUE,
  sameSchema,
  Schema,
  STRING_SCHEMA,
  Struct,
  type ConnectRecord,
  type Properties,
  type SchemaAndValue,
  type Transform,
  type TransformContext,
  type Value,
} from '../../../connect/api/index.ts'
import { cacheByName, JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import {
  DerivedSchemas,
  envelopeOf,
  readField,
  requireField,
  requireStruct,
} from './change-events.ts'
import {
  eventRouterSettings,
  parsePlacement,
  PLACEMENT,
  type EventRouterValues,
  type Placement,
} from './event-router-settings.ts'
import { JsonExpander } from './json-expander.ts'
import { changeEventTransformPlugin } from './transform-plugin.ts'

interface Column {
  readonly schema: Schema
  readonly value: Value
}

const UNITS_PER_MS = new Map([
  ['io.debezium.time.Timestamp', 1n],
  ['io.debezium.time.MicroTimestamp', 1000n],
  ['io.debezium.time.NanoTimestamp', 1_000_000n],
])
const MAX_REMEMBERED_ENVELOPES = 256
const MISSING = 'table.field.additional.missing'
const OLDER_MISSING = 'table.fields.additional.error.on.missing'
const KEY = 'table.field.event.key'

export const eventRouterPlugin = changeEventTransformPlugin(
  'outbox.EventRouter',
  eventRouterSettings,
  (values, context, properties) => new EventRouter(values, context, properties),
)

/** Converts each row that is inserted into an outbox table to the message that the row describes. */
class EventRouter implements Transform {
  readonly #values: EventRouterValues
  readonly #context: TransformContext
  readonly #placements: readonly Placement[]
  readonly #hasEnvelope: boolean
  readonly #skipsMissing: boolean
  readonly #usesKeyColumn: boolean
  readonly #expander: JsonExpander | null
  readonly #topicOf: (route: string) => string
  readonly #envelopeSchemas = new DerivedSchemas<DerivedSchemas>()
  /** The first envelope schema for each version or, without versions, each payload schema. */
  readonly #firstEnvelopes: Schema[] = []

  constructor(values: EventRouterValues, context: TransformContext, properties: Properties) {
    this.#values = values
    this.#context = context
    this.#placements = values[PLACEMENT].flatMap((text) => parsePlacement(text) ?? [])
    this.#hasEnvelope = this.#placements.some(({ place }) => place === 'envelope')
    this.#skipsMissing =
      MISSING in properties
        ? values[MISSING].toLowerCase() === 'ignore'
        : values[OLDER_MISSING] === false
    // The key setting had no default in the releases that knew table.field.event.payload.id.
    this.#usesKeyColumn = KEY in properties || values['table.field.event.payload.id'] === null
    this.#expander = values['table.expand.json.payload'] ? new JsonExpander(values, context) : null
    const pattern = new JavaPattern(values['route.topic.regex'])
    this.#topicOf = cacheByName((route) =>
      pattern.test(route) ? pattern.replaceFirst(route, values['route.topic.replacement']) : route,
    )
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    if (record.value === null) return null
    const event = envelopeOf(record)
    if (event === null) return record
    const operation = event.get('op')
    if (operation === 'u') this.#rejectUpdate(record.topic)
    if (operation === 'u' || operation === 'd') return null
    const row = requireStruct(event.get('after'), `The row of an outbox event in ${record.topic}`)
    const route = this.#routeOf(row)
    const headers = [...record.headers, { key: 'id', ...this.#column(row, 'table.field.event.id') }]
    let kafkaPartition: number | null = null
    const placements = this.#placementsIn(row.schema)
    for (const { column, place, alias } of placements) {
      if (place === 'header') headers.push({ key: alias, ...columnOf(row, column, PLACEMENT) })
      if (place === 'partition') {
        kafkaPartition = readField(row, column, PLACEMENT, 'INT32') as number | null
      }
    }
    const key = this.#keyOf(row)
    const { schema, value } = this.#valueOf(row, route, placements)
    return {
      ...record,
      topic: this.#topicOf(route),
      kafkaPartition,
      keySchema: key.schema,
      key: key.value,
      valueSchema: schema,
      value,
      timestampMs: this.#timestampOf(row) ?? (event.get('ts_ms') as number | null),
      headers,
    }
  }

  #rejectUpdate(topic: string): void {
    const problem = `An outbox row in ${topic} was updated, but outbox rows must not change`
    if (this.#values['table.op.invalid.behavior'].toLowerCase() === 'fatal') {
      throw new ConnectError(`${problem} (table.op.invalid.behavior=fatal)`)
    }
    this.#context.warn(`${problem}; the update was skipped`)
  }

  #column(row: Struct, setting: `table.field.event.${'id' | 'key' | 'payload'}`): Column {
    return columnOf(row, this.#values[setting], setting)
  }

  #routeOf(row: Struct): string {
    const column = this.#values['route.by.field']
    const route = readField(row, column, 'route.by.field', 'STRING')
    if (typeof route === 'string') return route
    throw new DataError(
      `An outbox event has no topic, because "${column}" (route.by.field) is null`,
    )
  }

  #placementsIn(row: Schema): readonly Placement[] {
    if (!this.#skipsMissing) return this.#placements
    return this.#placements.filter(({ column }) => row.field(column) !== null)
  }

  #keyOf(row: Struct): Column {
    const key = this.#usesKeyColumn ? this.#column(row, KEY) : null
    const fallback = row.schema.field(this.#values['table.field.event.payload.id'] ?? '')
    return {
      schema: key?.schema ?? fallback?.schema ?? STRING_SCHEMA,
      value: key?.value ?? (fallback === null ? null : row.get(fallback.name)),
    }
  }

  #timestampOf(row: Struct): number | null {
    const setting = 'table.field.event.timestamp'
    const column = this.#values[setting]
    if (column === null) return null
    const { schema } = requireField(row.schema, column, setting, 'INT64')
    const value = row.getWithoutDefault(column)
    if (value === null) return null
    const unitsPerMs = UNITS_PER_MS.get(schema.name ?? '')
    if (unitsPerMs !== undefined) return Number(BigInt(value as number | bigint) / unitsPerMs)
    const [expected, found] = [[...UNITS_PER_MS.keys()].join(', '), schema.name ?? schema.type]
    throw new DataError(
      `${setting} needs one of the types ${expected}, but "${column}" is ${found}`,
    )
  }

  #valueOf(row: Struct, route: string, placements: readonly Placement[]): SchemaAndValue {
    const column = this.#column(row, 'table.field.event.payload')
    const { value } = column
    const isEmpty = value === null || (typeof value === 'string' && /^[\0- ]*$/.test(value))
    if (isEmpty && this.#values['route.tombstone.on.empty.payload']) return NULL_VALUE
    const payload = this.#expand(column)
    if (!this.#hasEnvelope) return payload
    const members = placements.filter(({ place }) => place === 'envelope')
    const schema = this.#envelopeSchema(row, payload.schema, route, members)
    const envelope = new Struct(schema).put('payload', payload.value)
    for (const member of members) envelope.put(member.alias, row.get(member.column))
    return { schema, value: envelope }
  }

  #expand(payload: Column): Column {
    if (this.#expander === null || payload.value === null) return payload
    try {
      const value = this.#expander.expand(payload.value)
      return { schema: value.schema, value }
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      this.#context.warn(`An outbox payload was not expanded. ${error.message}`)
      return payload
    }
  }

  #envelopeSchema(
    row: Struct,
    payload: Schema,
    route: string,
    members: readonly Placement[],
  ): Schema {
    const setting = 'table.field.event.schema.version'
    const column = this.#values[setting]
    const version =
      column === null ? null : (readField(row, column, setting, 'INT32') as number | null)
    const byPayload = this.#envelopeSchemas.get(row.schema, '', () => new DerivedSchemas())
    return byPayload.get(payload, `${version} ${route}`, () => {
      const added = members.map((member) => ({
        name: member.alias,
        schema: requireField(row.schema, member.column, PLACEMENT).schema,
      }))
      const name = row.schema.name?.split('.').toSpliced(-1, 0, route).join('.') ?? route
      const fields = [{ name: 'payload', schema: payload }, ...added]
      return this.#reuseFirst(new Schema('STRUCT', { name, version, fields }), column !== null)
    })
  }

  #reuseFirst(schema: Schema, isVersioned: boolean): Schema {
    const payload = schema.field('payload')?.schema ?? null
    const first = this.#firstEnvelopes.find((each) =>
      isVersioned
        ? each.version === schema.version
        : sameSchema(each.field('payload')?.schema ?? null, payload),
    )
    if (first === undefined && this.#firstEnvelopes.push(schema) > MAX_REMEMBERED_ENVELOPES) {
      this.#firstEnvelopes.shift()
    }
    if (first === undefined || sameSchema(first, schema)) return schema
    const message = `Each outbox envelope has its own schema, named after its route. ${DEBEZIUM} reuses the schema of the first event with the same ${isVersioned ? 'version' : 'payload schema'}.`
    return followsJava(this.#context, message) ? first : schema
  }
}

function columnOf(row: Struct, name: string, setting: string): Column {
  return { schema: requireField(row.schema, name, setting).schema, value: row.get(name) }
}
