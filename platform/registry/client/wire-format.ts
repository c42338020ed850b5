// Confluent's framing: a zero byte, the schema ID as a big-endian int32, and the payload.
import { InvalidDataError } from '../formats/schema-format.ts'

const MAGIC_BYTE = 0
export const PREFIX_BYTES = 5

export function schemaPrefix(id: number): Buffer {
  const prefix = Buffer.alloc(PREFIX_BYTES)
  prefix.writeInt32BE(id, 1)
  return prefix
}

export function hasSchemaPrefix(bytes: Buffer): boolean {
  return bytes.length >= PREFIX_BYTES && bytes[0] === MAGIC_BYTE
}

/** Throws `InvalidDataError` if the bytes do not start with a schema prefix. */
export function readSchemaId(bytes: Buffer): number {
  if (hasSchemaPrefix(bytes)) return bytes.readInt32BE(1)
  const [first = MAGIC_BYTE] = bytes
  throw new InvalidDataError(
    first === MAGIC_BYTE
      ? `The data has ${bytes.length} bytes, but the magic byte and schema ID take ${PREFIX_BYTES}`
      : `Unknown magic byte! Expected 0 but found ${first}, so the data was not written by a schema registry serializer`,
  )
}
