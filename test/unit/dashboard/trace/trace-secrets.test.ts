import { expect, it, onTestFinished, vi } from 'vitest'
import { addConnectConfig, createTraceRedactor } from '../../../../dashboard/trace/trace-secrets.ts'
import type { TracedCluster } from '../../../../dashboard/trace/traced-cluster.ts'
import { redactBytes } from '../../../../dashboard/trace/trace-records.ts'

const SECRET = 'correct-hörse-battery'
const properties = { 'db.password': SECRET, 'db.name': 'warehouse' }
const WITH_USER = { options: { security: { users: { alice: SECRET, bob: 'running' } } } }

const secretsOf = (cluster: object = {}, others = {}) =>
  createTraceRedactor({ options: {}, ...cluster } as TracedCluster, [others])

it("hides the secrets in this process's variables", () => {
  vi.stubEnv('SHOP_API_TOKEN', SECRET)
  vi.stubEnv('SHOP_NAME', 'warehouse')
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(secretsOf().redact(`${SECRET} warehouse`)).toBe('[hidden] warehouse')
})

it.each([
  WITH_USER,
  { options: { properties } },
  { options: { connect: { properties } } },
  { options: { connect: { java: { jvmOptions: [`-Dstore.password=${SECRET}`] } } } },
  { options: { registry: { properties } } },
  { options: { registry: { users: { alice: SECRET } } } },
  { options: { dashboard: { token: SECRET } } },
  { options: { metrics: { token: SECRET } } },
  { registry: { clientProperties: properties } },
  { project: { ownLogin: properties } },
  { security: { ownLogin: properties } },
  { security: { certificates: { broker: { key: SECRET }, clients: new Map() } } },
  { security: { certificates: { clients: new Map([['alice', { key: SECRET }]]) } } },
])('hides the secret of the cluster %j', (cluster) => {
  expect(secretsOf(cluster).redact(`${SECRET} warehouse`)).toBe('[hidden] warehouse')
})

it("learns secrets from later settings and from Connect's config topic", () => {
  expect(secretsOf({}, properties).redact(SECRET)).toBe('[hidden]')

  const secrets = secretsOf()
  addConnectConfig(secrets, 'not JSON')
  addConnectConfig(secrets, JSON.stringify({ properties, key: 'c2Vzc2lvbg' }))
  expect(secrets.redact(`${SECRET} c2Vzc2lvbg`)).toBe('[hidden] [hidden]')
})

it.each(['latin1', 'base64', 'hex'] as const)(
  'hides a password and its logins in %s',
  (encoding) => {
    for (const text of [SECRET, `alice:${SECRET}`, `\0alice\0${SECRET}`]) {
      expect(secretsOf(WITH_USER).redact(Buffer.from(text).toString(encoding))).toBe('[hidden]')
    }
  },
)

it.each([
  ["{ password: 'abc', user: 'ann' }", "{ password: '[hidden]', user: 'ann' }"],
  ['{"token":{"string":"abc"}}', '{"token":{"string":"[hidden]"}}'],
  ['--api-key abc --password --verbose', '--api-key [hidden] --password --verbose'],
  ['Bearer abcd1234, Bearer of news', 'Bearer [hidden], Bearer of news'],
  ['got eyJhbGc.eyJzdWI.c2ln', 'got [hidden]'],
  ['https://abc@git/shop', 'https://[hidden]@git/shop'],
  ["'correc…' 'correct-h...'", "'[hidden]…' '[hidden]...'"],
  ['corre… correctly…', 'corre… correctly…'],
])('redacts %s as %s', (text, redacted) => {
  expect(secretsOf(WITH_USER).redact(text)).toBe(redacted)
})

it('keeps binary data and its own constants around a secret', () => {
  const secrets = secretsOf(WITH_USER)
  const binary = (text: string) => Buffer.concat([Buffer.of(255), Buffer.from(text)])

  expect(redactBytes(secrets, binary(SECRET))).toEqual(binary('[hidden]'))
  expect(secrets.redactAll([{ process: 'running', text: 'running' }])).toEqual([
    { process: 'running', text: '[hidden]' },
  ])
})
