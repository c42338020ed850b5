// Follows the kind of data through a connector's converters and transforms, without a record.
import { Struct } from '../api/data/struct.ts'
import type { SchemaAndValue } from '../api/data/value.ts'
import type { ConnectRecord, Properties } from '../api/plugin-types.ts'
import { simpleName } from '../plugins/plugins.ts'
import { type Aliased, type CheckedConnector, type Converter } from './checked-connector.ts'
import { hasPlaceholder } from './placeholders.ts'
import { isStandIn } from './stand-ins.ts'

const DESCRIPTIONS = {
  envelope: 'a Debezium change event',
  struct: 'a struct',
  schemaless: 'schemaless',
  string: 'a string',
  bytes: 'bytes',
  number: 'a number',
  null: 'null',
  unknown: 'unknown',
}

export type Shape = keyof typeof DESCRIPTIONS
export type Side = 'key' | 'value'

export interface Data {
  readonly shape: Shape
  /** The setting that determines the shape. */
  readonly setting: string
  /** Completes "The value is a string ...". */
  readonly origin: string
}

export type RecordShape = Readonly<Record<Side, Data>>

/** A plugin cannot handle the shapes in `rejects`. */
export interface Requirement {
  readonly side: Side
  readonly rejects: readonly Shape[]
  /** For example, "ParquetFormat needs a struct". */
  readonly need: string
  /** The plugin may work nevertheless. */
  readonly isDoubtful?: boolean
}

export const PRIMITIVES: readonly Shape[] = ['string', 'bytes', 'number']
export const OBJECTS: readonly Shape[] = ['envelope', 'struct', 'schemaless']

const APACHE_TRANSFORM = /^org\.apache\.kafka\.connect\.transforms\.(\w+)(?:\$(Key|Value))?$/
const READS_FIELDS =
  /^(?:ExtractField|Flatten|InsertField|MaskField|ReplaceField|HeaderFrom|ValueToKey)$/
const UNWRAPS = /^io\.debezium\..*\.(?:ExtractNew(?:Record|Document)State|(?:Mongo)?EventRouter)$/
const ROUTES = /^io\.debezium\.transforms\.\w+Logical\w+Router$/

export function shapeOfSample(record: ConnectRecord): RecordShape {
  const from = { setting: 'connector.class', origin: 'in the sample' }
  return {
    key: { ...from, shape: shapeOf({ schema: record.keySchema, value: record.key }) },
    value: { ...from, shape: shapeOf({ schema: record.valueSchema, value: record.value }) },
  }
}

function shapeOf({ schema, value }: SchemaAndValue): Shape {
  if (value === null) return 'null'
  if (value instanceof Struct)
    return value.schema.name?.endsWith('.Envelope') ? 'envelope' : 'struct'
  if (schema === null) return 'schemaless'
  if (Buffer.isBuffer(value)) return 'bytes'
  if (typeof value === 'string') return 'string'
  return typeof value === 'number' || typeof value === 'bigint' ? 'number' : 'unknown'
}

/** Returns a message for each requirement that the record does not meet. */
export function unmetRequirements(
  record: RecordShape,
  requirements: readonly Requirement[],
): readonly (Requirement & { readonly setting: string; readonly message: string })[] {
  return requirements.flatMap((requirement) => {
    const { side, rejects, need } = requirement
    const { shape, origin, setting } = record[side]
    if (!rejects.includes(shape)) return []
    const message = `${need}, but the ${side} is ${DESCRIPTIONS[shape]} ${origin}`
    return [{ ...requirement, setting, message }]
  })
}

/** `setting` locates the findings. By default, they point to the origin of the data. */
export function requireShapes(
  { findings }: CheckedConnector,
  record: RecordShape,
  requirements: readonly Requirement[],
  setting?: string,
): boolean {
  const unmet = unmetRequirements(record, requirements)
  for (const each of unmet) {
    findings.add(
      each.isDoubtful === true ? 'doubtful' : 'mismatch',
      setting ?? each.setting,
      each.message,
    )
  }
  return unmet.length === 0
}

/** Reports the transforms that cannot handle their input, and returns the output of the last one. */
export function followTransforms(connector: CheckedConnector, input: RecordShape): RecordShape {
  let record = input
  for (const transform of connector.transforms) {
    const { alias, setting, settings, plugin } = transform
    const isDoubtful = 'predicate' in settings
    const requirements = requirementsOf(transform).map((each) => ({ ...each, isDoubtful }))
    const isMet = requireShapes(connector, record, requirements, setting)
    const changes = isMet ? changesOf(plugin?.className ?? '', settings, record) : UNKNOWN
    const changed = (side: Side): Data => {
      const shape = changes[side] ?? record[side].shape
      if (shape === record[side].shape) return record[side]
      return {
        shape: isDoubtful ? 'unknown' : shape,
        setting,
        origin: `after the transform "${alias}"`,
      }
    }
    record = { key: changed('key'), value: changed('value') }
  }
  return record
}

const UNKNOWN = { key: 'unknown', value: 'unknown' } as const

export function requirementsOf({ alias, plugin, settings }: Aliased): readonly Requirement[] {
  const className = plugin?.className ?? ''
  const subject = `The transform "${alias}" (${simpleName(className)})`
  if (UNWRAPS.test(className)) {
    const need = `${subject} changes only Debezium change events that have a schema`
    return [{ side: 'value', rejects: ['struct', 'schemaless', ...PRIMITIVES], need }]
  }
  const [, name = '', part = 'Value'] = APACHE_TRANSFORM.exec(className) ?? []
  const side = part === 'Key' ? 'key' : 'value'
  if (name === 'SetSchemaMetadata') {
    return [{ side, rejects: ['schemaless'], need: `${subject} needs a schema` }]
  }
  if (!readsFields(name, settings)) return []
  return [{ side, rejects: PRIMITIVES, need: `${subject} needs a struct or a map` }]
}

function readsFields(name: string, { spec = '', field = '' }: Properties): boolean {
  if (name === 'Cast') return spec.includes(':') && !hasPlaceholder(spec)
  return name === 'TimestampConverter' ? field.trim() !== '' : READS_FIELDS.test(name)
}

function changesOf(
  className: string,
  settings: Properties,
  record: RecordShape,
): Partial<Record<Side, Shape>> {
  if (UNWRAPS.test(className)) return className.endsWith('Router') ? UNKNOWN : { value: 'struct' }
  if (ROUTES.test(className)) return {}
  const [, name, part = 'Value'] = APACHE_TRANSFORM.exec(className) ?? []
  const side = part === 'Key' ? 'key' : 'value'
  const { shape } = record[side]
  // A value of unknown shape may be schemaless.
  const wrapped =
    shape === 'schemaless' || shape === 'unknown' || shape === 'null' ? shape : 'struct'
  switch (name) {
    case undefined:
      return UNKNOWN
    case 'HoistField':
      return { [side]: shape === 'null' ? 'unknown' : wrapped }
    case 'Flatten':
      return { [side]: wrapped }
    case 'ValueToKey':
      return { key: wrapped }
    case 'ExtractField':
    case 'SetSchemaMetadata':
      return { [side]: shape === 'null' ? 'null' : 'unknown' }
    case 'Cast':
    case 'TimestampConverter':
      return readsFields(name, settings) ? {} : { [side]: 'unknown' }
    default:
      return {}
  }
}

/** How a converter represents data in a topic. */
export type Format =
  | 'json'
  | 'json-envelope'
  | 'string'
  | 'bytes'
  | 'number'
  | 'registry'
  | 'unknown'

export function formatOf({ plugin, settings }: Converter): Format {
  if (plugin === null || isStandIn(plugin)) return 'unknown'
  const name = plugin.className.replace(/^org\.apache\.kafka\.connect\.\w+\./, '')
  if (name === 'JsonConverter') {
    const hasSchemas = (settings['schemas.enable'] ?? 'true').trim().toLowerCase()
    return hasSchemas === 'true' ? 'json-envelope' : hasSchemas === 'false' ? 'json' : 'unknown'
  }
  if (name === 'StringConverter') return 'string'
  if (name === 'ByteArrayConverter') return 'bytes'
  if (/^(?:Short|Integer|Long|Float|Double)Converter$/.test(name)) return 'number'
  return name.startsWith('io.confluent.connect.') ? 'registry' : 'unknown'
}

export function describeConverter({ worker }: CheckedConnector, converter: Converter): string {
  const { plugin, setting, isInherited } = converter
  const format = formatOf(converter)
  const schemas = format.startsWith('json') ? ` with schemas.enable=${format !== 'json'}` : ''
  const name = simpleName(plugin?.className ?? '') + schemas
  if (!isInherited) return name
  const isKnown = setting in worker.given || worker.providers !== null
  return isKnown ? `the worker's ${name}` : `the worker's ${name} (assumed; see --worker)`
}
