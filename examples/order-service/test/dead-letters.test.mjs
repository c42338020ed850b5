import { expect } from 'vitest'
import { invoices, item, order, place, test } from './fixtures.mjs'

test.for([
  ['no customer', { customer: '' }, 'no customer'],
  ['no items', { items: [] }, 'no items'],
  ['a quantity of zero', { items: [item(0, 1000)] }, 'invalid quantity'],
  ['a negative quantity', { items: [item(1, 1000), item(-1, 500)] }, 'invalid quantity'],
  ['a negative price', { items: [item(1, -1)] }, 'invalid price'],
  ['an unknown coupon', { coupon: 'FREE' }, 'unknown coupon'],
])('rejects an order with %s', async ([, fields, error], { k, service }) => {
  await place(k, order(fields))

  expect(await k.read('orders.dlq', { count: 1 })).toMatchObject([{ headers: { error } }])
  expect(service.charge).not.toHaveBeenCalled()
})

test('keeps the key, value and headers of a rejected order', async ({ k }) => {
  const record = { ...order({ items: [] }), headers: { trace: 't-1' } }
  await place(k, record)

  expect(await k.read('orders.dlq', { count: 1 })).toMatchObject([
    { key: 'ada', decoded: record.value, headers: { trace: 't-1' } },
  ])
})

test('does not retry an invalid order', async ({ k }) => {
  await place(k, order({ items: [] }))

  expect(await k.read('orders.dlq', { count: 1 })).toMatchObject([{ headers: { attempts: '1' } }])
  expect(await k.read('orders.retry')).toEqual([])
})

test('commits the offset of a rejected order', async ({ k }) => {
  await place(k, order({ items: [] }))

  expect(await k.until.lag('order-service')).toBe(0)
  expect(await k.read('orders.dlq', { count: 1 })).toHaveLength(1)
})

test('goes on after an invalid order', async ({ k }) => {
  await place(k, order({ items: [] }), order({ id: 'o-2' }))

  expect(await invoices(k)).toMatchObject([{ orderId: 'o-2' }])
})
