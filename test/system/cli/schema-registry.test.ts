import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { RegistryClient } from '../../../platform/registry/client/registry-client.ts'
import { parseRegistryConfig } from '../../../platform/registry/registry-config.ts'
import { TEST_CERTIFICATE, TEST_JKS_STORE } from '../../support/ports/test-certificate.ts'
import { CliProcess, kafkette, kafketteWith } from '../../support/process/cli-process.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-registry-'))
const SERVERS = { 'kafkastore.bootstrap.servers': 'localhost:9092' }
let k: Cluster

function file(name: string, content: string | Buffer) {
  writeFileSync(join(directory, name), content)
  return join(directory, name).replaceAll('\\', '/')
}

beforeAll(async () => {
  k = await startCluster({ leaks: 'ignore' })
})
afterAll(async () => {
  await k.stop()
  rmSync(directory, { recursive: true })
})

it("serves HTTPS with basic authentication from Confluent's files", async () => {
  const md5 = createHash('md5').update('two').digest('hex')
  const passwords = file(
    'passwords',
    `\uFEFFalice: one,admin \r\nbob: MD5:${md5},admin\r\ncarol: three,guest\r\n`,
  )
  const jaas = file(
    'jaas.conf',
    `Registry-Props {\n org.eclipse.jetty.security.jaas.spi.PropertyFileLoginModule required file="${passwords}";\n};`,
  )
  const properties = [
    `\uFEFFkafkastore.bootstrap.servers=PLAINTEXT://${k.bootstrapServers} `,
    'listeners=https://127.0.0.1:0 ',
    `ssl.keystore.location=${file('store.jks', Buffer.from(TEST_JKS_STORE, 'base64'))}`,
    'ssl.keystore.password=secret',
    'ssl.key.password=${env:KEY_PASSWORD}',
    'config.providers=env',
    'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider',
    'authentication.method=BASIC',
    'authentication.realm=Registry-Props',
    'authentication.roles=admin',
    'kafkastore.topik=other',
  ]
  const env = {
    SCHEMA_REGISTRY_OPTS: `-Djava.security.auth.login.config=${jaas}`,
    KEY_PASSWORD: 'key-secret',
  }
  await using registry = kafketteWith(
    env,
    'schema-registry',
    file('a.properties', properties.join('\r\n')),
  )
  const [url] = await registry.text(/https:\S+/)
  const register = (login: string) =>
    new RegistryClient({
      urls: [url],
      tls: { ca: TEST_CERTIFICATE },
      headers: { authorization: `Basic ${btoa(login)}` },
    }).register('a', { schema: '"int"' })
  expect([await register('alice:one'), await register('bob:two')]).toEqual([1, 1])
  await expect(register(`bob:MD5:${md5}`)).rejects.toMatchObject({ status: 401 })
  await expect(register('carol:three')).rejects.toMatchObject({ status: 403 })
  await registry.text(/kafkastore\.topik is not supported.*kafkastore\.topic/, 'stderr')
})

it('reports an invalid file in one line', async () => {
  const { code, stderr } = await kafkette(
    'schema-registry',
    file('b.properties', 'listeners=http://:0'),
  ).end()
  expect([code, stderr]).toEqual([
    2,
    expect.stringMatching(/^.*"kafkastore.bootstrap.servers".*\n$/),
  ])
})

it.each([
  [{ listeners: 'localhost:8081' }, 'expected http://host:port'],
  [{ 'inter.instance.protocol': 'https' }, 'no listener has that scheme'],
  [{ 'authentication.method': 'BEARER' }, 'expected NONE, BASIC'],
  [{ 'authentication.metod': 'BASIC' }, 'would weaken security'],
  [{ 'resource.extension.class': 'io.confluent.Security' }, 'would weaken security'],
  [{ 'kafkastore.timeout.ms': '0' }, 'kafkastore.timeout.ms'],
])('rejects %j', (properties, message) => {
  expect(() => parseRegistryConfig({ ...SERVERS, ...properties }, () => undefined)).toThrow(message)
})

it('accepts older names and client settings, and warns about the rest', () => {
  const warnings: string[] = []
  const properties = {
    'avro.compatibility.level': 'full',
    'kafkastore.security.protocol': 'SSL',
    'kafkastore.acks': '1',
  }
  const config = parseRegistryConfig({ ...SERVERS, ...properties }, (text) => warnings.push(text))
  expect(config).toMatchObject({
    compatibilityLevel: 'FULL',
    store: { client: { 'security.protocol': 'SSL' } },
  })
  expect(warnings).toEqual([expect.stringContaining('kafkastore.acks is not supported')])
})

it('kafkette start prints the URL of its registry', async () => {
  await using cluster = kafkette('start', '--port', '0', '--registry', '--json')
  const [line] = await cluster.text(/^.*\n/)
  expect(await (await fetch(`${JSON.parse(line).schemaRegistryUrl}/subjects`)).json()).toEqual([])
})

it('loads no registry code without the option, and no schema format until it is used', async () => {
  const script = fileURLToPath(new URL('../../support/fixture/loaded-modules.ts', import.meta.url))
  const loadedWith = async (options: object) => {
    await using child = new CliProcess(script, [JSON.stringify(options)])
    return (await child.end()).stdout
  }
  const off = await loadedWith({})
  const on = await loadedWith({ registry: true })
  expect(off.match(/(?<=\/registry\/).*/g)).toEqual(['produce-options.ts'])
  expect(on).toContain('platform/registry/store/schema-store.ts')
  expect(on).not.toMatch(/\/(?:avro|json|protobuf|avsc|ajv|protobufjs|fastify)\//)
})
