const ITEM = {
  type: 'record',
  name: 'Item',
  fields: [
    { name: 'sku', type: 'string' },
    { name: 'quantity', type: 'int' },
    { name: 'priceCents', type: 'int' },
  ],
}

export const ORDER_V1 = {
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'string' },
    { name: 'customer', type: 'string' },
    { name: 'items', type: { type: 'array', items: ITEM } },
  ],
}

export const ORDER = {
  ...ORDER_V1,
  fields: [...ORDER_V1.fields, { name: 'coupon', type: ['null', 'string'], default: null }],
}

export const INVOICE = {
  type: 'record',
  name: 'Invoice',
  fields: [
    { name: 'orderId', type: 'string' },
    { name: 'customer', type: 'string' },
    { name: 'totalCents', type: 'int' },
  ],
}
