// These tests share one service, which keeps running while the cluster is reset between them.
import { expect } from 'vitest'
import { invoices, item, kafkaTest, order, place, startServiceOn } from './fixtures.mjs'

const test = kafkaTest.extend({
  service: [
    async ({ cluster }, use) => {
      const service = await startServiceOn(cluster, () => {})
      await cluster.until.assigned('order-service')
      await use(service)
      await service.stop()
    },
    { scope: 'file', auto: true },
  ],
})

test.for([
  ['one item', [item(1, 1000)], null, 1000],
  ['several of one item', [item(3, 250)], null, 750],
  ['different items', [item(1, 1000), item(2, 450, 'pen')], null, 1900],
  ['a free item', [item(1, 1000), item(1, 0, 'bag')], null, 1000],
  ['a bulk order', [item(10_000, 1999)], null, 19_990_000],
  ['a coupon for 10%', [item(2, 1000)], 'TEN', 1800],
  ['a coupon for 50%', [item(1, 1000), item(1, 500, 'pen')], 'HALF', 750],
  ['a discount that rounds up', [item(1, 999)], 'HALF', 500],
  ['a discount that rounds down', [item(1, 999)], 'TEN', 899],
])('prices %s', async ([, items, coupon, totalCents], { k }) => {
  await place(k, order({ items, coupon }))

  expect(await invoices(k)).toEqual([{ orderId: 'o-1', customer: 'ada', totalCents }])
})

test('ships every item', async ({ k }) => {
  await place(k, order({ items: [item(1, 1000), item(2, 450, 'pen')] }))

  const [shipment] = await k.read('shipments', { count: 1 })
  expect(shipment.json).toEqual({ orderId: 'o-1', skus: ['book', 'pen'] })
})
