import {
  DataError,
  DECIMAL_NAME,
  isList,
  isMap,
  Struct,
  type Schema,
  type Value,
} from '../../../connect/api/index.ts'
import { JsonWriter, quoted } from '../../../connect/converters/index.ts'
import { parseDocument, printDocument } from '../../../platform/registry/formats/json/index.ts'
import { isJsonText, isObjectMap, isUnion } from './connect-names.ts'
import type { JsonSettings } from './json-settings.ts'
import { SchemaView } from './schema-view.ts'

type Write = (value: Value) => string
/** Returns `"name":value`, or null to leave the property out. */
type WriteMember = (struct: Struct) => string | null

const NUMERIC = new JsonWriter({ hasNumericDecimals: true, replacesNull: false })
const BASE64 = new JsonWriter({ hasNumericDecimals: false, replacesNull: false })
const ANY = SchemaView.of([])

export function hasNumericDecimals(settings: JsonSettings): boolean {
  return settings['decimal.format'].toUpperCase() === 'NUMERIC'
}

/** Builds the function that writes Connect data as the JSON that `target` describes. */
export function compileWriter(schema: Schema | null, settings: JsonSettings, target = ANY): Write {
  if (schema === null) return (value) => BASE64.value(null, value)
  const write = compileType(schema, settings, withoutNull(target))
  const keepsNull = schema.isOptional && settings['ignore.default.for.nullables']
  const fallback = keepsNull ? null : schema.defaultValue
  return (value) => {
    const present = value ?? fallback
    if (present !== null) return write(present)
    if (schema.isOptional) return 'null'
    throw new DataError(`Invalid null value for a required ${schema.type} without a default`)
  }
}

function withoutNull(view: SchemaView): SchemaView {
  const [only, second] = view.branches()?.filter((branch) => !branch.isNull()) ?? []
  return only === undefined || second !== undefined ? view : withoutNull(view.merge(only))
}

function compileType(schema: Schema, settings: JsonSettings, target: SchemaView): Write {
  // JsonWriter also reports a value of the wrong type.
  const writeBase: Write = (value) => BASE64.value(schema, value)
  if (isJsonText(schema)) {
    return (value) =>
      typeof value === 'string' ? printDocument(parseDocument(value)) : writeBase(value)
  }
  if (schema.type === 'STRUCT') {
    const write = (isUnion(schema) ? compileUnion : compileStruct)(schema, settings, target)
    return (value) => (value instanceof Struct ? write(value) : writeBase(value))
  }
  if (schema.type === 'ARRAY') {
    const write = compileWriter(
      schema.valueSchema,
      settings,
      SchemaView.of(target.children('items')),
    )
    return (value) => (isList(value) ? `[${value.map(write).join(',')}]` : writeBase(value))
  }
  if (schema.type === 'MAP') {
    const write = compileMap(schema, settings, target)
    return (value) => (isMap(value) ? write(value) : writeBase(value))
  }
  if (schema.name !== DECIMAL_NAME) return writeBase
  const [type, other] = target.types()
  const isNumeric =
    type === undefined || other !== undefined ? hasNumericDecimals(settings) : type !== 'string'
  return isNumeric ? (value) => NUMERIC.value(schema, value) : writeBase
}

function compileMap(
  schema: Schema,
  settings: JsonSettings,
  target: SchemaView,
): (map: ReadonlyMap<Value, Value>) => string {
  const entry = SchemaView.of(target.children('items')).properties()
  const values = entry.get('value') ?? target.children('additionalProperties')
  const writeKey = compileWriter(schema.keySchema, settings, SchemaView.of(entry.get('key') ?? []))
  const writeValue = compileWriter(schema.valueSchema, settings, SchemaView.of(values))
  if (isObjectMap(schema)) {
    return (map) => `{${Array.from(map, ([k, v]) => `${writeKey(k)}:${writeValue(v)}`).join(',')}}`
  }
  const writeEntry = ([key, value]: readonly [Value, Value]): string =>
    `{"key":${writeKey(key)},"value":${writeValue(value)}}`
  return (map) => `[${Array.from(map, writeEntry).join(',')}]`
}

function compileUnion(schema: Schema, settings: JsonSettings): (struct: Struct) => string {
  const branches = schema.fields.map(
    ({ name, schema: inner }) => [name, compileWriter(inner, settings)] as const,
  )
  return (struct) => {
    for (const [name, write] of branches) {
      const value = struct.getWithoutDefault(name)
      if (value !== null) return write(value)
    }
    if (schema.isOptional) return 'null'
    throw new DataError('Expected one field of a required union to be set, found none')
  }
}

function compileStruct(
  schema: Schema,
  settings: JsonSettings,
  target: SchemaView,
): (struct: Struct) => string {
  const properties = target.properties()
  const required = target.required()
  const isClosed =
    target.children('additionalProperties').some(({ source }) => source === false) &&
    !target.parts.some((part) => part.has('patternProperties'))
  const members: WriteMember[] = []
  for (const { name, schema: inner } of schema.fields) {
    if (isClosed && !properties.has(name)) continue
    const view = SchemaView.of(properties.get(name) ?? [])
    const [key, write] = [`${quoted(name)}:`, compileWriter(inner, settings, view)]
    const hasDefault = inner.defaultValue !== null && !settings['ignore.default.for.nullables']
    const writesNull = inner.isOptional && (hasDefault || acceptsNull(view))
    const writeAbsent =
      writesNull || (!inner.isOptional && inner.defaultValue !== null)
        ? () => key + write(null)
        : compileAbsent(name, view, required.has(name))
    members.push((struct) => {
      const value = struct.getWithoutDefault(name)
      return value === null ? writeAbsent() : key + write(value)
    })
  }
  for (const name of new Set([...properties.keys(), ...required])) {
    if (schema.field(name) !== null) continue
    members.push(compileAbsent(name, SchemaView.of(properties.get(name) ?? []), required.has(name)))
  }
  return (struct) => {
    let text = ''
    for (const write of members) {
      const member = write(struct)
      if (member !== null) text += text === '' ? member : `,${member}`
    }
    return `{${text}}`
  }
}

/** Handles a property for which the struct has no value. */
function compileAbsent(name: string, view: SchemaView, isRequired: boolean): () => string | null {
  const declared = withoutNull(view).annotation('default')
  const fallback = declared ?? (isRequired && acceptsNull(view) ? null : undefined)
  const member = fallback === undefined ? null : `${quoted(name)}:${printDocument(fallback)}`
  return () => {
    if (member !== null || !isRequired) return member
    throw new DataError(`The schema requires "${name}", which has neither a value nor a default`)
  }
}

function acceptsNull(view: SchemaView): boolean {
  // Unions of unions can multiply. After this many, null is written as Confluent's converter does.
  let remaining = 1000
  const accepts = (each: SchemaView): boolean =>
    remaining-- < 0 || (each.branches()?.some(accepts) ?? (each.types()[0] ?? 'null') === 'null')
  return accepts(view)
}
