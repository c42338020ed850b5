import { generateKeyPairSync } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { jwtVerify } from 'jose'
import { expect, it, onTestFinished } from 'vitest'
import { realPorts } from '../../../../../fixture/launch/real-ports.ts'
import type { Properties } from '../../../../../src/client/index.ts'
import { saslMechanismOf } from '../../../../../src/client/security/sasl-login.ts'
import { IdentityProvider } from '../../../../support/client/identity-provider.ts'
import { saslProperties } from '../../../../support/client/sasl-properties.ts'
import { ServerFolder } from '../../../../support/process/server-files.ts'

const EC = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const EC_PEM = EC.privateKey.export({ type: 'pkcs8', format: 'pem' })
const JWT_BEARER = {
  'jwt.retriever.class': 'org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever',
}

function file(text: string | Buffer): string {
  const folder = new ServerFolder()
  onTestFinished(() => folder[Symbol.dispose]())
  writeFileSync(join(folder.path, 'file'), text)
  return join(folder.path, 'file')
}

/** Returns the form that the identity provider receives. The names lack `sasl.oauthbearer.`. */
async function requestWith(settings: Properties): Promise<Record<string, string>> {
  await using provider = await IdentityProvider.start()
  provider.respond = (response) => response.end('{"access_token":"t"}')
  const prefixed = Object.entries({ ...settings, 'token.endpoint.url': provider.url }).map(
    ([name, value]) => [`sasl.oauthbearer.${name}`, value] as const,
  )
  const properties = { ...saslProperties('OAUTHBEARER'), ...Object.fromEntries(prefixed) }
  const mechanism = saslMechanismOf({ properties, nameOf: (name) => name }, realPorts())

  const client = await new Promise((resolve) => mechanism.start('localhost', resolve))
  if (client instanceof Error) throw client
  expect(provider.requests).toMatchObject([{ credentials: '' }])
  return Object.fromEntries(new URLSearchParams(provider.requests[0]?.form))
}

it('prefers an assertion file to a key and a secret', async () => {
  const form = await requestWith({
    'assertion.file': file('a.b.c\r\n'),
    'assertion.claim.iss': 'unused',
    'client.credentials.client.id': 'app',
    'client.credentials.client.secret': 'unused',
    scope: 'a b',
  })
  expect(form).toEqual({
    grant_type: 'client_credentials',
    client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
    client_assertion: 'a.b.c',
    client_id: 'app',
    scope: 'a b',
  })
})

it('signs a client assertion with an encrypted RSA key', async () => {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const encryption = { cipher: 'aes-256-cbc', passphrase: 'hunter2' }
  const form = await requestWith({
    'assertion.private.key.file': file(
      privateKey.export({ type: 'pkcs8', format: 'pem', ...encryption }),
    ),
    'assertion.private.key.passphrase': 'hunter2',
    'assertion.claim.iss': 'app',
    'assertion.claim.aud': 'provider',
    'assertion.claim.jti.include': 'true',
  })
  const { payload, protectedHeader } = await jwtVerify(form['client_assertion']!, publicKey)
  const { iat = 0, jti } = payload
  expect(protectedHeader).toEqual({ alg: 'RS256', typ: 'JWT' })
  expect(payload).toEqual({ iss: 'app', aud: 'provider', iat, exp: iat + 300, nbf: iat - 60, jti })
  expect(jti).toHaveLength(32)
})

it('uses the JWT bearer grant, with a template that overrides all but the times', async () => {
  const template = { header: { kid: 'k', alg: 'none' }, payload: { sub: 'template', exp: 1 } }
  const { assertion = '', ...others } = await requestWith({
    ...JWT_BEARER,
    'assertion.algorithm': 'ES256',
    'assertion.private.key.file': file(EC_PEM),
    'assertion.template.file': file(JSON.stringify(template)),
    'assertion.claim.sub': 'config',
    'assertion.claim.exp.seconds': '600',
  })
  const { payload, protectedHeader } = await jwtVerify(assertion, EC.publicKey)
  const { iat = 0 } = payload
  expect(others).toEqual({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer' })
  expect(protectedHeader).toEqual({ kid: 'k', alg: 'ES256', typ: 'JWT' })
  expect(payload).toEqual({ sub: 'template', iat, exp: iat + 600, nbf: iat - 60 })
})

it.each<[string, () => Properties]>([
  ['cannot read /absent', () => ({ 'assertion.file': '/absent' })],
  ['is not a PEM private key', () => ({ 'assertion.private.key.file': file('hunter2') })],
  ['cannot sign with RS256', () => ({ 'assertion.private.key.file': file(EC_PEM) })],
  [
    'must be a JSON object',
    () => ({
      'assertion.private.key.file': file(EC_PEM),
      'assertion.template.file': file('hunter2'),
    }),
  ],
])('fails with "%s"', async (message, settings) => {
  const request = requestWith({ ...JWT_BEARER, ...settings() })
  await expect(request).rejects.toThrow(message)
  await expect(request).rejects.not.toThrow('hunter2')
})
