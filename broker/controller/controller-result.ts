import type { Offset } from '../../src/base/ids.ts'
import type { EventData } from '../../src/ports/events.ts'
import { ErrorCode, errorMessage } from '../../src/wire/error-codes.ts'
import type { Input } from '../../src/wire/schema.ts'
import type { MetadataRecord } from '../../src/wire/records/metadata.ts'

/** Kafka's limit for one atomic batch. A larger operation fails with POLICY_VIOLATION. */
export const MAX_RECORDS_PER_BATCH = 10_000
/** Kafka's message for that error. */
export const BATCH_TOO_LARGE = 'Unable to perform excessively large batch operation.'

/** An event to emit once its records are committed. */
export type PendingEvent = EventData

/** The records to append as one batch, and the response to send once they are committed. */
export interface ControllerResult<Response> {
  readonly records: readonly MetadataRecord[]
  readonly response: Input<Response>
  readonly events?: readonly PendingEvent[]
  /** Called right after the append, to update soft state that depends on the offset. */
  readonly onAppended?: (lastOffset: Offset) => void
}

/** The two error fields that most responses have. */
export interface ApiError {
  readonly errorCode: ErrorCode
  readonly errorMessage: string | null
}

export const NO_ERROR: ApiError = { errorCode: ErrorCode.NONE, errorMessage: null }

/** The controller_mutation_rate quota of the client that sent a request (KIP-599). */
export interface MutationQuota {
  admitMutation(partitions: number): boolean
}

/** The message defaults to the standard text of the error code. */
export function apiError(errorCode: ErrorCode, message?: string): ApiError {
  return { errorCode, errorMessage: message ?? errorMessage(errorCode) }
}

/** Keeps the first request entry for each key, and flags the keys that were repeated. */
export function dedupe<T>(entries: readonly T[], keyOf: (entry: T) => string) {
  const seen = new Map<string, { readonly entry: T; isRepeated: boolean }>()
  for (const entry of entries) {
    const earlier = seen.get(keyOf(entry))
    if (earlier === undefined) seen.set(keyOf(entry), { entry, isRepeated: false })
    else earlier.isRepeated = true
  }
  return [...seen.values()]
}

/** Charges a valid change of this many partitions. Returns an error if it must be rejected. */
export function chargeMutation(
  quota: MutationQuota | undefined,
  partitions: number,
): ApiError | null {
  if (quota === undefined || quota.admitMutation(partitions)) return null
  return { errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED, errorMessage: null }
}
