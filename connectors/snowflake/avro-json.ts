import { DataError, Decimal } from '../../connect/api/index.ts'
import { openPayload, rootTypeOf } from '../../platform/registry/formats/avro/avro-schema.ts'
import {
  decimalOf,
  readItems,
  readJson,
  readPlain,
  type AvroType,
  type BinaryReader,
} from '../../platform/registry/formats/avro/index.ts'
import { withDataErrors, type ConnectFormat } from '../converters/connect-format.ts'
import { decimalJson, rejectWrite } from './json-text.ts'

/** Reads Avro as JSON text in the form of Java's `GenericRecord.toString`. It cannot write. */
export const avroJsonFormat: ConnectFormat = withDataErrors({
  schemaText: rejectWrite,
  writer: rejectWrite,
  reader: (source) => {
    if (source.type !== 'AVRO') {
      throw new DataError(`Expected an Avro schema, found a ${source.type} schema`)
    }
    const root = rootTypeOf(source)
    return (bytes, offset) => ({
      schema: null,
      value: read(root, openPayload(root, bytes, offset)),
    })
  },
})

/** Differs from Avro's JSON encoding: unions are not tagged, and decimals are numbers. */
function read(type: AvroType, reader: BinaryReader): string {
  if (type.type === 'union') return read(reader.choice(type.branches), reader)
  if (type.type === 'array')
    return `[${readItems(reader, () => read(type.items, reader)).join(',')}]`
  if (type.type === 'map') {
    const entries = readItems(reader, () => [reader.string(), read(type.values, reader)] as const)
    const members = Array.from(new Map(entries), ([key, json]) => `${JSON.stringify(key)}:${json}`)
    return `{${members.join(',')}}`
  }
  if (type.type !== 'record') {
    if (decimalOf(type) === null) return readJson(type, reader)
    return decimalJson(Decimal.parse(String(readPlain(type, reader))))
  }
  const members: string[] = []
  reader.enter(type.fields.size)
  for (const field of type.fields.values()) {
    reader.spend(field.name.length >> 6)
    members.push(`${JSON.stringify(field.name)}:${read(field.type, reader)}`)
  }
  reader.leave()
  return `{${members.join(',')}}`
}
