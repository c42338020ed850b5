import {
  DataError,
  optionalSchema,
  Struct,
  structSchema,
  type ConnectRecord,
  type Transform,
  type TransformContext,
} from '../../../../connect/api/index.ts'
import { encodeDocument, isDocument } from '../../../databases/bson/bson-values.ts'
import { documentJson } from '../../../databases/bson/extended-json.ts'
import { parseBsonDocument } from '../../../databases/bson/json-parser.ts'
import { semanticSchema } from '../../common/semantic-types.ts'
import {
  DerivedSchemas,
  envelopeOf,
  readField,
  requireField,
} from '../../transforms/change-events.ts'
import { eventRouterPlugin } from '../../transforms/event-router.ts'
import { changeEventTransformPlugin } from '../../transforms/transform-plugin.ts'
import { layOutJson } from '../json-layout.ts'
import { DocumentConverter } from './document-converter.ts'
import { outboxSettings, type OutboxValues } from './transform-settings.ts'

const NAME = 'MongoEventRouter'
const TIMESTAMP = 'collection.field.event.timestamp'
const EXPAND = 'collection.expand.json.payload'
const EPOCH_MS = semanticSchema('INT64', 'time.Timestamp')

export const mongoEventRouterPlugin = changeEventTransformPlugin(
  `io.debezium.connector.mongodb.transforms.outbox.${NAME}`,
  outboxSettings,
  (values, context) => new MongoEventRouter(values, context),
)

/** Converts each document of an outbox collection to a row, and hands that to `EventRouter`. */
class MongoEventRouter implements Transform {
  readonly #values: OutboxValues
  readonly #router: Transform
  readonly #converter = new DocumentConverter()
  readonly #envelopeSchemas = new DerivedSchemas()

  constructor(values: OutboxValues, context: TransformContext) {
    const settings = Object.entries(values)
      .filter(([name, value]) => value !== null && name !== EXPAND)
      .map(([name, value]) => [name.replace(/^collection\./, 'table.'), String(value)] as const)
    this.#values = values
    this.#router = eventRouterPlugin.create(Object.fromEntries(settings), context)
  }

  apply<R extends ConnectRecord>(record: R): R | null {
    const event = envelopeOf(record)
    const op = event?.get('op') ?? null
    if (event === null || op === 'u' || op === 'd') return this.#router.apply(record)
    const after = this.#rowOf(event)
    const fields = { op: optionalSchema('STRING'), ts_ms: optionalSchema('INT64') }
    const valueSchema = this.#envelopeSchemas.get(after.schema, '', () =>
      structSchema({ ...fields, after: after.schema }, { name: event.schema.name }),
    )
    const value = new Struct(valueSchema, { op, ts_ms: event.get('ts_ms'), after })
    try {
      return this.#router.apply({ ...record, valueSchema, value })
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      throw new DataError(error.message.replace(/^table\./, 'collection.'), { cause: error })
    }
  }

  #rowOf(event: Struct): Struct {
    const json = readField(event, 'after', NAME, 'STRING')
    if (typeof json !== 'string') throw new DataError('An outbox event has no document')
    const document = parseBsonDocument(json)
    const { 'collection.field.event.payload': payloadName, [TIMESTAMP]: timeName } = this.#values
    const payload = document.get(payloadName)
    if (isDocument(payload) && !this.#values[EXPAND]) {
      this.#converter.checkArrays(payload, payloadName)
      const text = documentJson(encodeDocument(payload), 'extended')
      document.set(payloadName, layOutJson(text, '\n', '  '))
    }
    const { name } = requireField(event.schema, 'after', NAME).schema
    const time = timeName === null ? undefined : document.get(timeName)
    if (timeName === null || time === undefined) return this.#converter.convert(document, name)
    if (typeof time !== 'bigint') {
      throw new DataError(`${TIMESTAMP} needs a 64-bit integer, but "${timeName}" has another type`)
    }
    document.delete(timeName)
    const row = this.#converter.convert(document, name, [{ name: timeName, schema: EPOCH_MS }])
    return row.put(timeName, Number(time))
  }
}
