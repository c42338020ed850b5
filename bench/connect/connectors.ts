// A source that generates orders and a sink that counts them. BenchConnectors.java does the same.
// Each task starts a run when a byte arrives on its control socket, and ends it with a line.
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import * as api from '../../connect/plugin-api.ts'

const POLL_RECORDS = 1000
const PARTITION = { table: 'orders' }
const ORDER = api.structSchema(
  {
    id: api.INT64_SCHEMA,
    customer: api.STRING_SCHEMA,
    email: api.optionalSchema('STRING'),
    quantity: api.INT32_SCHEMA,
    weight: api.FLOAT64_SCHEMA,
    paid: api.BOOLEAN_SCHEMA,
    total: api.decimalSchema(2),
    created: api.timestampSchema(),
    note: api.optionalSchema('STRING'),
    tags: new api.Schema('ARRAY', { valueSchema: api.STRING_SCHEMA }),
  },
  { name: 'Order' },
)

export function order(id: number): api.Struct {
  const customer = `customer-${id % 10_007}`
  return new api.Struct(ORDER)
    .put('id', id)
    .put('customer', customer)
    .put('email', `${customer}@example.com`)
    .put('quantity', id % 10)
    .put('weight', (id % 1000) / 8)
    .put('paid', id % 2 === 0)
    .put('total', new api.Decimal(BigInt(1999 + (id % 100_000)), 2))
    .put('created', new api.Instant(1_700_000_000_000 + id * 7))
    .put('note', id % 3 === 0 ? null : 'Leave it at the door')
    .put('tags', ['gift', 'express'])
}

export function fieldsOf(struct: api.Struct): Map<api.Value, api.Value> {
  return new Map(struct.schema.fields.map(({ name }) => [name, struct.get(name)]))
}

/** A text that does not depend on the language or on the order of the fields. */
export function describe(value: api.Value): string {
  if (value instanceof api.Struct) return describe(fieldsOf(value))
  if (value instanceof api.Instant) return `@${value.epochMs}`
  if (Array.isArray(value)) return value.map(describe).join(',')
  if (!(value instanceof Map)) return (value as api.Decimal | number | null)?.toString() ?? 'null'

  const fields = [...value].map(([name, item]) => `${describe(name)}=${describe(item)}`)
  return fields.sort().join(' ')
}

class Control {
  readonly #socket: Socket

  constructor(properties: api.Properties) {
    this.#socket = connect(Number(properties['control.port']), '127.0.0.1')
  }

  async awaitRun(): Promise<void> {
    while (this.#socket.read(1) === null) await once(this.#socket, 'readable')
  }

  report(line: string): void {
    this.#socket.write(`${line}\n`)
  }
}

class OrderSourceTask implements api.SourceTask {
  #control!: Control
  #topic = ''
  #perRun = 0
  #next = 0
  #acknowledged = 0

  start(properties: api.Properties): void {
    this.#control = new Control(properties)
    this.#topic = properties.topic!
    this.#perRun = Number(properties.records)
  }

  async poll(): Promise<readonly api.SourceRecord[]> {
    if (this.#next % this.#perRun === 0) await this.#control.awaitRun()
    const count = Math.min(POLL_RECORDS, this.#perRun - (this.#next % this.#perRun))
    const records: api.SourceRecord[] = []
    for (let index = 0; index < count; index += 1) {
      const id = this.#next++
      records.push(
        api.sourceRecord({
          sourcePartition: PARTITION,
          sourceOffset: { id },
          topic: this.#topic,
          keySchema: api.STRING_SCHEMA,
          key: `order-${id}`,
          value: order(id),
        }),
      )
    }
    return records
  }

  commitRecord(): void {
    if (++this.#acknowledged % this.#perRun === 0) this.#control.report(`${this.#acknowledged}`)
  }

  stop(): void {}
}

class CountingSinkTask implements api.SinkTask {
  #control!: Control
  #perRun = 0
  #count = 0
  #sum = 0
  #highest = -1
  #last!: api.SinkRecord

  start(properties: api.Properties): void {
    this.#control = new Control(properties)
    this.#perRun = Number(properties.records)
  }

  async put(records: readonly api.SinkRecord[]): Promise<void> {
    for (const record of records) {
      if (this.#count % this.#perRun === 0) await this.#control.awaitRun()
      const id = (record.value as api.Struct | Map<string, api.Value>).get('id') as number
      this.#sum += id
      if (id > this.#highest) {
        this.#highest = id
        this.#last = record
      }
      if (++this.#count % this.#perRun !== 0) continue
      this.#control.report(`${this.#sum} ${describe(this.#last.key)} ${describe(this.#last.value)}`)
    }
  }

  stop(): void {}
}

class SingleTaskConnector {
  #properties: api.Properties = {}

  start(properties: api.Properties): void {
    this.#properties = properties
  }

  taskConfigs(): readonly api.Properties[] {
    return [this.#properties]
  }
}

const PLUGIN = {
  version: '1',
  config: api.defineConfig({}),
  create: () => new SingleTaskConnector(),
}

export const orderSource: api.SourceConnectorPlugin = {
  ...PLUGIN,
  kind: 'source',
  className: 'BenchConnectors$OrderSource',
  createTask: () => new OrderSourceTask(),
}

export const countingSink: api.SinkConnectorPlugin = {
  ...PLUGIN,
  kind: 'sink',
  className: 'BenchConnectors$CountingSink',
  createTask: () => new CountingSinkTask(),
}
