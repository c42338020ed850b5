import { ConfigDef, setting } from '../../src/base/config-def.ts'
import type {
  Properties,
  SinkConnectorPlugin,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
  StoredAt,
  TopicOffset,
} from '../api/plugin-types.ts'
import { jsonText, type Json } from '../../src/base/exact-json.ts'
import { INT32_SCHEMA, INT64_SCHEMA, STRING_SCHEMA, structSchema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { sourceRecord } from '../api/source-record.ts'
import { NumberedTasksConnector } from './numbered-tasks.ts'
import { Throttler } from './throttler.ts'

const PACKAGE = 'org.apache.kafka.connect.tools'
const COMPLETE = structSchema({
  name: STRING_SCHEMA,
  task: INT32_SCHEMA,
  topic: STRING_SCHEMA,
  time_ms: INT64_SCHEMA,
  seqno: INT64_SCHEMA,
})
const ID = setting('id', 'int', 0, {
  importance: 'low',
  valid: '[0,...]',
  documentation: 'The task number, which is set by the connector.',
})
const SOURCE = new ConfigDef([
  setting('topic', 'string', undefined, {
    importance: 'high',
    valid: 'non-empty string',
    documentation: 'The topic to write to.',
  }),
  setting('throughput', 'long', -1, {
    documentation: 'Records per second per task. A negative value means no limit.',
  }),
  setting('complete.record.data', 'boolean', false, {
    importance: 'low',
    documentation: 'Whether values contain all printed fields, or only the sequence number.',
  }),
  ID,
])
const SINK = new ConfigDef([ID])

export type Print = (line: string) => void

/** Kafka's VerifiableSource: prints each numbered record as JSON when produced and when acked. */
export function verifiableSource(print: Print): SourceConnectorPlugin {
  return {
    kind: 'source',
    className: `${PACKAGE}.VerifiableSourceConnector`,
    taskClassName: `${PACKAGE}.VerifiableSourceTask`,
    version: CONNECT_VERSION,
    config: SOURCE,
    create: () => new NumberedTasksConnector(),
    createTask: () => new VerifiableSourceTask(print),
  }
}

/** Kafka's VerifiableSink: prints each record as JSON when received and when flushed. */
export function verifiableSink(print: Print): SinkConnectorPlugin {
  return {
    kind: 'sink',
    className: `${PACKAGE}.VerifiableSinkConnector`,
    taskClassName: `${PACKAGE}.VerifiableSinkTask`,
    version: CONNECT_VERSION,
    config: SINK,
    create: () => new NumberedTasksConnector(),
    createTask: () => new VerifiableSinkTask(print),
  }
}

class VerifiableSourceTask implements SourceTask {
  readonly #print: Print
  #context: SourceTaskContext | null = null
  #throttler = new Throttler(0, 0)
  #name = ''
  #topic = ''
  #id = 0
  #isComplete = false
  #seqno = 0

  constructor(print: Print) {
    this.#print = print
  }

  start(properties: Properties, context: SourceTaskContext): void {
    const config = SOURCE.parse(properties)
    this.#context = context
    this.#name = properties.name ?? ''
    this.#topic = config.string('topic')
    this.#id = config.int('id')
    this.#isComplete = config.boolean('complete.record.data')
    this.#throttler = new Throttler(config.long('throughput'), context.nowMs())
    const stored = context.offset({ id: this.#id })
    this.#seqno = stored === null ? 0 : Number(stored.seqno) + 1
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const context = this.#context
    if (context === null) return null
    const delayMs = this.#throttler.nextDelayMs(context.nowMs())
    if (delayMs > 0) await context.sleep(delayMs)
    if (context.signal.aborted) return null
    const seqno = this.#seqno
    this.#seqno += 1
    const data = this.#data(context, seqno)
    this.#print(jsonText(data))
    return [
      sourceRecord({
        sourcePartition: { id: this.#id },
        sourceOffset: { seqno },
        topic: this.#topic,
        keySchema: INT32_SCHEMA,
        key: this.#id,
        valueSchema: this.#isComplete ? COMPLETE : INT64_SCHEMA,
        value: this.#isComplete ? new Struct(COMPLETE, data) : seqno,
      }),
    ]
  }

  commitRecord({ sourceOffset }: SourceRecord, stored: StoredAt | null): void {
    if (this.#context === null || stored === null) return
    const data = this.#data(this.#context, Number(sourceOffset.seqno))
    this.#print(jsonText({ ...data, committed: true }))
  }

  stop(): void {
    this.#context = null
  }

  #data(context: SourceTaskContext, seqno: number): Readonly<Record<string, string | number>> {
    const [name, task, topic] = [this.#name, this.#id, this.#topic]
    return { name, task, topic, time_ms: context.nowMs(), seqno }
  }
}

interface Received {
  readonly topic: string
  readonly partition: number
  readonly data: { readonly [name: string]: Json }
}

class VerifiableSinkTask implements SinkTask {
  readonly #print: Print
  #context: SinkTaskContext | null = null
  #name = ''
  #id = 0
  #unflushed: Received[] = []

  constructor(print: Print) {
    this.#print = print
  }

  start(properties: Properties, context: SinkTaskContext): void {
    this.#context = context
    this.#name = properties.name ?? ''
    this.#id = SINK.parse(properties).int('id')
  }

  put(records: readonly SinkRecord[]): void {
    for (const { topic, originalTopic, originalPartition, key, value, offset } of records) {
      const data = {
        name: this.#name,
        task: jsonOf(key),
        sinkTask: this.#id,
        topic,
        time_ms: this.#context?.nowMs() ?? 0,
        seqno: jsonOf(value),
        offset,
      }
      this.#print(jsonText(data))
      this.#unflushed.push({ topic: originalTopic, partition: originalPartition, data })
    }
  }

  flush(offsets: readonly TopicOffset[]): void {
    const isFlushed = ({ topic, partition }: Received): boolean =>
      offsets.some((each) => each.topic === topic && each.partition === partition)
    const nowMs = this.#context?.nowMs() ?? 0
    for (const received of this.#unflushed.filter(isFlushed)) {
      this.#print(jsonText({ ...received.data, time_ms: nowMs, flushed: true }))
    }
    this.#unflushed = this.#unflushed.filter((received) => !isFlushed(received))
  }

  stop(): void {
    this.#context = null
  }
}

/** Keys and sequence numbers are expected to be primitives. */
function jsonOf(value: Value): Json {
  return value === null || typeof value !== 'object' ? value : null
}

/** The verifiable connectors report on standard output, where system tests read it. */
export function printLine(line: string): void {
  process.stdout.write(`${line}\n`)
}
