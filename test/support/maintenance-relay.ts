// A relay from "orders" to "invoices", with our own client, and a way to run it through maintenance.
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { productionFaults, runScenario } from '../../scenarios/chaos/index.ts'
import type { AppFunction, MaintenanceKind, Scenario } from '../../scenarios/chaos/index.ts'
import { createClient, type Properties } from '../../src/client/index.ts'

interface Position {
  readonly partition: number
  readonly offset: number
}

export function relay(
  consuming: Properties = {},
  isNew: (record: Position) => boolean = () => true,
): AppFunction {
  return async ({ cluster: { bootstrapServers }, signal }) => {
    const client = createClient({ bootstrapServers, ports: realPorts() })
    const producer = client.producer({ 'linger.ms': '0' })
    const consumer = client.consumer({
      'group.id': 'billing',
      'fetch.max.wait.ms': '50',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
      'default.api.timeout.ms': '3000',
      ...consuming,
    })

    try {
      consumer.subscribe(['orders'])
      while (!signal.aborted) {
        const records = await consumer.poll(50)
        const sends = records
          .filter(isNew)
          .map(({ key, value }) => producer.send({ topic: 'invoices', key, value }))
        await Promise.all(sends)
        // After a rebalance, the records are delivered again.
        if (records.length > 0) await consumer.commitSync().catch(() => undefined)
      }
    } finally {
      await client.close()
    }
  }
}

export async function rehearse(kinds: MaintenanceKind[], more: Partial<Scenario> = {}) {
  const faults = productionFaults({ schedule: 3, kinds })
  const expect = { output: 'invoices', guarantee: 'at-least-once' } as const
  const timeline: string[] = []

  const { runs } = await runScenario(
    { app: relay(), input: 'orders', faults, expect, ...more },
    { shrink: 0, onProgress: ({ text }) => timeline.push(text) },
  )
  return { ...runs[0]!, timeline: timeline.join('\n') }
}
