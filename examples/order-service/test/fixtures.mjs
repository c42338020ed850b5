import { clusterTest } from 'kafkette/vitest'
import { vi } from 'vitest'
import { startOrderService } from '../src/order-service.mjs'
import { INVOICE, ORDER, ORDER_V1 } from '../src/schemas.mjs'

const TOPICS = ['orders', 'orders.retry', 'orders.dlq', 'invoices', 'shipments']

/** Each file gets one cluster, which is reset between its tests. */
export const kafkaTest = clusterTest({
  timing: 'fast',
  brokers: Number(process.env.BROKERS ?? 1),
  topics: Object.fromEntries(TOPICS.map((name) => [name, { partitions: 3 }])),
  registry: {
    subjects: {
      'orders-value': [{ schema: ORDER_V1 }, { schema: ORDER }],
      'invoices-value': { schema: INVOICE },
    },
  },
})

/** Runs a service during each test. vitest runs the code after `use` even if the test fails. */
export const test = kafkaTest.extend({
  service: [
    async ({ k }, use) => {
      const charge = vi.fn()
      let running = await startServiceOn(k, charge)

      async function restart(whileStopped) {
        await running.stop()
        await whileStopped?.()
        running = await startServiceOn(k, charge)
      }

      await use({ charge, restart })
      await running.stop()
    },
    { auto: true },
  ],
})

export function startServiceOn(cluster, charge) {
  const { bootstrapServers: brokers, registry } = cluster
  return startOrderService({ charge, brokers, registryUrl: registry.url })
}

export function item(quantity, priceCents, sku = 'book') {
  return { sku, quantity, priceCents }
}

/** A record with a valid order, in which `fields` replace the defaults. */
export function order(fields = {}) {
  const value = { id: 'o-1', customer: 'ada', items: [item(1, 1000)], coupon: null, ...fields }
  return { key: value.customer, value }
}

export function place(k, ...records) {
  return k.produce('orders', records, { valueSchema: 'latest' })
}

/** Waits for `count` records, and returns their Avro values. */
export async function invoices(k, count = 1) {
  return (await k.read('invoices', { count })).map(({ decoded }) => decoded)
}
