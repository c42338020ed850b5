import type { TestCase, Step } from '../case.ts'

// Neither node has an authorizer, nor a listener that authenticates.

const HMAC = Buffer.from('token')

export const SASL_HANDSHAKE_CASES: readonly TestCase[] = [
  { name: 'on a plain listener', body: { mechanism: 'PLAIN' } },
  {
    name: 'to a controller',
    listener: 'controller',
    body: { mechanism: 'PLAIN' },
    isVaried: false,
  },
]

export const SASL_AUTHENTICATE_CASES: readonly TestCase[] = [
  { name: 'on a plain listener', body: { authBytes: Buffer.from('\0user\0password') } },
]

const FILTER = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'wide',
  patternTypeFilter: 3,
  principalFilter: 'User:alice',
  hostFilter: '*',
  operation: 3,
  permissionType: 3,
}

export const DESCRIBE_ACLS_CASES: readonly TestCase[] = [
  { name: 'of a topic', body: FILTER },
  { name: 'at a controller', listener: 'controller', body: FILTER, isVaried: false },
]

export const CREATE_ACLS_CASES: readonly TestCase[] = [
  {
    name: 'of a topic',
    body: {
      creations: [
        {
          resourceType: 2,
          resourceName: 'wide',
          resourcePatternType: 3,
          principal: 'User:alice',
          host: '*',
          operation: 3,
          permissionType: 3,
        },
      ],
    },
  },
  { name: 'none', body: { creations: [] }, isVaried: false },
]

export const DELETE_ACLS_CASES: readonly TestCase[] = [
  { name: 'of a topic', body: { filters: [FILTER] } },
  { name: 'none', body: { filters: [] }, isVaried: false },
]

export const CREATE_TOKEN_CASES: readonly TestCase[] = [
  {
    name: 'for oneself',
    body: {
      ownerPrincipalType: null,
      ownerPrincipalName: null,
      renewers: [{ principalType: 'User', principalName: 'bob' }],
      maxLifetimeMs: 1000,
    },
  },
  {
    name: 'for another',
    body: {
      ownerPrincipalType: 'User',
      ownerPrincipalName: 'carol',
      renewers: [],
      maxLifetimeMs: -1,
    },
    isVaried: false,
  },
]

export const RENEW_TOKEN_CASES: readonly TestCase[] = [
  { name: 'unknown', body: { hmac: HMAC, renewPeriodMs: 1000 } },
]

export const EXPIRE_TOKEN_CASES: readonly TestCase[] = [
  { name: 'unknown', body: { hmac: HMAC, expiryTimePeriodMs: 1000 } },
]

export const DESCRIBE_TOKEN_CASES: readonly TestCase[] = [
  { name: 'all', body: { owners: null } },
  {
    name: 'of one owner',
    body: { owners: [{ principalType: 'User', principalName: 'bob' }] },
    isVaried: false,
  },
]

const ALICE = 'alice-{c}'
const CREDENTIAL = {
  name: ALICE,
  mechanism: 1,
  iterations: 4096,
  salt: Buffer.from('some salt'),
  saltedPassword: Buffer.alloc(32, 7),
}
const setCredential: Step = {
  key: 51,
  version: 0,
  body: { deletions: [], upsertions: [CREDENTIAL] },
}

/** The broker learns of a credential shortly after the controller has responded. */
const findCredential: Step = {
  key: 50,
  version: 0,
  body: { users: [{ name: ALICE }] },
  until: ['results.0.errorCode', 0],
}

export const DESCRIBE_SCRAM_CASES: readonly TestCase[] = [
  {
    name: 'of a user',
    before: [setCredential, findCredential],
    body: { users: [{ name: ALICE }] },
  },
  { name: 'of a stranger', body: { users: [{ name: ALICE }] }, isVaried: false },
]

export const ALTER_SCRAM_CASES: readonly TestCase[] = [
  { name: 'a new one', body: { deletions: [], upsertions: [CREDENTIAL] } },
  {
    name: 'one less',
    before: [setCredential],
    body: { deletions: [{ name: ALICE, mechanism: 1 }], upsertions: [] },
  },
  {
    name: 'of one user twice',
    before: [setCredential],
    body: { deletions: [{ name: ALICE, mechanism: 1 }], upsertions: [CREDENTIAL] },
  },
  {
    name: 'at a controller',
    listener: 'controller',
    body: {
      deletions: [{ name: 'nobody', mechanism: 1 }],
      upsertions: [{ ...CREDENTIAL, iterations: 16_385 }],
    },
    isVaried: false,
  },
]
