import { ErrorCode } from '../../../src/wire/error-codes.ts'

/** The error that Kafka returns for ACL changes when `authorizer.class.name` is not set. */
export const NO_AUTHORIZER = {
  errorCode: ErrorCode.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.',
} as const

const UNKNOWN = 0

/** True if an ACL or filter contains the code UNKNOWN. Kafka then closes the connection. */
export function hasUnknownCode(codes: {
  readonly resourceType: number
  readonly patternType: number
  readonly operation: number
  readonly permissionType: number
}): boolean {
  const { resourceType, patternType, operation, permissionType } = codes
  return [resourceType, patternType, operation, permissionType].includes(UNKNOWN)
}
