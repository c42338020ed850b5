import { javaClassOf, schemaText } from '../../../connect/api/data/java-class.ts'
import type { Schema } from '../../../connect/api/data/schema.ts'
import { Struct } from '../../../connect/api/data/struct.ts'
import type { Value } from '../../../connect/api/data/value.ts'
import { DataError } from '../../../connect/api/errors.ts'
import type { SinkRecord } from '../../../connect/api/plugin-types.ts'
import type { PartitionerValues } from './partitioner-settings.ts'

/**
 * These are percent-encoded, as Hive does for partition values. A percent sign is encoded only if
 * it would read as an escape, so different values stay different and `100%` is unchanged.
 */
const UNSAFE = /[/\\\p{Cc}\p{Cs}]|%(?=[0-9A-Fa-f]{2})/gu

/** Encodes `name=value` for each field. The `=` keeps a directory from being empty or `..`. */
export function createFieldEncoder(values: PartitionerValues): (record: SinkRecord) => string {
  const { 'partition.field.name': names, 'directory.delim': delimiter } = values
  // A value may contain any other delimiter, so it must not be able to imitate the next field.
  const unsafe =
    delimiter !== '/' && names.length > 1 ? new RegExp(`=|${UNSAFE.source}`, 'gu') : UNSAFE
  const escape = (text: string): string => text.replace(unsafe, percentEncode)
  const fields = names.map((name, index) => ({
    path: name.split('.'),
    prefix: `${index === 0 ? '' : delimiter}${escape(name)}=`,
  }))
  return ({ value }) => {
    if (!(value instanceof Struct)) {
      throw new DataError(`FieldPartitioner needs a struct, found ${javaClassOf(value, null)}`)
    }
    let directory = ''
    for (const { path, prefix } of fields) directory += prefix + escape(readText(value, path))
    return directory
  }
}

/** Encodes one UTF-16 code unit like UTF-8, even if it is a surrogate. */
function percentEncode(character: string): string {
  if (character.isWellFormed()) return encodeURIComponent(character)
  const code = character.charCodeAt(0)
  const bytes = [0xed, 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f)]
  return bytes.map((byte) => `%${byte.toString(16).toUpperCase()}`).join('')
}

function readText(struct: Struct, path: readonly string[]): string {
  let schema: Schema = struct.schema
  let value: Value = struct
  for (const name of path) {
    const field = schema.field(name)
    if (field === null) {
      throw new DataError(`The partition field "${path.join('.')}" is not in the record's schema`)
    }
    schema = field.schema
    value = value instanceof Struct ? value.get(name) : null
  }
  if (value === null) return 'null'
  if (typeof value !== 'object' && !schema.type.startsWith('FLOAT')) return String(value)
  throw new DataError(
    `The partition field "${path.join('.')}" must be an integer, a string or a boolean, found ${schemaText(schema)}`,
  )
}
