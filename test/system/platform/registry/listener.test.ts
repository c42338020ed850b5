import { expect, it, onTestFinished } from 'vitest'
import { generateCertificates } from '../../../../fixture/security/certificates.ts'
import { openListener } from '../../../../platform/registry/rest/listener.ts'
import { createHttpServer } from '../../../../src/real/http-server.ts'
import { httpAccess } from '../../../support/client/access-probes.ts'
import { TEST_CERTIFICATE, TEST_KEY } from '../../../support/ports/test-certificate.ts'

it('rejects an untrusted certificate even if none is required', async () => {
  const { ca, broker } = await generateCertificates([], [])
  const app = await createHttpServer({})
  await app.get('/', () => '').ready()
  const host = '127.0.0.1'
  const tls = { ...broker, ca, requestCert: true, rejectUnauthorized: false }
  const listener = await openListener({
    host,
    port: 0,
    tls,
    unref: false,
    createApp: async () => app,
  })
  onTestFinished(() => listener.close())
  const accessWith = (keys: object) =>
    httpAccess({ host, port: listener.port }, '/', { tls: { ca, ...keys } })
  expect(await accessWith({})).toBe('allowed')
  expect(await accessWith(broker)).toBe('allowed')
  expect(await accessWith({ key: TEST_KEY, cert: TEST_CERTIFICATE })).toBe('rejected')
})
