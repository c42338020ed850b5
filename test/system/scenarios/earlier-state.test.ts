// State that an earlier run has left must not be reported as a loss, and must not hide one.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { once } from 'node:events'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { runScenario } from '../../../scenarios/chaos/index.ts'
import type { AppFunction, SimulatedScenario } from '../../../scenarios/chaos/index.ts'
import { simulate } from '../../../scenarios/chaos/simulation/simulate.ts'
import { createClient } from '../../../src/client/index.ts'
import { ROOT } from '../../../tools/build/manifest.ts'

const EXPECT = { output: 'invoices', guarantee: 'at-least-once' } as const
const ASKS_FOR_SETUP = /state from an earlier run.*Pass --setup/

function relay(isSkipped: (offset: number) => boolean): AppFunction {
  return async ({ cluster: { bootstrapServers }, signal }) => {
    const client = createClient({ bootstrapServers, ports: realPorts() })
    const producer = client.producer({ 'linger.ms': '0' })
    const consumer = client.consumer({
      'group.id': 'billing',
      'fetch.max.wait.ms': '50',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
    })

    consumer.subscribe(['orders'])
    while (!signal.aborted) {
      const records = await consumer.poll(50)
      for (const { key, value } of records.filter(({ offset }) => !isSkipped(offset)))
        await producer.send({ topic: 'invoices', key, value })
      if (records.length > 0) await consumer.commitSync()
    }
    await client.close()
  }
}

async function runRelay(isSkipped: (offset: number) => boolean) {
  const { runs } = await runScenario(
    {
      cluster: { brokers: 1 },
      topics: { orders: { partitions: 1 } },
      app: relay(isSkipped),
      input: 'orders',
      faults: [{ fault: 'duplicate-input' }],
      expect: EXPECT,
    },
    { shrink: 0 },
  )
  return runs[0]!
}

describe.concurrent('in real time', () => {
  it('asks for a setup if the application has stored an offset', async ({ expect }) => {
    let next = 3
    const { verdict, error, checks } = await runRelay((offset) => {
      if (offset < next) return true
      next = offset + 1
      return false
    })

    expect(verdict).toBe('inconclusive')
    expect(error).toMatch(ASKS_FOR_SETUP)
    expect(checks).toEqual([])
  })

  it('fails an application that always drops its first records', async ({ expect }) => {
    expect((await runRelay((offset) => offset < 3)).violation?.kind).toBe('lost')
  })
})

/** `isSkipped` is an expression of `offset`. */
async function simulateRelay(isSkipped: string, change: Partial<SimulatedScenario>) {
  const cwd = mkdtempSync(join(tmpdir(), 'kafkette-state-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'node_modules'), 'junction')
  writeFileSync(join(cwd, 'offset.txt'), '1')
  writeFileSync(
    join(cwd, 'app.mjs'),
    `import fs from 'node:fs'; import { Kafka } from 'kafkajs'
    const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 })
    const producer = kafka.producer()
    const consumer = kafka.consumer({ groupId: 'billing' })
    await producer.connect()
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message: { key, value, offset } }) => {
      if (!(${isSkipped})) await producer.send({ topic: 'invoices', messages: [{ key, value }] })
    } })`,
  )

  const scenario: SimulatedScenario = {
    app: { command: ['node', 'app.mjs'], cwd },
    topics: { orders: { partitions: 1 } },
    input: 'orders',
    baseline: false,
    expect: EXPECT,
    ...change,
  }
  const options = { jobs: 1, pairs: 0, sample: 3, shrink: 0, kinds: ['app-stop'] } as const
  return (await simulate(scenario, options)).runs[0]!
}

/** Responds with 200 to the first request for a path, and with 409 to later ones. */
async function startClaimServer(): Promise<string> {
  const claimed = new Set<string | undefined>()
  const server = createServer(({ url }, response) => {
    response.writeHead(claimed.has(url) ? 409 : 200).end()
    claimed.add(url)
  })
  onTestFinished(() => void server.close())

  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

describe('in a simulation', { timeout: 300_000 }, () => {
  it('asks for a setup if a server has the offsets of the previous run', async () => {
    const { verdict, error } = await simulateRelay(
      `!(await fetch(process.env.STORE_URL + '/' + offset, { method: 'PUT' })).ok`,
      { dependencies: { STORE_URL: await startClaimServer() } },
    )

    expect(verdict).toBe('inconclusive')
    expect(error).toMatch(ASKS_FOR_SETUP)
  })

  it('fails a service with a server that always drops its first record', async () => {
    const { violation } = await simulateRelay(
      `(await fetch(process.env.STORE_URL + '/' + offset, { method: 'PUT' }), offset < 1)`,
      { dependencies: { STORE_URL: await startClaimServer() } },
    )

    expect(violation?.kind).toBe('lost')
  })

  it('asks for a setup if a file has the offset of an earlier command', async () => {
    const { verdict, error } = await simulateRelay(
      `+offset < +fs.readFileSync('offset.txt', 'utf8') || fs.writeFileSync('offset.txt', offset)`,
      {},
    )

    expect(verdict).toBe('inconclusive')
    expect(error).toMatch(ASKS_FOR_SETUP)
  })
})
