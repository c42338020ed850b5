// Turns each order into an invoice and a shipment, in one transaction with the order's offset.
import { createDecoder, createEncoder, InvalidRecordError } from './avro.mjs'
import { INVOICE, ORDER } from './schemas.mjs'

const { connect } = await import(`./clients/${process.env.KAFKA_CLIENT ?? 'kafkajs'}.mjs`)

const MAX_ATTEMPTS = 3
const DISCOUNTS = new Map([
  [null, 0],
  ['TEN', 0.1],
  ['HALF', 0.5],
])

/** A payment that must not be retried. */
export class DeclinedError extends Error {}

/** `charge` takes the payment for an invoice. */
export async function startOrderService({
  charge,
  brokers = process.env.KAFKA_BOOTSTRAP_SERVERS,
  registryUrl = process.env.SCHEMA_REGISTRY_URL,
}) {
  const decodeOrder = createDecoder(registryUrl, ORDER)
  const encodeInvoice = await createEncoder(registryUrl, 'invoices-value', INVOICE)

  async function fulfil(order, record, send) {
    const invoice = { orderId: order.id, customer: order.customer, totalCents: totalOf(order) }
    const shipment = { orderId: order.id, skus: order.items.map(({ sku }) => sku) }
    await send('invoices', { ...record, value: encodeInvoice(invoice) })
    await send('shipments', { ...record, value: Buffer.from(JSON.stringify(shipment)) })
    // A payment cannot be rolled back, so it comes last.
    await charge(invoice)
  }

  return connect({
    brokers: brokers.split(','),
    id: 'order-service',
    topics: ['orders', 'orders.retry'],
    async onRecord(record, transact) {
      try {
        const order = await decodeOrder(record.value)
        validate(order)
        await transact((send) => fulfil(order, record, send))
      } catch (error) {
        await transact((send) => retryOrGiveUp(record, error, send))
      }
    },
  })
}

function retryOrGiveUp(record, error, send) {
  const attempts = Number(record.headers.attempts ?? 0) + 1
  const isPermanent = error instanceof InvalidRecordError || error instanceof DeclinedError
  const topic = isPermanent || attempts >= MAX_ATTEMPTS ? 'orders.dlq' : 'orders.retry'
  const headers = { ...record.headers, attempts: String(attempts), error: error.message }
  return send(topic, { ...record, headers })
}

function validate({ customer, items, coupon }) {
  if (customer === '') throw new InvalidRecordError('no customer')
  if (items.length === 0) throw new InvalidRecordError('no items')
  if (items.some(({ quantity }) => quantity < 1)) throw new InvalidRecordError('invalid quantity')
  if (items.some(({ priceCents }) => priceCents < 0)) throw new InvalidRecordError('invalid price')
  if (!DISCOUNTS.has(coupon)) throw new InvalidRecordError('unknown coupon')
}

function totalOf({ items, coupon }) {
  const cents = items.reduce((sum, { quantity, priceCents }) => sum + quantity * priceCents, 0)
  return Math.round(cents * (1 - DISCOUNTS.get(coupon)))
}
