// Enriches orders with their customer and product. Run with: node --test
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startCluster } from 'kafkette'
import { KafkaStreams, Serdes, StreamsBuilder } from 'kafkette/streams'

interface Order {
  customerId: string
  productId: string
  quantity: number
}

const builder = new StreamsBuilder()
// A table is partitioned like its topic. Every instance has a full copy of a global table.
const customers = builder.table('customers', {
  valueSerde: Serdes.json<{ name: string }>(),
  materialized: { storeType: 'inMemory' },
})
const products = builder.globalTable('products', {
  valueSerde: Serdes.json<{ title: string; cents: number }>(),
  materialized: { storeType: 'inMemory' },
})
builder
  .stream('orders', { valueSerde: Serdes.json<Order>() })
  // A table join matches on the key, so the orders are repartitioned by customer.
  .selectKey((_orderId, order) => order.customerId)
  // An inner join would drop the orders of unknown customers.
  .leftJoin(customers, (order, customer) => ({ ...order, customer: customer?.name ?? 'unknown' }))
  // A global table join can match on any field, and needs no repartitioning.
  .join(
    products,
    (_customerId, order) => order.productId,
    ({ customer, quantity }, { title, cents }) => ({ customer, title, cents: quantity * cents }),
  )
  .to('invoices', { valueSerde: Serdes.json() })

test('turns orders into invoices', async (t) => {
  const k = await startCluster({
    topics: {
      customers: { partitions: 2, records: [{ key: 'c1', value: { name: 'Ada' } }] },
      products: { records: [{ key: 'p1', value: { title: 'Lamp', cents: 2500 } }] },
      orders: { partitions: 3 },
      invoices: {},
    },
  })
  const streams = new KafkaStreams(builder.build(), {
    applicationId: 'invoicing',
    bootstrapServers: k.bootstrapServers,
    processingGuarantee: 'exactly_once_v2',
  })
  t.after(async () => {
    await streams.close()
    await k.stop()
  })
  await streams.start()

  await k.produce('orders', [
    { key: 'o1', value: { customerId: 'c1', productId: 'p1', quantity: 2 } },
    { key: 'o2', value: { customerId: 'c2', productId: 'p1', quantity: 1 } },
  ])

  const invoices = await k.read('invoices', { count: 2 })
  assert.deepEqual(Object.fromEntries(invoices.map(({ key, json }) => [key, json])), {
    c1: { customer: 'Ada', title: 'Lamp', cents: 5000 },
    c2: { customer: 'unknown', title: 'Lamp', cents: 2500 },
  })
})
