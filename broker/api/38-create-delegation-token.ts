// Versions: 1-3.
// Behaviour: returns DELEGATION_TOKEN_REQUEST_NOT_ALLOWED on every listener, as Kafka does on
//   unauthenticated ones (KIP-48).
// Added: v2 flexible; v3 an owner other than the requester (KIP-373).
// Not done: delegation tokens, so the result is always DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  createDelegationTokenApi,
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
} from '../../src/wire/messages/38-create-delegation-token.ts'
import { UNRESTRICTED } from './authorization/rules.ts'
import type { ApiHandler } from './request-context.ts'

const ANONYMOUS = { principalType: 'User', principalName: 'ANONYMOUS' }
const REQUESTER = {
  tokenRequesterPrincipalType: ANONYMOUS.principalType,
  tokenRequesterPrincipalName: ANONYMOUS.principalName,
}
const REQUESTER_VERSION = 3
const NO_TIME = -1

export const createDelegationTokenHandler: ApiHandler<
  CreateDelegationTokenRequest,
  CreateDelegationTokenResponse
> = {
  api: createDelegationTokenApi,
  minVersion: 1,
  maxVersion: 3,
  listeners: ['broker'],
  authorization: UNRESTRICTED,
  handle({ apiVersion }, { ownerPrincipalType, ownerPrincipalName }, respond) {
    const isAnother = ownerPrincipalType !== null && (ownerPrincipalName ?? '') !== ''
    respond({
      errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED,
      principalType: isAnother ? ownerPrincipalType : ANONYMOUS.principalType,
      principalName: isAnother ? (ownerPrincipalName ?? '') : ANONYMOUS.principalName,
      ...(apiVersion >= REQUESTER_VERSION ? REQUESTER : {}),
      issueTimestampMs: NO_TIME,
      expiryTimestampMs: NO_TIME,
      maxTimestampMs: NO_TIME,
      tokenId: '',
      hmac: Buffer.alloc(0),
    })
  },
}
