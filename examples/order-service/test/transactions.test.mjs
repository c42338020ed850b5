import { expect } from 'vitest'
import { DeclinedError } from '../src/order-service.mjs'
import { invoices, order, place, test } from './fixtures.mjs'

const UNCOMMITTED = { isolation: 'read_uncommitted' }

test.for(['invoices', 'shipments'])('hides %s until the payment', async (topic, { k, service }) => {
  let visible
  service.charge.mockImplementation(async () => (visible = await k.read(topic)))
  await place(k, order())

  expect(await k.read(topic, { count: 1 })).toHaveLength(1)
  expect(visible).toEqual([])
})

test.for(['invoices', 'shipments'])(
  'aborts %s without a payment',
  async (topic, { k, service }) => {
    service.charge.mockRejectedValue(new DeclinedError('card declined'))
    await place(k, order())
    await k.read('orders.dlq', { count: 1 })

    expect(await k.read(topic)).toEqual([])
    expect(await k.read(topic, UNCOMMITTED)).toHaveLength(1)
  },
)

test('commits one invoice for two attempts', async ({ k, service }) => {
  service.charge.mockRejectedValueOnce(new Error('gateway timeout'))
  await place(k, order())

  expect(await invoices(k)).toHaveLength(1)
  expect(await k.read('invoices', UNCOMMITTED)).toHaveLength(2)
})

test('commits the offset with the invoice', async ({ k }) => {
  await place(k, order())

  expect(await k.until.lag('order-service')).toBe(0)
  expect(await invoices(k)).toHaveLength(1)
})

test('keeps the sequence of one customer', async ({ k }) => {
  const ids = ['o-1', 'o-2', 'o-3']
  await place(k, ...ids.map((id) => order({ id })))

  expect((await invoices(k, 3)).map(({ orderId }) => orderId)).toEqual(ids)
})

test('reads every partition', async ({ k }) => {
  const partitions = [0, 1, 2]
  await place(
    k,
    ...partitions.map((partition) => ({ ...order({ id: `o-${partition}` }), partition })),
  )

  const ids = (await invoices(k, 3)).map(({ orderId }) => orderId)
  expect(ids.toSorted()).toEqual(['o-0', 'o-1', 'o-2'])
})

test('catches up after a restart', async ({ k, service }) => {
  await service.restart(() => place(k, order()))

  expect(await invoices(k)).toMatchObject([{ orderId: 'o-1' }])
})

test('charges no order twice after a restart', async ({ k, service }) => {
  await place(k, order())
  await k.until.lag('order-service')

  await service.restart()
  await place(k, order({ id: 'o-2' }))

  expect(await invoices(k, 2)).toMatchObject([{ orderId: 'o-1' }, { orderId: 'o-2' }])
  expect(service.charge).toHaveBeenCalledTimes(2)
})
