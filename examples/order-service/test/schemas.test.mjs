import { expect } from 'vitest'
import { INVOICE, ORDER } from '../src/schemas.mjs'
import { invoices, item, order, place, test } from './fixtures.mjs'

const V1_ORDER = { id: 'o-1', customer: 'ada', items: [item(1, 1000)] }

test.for([
  ['JSON', '{"id":"o-1"}', 'not Avro'],
  ['a tombstone', null, 'not Avro'],
  ['a truncated header', Buffer.from([0, 0]), 'not Avro'],
  ['an unknown schema ID', Buffer.from([0, 0, 1, 0, 0, 2]), 'unknown schema'],
])('rejects %s', async ([, value, error], { k }) => {
  await k.produce('orders', [{ key: 'ada', value }])

  expect(await k.read('orders.dlq', { count: 1 })).toMatchObject([{ headers: { error } }])
})

test('rejects a record of another type', async ({ k }) => {
  const value = { orderId: 'o-1', customer: 'ada', totalCents: 1000 }
  const valueSchema = { subject: 'invoices-value', schema: INVOICE }
  await k.produce('orders', [{ key: 'ada', value }], { valueSchema })

  const [{ headers }] = await k.read('orders.dlq', { count: 1 })
  expect(headers.error).toBe('schema mismatch')
})

test('reads an order from before coupons', async ({ k }) => {
  await k.produce('orders', [{ key: 'ada', value: V1_ORDER }], { valueSchema: { version: 1 } })

  expect(await invoices(k)).toMatchObject([{ totalCents: 1000 }])
})

test('reads both versions from one partition', async ({ k }) => {
  await k.produce('orders', [{ key: 'ada', value: V1_ORDER }], { valueSchema: { version: 1 } })
  await place(k, order({ coupon: 'HALF' }))

  expect(await invoices(k, 2)).toMatchObject([{ totalCents: 1000 }, { totalCents: 500 }])
})

test('ignores a field of a newer version', async ({ k }) => {
  const fields = [...ORDER.fields, { name: 'note', type: 'string', default: '' }]
  const valueSchema = { subject: 'orders-next', schema: { ...ORDER, fields } }
  await k.produce('orders', [order({ note: 'a gift' })], { valueSchema })

  expect(await invoices(k)).toEqual([{ orderId: 'o-1', customer: 'ada', totalCents: 1000 }])
})

test('keeps text outside ASCII', async ({ k }) => {
  await place(k, order({ customer: 'Zoë 李' }))

  expect(await invoices(k)).toMatchObject([{ customer: 'Zoë 李' }])
})

test('writes invoices with the registered schema', async ({ k }) => {
  await place(k, order())

  const [{ bytes }] = await k.read('invoices', { count: 1 })
  const response = await fetch(`${k.registry.url}/subjects/invoices-value/versions/1`)
  expect(await response.json()).toMatchObject({ id: bytes.readInt32BE(1) })
})
