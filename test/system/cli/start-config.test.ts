import { writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { startCommand } from '../../../cli/commands/start.ts'
import { readConfigFile } from '../../../cli/start/config-file.ts'
import { launch } from '../../../cli/start/launch.ts'
import { startOptions, type StartFlags } from '../../../cli/start/start-options.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { setCallerLanguage } from '../../../fixture/base/caller-language.ts'

const directory = temporaryDirectory()
afterAll(() => removeDirectory(directory))

function file(name: string, text: string): string {
  writeFileSync(join(directory, name), text)
  return join(directory, name)
}

async function start(flags: StartFlags) {
  const started = await launch({ port: 0, ...flags }, false, new AbortController().signal)
  onTestFinished(() => started.cluster.stop())
  return started
}

it('starts the cluster of a YAML file, which the flags override and extend', async () => {
  const yaml = `
    brokers: 3
    firstBrokerId: 0
    storage: memory
    racks: [a, b]
    properties: { num.partitions: 2, log.retention.hours: 5 }
    topics:
      orders: { partitions: 4, records: [two books] }`
  const { cluster } = await start({
    config: file('cluster.yaml', `\uFEFF${yaml.replaceAll('\n', ' \r\n')}`),
    brokers: 2,
    set: { 'num.partitions': '6' },
    topic: { orders: { replicationFactor: 1 }, payments: {} },
  })
  expect(cluster.brokers.map(({ id }) => id)).toEqual([0, 1])
  expect(cluster.dataDir).toBeNull()
  expect(await cluster.read('orders')).toMatchObject([{ value: 'two books' }])
  await cluster.until.isr('orders', 3, 1)
  await cluster.until.isr('payments', 5, 2)
})

it("replaces the file's policy with that of --policy", async () => {
  const config = file('strict.yaml', 'storage: memory\npolicy: { replicationFactors: [3] }')
  setCallerLanguage('shell')
  onTestFinished(() => setCallerLanguage('javascript'))
  await expect(start({ config })).rejects.toThrow('--brokers 3')
  await expect(start({ policy: file('empty.yaml', '') })).rejects.toThrow(
    'empty.yaml: Invalid policy',
  )

  const { cluster } = await start({ config, policy: file('policy.yaml', 'topicConfigs: {}') })
  await expect(cluster.topic({ configs: { 'flush.ms': 1 } })).rejects.toThrow('violates the policy')
})

it('takes functions from a module', async () => {
  const source = 'export const seen = []; export default { onEvent: ({ kind }) => seen.push(kind) }'
  const config = file('cluster.mjs', source)
  await start({ config })
  expect(((await import(pathToFileURL(config).href)) as { seen: string[] }).seen).toContain(
    'quorum.elected',
  )
})

it('keeps the security of the file when flags add to it', () => {
  const security = { tls: 'mutual', users: { alice: 'a' }, superUsers: ['alice'] } as const
  expect(startOptions({ security }, { user: { bob: 'b' } }, false).security).toEqual({
    ...security,
    users: { alice: 'a', bob: 'b' },
  })
})

it("protects the file's dashboard and metrics with the token", async () => {
  const config = file('servers.json', '{ "metrics": true, "dashboard": {}, "storage": "memory" }')
  const { cluster } = await start({ config, tokenFile: file('token', 'secret') })
  expect((await fetch(cluster.metricsUrl!)).status).toBe(401)
  expect((await fetch(new URL('/api/frames', cluster.dashboardUrl!))).status).toBe(401)
})

it('resolves dataDir against the directory of the file', async () => {
  const options = await readConfigFile(file('data.yaml', 'dataDir: data'))
  expect(options).toEqual({ dataDir: join(directory, 'data') })
})

it("finds Java plugins in the working directory or beside the file, and adds the flag's", async () => {
  const jar = file('own.jar', '')
  const options = await readConfigFile(
    file('java.yaml', 'connect: { java: { pluginPath: [own.jar, docs] } }'),
  )
  const flags = startCommand().exitOverride()
  flags.parseOptions(['--java-plugin-path', `a${delimiter}b`, '--java-plugin-path', 'c'])
  expect(startOptions(options, flags.opts(), false).connect?.java).toEqual({
    pluginPath: [jar, 'docs', ['a', 'b'], 'c'],
  })
})

it.each([
  ['', 'expected an object of options'],
  ['- brokers: 3', 'expected an object of options'],
  ['broker: 3', 'did you mean "brokers"'],
  ['protocol: 4.0', '"protocol" must be of type string or object, not number; put it in quotes'],
  ['requestLog: no', '"requestLog" must be of type boolean, not string'],
  ['security:', '"security" must be of type object, not null'],
  ['security: { user: { alice: secret } }', 'did you mean "users"'],
  ['properties: { num: { partitions: 3 } }', '"num" must be a string, a number or a boolean'],
  ['protocol: { 1: 3.7 }', 'Option "protocol" must be'],
  ['registry: { version: 7.5 }', 'registry.version'],
  ['security: { tls: true }', 'requires --control-port'],
])('rejects the file %j', async (text, message) => {
  await expect(start({ config: file('invalid.yaml', text) })).rejects.toThrow(message)
})
