import { ErrorCode } from '../../src/wire/error-codes.ts'
import { metadataRecord } from '../../src/wire/metadata-record.ts'
import type { Input } from '../../src/wire/schema.ts'
import type {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../src/wire/messages/49-alter-client-quotas.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'
import {
  keyOf,
  orderedEntity,
  QUOTA_ENTITY_TYPES,
  type QuotaEntity,
} from '../metadata/client-quotas-image.ts'
import { releaseOf } from '../release/release.ts'
import type { ControlContext } from './control-context.ts'
import { isAddressOrHostName } from './host-syntax.ts'
import {
  apiError,
  BATCH_TOO_LARGE,
  MAX_RECORDS_PER_BATCH,
  NO_ERROR,
  type ApiError,
  type ControllerResult,
} from './controller-result.ts'

type Entry = AlterClientQuotasRequest['entries'][number]
type Operation = Entry['ops'][number]
type EntryResult = Input<AlterClientQuotasResponse['entries'][number]>
type NumberType = 'int' | 'long' | 'double'

const USER_KEYS: ReadonlyMap<string, NumberType> = new Map([
  ['producer_byte_rate', 'long'],
  ['consumer_byte_rate', 'long'],
  ['request_percentage', 'double'],
  ['controller_mutation_rate', 'double'],
])
const IP_KEYS: ReadonlyMap<string, NumberType> = new Map([['connection_creation_rate', 'int']])

const LARGEST: Readonly<Record<'int' | 'long', number>> = { int: 2 ** 31 - 1, long: 2 ** 63 }
/** A value this close to an integer is treated as that integer. */
const EPSILON = 1e-6

/** Handles AlterClientQuotas (KIP-546). Each entity succeeds or fails atomically. */
export function alterClientQuotas(
  context: ControlContext,
  request: AlterClientQuotasRequest,
): ControllerResult<AlterClientQuotasResponse> {
  const records: MetadataRecord[] = []
  const results = new Map<string, EntryResult>()
  for (const { entity: raw, ops } of request.entries) {
    const entity = entityOf(raw)
    const key = keyOf(entity)
    const changed = results.has(key) ? duplicate(entity) : alterEntity(context, entity, ops)
    if ('errorCode' in changed) {
      results.set(key, resultOf(entity, changed))
    } else {
      records.push(...changed)
      results.set(key, resultOf(entity, NO_ERROR))
    }
  }
  if (records.length > MAX_RECORDS_PER_BATCH) {
    const error = apiError(ErrorCode.POLICY_VIOLATION, BATCH_TOO_LARGE)
    return { records: [], response: alterQuotasErrorResponse(request, error) }
  }
  return {
    records: request.validateOnly ? [] : records,
    response: { entries: [...results.values()] },
  }
}

export function alterQuotasErrorResponse(
  request: AlterClientQuotasRequest,
  error: ApiError,
): Input<AlterClientQuotasResponse> {
  return { entries: request.entries.map(({ entity }) => resultOf(entityOf(entity), error)) }
}

/** If an entity type is listed twice, the last name wins. */
function entityOf(raw: Entry['entity']): QuotaEntity {
  return orderedEntity(new Map(raw.map(({ entityType, entityName }) => [entityType, entityName])))
}

function resultOf(entity: QuotaEntity, error: ApiError): EntryResult {
  const components = [...entity].map(([entityType, entityName]) => ({ entityType, entityName }))
  return { ...error, entity: components }
}

function duplicate(entity: QuotaEntity): ApiError {
  const components = [...entity].map(([type, name]) => `${type}=${name ?? 'null'}`).join(', ')
  const message = `Ignoring duplicate entity ClientQuotaEntity(entries={${components}})`
  return apiError(ErrorCode.INVALID_REQUEST, message)
}

function alterEntity(
  context: ControlContext,
  entity: QuotaEntity,
  operations: readonly Operation[],
): readonly MetadataRecord[] | ApiError {
  // Kafka also reports a duplicate key as a duplicate entity.
  if (new Set(operations.map(({ key }) => key)).size !== operations.length) return duplicate(entity)
  const current = context.image.clientQuotas.of(entity)
  // A stored quota can always be removed, even if its entity would be rejected today.
  const isRemoval = current.size > 0 && operations.every(({ remove }) => remove)
  const problem = isRemoval ? null : validateEntity(entity)
  if (problem !== null) return apiError(ErrorCode.INVALID_REQUEST, problem)
  const keys = entity.has('ip') ? IP_KEYS : USER_KEYS
  const components = [...entity].map(([entityType, entityName]) => ({ entityType, entityName }))
  const records: MetadataRecord[] = []
  for (const { key, value, remove } of operations) {
    const invalid = remove ? null : validateValue(context, keys.get(key), key, value)
    if (invalid !== null) return apiError(ErrorCode.INVALID_REQUEST, invalid)
    const isSame = remove ? !current.has(key) : Object.is(current.get(key), value)
    if (isSame) continue
    const data = { entity: components, key, value: remove ? 0 : value, remove }
    records.push(metadataRecord('ClientQuotaRecord', data))
  }
  return records
}

/** Returns Kafka's error message for an invalid entity, or null. */
function validateEntity(entity: QuotaEntity): string | null {
  if (entity.size === 0) return 'Invalid empty client quota entity'
  for (const [type, name] of entity) {
    if (!QUOTA_ENTITY_TYPES.includes(type)) return `Unhandled client quota entity type: ${type}`
    if (name === '') return `Empty ${type} not supported`
  }
  const ip = entity.get('ip')
  if (ip === undefined) return null
  if (entity.size > 1) {
    return 'Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId'
  }
  if (ip === null || isAddressOrHostName(ip)) return null
  return `${ip} is not a valid IP or resolvable host.`
}

function validateValue(
  { config }: ControlContext,
  type: NumberType | undefined,
  key: string,
  value: number,
): string | null {
  if (type === undefined) return `Invalid configuration key ${key}`
  if (!Number.isFinite(value) && releaseOf(config).rules.requiresFiniteQuotas)
    return `Quota ${key} must be a finite number`
  if (value <= 0) return `Quota ${key} must be greater than 0`
  if (type === 'double') return null
  if (value > LARGEST[type]) {
    const article = type === 'int' ? 'an' : 'a'
    return `Proposed value for ${key} is too large for ${article} ${type.toUpperCase()}.`
  }
  const isInteger = Math.abs(Math.floor(value + EPSILON) - value) <= EPSILON
  return isInteger ? null : `${key} cannot be a fractional value.`
}
