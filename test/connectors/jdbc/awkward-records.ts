// The notation of records in awkward-inputs.jsonl. A property is named `FIELD:TYPE`, followed by `?`
// if it is optional and `=JSON` for its default. A lone property without FIELD is not a struct.
import { jsonText, type Json } from '../../../src/base/exact-json.ts'

const PROPERTY = /^([^:]*):([^?=]+)(\?)?(?:=(.*))?$/s
const LOGICAL = 'org.apache.kafka.connect.data'
const TYPES: Readonly<Record<string, Fields>> = {
  date: { type: 'int32', name: `${LOGICAL}.Date`, version: 1 },
  time: { type: 'int32', name: `${LOGICAL}.Time`, version: 1 },
  timestamp: { type: 'int64', name: `${LOGICAL}.Timestamp`, version: 1 },
  map: { type: 'map', keys: { type: 'string' }, values: { type: 'string' } },
}

type Fields = Readonly<Record<string, Json>>
/** A string is produced as it is. */
export type TypedData = Fields | string | null

/** Returns the text that JsonConverter reads. */
export function serialize(data: TypedData): string | null {
  if (data === null || typeof data === 'string') return data

  const fields = Object.entries(data).map(([property, value]) => {
    const [, field = '', type = '', optional, fallback] = PROPERTY.exec(property)!
    const schema = {
      ...schemaOf(type),
      optional: optional !== undefined,
      ...(fallback !== undefined && { default: JSON.parse(fallback) as Json }),
    }
    const payload = type === 'int64' && typeof value === 'string' ? BigInt(value) : value
    return { field, schema, payload }
  })
  const [first] = fields
  if (first?.field === '') return jsonText({ schema: first.schema, payload: first.payload })

  return jsonText({
    schema: { type: 'struct', fields: fields.map(({ field, schema }) => ({ field, ...schema })) },
    payload: Object.fromEntries(fields.map(({ field, payload }) => [field, payload])),
  })
}

/** Accepts JsonConverter's types, those above, `decimal(SCALE)`, `TYPE[]` and `TYPE/NAME`. */
function schemaOf(text: string): Fields {
  if (text.endsWith('[]'))
    return { type: 'array', items: { ...schemaOf(text.slice(0, -2)), optional: true } }

  const [, scale] = /^decimal\((.*)\)$/.exec(text) ?? []
  if (scale !== undefined)
    return { type: 'bytes', name: `${LOGICAL}.Decimal`, version: 1, parameters: { scale } }

  const [type = '', name] = text.split('/')
  return TYPES[type] ?? { type, ...(name !== undefined && { name }) }
}
