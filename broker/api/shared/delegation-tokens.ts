import { ANONYMOUS } from '../../../src/base/principal.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { RequestContext } from '../request-context.ts'

/** The timestamp in a response that the broker rejects without forwarding to the controller. */
export const NO_TIME = -1

/** The error of a Kafka cluster without delegation.token.secret.key (KIP-48). */
export function tokenError({ principal }: RequestContext): ErrorCode {
  return principal === ANONYMOUS
    ? ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED
    : ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED
}

/** The response to a request that renews or expires a token. */
export function expiryResponse(context: RequestContext): {
  errorCode: ErrorCode
  expiryTimestampMs: number
} {
  const expiryTimestampMs = context.principal === ANONYMOUS ? NO_TIME : 0
  return { errorCode: tokenError(context), expiryTimestampMs }
}
