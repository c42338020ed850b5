import type { Cluster } from '../../fixture/index.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'

export type Order = {
  readonly id: number
  readonly customer: string
  readonly quantity: number
  readonly amount: number
  readonly created: number
  readonly note: string
}

const FIELD_TYPES = {
  id: 'long',
  customer: 'string',
  quantity: 'int',
  amount: 'double',
  created: 'long',
  note: 'string',
}
export const ORDER_SCHEMA = {
  type: 'record',
  name: 'Order',
  fields: Object.entries(FIELD_TYPES).map(([name, type]) => ({ name, type })),
}
export const NOTE = 'Leave the parcel at the back door, and ring twice'
export const PRODUCE_ROWS = 10_000

/** A system that a sink connector, or a bare loop, writes orders to. */
export interface SinkTarget extends AsyncDisposable {
  readonly batchRows: number
  /** Whether the connector's records are Avro rather than schemaless JSON. */
  readonly needsSchema: boolean
  /** Creates the table, index or directory of one run. */
  create(name: string): Promise<unknown>
  connector(name: string): Properties
  /** Must be cheap, because it is polled during the run. */
  countRows(name: string, topic: string): Promise<number>
  /** One step of the bare loop. */
  write(name: string, orders: readonly Order[]): Promise<unknown>
}

export function orderOf(id: number): Order {
  return {
    id,
    customer: `customer-${id % 1000}`,
    quantity: id % 10,
    amount: id * 1.25,
    created: 1_700_000_000_000 + id,
    note: NOTE,
  }
}

export function ordersFrom(afterId: number, count: number): readonly Order[] {
  return Array.from({ length: count }, (_, index) => orderOf(afterId + index + 1))
}

export function avroSettings(cluster: Cluster, part: 'key' | 'value'): Properties {
  return {
    [`${part}.converter`]: 'io.confluent.connect.avro.AvroConverter',
    [`${part}.converter.schema.registry.url`]: cluster.registry.url,
  }
}
