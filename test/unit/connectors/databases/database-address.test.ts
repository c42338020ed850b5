import { expect, it } from 'vitest'
import { tlsOptionsOf, verifiesHost } from '../../../../connectors/databases/database-address.ts'

const LOGIN = { host: 'db', port: 1, user: 'u', password: '', database: null, connectTimeoutMs: 1 }

it.for([
  ['require', undefined, { chain: false, host: false }],
  ['verify-ca', 'a private CA', { chain: true, host: false }],
  ['verify-ca', undefined, { chain: true, host: true }],
  ['verify-full', 'a private CA', { chain: true, host: true }],
] as const)('%s with %s verifies %j', ([sslMode, ca, { chain, host }]) => {
  const address = { ...LOGIN, sslMode, tls: { ca } }

  const options = tlsOptionsOf(address)!

  expect(options.rejectUnauthorized).toBe(chain)
  // Node verifies the host unless this option replaces its check.
  expect('checkServerIdentity' in options).toBe(!host)
  expect(verifiesHost(address)).toBe(host)
})
