// A node without an authorizer or SASL. The expected responses were compared with those of Apache
// Kafka 4.3.1.
import { describe, expect, it } from 'vitest'
import { saslHandshakeHandler } from '../../../../broker/api/17-sasl-handshake.ts'
import { describeAclsHandler } from '../../../../broker/api/29-describe-acls.ts'
import { createAclsHandler } from '../../../../broker/api/30-create-acls.ts'
import { deleteAclsHandler } from '../../../../broker/api/31-delete-acls.ts'
import { saslAuthenticateHandler } from '../../../../broker/api/36-sasl-authenticate.ts'
import { createDelegationTokenHandler } from '../../../../broker/api/38-create-delegation-token.ts'
import { renewDelegationTokenHandler } from '../../../../broker/api/39-renew-delegation-token.ts'
import { expireDelegationTokenHandler } from '../../../../broker/api/40-expire-delegation-token.ts'
import { describeDelegationTokenHandler } from '../../../../broker/api/41-describe-delegation-token.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { ApiWorld } from '../../../support/broker/api-world.ts'

const CODES = { resourceType: 2, resourcePatternType: 3, operation: 3, permissionType: 3 }
const ACL = { ...CODES, resourceName: 't', principal: 'User:a', host: '*' }
const FILTER = {
  resourceTypeFilter: 2,
  resourceNameFilter: 't',
  patternTypeFilter: 3,
  principalFilter: null,
  hostFilter: null,
  operation: 3,
  permissionType: 3,
}
const HMAC = Buffer.from('token')

describe('SASL on a plain listener', () => {
  it('gets ILLEGAL_SASL_STATE', () => {
    const world = new ApiWorld()
    const { ILLEGAL_SASL_STATE: illegal } = ErrorCode
    const handshake = world.sendRequest(saslHandshakeHandler, 1, { mechanism: 'PLAIN' })
    expect(handshake).toMatchObject({ errorCode: illegal, mechanisms: [] })
    const authenticate = world.sendRequest(saslAuthenticateHandler, 2, { authBytes: HMAC })
    expect(authenticate).toMatchObject({ errorCode: illegal, sessionLifetimeMs: 0 })
  })
})

describe('ACLs without an authorizer', () => {
  const { SECURITY_DISABLED: errorCode } = ErrorCode

  it.each([1, 2, 3])('v%i are disabled', (version) => {
    const world = new ApiWorld()
    expect(world.sendRequest(describeAclsHandler, version, FILTER)).toMatchObject({
      errorCode,
      errorMessage: 'No Authorizer is configured on the broker',
    })
    expect(
      world.sendRequest(createAclsHandler, version, { creations: [ACL, ACL] }, 'controller')
        .results,
    ).toEqual([1, 2].map(() => ({ errorCode, errorMessage: 'No Authorizer is configured.' })))
    expect(
      world.sendRequest(deleteAclsHandler, version, { filters: [FILTER] }, 'controller'),
    ).toMatchObject({
      filterResults: [{ errorCode, matchingAcls: [] }],
    })
  })

  it('close the connection if a code is UNKNOWN', () => {
    const world = new ApiWorld()
    const creations = [{ ...ACL, resourceType: 0 }]
    const filters = [{ ...FILTER, permissionType: 0 }]
    expect(() => world.sendRequest(describeAclsHandler, 3, { ...FILTER, operation: 0 })).toThrow(
      /close/,
    )
    expect(() => world.sendRequest(createAclsHandler, 3, { creations })).toThrow(/close/)
    expect(() => world.sendRequest(deleteAclsHandler, 3, { filters })).toThrow(/close/)
  })
})

describe('delegation tokens on a listener without authentication', () => {
  const { DELEGATION_TOKEN_REQUEST_NOT_ALLOWED: errorCode } = ErrorCode

  it('cannot be created, renewed, expired or described', () => {
    const world = new ApiWorld()
    const requested = { renewers: [], maxLifetimeMs: 1000 }
    expect(world.sendRequest(createDelegationTokenHandler, 1, requested)).toMatchObject({
      errorCode,
      principalName: 'ANONYMOUS',
      expiryTimestampMs: -1,
    })
    const owner = { ownerPrincipalType: 'User', ownerPrincipalName: 'carol' }
    expect(
      world.sendRequest(createDelegationTokenHandler, 3, { ...requested, ...owner }),
    ).toMatchObject({
      errorCode,
      principalName: 'carol',
      tokenRequesterPrincipalName: 'ANONYMOUS',
    })
    const none = { errorCode, expiryTimestampMs: -1 }
    const renewal = { hmac: HMAC, renewPeriodMs: 1 }
    expect(world.sendRequest(renewDelegationTokenHandler, 2, renewal)).toMatchObject(none)
    const expiry = { hmac: HMAC, expiryTimePeriodMs: 1 }
    expect(world.sendRequest(expireDelegationTokenHandler, 2, expiry)).toMatchObject(none)
    expect(world.sendRequest(describeDelegationTokenHandler, 3, { owners: null })).toMatchObject({
      errorCode,
      tokens: [],
    })
  })
})
