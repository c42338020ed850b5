// Generates input in the formats that a sink's converters read.
import type { RecordToProduce, SchemaInput } from '../../../fixture/index.ts'
import type { Input } from '../scenario.ts'
import { noteOf } from './systems/external-system.ts'
import type { Settings } from './systems/settings.ts'

const ID = '{id}'
/** The settings that name fields of a row. */
const FIELD_SETTINGS =
  /^(?:pk\.fields|primary\.key\.fields|partition\.field\.name|timestamp\.field|(?:key|value)\.projection\.list|transforms\.[^.]+\.(?:fields?|spec))$/

interface Part {
  readonly data: RecordToProduce['value']
  readonly schema?: SchemaInput
}

/** `id`, and the fields that the settings and transforms of these connectors require. */
export function findFields(connectors: readonly Settings[]): readonly string[] {
  const names = connectors.flatMap((settings) => {
    const hasOwnKey = [settings['pk.mode'], settings['primary.key.mode']].includes('kafka')
    const createsField = (name: string): boolean =>
      /Hoist/.test(settings[name.replace(/[^.]+$/, 'type')] ?? '') ||
      (hasOwnKey && name.endsWith('.fields') && !name.startsWith('transforms.'))
    return [
      ...(/ProvidedIn/.test(settings['document.id.strategy'] ?? '') ? ['_id'] : []),
      ...Object.entries(settings)
        .filter(([name]) => FIELD_SETTINGS.test(name) && !createsField(name))
        .flatMap(([, value]) => value.split(',').map((each) => each.replace(/:.*/, '').trim())),
    ]
  })
  // Debezium's transforms add the fields that start with two underscores.
  const valid = names.filter((name) => /^(?!__|note$)[a-z_]\w*$/i.test(name))
  const byName = Map.groupBy(['id', ...valid], (name) => name.toLowerCase())
  return [...byName.values()].map(([first = '']) => first)
}

/** A template for the input of a sink. `worker` has the default converters. */
export function sampleInput(
  sink: Settings,
  worker: Settings,
  fields: readonly string[],
  needsStructKey: boolean,
): Omit<Input, 'topic'> {
  const extractsKeyField = Object.values(sink).some((value) => value.endsWith('ExtractField$Key'))
  const key = partOf('key', sink, worker, needsStructKey || extractsKeyField ? fields : null)
  const value = partOf('value', sink, worker, [...fields, 'note'])
  return {
    records: [{ key: key.data, value: value.data }],
    keySchema: key.schema,
    valueSchema: value.schema,
  }
}

/** `name` is the simple name of the converter's class. */
export function converterOf(
  side: 'key' | 'value',
  connector: Settings,
  worker: Settings,
): { readonly name: string; readonly hasSchemas: boolean } {
  const setting = `${side}.converter`
  // A connector's converter does not inherit the worker's settings.
  const settings = setting in connector ? connector : worker
  return {
    name: (settings[setting] ?? 'JsonConverter').replace(/.*\./, ''),
    hasSchemas: settings[`${setting}.schemas.enable`]?.trim().toLowerCase() !== 'false',
  }
}

/** Without `fields`, the part is the ID alone. */
function partOf(
  side: 'key' | 'value',
  sink: Settings,
  worker: Settings,
  fields: readonly string[] | null,
): Part {
  const { name: converter, hasSchemas } = converterOf(side, sink, worker)
  const name = side === 'key' ? 'Key' : 'Row'
  if (/Avro|JsonSchema|Protobuf/.test(converter)) return registeredPart(converter, name, fields)
  const valueOf = (field: string): string => (field === 'note' ? `"${noteOf(ID)}"` : ID)
  const payload =
    fields === null ? ID : `{${fields.map((field) => `"${field}":${valueOf(field)}`).join(',')}}`
  if (!/^Json(?:Converter)?$/.test(converter) || !hasSchemas) return { data: payload }
  const typed = fields?.map((field) => ({ field, type: field === 'note' ? 'string' : 'int64' }))
  const schema = typed === undefined ? { type: 'int64' } : { type: 'struct', name, fields: typed }
  return { data: `{"schema":${JSON.stringify(schema)},"payload":${payload}}` }
}

/** A template has its ID only in strings. */
function registeredPart(converter: string, name: string, given: readonly string[] | null): Part {
  if (given === null && converter.includes('Avro'))
    return { data: ID, schema: { schema: '"string"' } }
  if (given === null && converter.includes('JsonSchema')) {
    return { data: ID, schema: { schemaType: 'JSON', schema: '{"type":"string"}' } }
  }
  const fields = given ?? ['id']
  const data = Object.fromEntries(
    fields.map((field) => [field, field === 'note' ? noteOf(ID) : ID]),
  )
  if (converter.includes('Protobuf')) {
    const members = fields.map((field, index) => `string ${field} = ${index + 1};`).join(' ')
    const schema = `syntax = "proto3"; message ${name} { ${members} }`
    return { data, schema: { schemaType: 'PROTOBUF', schema } }
  }
  if (converter.includes('JsonSchema')) {
    const properties = Object.fromEntries(fields.map((field) => [field, { type: 'string' }]))
    const schema = JSON.stringify({ type: 'object', title: name, properties })
    return { data, schema: { schemaType: 'JSON', schema } }
  }
  const members = fields.map((field) => ({ name: field, type: 'string' }))
  return { data, schema: { schema: JSON.stringify({ type: 'record', name, fields: members }) } }
}
