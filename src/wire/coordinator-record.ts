import { decodeMessage, encodePrefixed, type Input, type MessageSchema } from './schema.ts'
import { WireError } from '../base/errors.ts'
import { Reader } from './reader.ts'

const KEY_VERSION = 0

/** Encodes a key for a topic such as `__consumer_offsets`: an int16 record type, then the body. */
export function encodeCoordinatorKey<T>(
  schema: MessageSchema<T>,
  value: NoInfer<Input<T>>,
): Buffer {
  return encodePrefixed(schema, schema.apiKey, KEY_VERSION, value)
}

/** Encodes a value: an int16 version, then the body. */
export function encodeCoordinatorValue<T>(
  schema: MessageSchema<T>,
  version: number,
  value: NoInfer<Input<T>>,
): Buffer {
  return encodePrefixed(schema, version, version, value)
}

export function coordinatorKeyType(key: Buffer): number {
  return new Reader(key).int16()
}

/** Throws `WireError` if the key is malformed or has a different record type. */
export function decodeCoordinatorKey<T>(schema: MessageSchema<T>, key: Buffer): T {
  const reader = new Reader(key)
  const type = reader.int16()
  if (type !== schema.apiKey)
    throw new WireError(`expected a ${schema.name}, found key type ${type}`)
  return decodeMessage(schema, KEY_VERSION, reader)
}

/** Throws `WireError` if the value is malformed or has an unknown version. */
export function decodeCoordinatorValue<T>(schema: MessageSchema<T>, value: Buffer): T {
  const reader = new Reader(value)
  return decodeMessage(schema, reader.int16(), reader)
}
