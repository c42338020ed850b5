import { WireError } from '../base/errors.ts'
import {
  consumerProtocolAssignment,
  consumerProtocolSubscription,
  type ConsumerProtocolAssignment,
  type ConsumerProtocolSubscription,
} from './messages/data.ts'
import { decodeVersioned, type MessageSchema } from './schema.ts'

/** Decodes a subscription of the embedded consumer protocol; null if it is malformed. */
export function readSubscription(bytes: Buffer): ConsumerProtocolSubscription | null {
  return read(consumerProtocolSubscription, bytes)
}

export function readAssignment(bytes: Buffer): ConsumerProtocolAssignment | null {
  return read(consumerProtocolAssignment, bytes)
}

function read<T>(schema: MessageSchema<T>, bytes: Buffer): T | null {
  try {
    return decodeVersioned(schema, bytes)
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}
