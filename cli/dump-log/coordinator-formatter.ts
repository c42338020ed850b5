import { TRANSACTION_STATES } from '../../src/base/transaction-states.ts'
import {
  coordinatorKeyType,
  decodeCoordinatorKey,
  decodeCoordinatorValue,
} from '../../src/wire/coordinator-record.ts'
import { Reader } from '../../src/wire/reader.ts'
import * as groupRecords from '../../src/wire/records/group-coordinator.ts'
import * as shareRecords from '../../src/wire/records/share-coordinator.ts'
import * as transactionRecords from '../../src/wire/records/transaction-coordinator.ts'
import { messageJson, objectJson } from './message-json.ts'
import type { MessageSchema } from '../../src/wire/schema.ts'

export type AnySchema = MessageSchema<object>

/** Key and value schemas by record type. */
export interface CoordinatorSchemas {
  readonly keys: ReadonlyMap<number, AnySchema>
  readonly values: ReadonlyMap<number, AnySchema>
}

export interface CoordinatorBytes {
  readonly key: Buffer | null
  readonly value: Buffer | null
}

const TOOLS = 'org.apache.kafka.tools.consumer.'
const NEW_OFFSETS = 1
const GROUP_METADATA = 2
const SHARE_GROUP_TYPES = [10, 11, 12, 13, 14, 15]

/** For each formatter class, its schema module and the record types it prints (null for all). */
const FORMATTERS: Readonly<Record<string, readonly [object, readonly number[] | null]>> = {
  [`${TOOLS}OffsetsMessageFormatter`]: [groupRecords, [0, NEW_OFFSETS]],
  [`${TOOLS}GroupMetadataMessageFormatter`]: [groupRecords, [GROUP_METADATA]],
  [`${TOOLS}ShareGroupMessageFormatter`]: [groupRecords, SHARE_GROUP_TYPES],
  [`${TOOLS}TransactionLogMessageFormatter`]: [transactionRecords, null],
  [`${TOOLS}group.share.ShareGroupStateMessageFormatter`]: [shareRecords, null],
}

/** Returns null for an unknown class. The formatter returns '' for record types that it skips. */
export function coordinatorFormatter(
  className: string,
): ((record: CoordinatorBytes) => string) | null {
  const found = FORMATTERS[className]
  if (found === undefined) return null
  const [module, types] = found
  const schemas = coordinatorSchemas(module)
  return (record) => formatted(schemas, types, record)
}

function formatted(
  { keys, values }: CoordinatorSchemas,
  types: readonly number[] | null,
  { key, value }: CoordinatorBytes,
): string {
  if (key === null) return ''
  const type = coordinatorKeyType(key)
  const keySchema = keys.get(type)
  const valueSchema = values.get(type)
  if (keySchema === undefined || valueSchema === undefined) return ''
  if (types !== null && !types.includes(type)) return ''
  const keyJson = objectJson({
    type: String(type),
    data: messageJson(keySchema, 0, decodeCoordinatorKey(keySchema, key)),
  })
  return objectJson({ key: keyJson, value: valueText() })

  function valueText(): string {
    if (value === null || valueSchema === undefined) return 'null'
    const version = new Reader(value).int16()
    const isKnown = version >= 0 && version <= valueSchema.validVersions[1]
    const data = isKnown
      ? coordinatorValueJson(valueSchema, version, decodeCoordinatorValue(valueSchema, value))
      : '"unknown"'
    return objectJson({ version: String(version), data })
  }
}

/** Like `messageJson`, but prints the state of a transaction by name. */
export function coordinatorValueJson(schema: AnySchema, version: number, value: object): string {
  if (!('transactionStatus' in value)) return messageJson(schema, version, value)

  const id = Number(value.transactionStatus)
  const transactionStatus = TRANSACTION_STATES[id] ?? String(id)
  return messageJson(schema, version, { ...value, transactionStatus })
}

/** Indexes a module of generated schemas, which has a key and a value for each record type. */
export function coordinatorSchemas(module: object): CoordinatorSchemas {
  const schemas = Object.values(module) as readonly AnySchema[]
  const byType = (ending: string): ReadonlyMap<number, AnySchema> =>
    new Map(schemas.filter(({ name }) => name.endsWith(ending)).map((each) => [each.apiKey, each]))
  return { keys: byType('Key'), values: byType('Value') }
}
