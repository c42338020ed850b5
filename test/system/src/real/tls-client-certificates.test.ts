// Apache Kafka 4.3.1 on Java 17 accepts and rejects the same client certificates.
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { connect } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { issueCertificate, type KeyPair } from '../../../../fixture/security/issue-certificate.ts'
import { createTlsServer } from '../../../../src/real/tls-server.ts'

const DAY_MS = 86_400_000

interface Subject {
  readonly usage: 'serverAuth' | 'clientAuth'
  readonly issuer?: KeyPair
  readonly isAuthority?: boolean
  readonly isExpired?: boolean
}

function issue(commonName: string, subject: Subject): Promise<KeyPair> {
  return issueCertificate({
    commonName,
    notBefore: new Date(Date.now() - 2 * DAY_MS),
    notAfter: new Date(Date.now() + (subject.isExpired ? -DAY_MS : DAY_MS)),
    issuer: subject.issuer,
    isAuthority: subject.isAuthority,
    usages: [subject.usage],
  })
}

const authority = await issue('ca', { usage: 'serverAuth', isAuthority: true })
const impostor = await issue('ca', { usage: 'serverAuth', isAuthority: true })
const trustedLeaf = await issue('leaf', { usage: 'serverAuth' })
const broker = await issue('localhost', { usage: 'serverAuth', issuer: authority })

/** Resolves with "accepted", or with the client's address and the reason that the listener reports. */
async function handshake(subject: Subject): Promise<string> {
  const outcome = Promise.withResolvers<string>()
  const properties = {
    'ssl.keystore.key': broker.key,
    'ssl.keystore.certificate.chain': broker.cert,
    'ssl.truststore.certificates': `${authority.cert}\n${trustedLeaf.cert}`,
    'ssl.client.auth': 'required',
  }
  const { server } = createTlsServer(
    properties,
    {},
    (socket) => {
      socket.destroy()
      outcome.resolve('accepted')
    },
    ({ host }, reason) => outcome.resolve(`${host} ${reason}`),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')

  const { port } = server.address() as AddressInfo
  const keys = await issue('client', subject)
  const client = connect({
    ...keys,
    ca: authority.cert,
    host: '127.0.0.1',
    servername: 'localhost',
    port,
  })
  client.on('error', () => undefined)
  onTestFinished(() => {
    client.destroy()
    server.close()
  })
  return outcome.promise
}

it('ignores the extended key usage of a trusted CA', async () => {
  expect(await handshake({ usage: 'clientAuth', issuer: authority })).toBe('accepted')
})

it.each<[string, Subject, string]>([
  ['only for servers', { usage: 'serverAuth', issuer: authority }, 'INVALID_PURPOSE'],
  ['expired', { usage: 'clientAuth', issuer: authority, isExpired: true }, 'CERT_HAS_EXPIRED'],
  ['self-signed', { usage: 'clientAuth' }, 'DEPTH_ZERO_SELF_SIGNED_CERT'],
  ["from another CA with the trusted CA's name", { usage: 'clientAuth', issuer: impostor }, ''],
  ['from a trusted certificate that is no CA', { usage: 'clientAuth', issuer: trustedLeaf }, ''],
])('rejects a certificate that is %s, and says why', async (_, subject, code) => {
  expect(await handshake(subject)).toContain(
    `127.0.0.1 TLS handshake failed: invalid client certificate (${code}`,
  )
})
