import {
  DataError,
  followsJava,
  Instant,
  javaClassOf,
  rejectDifference,
  schemaText,
  Struct,
  type PluginContext,
  type Schema,
  type SinkRecord,
  type Value,
} from '../../../connect/api/index.ts'
import { UnreportedError } from '../unreported-error.ts'
import type { PartitionerValues } from './partitioner-settings.ts'
import { createEscaper, isSafeUnescaped } from './path-escaping.ts'

/** Encodes `name=value` for each field. The `=` keeps a directory from being empty or `..`. */
export function createFieldEncoder(
  values: PartitionerValues,
  reserved: string,
  context?: PluginContext,
): (record: SinkRecord) => string {
  const { 'partition.field.name': names, 'directory.delim': delimiter } = values
  // A value may contain any other delimiter, so it must not be able to imitate the next field.
  const escape = createEscaper(delimiter !== '/' && names.length > 1 ? `${reserved}=` : reserved)
  const fields = names.map((name, index) => ({
    path: name.split('.'),
    prefix: `${index === 0 ? '' : delimiter}${escape(name)}=`,
  }))

  const encode = (text: string, path: readonly string[]): string => {
    const escaped = escape(text)
    if (escaped === text || context === undefined) return escaped

    const difference = `A value of the partition field "${path.join('.')}" is percent-encoded here. Confluent's FieldPartitioner uses it unchanged, which gives another path or fails`
    if (!isSafeUnescaped(text, reserved)) rejectDifference(context, difference)
    return followsJava(context, difference) ? text : escaped
  }

  return ({ value }) => {
    if (!(value instanceof Struct)) {
      throw new DataError(`FieldPartitioner needs a struct, found ${javaClassOf(value, null)}`)
    }
    let directory = ''
    for (const { path, prefix } of fields) directory += prefix + encode(readText(value, path), path)
    return directory
  }
}

function readText(struct: Struct, path: readonly string[]): string {
  let schema: Schema = struct.schema
  let value: Value = struct
  for (const name of path) {
    const field = schema.field(name)
    if (field === null) {
      throw new UnreportedError(
        `The partition field "${path.join('.')}" is not in the record's schema`,
      )
    }
    schema = field.schema
    value = value instanceof Struct ? value.get(name) : null
  }
  if (value === null) return 'null'
  if (typeof value !== 'object' && !schema.type.startsWith('FLOAT')) return String(value)
  throw new (value instanceof Instant ? UnreportedError : DataError)(
    `The partition field "${path.join('.')}" must be an integer, a string or a boolean, found ${schemaText(schema)}`,
  )
}
