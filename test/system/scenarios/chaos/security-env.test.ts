import { existsSync, readFileSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, it } from 'vitest'
import { securityEnvironment } from '../../../../scenarios/chaos/app/security-env.ts'
import { startCluster } from '../../../../fixture/index.ts'
import { parsePropertiesText } from '../../../../src/base/properties-text.ts'

it('is empty for a plaintext cluster', async () => {
  await using cluster = await startCluster()
  expect((await securityEnvironment(cluster)).env).toEqual({})
})

it('gives the first user and private files, which it can remove', async () => {
  const users = { ada: 'p\\äss', bob: 'other' }
  await using cluster = await startCluster({ security: { tls: 'mutual', users }, registry: true })
  const security = await securityEnvironment(cluster)
  const read = (name: string) => readFileSync(security.env[name]!, 'latin1')
  expect(security.env).toMatchObject({
    KAFKA_SECURITY_PROTOCOL: 'SASL_SSL',
    KAFKA_SASL_MECHANISM: 'PLAIN',
    KAFKA_SASL_USERNAME: 'ada',
    KAFKA_SASL_PASSWORD: users.ada,
    SCHEMA_REGISTRY_BASIC_AUTH_USER_INFO: `ada:${users.ada}`,
  })
  const java = cluster.clientConfig('java')
  expect(read('KAFKA_SSL_CA_LOCATION')).toBe(java['ssl.truststore.certificates'])
  expect(read('KAFKA_SSL_CERTIFICATE_LOCATION')).toBe(java['ssl.keystore.certificate.chain'])
  expect(read('KAFKA_SSL_KEY_LOCATION')).toBe(java['ssl.keystore.key'])
  expect(read('SCHEMA_REGISTRY_SSL_KEY_LOCATION')).toBe(java['ssl.keystore.key'])
  const properties = parsePropertiesText(read('KAFKA_CLIENT_PROPERTIES_FILE'))
  expect(properties['sasl.jaas.config']).toBe(java['sasl.jaas.config'])
  expect(properties).not.toHaveProperty(['client.id'])
  const directory = dirname(security.env['KAFKA_SSL_KEY_LOCATION']!)
  expect(process.platform === 'win32' ? 0 : statSync(directory).mode & 0o077).toBe(0)
  security.remove()
  expect(existsSync(directory)).toBe(false)
})
