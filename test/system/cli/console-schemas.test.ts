import { afterAll, beforeAll, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { kafketteWith } from '../../support/process/cli-process.ts'

const SCHEMA = '{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}'
const AVRO = 'io.confluent.kafka.formatter.AvroMessage'
const LIST_MODULES = `--import=data:text/javascript,${encodeURIComponent(`
  import { registerHooks } from 'node:module'
  registerHooks({ load: (url, context, next) => (console.error(url), next(url, context)) })`).replaceAll(
  "'",
  '%27',
)}`
/** Matches source files and the chunks of the build. */
const REGISTRY_MODULE = /\/(registry-client|schema-format|converter-settings)[.-]/
let k: Cluster

beforeAll(async () => {
  const topics = { lines: {}, mixed: {}, outage: {}, plain: {} }
  k = await startCluster({ registry: true, topics, leaks: 'ignore' })
})
afterAll(() => k.stop())

function start(tool: string, topic: string, args: string[], env: NodeJS.ProcessEnv = {}) {
  const target = ['--bootstrap-server', k.bootstrapServers, '--topic', topic]
  const variables = { SCHEMA_REGISTRY_URL: k.registry.url, ...env }
  return kafketteWith(variables, `console-${tool}`, ...target, ...args)
}

async function produce(topic: string, input: string, args: string[], env?: NodeJS.ProcessEnv) {
  await using producer = start('producer', topic, args, env)
  producer.child.stdin.end(input)
  return await producer.end()
}

async function consume(topic: string, count: number, args: string[], env?: NodeJS.ProcessEnv) {
  const all = ['--from-beginning', '--max-messages', String(count), ...args]
  await using consumer = start('consumer', topic, all, env)
  return await consumer.end()
}

it('the producer sends the lines before an invalid one', async () => {
  const args = ['--line-reader', `${AVRO}Reader`, '--reader-property', `value.schema=${SCHEMA}`]
  const result = await produce('lines', '{"id":1}\r\n\r\n{"id":2}\n{"id":\n{"id":3}\n', args)
  expect(result).toMatchObject({
    code: 1,
    stderr: 'Invalid value on line number 4: The value is not valid JSON\n',
  })
  expect((await k.read('lines')).map(({ decoded }) => decoded)).toEqual([{ id: 1 }, { id: 2 }])
})

it('the consumer stops at an unknown ID, or skips it', async () => {
  await k.produce('mixed', [{ value: Buffer.of(0, 0, 0, 3, 231, 2) }, { value: 'plain' }])
  await k.produce('mixed', [{ value: { id: 1 } }], { valueSchema: { schema: SCHEMA } })
  const args = ['--formatter-property', `schema.registry.url=${k.registry.url}`]
  const [stopped, skipped] = await Promise.all([
    consume('mixed', 3, args),
    consume('mixed', 3, [...args, '--skip-message-on-error']),
  ])
  expect(stopped).toMatchObject({ code: 1, stdout: '' })
  expect(stopped.stderr).toMatch(/the value at offset 0 of mixed-0: .*999.*\nProcessed/)
  expect(skipped).toMatchObject({ code: 0, stdout: 'plain\n{"id":1}\n' })
})

it('a registry outage neither skips a record nor reveals the password', async () => {
  await k.produce('outage', [{ value: { id: 1 } }], { valueSchema: { schema: SCHEMA } })
  const env = { SCHEMA_REGISTRY_URL: k.registry.url.replace('//', '//alice:secret@') }
  const args = ['--formatter', `${AVRO}Formatter`, '--group', 'g', '--skip-message-on-error']
  k.registry.fault({ disconnect: true, times: 2 })
  for (const { code, stderr } of await Promise.all([
    consume('outage', 1, args, env),
    produce('outage', '', ['--line-reader', `${AVRO}Reader`], env),
  ])) {
    expect(code).toBe(1)
    expect(stderr.match(/is not reachable/g)).toHaveLength(1)
    expect(stderr).not.toContain('secret')
  }
  expect(await consume('outage', 1, args)).toMatchObject({ code: 0, stdout: '{"id":1}\n' })
})

it('the tools load no registry code without a schema option', async () => {
  const env = { NODE_OPTIONS: LIST_MODULES }
  const results = await Promise.all([
    produce('plain', 'a\n', [], env),
    consume('plain', 1, [], env),
  ])
  expect(results[1].stdout).toBe('a\n')
  for (const { stderr } of results) {
    expect(stderr).toMatch(/\/run-(producer|consumer)/)
    expect(stderr).not.toMatch(REGISTRY_MODULE)
  }
  const enabled = await consume('plain', 1, ['--formatter', `${AVRO}Formatter`], env)
  expect(enabled.stderr).toMatch(REGISTRY_MODULE)
})
