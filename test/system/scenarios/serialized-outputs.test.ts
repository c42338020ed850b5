// A record whose ID is only in a serialized value still gets its timeline and its cause.
import { expect, it } from 'vitest'
import { captureProduce } from '../../../fixture/internal.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { runScenario, type AppFunction } from '../../../scenarios/chaos/index.ts'
import { createClient } from '../../../src/client/index.ts'

const schema = { type: 'record', name: 'Invoice', fields: [{ name: 'id', type: 'long' }] }
const valueSchema = { schema }

const app: AppFunction = async ({ cluster, signal }) => {
  const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports: realPorts() })
  const producer = client.producer({ 'linger.ms': '0', 'enable.idempotence': 'false' })
  const consumer = client.consumer({
    'group.id': 'billing',
    'auto.offset.reset': 'earliest',
    'enable.auto.commit': 'false',
  })

  consumer.subscribe(['orders'])
  while (!signal.aborted) {
    const records = await consumer.poll(50)
    for (const { key } of records) {
      const invoice = { value: { id: Number(key) } }
      const [encoded] = await captureProduce(cluster, 'invoices', [invoice], { valueSchema })()
      await producer.send({ topic: 'invoices', value: encoded!.value }).catch(() => null)
    }
    if (records.length > 0) await consumer.commitSync()
  }
  await client.close()
}

it('explains the loss of an Avro output', async () => {
  const { runs } = await runScenario(
    {
      cluster: { brokers: 1, registry: true },
      app,
      input: 'orders',
      faults: [{ fault: 'error', api: 'Produce', error: 'INVALID_RECORD' }],
      expect: { output: 'invoices', guarantee: 'at-least-once', outputMatch: 'json:id' },
    },
    { shrink: 0 },
  )
  const { cause, timeline = [] } = runs[0]!.violation ?? {}

  expect(cause).toBe('ignored-send-error')
  expect(timeline.map(({ text }) => text).join('\n')).toMatch(/Produce sends .*INVALID_RECORD/)
})
