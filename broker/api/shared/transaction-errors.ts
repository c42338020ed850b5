import { ErrorCode } from '../../../src/wire/error-codes.ts'

/**
 * Versions before `firstFenced` get INVALID_PRODUCER_EPOCH instead of PRODUCER_FENCED (KIP-588).
 */
export function fencedErrorFor(version: number, firstFenced: number, error: ErrorCode): ErrorCode {
  return version < firstFenced && error === ErrorCode.PRODUCER_FENCED
    ? ErrorCode.INVALID_PRODUCER_EPOCH
    : error
}
