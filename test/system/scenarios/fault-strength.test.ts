// A simulated fault is as strong as in real time, or a pass says that it is weaker.
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { SimulationOptions } from '../../../scenarios/chaos/index.ts'
import { simulate } from '../../../scenarios/chaos/simulation/simulate.ts'
import { ROOT } from '../../../tools/build/manifest.ts'

/** It drops a record after its sends have failed for 600 ms. */
const RELAY = `import { Kafka } from 'kafkajs'
const kafka = new Kafka({ brokers: process.env.KAFKA_BOOTSTRAP_SERVERS.split(','), logLevel: 0 })
const producer = kafka.producer()
const consumer = kafka.consumer({ groupId: 'billing' })
consumer.on('consumer.crash', ({ payload }) => payload.restart || process.exit(1))
await producer.connect()
await consumer.subscribe({ topic: 'orders', fromBeginning: true })
await consumer.run({ eachMessage: async ({ message: { key, value } }) => {
  const send = () => producer.send({ topic: 'invoices', messages: [{ key, value }] })
  await send().catch(() => new Promise((resolve) => setTimeout(resolve, 600)).then(send)).catch(() => {})
} })`

async function search(options: SimulationOptions) {
  const cwd = mkdtempSync(join(tmpdir(), 'kafkette-strength-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  symlinkSync(join(ROOT, 'node_modules'), join(cwd, 'node_modules'), 'junction')
  writeFileSync(join(cwd, 'app.mjs'), RELAY)

  const { runs } = await simulate(
    {
      app: { command: ['node', 'app.mjs'], cwd },
      input: 'orders',
      baseline: false,
      expect: { output: 'invoices', guarantee: 'at-least-once' },
    },
    { jobs: 1, pairs: 0, sample: 1, shrink: 0, ...options },
  )
  return runs[0]!
}

describe('a simulated fault', { timeout: 300_000 }, () => {
  it('shows that kafkajs delivers overlapping aborted transactions, if they are declared', async () => {
    const { violation, replay } = await search({
      kinds: ['aborted-input'],
      transactionalInput: true,
    })

    expect(violation).toMatchObject({ kind: 'aborted', cause: 'aborted-not-filtered' })
    expect(replay?.difference).toBeNull()
  })

  it('rejects writes for longer than a short retry lasts', async () => {
    expect((await search({ kinds: ['fatal-error'] })).violation?.kind).toBe('lost')
  })

  it('is listed in a pass if it is weaker than in real time', async () => {
    const { verdict, untested } = await search({ kinds: ['aborted-input', 'slow-brokers'] })

    expect(verdict).toBe('pass')
    expect(untested).toContainEqual(expect.stringMatching(/^overlapping aborted transactions/))
    expect(untested).toContainEqual(
      expect.stringMatching(
        /in real time: steady input during each fault, slow-brokers \([^()]+\)$/,
      ),
    )
  })
})
