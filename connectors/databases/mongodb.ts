// Connects to MongoDB with the official driver. `bson/` has the data formats, which need no driver:
// `extended-json.ts` writes the Java driver's JSON, and `json-parser.ts` reads it.
import type * as Driver from 'mongodb'
import { DataError } from '../../connect/api/index.ts'
import { loadDriver } from '../common/drivers.ts'
import { encodeDocument, isDocument, type BsonValue } from './bson/bson-values.ts'
import { BSON_TYPE, RawValue, typeNameOf } from './bson/raw-bson.ts'
import { parseMongoUri } from './mongodb-uri.ts'

export type MongoDriver = typeof Driver
export type MongoNamespace = readonly [database: string, collection: string]

export interface MongoConnection {
  readonly driver: MongoDriver
  readonly client: Driver.MongoClient
}

const EXACT_TYPES = { promoteValues: false, bsonRegExp: true } as const

/**
 * Creates a client, which connects on first use. `uri` is read as the Java driver reads it, and
 * `user` names the connector in the error for a missing driver.
 */
export async function createMongoClient(
  user: string,
  uri: string,
  options: Driver.MongoClientOptions = {},
): Promise<MongoConnection> {
  const { default: driver } = await loadDriver<{ default: MongoDriver }>(user, 'mongodb')
  return { driver, client: new driver.MongoClient(parseMongoUri(uri).driverUri, options) }
}

/**
 * Converts a value to one that the driver serializes to the same BSON. Documents become maps. Throws
 * `DataError` for the few values that the driver cannot represent.
 */
export function toDriverValue(driver: MongoDriver, value: BsonValue): unknown {
  if (typeof value === 'number') return new driver.Double(value)
  if (typeof value === 'bigint') return driver.Long.fromBigInt(value)
  if (value instanceof RawValue) return toDriverScalar(driver, value)
  if (Array.isArray(value)) return value.map((item) => toDriverValue(driver, item))
  if (!isDocument(value)) return value
  const fields = new Map<string, unknown>()
  for (const [name, item] of value) {
    if (name.includes('\0')) throw new DataError('A field name contains the character U+0000')
    fields.set(name, toDriverValue(driver, item))
  }
  return fields
}

function toDriverScalar(driver: MongoDriver, raw: RawValue): unknown {
  if (raw.type === BSON_TYPE.int32) return new driver.Int32(raw.bytes.readInt32LE())
  if (raw.type === BSON_TYPE.objectId) return new driver.ObjectId(raw.bytes)
  if (raw.type === BSON_TYPE.undefined || raw.type === BSON_TYPE.dbPointer)
    throw new DataError(`The driver cannot write the deprecated BSON type ${typeNameOf(raw.type)}`)
  const value: unknown =
    raw.type === BSON_TYPE.dateTime
      ? new Date(Number(raw.bytes.readBigInt64LE()))
      : driver.BSON.deserialize(encodeDocument([['value', raw]]), EXACT_TYPES).value
  if (value instanceof Date && Number.isNaN(value.getTime()))
    throw new DataError('The driver cannot write a date more than 100,000,000 days from 1970')
  return value
}
