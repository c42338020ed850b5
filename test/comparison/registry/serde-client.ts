import type { Format } from '../../support/fixture/converter-pipeline.ts'
import { COMMON, CREATED_MS, ID, TOTAL_BYTES } from './orders.ts'

/** A third-party client, as the tests use it. */
export interface SerdeClient {
  /** Registers the client's own schemas. Each call of the result serializes the order again. */
  serializer(url: string, format: Format, topic: string): Promise<() => Promise<Buffer>>
  /** Uses a new deserializer, which has no cached schemas. */
  deserialize(url: string, format: Format, topic: string, bytes: Buffer): Promise<unknown>
  /** The order as `deserialize` returns it. */
  readonly orders: Readonly<Record<Format, object>>
}

/** The order in Avro and JSON Schema, apart from the types that the clients represent differently. */
export const PLAIN_ORDER = {
  ...COMMON,
  stock: { north: 3 },
  coupon: null,
  payment: 30,
  status: 'SHIPPED',
}

/** Without logical types, avsc has the underlying values. */
export const AVSC_ORDER = { ...PLAIN_ORDER, id: ID, created: CREATED_MS, total: TOTAL_BYTES }

/** `JSON.parse` cannot return a larger ID. */
export const JSON_ORDER = {
  ...PLAIN_ORDER,
  id: Number.MAX_SAFE_INTEGER,
  created: CREATED_MS,
  total: TOTAL_BYTES.toString('base64'),
}

/** The order in Protobuf's JSON mapping. */
export const PROTOBUF_ORDER = {
  ...COMMON,
  id: String(ID),
  stock: { north: 3 },
  points: 30,
  status: 'SHIPPED',
  created: new Date(CREATED_MS).toISOString(),
  total: { value: TOTAL_BYTES.toString('base64'), precision: 22, scale: 2 },
}
