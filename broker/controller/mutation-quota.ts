import { ErrorCode } from '../../src/wire/error-codes.ts'
import type { ApiError } from './controller-result.ts'

/** The controller_mutation_rate quota of the client that sent a request (KIP-599). */
export interface MutationQuota {
  admitMutation(partitions: number): boolean
}

/** Charges a valid change of this many partitions. Returns an error if it must be rejected. */
export function chargeMutation(
  quota: MutationQuota | undefined,
  partitions: number,
): ApiError | null {
  if (quota === undefined || quota.admitMutation(partitions)) return null
  return { errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED, errorMessage: null }
}
