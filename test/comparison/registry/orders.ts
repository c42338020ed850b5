// One order as Connect data, and the schemas with which the clients write it.
import { readFileSync } from 'node:fs'
import {
  BOOLEAN_SCHEMA,
  Decimal,
  decimalSchema,
  FLOAT64_SCHEMA,
  Instant,
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  Struct,
  structSchema,
  timestampSchema,
} from '../../../connect/plugin-api.ts'
import type { Format } from '../../support/fixture/converter-pipeline.ts'

export const ID = 2n ** 53n + 1n
export const CREATED_MS = 1_700_000_000_123
export const TOTAL = '-12345678901234567890.12'
/** The unscaled value of `TOTAL`, in two's complement. */
export const TOTAL_BYTES = Buffer.from('bd12edc4f427dfc5ec', 'hex')

/** These fields look the same in every client and format. */
export const COMMON = {
  customer: { name: 'Zoë', address: { city: 'Köln' } },
  items: [
    { sku: 'a', quantity: 2 },
    { sku: 'b', quantity: -1 },
  ],
  note: 'gift',
  paid: true,
  weight: 0.1,
}

const NAMESPACES = {
  Avro: 'io.confluent.connect.avro',
  JsonSchema: 'io.confluent.connect.json',
  Protobuf: 'io.confluent.connect.protobuf',
}
/** The name of the union's struct, and of its string and int32 fields. */
const UNIONS = {
  Avro: ['io.confluent.connect.avro.Union', 'string', 'int'],
  JsonSchema: ['', '.field.0', '.field.1'].map((end) => `io.confluent.connect.json.OneOf${end}`),
  Protobuf: ['io.confluent.connect.protobuf.Union.payment', 'voucher', 'points'],
}

/** The fields of the union that holds 30 points. */
export function paymentOf(format: Format) {
  const [, voucher, points] = UNIONS[format]
  return { [voucher!]: null, [points!]: 30 }
}

/** Builds the order without any converter, for a source task. */
export function connectOrder(format: Format, id: number | bigint, hasTotal: boolean): Struct {
  const address = structSchema({ city: STRING_SCHEMA }, { name: 'shop.Address' })
  const customer = structSchema({ name: STRING_SCHEMA, address }, { name: 'shop.Customer' })
  const item = structSchema({ sku: STRING_SCHEMA, quantity: INT32_SCHEMA }, { name: 'shop.Item' })
  const [union, voucher, points] = UNIONS[format]
  const payment = structSchema(
    { [voucher!]: optionalSchema('STRING'), [points!]: optionalSchema('INT32') },
    { name: union },
  )
  const marker = `${NAMESPACES[format]}.Enum`
  const symbols = ['OPEN', 'SHIPPED'].map((symbol, number) => [
    `${marker}.${symbol}`,
    format === 'Protobuf' ? String(number) : symbol,
  ])
  const parameters = { [marker]: 'shop.Status', ...Object.fromEntries(symbols) }
  const fields = {
    id: INT64_SCHEMA,
    customer,
    items: new Schema('ARRAY', { valueSchema: item }),
    stock: new Schema('MAP', { keySchema: STRING_SCHEMA, valueSchema: INT32_SCHEMA }),
    note: optionalSchema('STRING'),
    coupon: optionalSchema('STRING'),
    paid: BOOLEAN_SCHEMA,
    weight: FLOAT64_SCHEMA,
    payment,
    status: new Schema('STRING', { name: 'shop.Status', parameters }),
    created: timestampSchema(),
    ...(hasTotal && { total: decimalSchema(2) }),
  }
  return new Struct(structSchema(fields, { name: 'shop.Order' }), {
    ...COMMON,
    id,
    customer: new Struct(customer, {
      name: COMMON.customer.name,
      address: new Struct(address, COMMON.customer.address),
    }),
    items: COMMON.items.map((each) => new Struct(item, each)),
    stock: new Map([['north', 3]]),
    payment: new Struct(payment, paymentOf(format)),
    status: 'SHIPPED',
    created: new Instant(CREATED_MS),
    ...(hasTotal && { total: Decimal.parse(TOTAL) }),
  })
}

const record = (name: string, fields: Record<string, unknown>) => ({
  type: 'record',
  name,
  namespace: 'shop',
  fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
})
const object = (properties: object, optional: readonly string[] = []) => ({
  type: 'object',
  properties,
  required: Object.keys(properties).filter((name) => !optional.includes(name)),
})
const STRING = { type: 'string' }
const INTEGER = { type: 'integer' }
const NULLABLE = { oneOf: [{ type: 'null' }, STRING] }

export interface OrderSchemas {
  readonly schemaType: string
  /** The name by which `order` imports `address`. */
  readonly reference: string
  readonly address: string
  readonly order: string
}

export const SCHEMAS: Readonly<Record<Format, OrderSchemas>> = {
  Avro: {
    schemaType: 'AVRO',
    reference: 'shop.Address',
    address: JSON.stringify(record('Address', { city: 'string' })),
    order: JSON.stringify(
      record('Order', {
        id: 'long',
        customer: record('Customer', { name: 'string', address: 'shop.Address' }),
        items: { type: 'array', items: record('Item', { sku: 'string', quantity: 'int' }) },
        stock: { type: 'map', values: 'int' },
        note: ['null', 'string'],
        coupon: ['null', 'string'],
        paid: 'boolean',
        weight: 'double',
        payment: ['string', 'int'],
        status: { type: 'enum', name: 'Status', symbols: ['OPEN', 'SHIPPED'] },
        created: { type: 'long', logicalType: 'timestamp-millis' },
        total: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 },
      }),
    ),
  },
  JsonSchema: {
    schemaType: 'JSON',
    reference: 'address.json',
    address: JSON.stringify({ $id: 'address.json', ...object({ city: STRING }) }),
    order: JSON.stringify({
      title: 'shop.Order',
      ...object(
        {
          id: INTEGER,
          customer: object({ name: STRING, address: { $ref: 'address.json' } }),
          items: { type: 'array', items: object({ sku: STRING, quantity: INTEGER }) },
          stock: { type: 'object', additionalProperties: INTEGER },
          note: NULLABLE,
          coupon: NULLABLE,
          paid: { type: 'boolean' },
          weight: { type: 'number' },
          payment: { oneOf: [STRING, INTEGER] },
          status: { ...STRING, enum: ['OPEN', 'SHIPPED'] },
          created: { ...INTEGER, title: 'org.apache.kafka.connect.data.Timestamp' },
          total: {
            ...STRING,
            title: 'org.apache.kafka.connect.data.Decimal',
            'connect.type': 'bytes',
            'connect.parameters': { scale: '2' },
          },
        },
        ['note', 'coupon'],
      ),
    }),
  },
  // For the KafkaJS client, which takes text and supports only the first message.
  Protobuf: {
    schemaType: 'PROTOBUF',
    reference: 'address.proto',
    address: 'syntax = "proto3"; package shop; message Address { string city = 1; }',
    order: readFileSync(new URL('order.proto', import.meta.url), 'utf8'),
  },
}

/** A field is a type and its other attributes. A type that starts with a dot is a message. */
const message = (name: string, fields: Record<string, string | [string, object]>, more = {}) => ({
  name,
  field: Object.entries(fields).map(([name, field], index) => {
    const [type, attributes] = typeof field === 'string' ? [field, {}] : field
    const declared = type.startsWith('.')
      ? { type: 'TYPE_MESSAGE', typeName: type }
      : { type: `TYPE_${type.toUpperCase()}` }
    return { name, number: index + 1, label: 'LABEL_OPTIONAL', ...declared, ...attributes }
  }),
  ...more,
})
const REPEATED = { label: 'LABEL_REPEATED' }

/**
 * The same Protobuf files as FileDescriptorProtos in JSON, for Confluent's clients, which otherwise
 * need protoc. `Order` is the third message. Without `decimalPath`, it has no `total`.
 */
export function orderDescriptors(decimalPath: string | null): readonly object[] {
  const stockEntry = message(
    'StockEntry',
    { key: 'string', value: 'int32' },
    { options: { mapEntry: true } },
  )
  const order = message(
    'Order',
    {
      id: 'int64',
      customer: '.shop.Customer',
      items: ['.shop.Item', REPEATED],
      stock: ['.shop.Order.StockEntry', REPEATED],
      note: ['string', { proto3Optional: true, oneofIndex: 1 }],
      coupon: ['string', { proto3Optional: true, oneofIndex: 2 }],
      paid: 'bool',
      weight: 'double',
      voucher: ['string', { oneofIndex: 0 }],
      points: ['int32', { oneofIndex: 0 }],
      status: ['enum', { typeName: '.shop.Status' }],
      created: '.google.protobuf.Timestamp',
      ...(decimalPath !== null && { total: '.confluent.type.Decimal' }),
    },
    {
      nestedType: [stockEntry],
      oneofDecl: ['payment', '_note', '_coupon'].map((name) => ({ name })),
    },
  )
  const file = { package: 'shop', syntax: 'proto3' }
  const symbols = ['OPEN', 'SHIPPED'].map((name, number) => ({ name, number }))
  return [
    { ...file, name: 'address.proto', messageType: [message('Address', { city: 'string' })] },
    {
      ...file,
      name: 'order.proto',
      dependency: ['address.proto', 'google/protobuf/timestamp.proto'].concat(decimalPath ?? []),
      messageType: [
        message('Customer', { name: 'string', address: '.shop.Address' }),
        message('Item', { sku: 'string', quantity: 'sint32' }),
        order,
      ],
      enumType: [{ name: 'Status', value: symbols }],
    },
  ]
}
