import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient, type Properties } from '../../../src/client/index.ts'
import { clientRackOf } from '../../chaos/faults/maintenance-cluster.ts'
import { defineScenario, productionFaults, type AppFunction } from '../../chaos/index.ts'

const INPUT = 'orders'
const OUTPUT = 'invoices'
const POLL_MS = 100

/** Copies each record to the output, and commits its offset after the acknowledgement. */
function relay(settings: Properties = {}): AppFunction {
  return async ({ cluster, signal }) => {
    const client = createClient({
      bootstrapServers: cluster.bootstrapServers,
      clientId: 'billing',
      ports: realPorts(),
      properties: { ...cluster.clientConfig('java'), ...settings },
    })
    const producer = client.producer()
    const consumer = client.consumer({
      'group.id': 'billing',
      'client.rack': clientRackOf(undefined),
      // With `latest`, the relay would skip the first records of a re-created topic.
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
    })

    try {
      consumer.subscribe([INPUT])
      while (!signal.aborted) {
        const records = await consumer.poll(POLL_MS)
        if (records.length === 0) continue

        await Promise.all(
          records.map(({ key, value }) => producer.send({ topic: OUTPUT, key, value })),
        )
        // A failed commit only repeats records, which at-least-once allows.
        consumer.commitAsync()
      }
    } finally {
      await client.close()
    }
  }
}

export default defineScenario({
  cluster: { security: { tls: true } },
  app: relay(),
  input: INPUT,
  faults: productionFaults({ schedule: 3, kinds: ['maintenance'] }),
  expect: { output: OUTPUT, guarantee: 'at-least-once' },
  negativeControls: [
    {
      name: 'metadata.recovery.strategy=none',
      description:
        'The client never returns to the bootstrap address, so it stalls when every broker has moved.',
      change: {
        app: relay({ 'metadata.recovery.strategy': 'none' }),
        faults: [{ fault: 'new-address', params: { how: 'all-at-once' } }],
        timeout: '15s',
      },
      mustFail: ['stalled'],
    },
  ],
})
