// Versions: 1-3.
// Behaviour: returns DELEGATION_TOKEN_AUTH_DISABLED, or DELEGATION_TOKEN_REQUEST_NOT_ALLOWED to an
//   unauthenticated client, as Kafka does without a token secret (KIP-48).
// Added: v2 flexible; v3 an owner other than the requester (KIP-373).
// Not done: delegation tokens, so the result is always an error.
import { ANONYMOUS, splitPrincipal, type Principal } from '../../src/base/principal.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  createDelegationTokenApi,
  type CreateDelegationTokenRequest,
} from '../../src/wire/messages/38-create-delegation-token.ts'
import { checkedByHandler } from './authorization/rules.ts'
import type { HandlerOf, RequestContext } from './request-context.ts'
import { NO_TIME, tokenError } from './shared/delegation-tokens.ts'

const REQUESTER_VERSION = 3

export const createDelegationTokenHandler: HandlerOf<typeof createDelegationTokenApi> = {
  api: createDelegationTokenApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker'],
  authorization: checkedByHandler('CREATE_TOKENS on the owner, if that is another user'),
  handle(context, { ownerPrincipalType, ownerPrincipalName, renewers }, respond) {
    const isNamed = ownerPrincipalType !== null && (ownerPrincipalName ?? '') !== ''
    const owner: Principal = isNamed
      ? `${ownerPrincipalType}:${ownerPrincipalName}`
      : context.principal
    const errorCode = errorOf(context, owner, renewers)
    const timestampMs = errorCode === ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED ? 0 : NO_TIME
    const { type: principalType, name: principalName } = splitPrincipal(owner)
    const { type, name } = splitPrincipal(context.principal)
    const requester = { tokenRequesterPrincipalType: type, tokenRequesterPrincipalName: name }
    respond({
      errorCode,
      principalType,
      principalName,
      ...(context.apiVersion >= REQUESTER_VERSION ? requester : {}),
      issueTimestampMs: timestampMs,
      expiryTimestampMs: timestampMs,
      maxTimestampMs: timestampMs,
      tokenId: '',
      hmac: Buffer.alloc(0),
    })
  },
}

function errorOf(
  context: RequestContext,
  owner: Principal,
  renewers: CreateDelegationTokenRequest['renewers'],
): ErrorCode {
  const { principal, services } = context
  if (principal === ANONYMOUS) return tokenError(context)
  if (
    owner !== principal &&
    services.authorizer?.authorize(context, 'CREATE_TOKENS', 'USER', owner) === false
  ) {
    return ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED
  }
  const hasOtherType = renewers.some(({ principalType }) => principalType !== 'User')
  return hasOtherType ? ErrorCode.INVALID_PRINCIPAL_TYPE : tokenError(context)
}
