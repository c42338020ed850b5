// A later fault, such as a restart, must not repair an application before its stall is noticed.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, it, vi } from 'vitest'
import { runScenario } from '../../../scenarios/chaos/index.ts'
import type { AppFunction, Guarantee, Scenario } from '../../../scenarios/chaos/index.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient } from '../../../src/client/index.ts'
import { skipWithout } from '../../support/platform.ts'

type Shape = 'copy' | 'transactional'

/** While it is stuck, it keeps fetching, as librdkafka does. With transactions, it aborts them. */
function service(shape: Shape, state: { isStuck: boolean }): AppFunction {
  return async ({ cluster: { bootstrapServers }, signal }) => {
    const client = createClient({ bootstrapServers, ports: realPorts() })
    const isTransactional = shape === 'transactional'
    const producer = client.producer(isTransactional ? { 'transactional.id': 'billing' } : {})
    const consumer = client.consumer({
      'group.id': 'billing',
      'fetch.max.wait.ms': '50',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
    })
    consumer.subscribe(['orders'])
    if (isTransactional) await producer.initTransactions()
    const queue: number[] = []
    const send = (id: number) => producer.send({ topic: 'invoices', key: `${id}`, value: '' })
    while (!signal.aborted) {
      queue.push(...(await consumer.poll(50)).map(({ key }) => Number(String(key))))
      const { isStuck } = state
      if (queue.length === 0 || (isStuck && !isTransactional)) continue
      if (isTransactional) producer.beginTransaction()
      await Promise.all(queue.map(send))
      if (isTransactional) await producer[isStuck ? 'abortTransaction' : 'commitTransaction']()
      if (isStuck) continue
      queue.length = 0
      await consumer.commitSync()
    }
    await client.close()
  }
}

async function run(
  shape: Shape,
  guarantee: Guarantee,
  change: (stick: () => void) => Partial<Scenario> = () => ({}),
) {
  const state = { isStuck: false }
  const stick = () => void (state.isStuck = true)
  const scenario: Scenario = {
    cluster: { brokers: 1 },
    app: service(shape, state),
    input: 'orders',
    baseline: false,
    timeout: '10s',
    faults: [
      { name: 'Block the handler', kind: 'block', fault: stick, for: '1s' },
      { name: 'Repair it', kind: 'repair', fault: () => void (state.isStuck = false) },
    ],
    expect: { output: 'invoices', guarantee },
    ...change(stick),
  }
  return (await runScenario(scenario, { shrink: 0 })).runs[0]!
}

/** Instance 2 pauses its consumer when the other instance leaves, until it is restarted. */
const PAIR = `const kafka = new (require('kafkajs').Kafka)({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(',') })
const consumer = kafka.consumer({ groupId: 'pair', maxWaitTimeInMs: 50, heartbeatInterval: 100 })
const { existsSync, writeFileSync } = require('node:fs')
const { MARKER, INSTANCE, SINK_URL } = process.env
const isFragile = INSTANCE === '2' && !existsSync(MARKER)
setInterval(() => isFragile && existsSync(MARKER) && consumer.pause([{ topic: 'orders' }]), 20)
process.on('SIGTERM', () => (writeFileSync(MARKER, ''), process.exit()))
consumer.subscribe({ topics: ['orders'], fromBeginning: true }).then(() => consumer.run({
  eachMessage: ({ message }) => fetch(SINK_URL, { method: 'POST', body: message.value }),
}))`

describe('a stall is noticed', { timeout: 180_000 }, () => {
  it('in a service that aborts its transactions', async ({ expect }) => {
    expect(await run('transactional', 'exactly-once')).toMatchObject({
      violation: { kind: 'stalled', suspects: [1] },
    })
  })

  it('before the first fault', async ({ expect }) => {
    const { error } = await run('copy', 'at-least-once', (stick) => ({ ready: stick }))
    expect(error).toContain('without any fault, the application made no progress for 10 s')
  })

  it('during a rolling restart', async ({ expect, onTestFinished }) => {
    skipWithout('POSIX signals')

    const directory = mkdtempSync(join(tmpdir(), 'kafkette-stall-'))
    onTestFinished(() => rmSync(directory, { recursive: true }))
    const env = { MARKER: join(directory, 'marker') }
    const { violation } = await run('copy', 'at-least-once', () => ({
      app: { command: [process.execPath, '-e', PAIR], env, instances: 2 },
      ready: (k) =>
        vi.waitUntil(
          async () => (await k.admin.consumerGroups.describe('pair')).members.length === 2,
          10_000,
        ),
      faults: [{ fault: 'rolling-restart', target: 'app' }],
      expect: { sink: { http: 0 }, guarantee: 'at-least-once' },
    }))
    expect(violation).toMatchObject({ kind: 'stalled' })
  })
})
