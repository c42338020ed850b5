import { DataError, DECIMAL_NAME, type Schema } from '../../../connect/api/index.ts'
import {
  parseDocument,
  toDocument,
  type JsonValue,
} from '../../../platform/registry/formats/json/index.ts'
import { findEnumSymbols, isJsonText, isObjectMap, isUnion } from './connect-names.ts'
import { NAMESPACE, NULL_SYMBOL, PRIMITIVES } from './connect-names.ts'
import type { JsonSettings } from './json-settings.ts'
import { compileWriter, hasNumericDecimals } from './value-writer.ts'

/** Keywords whose value is undefined are left out. */
type Keywords = Readonly<Record<string, unknown>>

const NULL: Keywords = { type: 'null' }

/** Returns the draft 07 schema that Confluent's converter generates for a Connect schema. */
export function fromConnectSchema(schema: Schema, settings: JsonSettings): JsonValue {
  return toDocument(convert(schema, settings))
}

function convert(schema: Schema, settings: JsonSettings, index?: number): Keywords {
  const position = { 'connect.index': index }
  if (isJsonText(schema)) return position
  if (isUnion(schema)) return { ...position, ...convertUnion(schema, settings) }
  const required = { ...convertType(schema, settings), ...annotate(schema, settings) }
  return schema.isOptional ? { ...position, oneOf: [NULL, required] } : { ...required, ...position }
}

function convertUnion(schema: Schema, settings: JsonSettings): Keywords {
  const branches = schema.fields.map((field, index) =>
    convert(field.schema.with({ optional: false }), settings, index),
  )
  const texts = branches.filter(({ type }) => type === 'string')
  if (new Set(texts.map((branch) => branch['connect.type'])).size > 1) {
    throw new DataError('JSON cannot distinguish the STRING and BYTES branches of a union')
  }
  // `oneOf` rejects a value that matches two branches, such as 1 in a union of INT32 and FLOAT64.
  const types = branches.map(({ type, enum: symbols }) =>
    symbols === undefined ? (type === 'integer' ? 'number' : type) : 'string',
  )
  const isDisjoint = new Set(types).size === types.length && !types.includes(undefined)
  const all = schema.isOptional || branches.length === 0 ? [NULL, ...branches] : branches
  return { [isDisjoint ? 'oneOf' : 'anyOf']: all }
}

function convertType(schema: Schema, settings: JsonSettings): Keywords {
  if (schema.type === 'STRUCT') {
    const properties = schema.fields.map(
      (field, index) => [field.name, convert(field.schema, settings, index)] as const,
    )
    const additionalProperties = settings['object.additional.properties'] ? undefined : false
    return { type: 'object', additionalProperties, properties: new Map(properties) }
  }
  if (schema.type === 'ARRAY')
    return { type: 'array', items: convert(schema.valueSchema, settings) }
  if (schema.type === 'MAP') {
    if (isObjectMap(schema)) {
      const additionalProperties = convert(schema.valueSchema, settings)
      return { type: 'object', 'connect.type': 'map', additionalProperties }
    }
    const key = convert(schema.keySchema, settings, 0)
    const properties = { key, value: convert(schema.valueSchema, settings, 1) }
    return { type: 'array', 'connect.type': 'map', items: { type: 'object', properties } }
  }
  // The null branch of an optional schema already accepts null.
  const symbols = findEnumSymbols(schema)?.filter((symbol) => symbol !== NULL_SYMBOL) ?? []
  if (symbols.length > 0) return { enum: symbols }
  const [type, connectType] = PRIMITIVES.get(schema.type) ?? []
  const isNumeric = schema.name === DECIMAL_NAME && hasNumericDecimals(settings)
  return { type: isNumeric ? 'number' : type, 'connect.type': connectType }
}

function annotate(schema: Schema, settings: JsonSettings): Keywords {
  const parameters = Object.entries(schema.parameters ?? {}).filter(
    ([name]) => !name.startsWith(NAMESPACE),
  )
  const { defaultValue } = schema
  const defaultText = defaultValue === null ? null : compileWriter(schema, settings)(defaultValue)
  return {
    title: schema.name ?? undefined,
    description: schema.doc ?? undefined,
    default: defaultText === null ? undefined : parseDocument(defaultText),
    'connect.version': schema.version ?? undefined,
    'connect.parameters': parameters.length === 0 ? undefined : new Map(parameters),
  }
}
