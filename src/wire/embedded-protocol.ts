import { WireError } from '../base/errors.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
} from './messages/data.ts'
import { Reader } from './reader.ts'
import { decodeMessage, type MessageSchema } from './schema.ts'

/** Decodes a subscription of the embedded consumer protocol; null if it is malformed. */
export function readSubscription(bytes: Buffer): ConsumerProtocolSubscription | null {
  return read(consumerProtocolSubscription, bytes)
}

export function readAssignment(bytes: Buffer): ConsumerProtocolAssignment | null {
  return read(consumerProtocolAssignment, bytes)
}

function read<T>(schema: MessageSchema<T>, bytes: Buffer): T | null {
  const reader = new Reader(bytes)
  try {
    return decodeMessage(schema, versionOf(schema, reader), reader)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}

/** Newer versions only append fields, so they are read as the latest known version. */
export function versionOf(schema: MessageSchema<unknown>, reader: Reader): number {
  return Math.min(reader.int16(), schema.validVersions[1])
}
