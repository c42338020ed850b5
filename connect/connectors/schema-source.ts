import { ConfigDef } from '../../src/base/config-def.ts'
import type {
  Properties,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../api/plugin-types.ts'
import {
  BOOLEAN_SCHEMA,
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  INT32_SCHEMA,
  INT64_SCHEMA,
  Schema,
  STRING_SCHEMA,
  structSchema,
} from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import { CONNECT_VERSION, setting } from '../api/plugin-facts.ts'
import { sourceRecord } from '../api/source-record.ts'
import { NumberedTasks } from './numbered-tasks.ts'
import { Throughput } from './throughput.ts'

const PACKAGE = 'org.apache.kafka.connect.tools'
const IDLE_MS = 1000
const NUMBERS = {
  boolean: BOOLEAN_SCHEMA,
  int: INT32_SCHEMA,
  long: INT64_SCHEMA,
  float: FLOAT32_SCHEMA,
  double: FLOAT64_SCHEMA,
  partitioning: INT32_SCHEMA,
}
const PLACE = { id: INT32_SCHEMA, seqno: INT64_SCHEMA }
const FIRST = structSchema({ ...NUMBERS, ...PLACE }, { name: 'record', version: 1 })
const SECOND = structSchema(
  { ...NUMBERS, string: new Schema('STRING', { defaultValue: 'abc' }), ...PLACE },
  { name: 'record', version: 2 },
)

/** Kafka's SchemaSource: produces numbered structs, optionally alternating two schema versions. */
export const schemaSourcePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: `${PACKAGE}.SchemaSourceConnector`,
  taskClassName: `${PACKAGE}.SchemaSourceTask`,
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('topic', 'string', undefined, 'high', 'non-empty string', {
      documentation:
        'Where the records go: task 0 to partition 0, task 1 to partition 1 and so on.',
    }),
    setting('num.messages', 'long', undefined, 'high', '[0,...]', {
      documentation: 'How many records each task writes after its start.',
    }),
    setting('throughput', 'long', -1, 'medium', null, {
      documentation: 'Records a second of each task; negative: as many as possible.',
    }),
    setting('multiple.schema', 'boolean', false, 'medium', null, {
      documentation: 'Whether every other record has the second version of the schema.',
    }),
    setting('partition.count', 'int', 1, 'low', '[1,...]', {
      documentation: 'The field partitioning counts from 0 to below this.',
    }),
    setting('id', 'int', 0, 'low', '[0,...]', {
      documentation: 'The number of the task; the connector sets it.',
    }),
  ]),
  create: () => new NumberedTasks(),
  createTask: () => new SchemaSourceTask(),
}

class SchemaSourceTask implements SourceTask {
  #context: SourceTaskContext | null = null
  #throughput = new Throughput(0, 0)
  #config = schemaSourcePlugin.config.parse({ topic: '-', 'num.messages': '0' })
  #seqno = 0
  #count = 0

  start(properties: Properties, context: SourceTaskContext): void {
    this.#config = schemaSourcePlugin.config.parse(properties)
    this.#context = context
    this.#throughput = new Throughput(this.#config.long('throughput'), context.nowMs())
    const stored = context.offset({ id: this.#config.int('id') })
    this.#seqno = stored === null ? 0 : Number(stored.seqno) + 1
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const context = this.#context
    if (context === null) return null
    if (this.#count >= this.#config.long('num.messages')) {
      await context.sleep(IDLE_MS)
      return null
    }
    const delayMs = this.#throughput.nextDelayMs(context.nowMs())
    if (delayMs > 0) await context.sleep(delayMs)
    return context.signal.aborted ? null : [this.#next()]
  }

  stop(): void {
    this.#context = null
  }

  #next(): SourceRecord {
    const [id, seqno] = [this.#config.int('id'), this.#seqno]
    const isSecond = this.#config.boolean('multiple.schema') && this.#count % 2 === 1
    const valueSchema = isSecond ? SECOND : FIRST
    const value = new Struct(valueSchema, {
      ...{ boolean: true, int: 12, long: 12, float: Math.fround(12.2), double: 12.2 },
      partitioning: seqno % this.#config.int('partition.count'),
      ...(isSecond ? { string: 'def' } : {}),
      ...{ id, seqno },
    })
    this.#seqno += 1
    this.#count += 1
    return sourceRecord({
      sourcePartition: { id },
      sourceOffset: { seqno },
      topic: this.#config.string('topic'),
      kafkaPartition: id,
      ...{ keySchema: STRING_SCHEMA, key: 'key', value },
    })
  }
}
