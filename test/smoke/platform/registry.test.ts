import { expect, it } from 'vitest'
import { testCluster } from '../../support/fixture/fixture-clients.ts'

it('registers a schema over HTTP, uses it for records and rejects an incompatible one', async () => {
  const k = await testCluster({ brokers: 1, registry: true, topics: { orders: {} } })
  const register = (type: string): Promise<Response> => {
    const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'id', type }] })
    return fetch(`${k.registry.url}/subjects/orders-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema }),
    })
  }

  expect((await register('int')).status).toBe(200)
  expect((await register('string')).status).toBe(409)

  await k.produce('orders', [{ value: { id: 7 } }], { valueSchema: 'latest' })
  const [order] = await k.read('orders')
  expect(order?.decoded).toEqual({ id: 7 })
})
