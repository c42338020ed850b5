// Tests the rules of evidence on real processes. The model services in test/unit cover the delays.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { runScenario, type RunOptions, type Scenario } from '../../../scenarios/chaos/index.ts'
import { skipWithout } from '../../support/platform.ts'

const PRELUDE = `import fs from 'node:fs'
import { Kafka } from 'kafkajs'
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 })
const producer = kafka.producer()
await producer.connect()
const send = (topic, messages) => producer.send({ topic, messages })
async function consume(groupId, handle, fromBeginning = true) {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 50 })
  await consumer.subscribe({ topics: ['orders'], fromBeginning })
  await consumer.run({ eachBatch: async ({ batch }) => handle(batch.messages.map(({ key }) => ({ key: String(key), value: '' }))) })
}
`
const RELAY = `await consume('billing', (records) => send('invoices', records))`
const LOST_RESPONSE = { fault: 'lost-response', after: 'Produce', timeout: '60s' } as const

async function run(source: string, change: Partial<Scenario> = {}, options: RunOptions = {}) {
  const env = { STATE: mkdtempSync(join(tmpdir(), 'kafkette-evidence-')) }
  onTestFinished(() => rmSync(env.STATE, { recursive: true }))

  const scenario: Scenario = {
    cluster: { brokers: 1, properties: { 'num.partitions': 1 } },
    app: { command: [process.execPath, '--input-type=module', '-e', PRELUDE + source], env },
    input: 'orders',
    faults: [LOST_RESPONSE],
    expect: { output: 'invoices', guarantee: 'at-least-once' },
    ...change,
  }
  return (await runScenario(scenario, { shrink: 0, ...options })).runs[0]!
}

describe('a service', { timeout: 180_000 }, () => {
  it('fails if it writes a duplicate while it shuts down', async () => {
    skipWithout('POSIX signals')

    const flush = `process.on('SIGTERM', () => send('invoices', [{ key: '1', value: '' }]).then(() => process.exit()))`
    const { violation } = await run(`${flush}\n${RELAY}`, {
      faults: [{ fault: 'slow-brokers', delayMs: 1, for: '100ms' }],
      expect: { output: 'invoices', guarantee: 'exactly-once' },
    })
    expect(violation).toMatchObject({ kind: 'duplicated', record: { id: '1' } })
  })

  it('loses records if it starts at the latest offset, and crashes before its first commit', async () => {
    const latest = `await consume('billing', (records) => send('invoices', records), false)`
    const { violation } = await run(latest, {
      faults: [{ fault: 'kill', target: 'app', before: 'Produce', atStart: true }],
    })
    expect(violation).toMatchObject({ kind: 'lost', record: { id: '1' } })
  })

  it('must declare a topic whose records belong to no input', async () => {
    const source = `setInterval(() => send('app-metrics', [{ value: 'up' }]), 200)\nawait send('app-metrics', [{ value: 'up' }])\n${RELAY}`

    expect(await run(source, { baseline: true })).toMatchObject({
      verdict: 'inconclusive',
      error: expect.stringContaining('--ignore-topic app-metrics'),
      checks: [],
    })
    expect(await run(source, { ignoreTopics: ['*-metrics'] })).toMatchObject({
      verdict: 'pass',
      untested: expect.arrayContaining(['delivery to "app-metrics", because it is ignored']),
    })
  })

  it.skipIf(process.platform !== 'linux').each([
    ['nothing', '', 2],
    ['a file', `fs.openSync(process.env.STATE + '/db', 'a')`, 1],
  ])('that has %s open gets the right number of clusters', async (_, opens, clusters) => {
    const kinds: string[] = []
    const { verdict, faults, checks } = await run(
      `${opens}\n${RELAY}`,
      { baseline: true, faults: [1, 2].map((part) => ({ ...LOST_RESPONSE, part })) },
      { onProgress: ({ kind }) => kinds.push(kind) },
    )

    expect([verdict, checks.length]).toEqual(['pass', 1])
    expect(faults).toMatchObject([{ missed: null }, { missed: null }])
    expect(kinds.filter((kind) => kind === 'app-running')).toHaveLength(clusters)
  })
})
