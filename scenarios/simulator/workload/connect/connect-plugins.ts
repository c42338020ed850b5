import { ConfigDef } from '../../../../src/base/config-def.ts'
import type {
  Properties,
  SinkConnectorPlugin,
  SinkRecord,
  SinkTask,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../../../../connect/index.ts'
import { decodeLine, encodeLine, type Line } from '../line.ts'

const POLL_LINES = 3

export const NUMBERED_SOURCE_CLASS = 'chaos.NumberedSourceConnector'
export const COLLECTING_SINK_CLASS = 'chaos.CollectingSinkConnector'

export interface LineTap {
  readonly isClosed: () => boolean
  /** Lines that were emitted but that Kafka has not acknowledged. */
  unacknowledged: number
}

export function numberedSourcePlugin(tap: LineTap): SourceConnectorPlugin {
  return {
    kind: 'source',
    className: NUMBERED_SOURCE_CLASS,
    version: '1',
    config: new ConfigDef([]),
    create: createConnector,
    createTask: () => new NumberedSourceTask(tap),
  }
}

/** A connector that names its tasks after itself. */
export function createConnector() {
  let properties: Properties = {}
  return {
    start: (given: Properties) => {
      properties = given
    },
    taskConfigs: (maxTasks: number) =>
      Array.from({ length: maxTasks }, (_, index) => ({
        ...properties,
        task: `${properties['name'] ?? ''}-${index}`,
      })),
  }
}

/** The lines that one source task emits. */
export class NumberedLines {
  readonly task: string
  readonly everyMs: number
  /** The sequence of the next line. */
  next = 0
  readonly #topic: string
  #polls = 0

  constructor(properties: Properties) {
    this.task = properties['task'] ?? ''
    this.#topic = properties['topic'] ?? ''
    this.everyMs = Number(properties['every.ms'] ?? '100')
  }

  /** Continues after the stored offset, and returns its sequence. Returns null if there is none. */
  resume(context: SourceTaskContext): number | null {
    const stored = context.offset({ task: this.task })?.['sequence']
    if (typeof stored !== 'number') return null
    this.next = stored + 1
    return stored
  }

  /** Returns the records of one poll. */
  take(): readonly SourceRecord[] {
    this.#polls += 1
    return Array.from({ length: 1 + (this.#polls % POLL_LINES) }, () => this.#record())
  }

  #record(): SourceRecord {
    const line = { task: this.task, sequence: this.next }
    this.next += 1
    return {
      topic: this.#topic,
      kafkaPartition: null,
      keySchema: null,
      key: this.task,
      valueSchema: null,
      value: encodeLine(line),
      timestampMs: null,
      headers: [],
      sourcePartition: { task: this.task },
      sourceOffset: { sequence: line.sequence },
    }
  }
}

class NumberedSourceTask implements SourceTask {
  readonly #tap: LineTap
  #context: SourceTaskContext | null = null
  #lines = new NumberedLines({})

  constructor(tap: LineTap) {
    this.#tap = tap
  }

  start(properties: Properties, context: SourceTaskContext): void {
    this.#context = context
    this.#lines = new NumberedLines(properties)
    this.#lines.resume(context)
  }

  async poll(): Promise<readonly SourceRecord[]> {
    await this.#context?.sleep(this.#lines.everyMs)
    if (this.#tap.isClosed()) return []
    const records = this.#lines.take()
    this.#tap.unacknowledged += records.length
    return records
  }

  commitRecord(): void {
    this.#tap.unacknowledged -= 1
  }

  stop(): void {
    this.#context = null
  }
}

/** A sink whose records are durable as soon as `put` passes them to `onRecord`. */
export function collectingSinkPlugin(
  onRecord: (record: SinkRecord, line: Line | null) => void,
): SinkConnectorPlugin {
  return {
    kind: 'sink',
    className: COLLECTING_SINK_CLASS,
    version: '1',
    config: new ConfigDef([]),
    create: createConnector,
    createTask: (): SinkTask => ({
      start: () => undefined,
      put: (records) => {
        for (const record of records) {
          onRecord(record, decodeLine(typeof record.value === 'string' ? record.value : ''))
        }
      },
      stop: () => undefined,
    }),
  }
}
