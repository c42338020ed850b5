import { ConfigDef, setting } from '../../src/base/config-def.ts'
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
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { sourceRecord } from '../api/source-record.ts'
import { NumberedTasksConnector } from './numbered-tasks.ts'
import { Throttler } from './throttler.ts'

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
const POSITION_FIELDS = { id: INT32_SCHEMA, seqno: INT64_SCHEMA }
const SCHEMA_V1 = structSchema({ ...NUMBERS, ...POSITION_FIELDS }, { name: 'record', version: 1 })
const SCHEMA_V2 = structSchema(
  { ...NUMBERS, string: new Schema('STRING', { defaultValue: 'abc' }), ...POSITION_FIELDS },
  { name: 'record', version: 2 },
)

/** Kafka's SchemaSource: produces numbered structs, optionally alternating two schema versions. */
export const schemaSourcePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: `${PACKAGE}.SchemaSourceConnector`,
  taskClassName: `${PACKAGE}.SchemaSourceTask`,
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('topic', 'string', undefined, {
      importance: 'high',
      valid: 'non-empty string',
      documentation: 'The topic to write to. Task N writes to partition N.',
    }),
    setting('num.messages', 'long', undefined, {
      importance: 'high',
      valid: '[0,...]',
      documentation: 'The number of records that each task writes after it starts.',
    }),
    setting('throughput', 'long', -1, {
      documentation: 'Records per second per task. A negative value means no limit.',
    }),
    setting('multiple.schema', 'boolean', false, {
      documentation: 'Whether to alternate between two versions of the schema.',
    }),
    setting('partition.count', 'int', 1, {
      importance: 'low',
      valid: '[1,...]',
      documentation: 'The `partitioning` field is the sequence number modulo this value.',
    }),
    setting('id', 'int', 0, {
      importance: 'low',
      valid: '[0,...]',
      documentation: 'The task number, which is set by the connector.',
    }),
  ]),
  create: () => new NumberedTasksConnector(),
  createTask: () => new SchemaSourceTask(),
}

class SchemaSourceTask implements SourceTask {
  #context: SourceTaskContext | null = null
  #throttler = new Throttler(0, 0)
  #config = schemaSourcePlugin.config.parse({ topic: '-', 'num.messages': '0' })
  #seqno = 0
  #count = 0

  start(properties: Properties, context: SourceTaskContext): void {
    this.#config = schemaSourcePlugin.config.parse(properties)
    this.#context = context
    this.#throttler = new Throttler(this.#config.long('throughput'), context.nowMs())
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
    const delayMs = this.#throttler.nextDelayMs(context.nowMs())
    if (delayMs > 0) await context.sleep(delayMs)
    return context.signal.aborted ? null : [this.#next()]
  }

  stop(): void {
    this.#context = null
  }

  #next(): SourceRecord {
    const [id, seqno] = [this.#config.int('id'), this.#seqno]
    const isSecond = this.#config.boolean('multiple.schema') && this.#count % 2 === 1
    const valueSchema = isSecond ? SCHEMA_V2 : SCHEMA_V1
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
