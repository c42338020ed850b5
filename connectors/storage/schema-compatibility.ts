import {
  DataError,
  project,
  sameSchema,
  type Field,
  type Schema,
  type SchemaType,
  type Value,
} from '../../connect/api/index.ts'

/** Converts a value to the schema of its file. */
export type Projection = (value: Value) => Value

const PROMOTIONS: readonly SchemaType[] = ['INT8', 'INT16', 'INT32', 'INT64', 'FLOAT32', 'FLOAT64']
const DESCRIPTIVE_PARAMETER =
  /^(?:connect\.record\.(?:doc|aliases|namespace)$|io\.confluent\.connect\.avro\.field\.doc\.)/
const ENUM_PARAMETERS = [
  'org.apache.kafka.connect.data.Enum',
  'io.confluent.connect.avro.Enum',
  'io.confluent.connect.protobuf.Enum',
]

const keepValue: Projection = (value) => value

export class SchemaCompatibility {
  readonly #mode: string
  readonly #known = new WeakMap<Schema, WeakMap<Schema, Projection | null>>()

  /** `mode` is NONE, BACKWARD, FORWARD or FULL. */
  constructor(mode: string) {
    this.#mode = mode
  }

  /**
   * Returns null if a record with the `source` schema cannot go into a file with the `target`
   * schema. Throws `DataError` if the result depends on a missing schema version.
   */
  findProjection(source: Schema | null, target: Schema | null): Projection | null {
    if (source === target) return keepValue
    if (source === null || target === null) return null
    let bySource = this.#known.get(target)
    if (bySource === undefined) this.#known.set(target, (bySource = new WeakMap()))
    let projection = bySource.get(source)
    if (projection === undefined) bySource.set(source, (projection = this.#compare(source, target)))
    return projection
  }

  #compare(source: Schema, target: Schema): Projection | null {
    if (sameSchema(source, target)) return keepValue
    if (this.#mode === 'NONE') return null
    if (source.version === null || target.version === null) {
      throw new DataError(`Schema version required for ${this.#mode} compatibility`)
    }
    const isPreferred =
      this.#mode === 'FORWARD' ? source.version < target.version : source.version > target.version
    const aligned = isPreferred ? null : align(source, target)
    return aligned === null ? null : (value) => project(aligned, value, target)
  }
}

/**
 * Returns null if `source` cannot be projected to `target`. Otherwise returns `source` with the
 * parameters of `target`, because `project` also rejects harmless differences between them.
 */
function align(source: Schema, target: Schema): Schema | null {
  const rank = PROMOTIONS.indexOf(source.type)
  const isPromotable = rank !== -1 && PROMOTIONS.indexOf(target.type) >= rank
  if (source.type !== target.type && !isPromotable) return null
  if (source.name !== target.name || !haveCompatibleParameters(source, target)) return null
  if (source.isOptional && isRequired(target)) return null
  const { parameters } = target
  if (source.type === 'STRUCT') {
    const fields = alignFields(source, target)
    return fields && source.with({ parameters, fields })
  }
  if (source.type !== 'ARRAY' && source.type !== 'MAP') return source.with({ parameters })
  const keySchema = source.type === 'MAP' ? align(source.keySchema, target.keySchema) : undefined
  const valueSchema = align(source.valueSchema, target.valueSchema)
  if (keySchema === null || valueSchema === null) return null
  return source.with({ parameters, keySchema, valueSchema })
}

function alignFields(source: Schema, target: Schema): Field[] | null {
  const fields: Field[] = []
  for (const { name, schema: wanted } of target.fields) {
    const field = source.field(name)
    if (field === null && !isRequired(wanted)) continue
    const schema = field && align(field.schema, wanted)
    if (schema === null) return null
    fields.push({ name, schema })
  }
  return fields
}

function isRequired(schema: Schema): boolean {
  return !schema.isOptional && schema.defaultValue === null
}

/** An enum's symbols are parameters, and the target may have more of them. */
function haveCompatibleParameters(source: Schema, target: Schema): boolean {
  const isSubset = (inner: Schema, outer: Schema): boolean =>
    Object.entries(inner.parameters ?? {}).every(
      ([name, value]) => DESCRIPTIVE_PARAMETER.test(name) || outer.parameters?.[name] === value,
    )
  const isEnum = ENUM_PARAMETERS.some((name) => source.parameters?.[name] !== undefined)
  return isSubset(source, target) && (isEnum || isSubset(target, source))
}
