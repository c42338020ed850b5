import { expect } from 'vitest'
import { DeclinedError } from '../src/order-service.mjs'
import { invoices, order, place, test } from './fixtures.mjs'

const TIMEOUT = new Error('gateway timeout')
const DECLINED = new DeclinedError('card declined')

test.for([0, 1, 2])('invoices an order after %i failed payments', async (count, { k, service }) => {
  for (let failure = 0; failure < count; failure += 1) service.charge.mockRejectedValueOnce(TIMEOUT)
  await place(k, order())

  expect(await invoices(k)).toMatchObject([{ orderId: 'o-1' }])
  expect(service.charge).toHaveBeenCalledTimes(count + 1)
})

test.for([
  ['three timeouts', [TIMEOUT, TIMEOUT, TIMEOUT]],
  ['a declined card', [DECLINED]],
  ['a timeout and a declined card', [TIMEOUT, DECLINED]],
])('gives up after %s', async ([, errors], { k, service }) => {
  for (const error of errors) service.charge.mockRejectedValueOnce(error)
  await place(k, order())

  const [{ headers }] = await k.read('orders.dlq', { count: 1 })
  expect(headers).toEqual({ attempts: String(errors.length), error: errors.at(-1).message })
})

test('counts the attempts in a header', async ({ k, service }) => {
  service.charge.mockRejectedValue(TIMEOUT)
  await place(k, order())

  const retries = await k.read('orders.retry', { count: 2 })
  expect(retries.map(({ headers }) => headers.attempts)).toEqual(['1', '2'])
})

test('keeps the trace header through a retry', async ({ k, service }) => {
  service.charge.mockRejectedValueOnce(TIMEOUT)
  await place(k, { ...order(), headers: { trace: 't-1' } })

  expect(await k.read('invoices', { count: 1 })).toMatchObject([{ headers: { trace: 't-1' } }])
})

test('does not hold up later orders during a retry', async ({ k, service }) => {
  service.charge.mockRejectedValueOnce(TIMEOUT)
  await place(k, order(), order({ id: 'o-2' }))

  expect(await invoices(k, 2)).toMatchObject([{ orderId: 'o-2' }, { orderId: 'o-1' }])
})

test('invoices a dead letter that is placed again', async ({ k, service }) => {
  service.charge.mockRejectedValueOnce(DECLINED)
  await place(k, order())
  const [{ key, bytes }] = await k.read('orders.dlq', { count: 1 })

  await k.produce('orders', [{ key, value: bytes }])

  expect(await invoices(k)).toMatchObject([{ orderId: 'o-1' }])
})
