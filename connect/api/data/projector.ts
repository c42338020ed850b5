import { DataError } from '../errors.ts'
import { schemaText } from './java-class.ts'
import type { Schema, SchemaType } from './schema.ts'
import { Struct } from './struct.ts'
import { isList, isMap, type Value } from './value.ts'

/** Each numeric type can be promoted to any type after it. */
const PROMOTIONS: readonly SchemaType[] = ['INT8', 'INT16', 'INT32', 'INT64', 'FLOAT32', 'FLOAT64']

/**
 * Converts a value from its `source` schema to a compatible `target` schema (Java's
 * SchemaProjector). Numbers may be widened, and new fields get their defaults. Throws `DataError`
 * if the schemas are incompatible.
 */
export function project(source: Schema, value: Value, target: Schema): Value {
  checkCompatible(source, target)
  if (source.isOptional && !target.isOptional) {
    if (target.defaultValue === null) {
      throw new DataError(
        'Writer schema is optional, however, target schema does not provide a default value.',
      )
    }
    return value === null ? target.defaultValue : projectPresent(source, value, target)
  }
  return value === null ? null : projectPresent(source, value, target)
}

function projectPresent(source: Schema, value: NonNullable<Value>, target: Schema): Value {
  if (value instanceof Struct) return projectStruct(source, value, target)
  if (source.type === 'ARRAY' && isList(value)) {
    return value.map((item) => project(source.valueSchema, item, target.valueSchema))
  }
  if (source.type === 'MAP' && isMap(value)) {
    const entries = [...value].map(([key, item]): [Value, Value] => [
      project(source.keySchema, key, target.keySchema),
      project(source.valueSchema, item, target.valueSchema),
    ])
    return new Map(entries)
  }
  const isWidened = target.type === 'FLOAT32' || target.type === 'FLOAT64'
  if (!isWidened || typeof value === 'boolean') return value
  const number = Number(value)
  return target.type === 'FLOAT32' ? Math.fround(number) : number
}

function projectStruct(source: Schema, struct: Struct, target: Schema): Struct {
  const result = new Struct(target)
  for (const { name, schema } of target.fields) {
    const field = source.field(name)
    if (field !== null) {
      result.put(name, projectField(field.schema, struct.get(name), schema, name))
    } else if (schema.defaultValue !== null) result.put(name, schema.defaultValue)
    else if (!schema.isOptional) {
      throw new DataError(
        `Required field \`${name}\` is missing from source schema: ${schemaText(source)}`,
      )
    }
  }
  return result
}

function projectField(source: Schema, value: Value, target: Schema, name: string): Value {
  try {
    return project(source, value, target)
  } catch (error) {
    throw new DataError(`Error projecting ${name}`, { cause: error })
  }
}

function checkCompatible(source: Schema, target: Schema): void {
  const from = PROMOTIONS.indexOf(source.type)
  const isPromotable = from !== -1 && PROMOTIONS.indexOf(target.type) >= from
  if (source.type !== target.type && !isPromotable) {
    throw new DataError(
      `Schema type mismatch. source type: ${source.type} and target type: ${target.type}`,
    )
  }
  if (source.name !== target.name) {
    throw new DataError(
      `Schema name mismatch. source name: ${source.name} and target name: ${target.name}`,
    )
  }
  const [written, read] = [source, target].map(({ parameters }) => parametersText(parameters))
  if (written !== read) {
    throw new DataError(
      `Schema parameters not equal. source parameters: ${written} and target parameters: ${read}`,
    )
  }
}

function parametersText(parameters: Schema['parameters']): string {
  if (parameters === null) return 'null'
  const entries = Object.entries(parameters).map(([name, value]) => `${name}=${value}`)
  return `{${entries.sort().join(', ')}}`
}
