import type { Clock } from '../../../src/ports/clock.ts'
import type {
  LogRecord,
  NewLogRecord,
  OpenTopicLog,
  TopicLog,
} from '../../../src/client/topic-log/topic-log.ts'

/** An in-memory topic with one partition and any number of readers. */
export class MemoryTopic {
  readonly records: LogRecord[] = []
  readonly #clock: Clock
  readonly #logs: MemoryTopicLog[] = []
  /** Returns the error that fails a send, or null to store the record. */
  onSend: (record: NewLogRecord) => Error | null = () => null

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** `key=value` of all records. */
  get lines(): readonly string[] {
    return this.records.map(({ key, value }) => `${key!.toString()}=${value?.toString() ?? null}`)
  }

  /** The newest value of each key, omitting deleted keys. */
  compacted(): ReadonlyMap<string, string> {
    const last = new Map<string, string>()
    for (const { key, value } of this.records) {
      last.delete(key!.toString())
      if (value !== null) last.set(key!.toString(), value.toString())
    }
    return last
  }

  readonly open: OpenTopicLog = (onRecord) => {
    const log = new MemoryTopicLog(this, onRecord)
    this.#logs.push(log)
    return log
  }

  append(records: readonly NewLogRecord[]): void {
    for (const { key, value } of records) {
      this.records.push({
        partition: 0,
        offset: this.records.length,
        timestampMs: this.#clock.wallMs(),
        key: Buffer.from(key as string),
        value: value === null ? null : Buffer.from(value as string),
      })
    }
    this.#clock.after(1, 'memory.topic', () => {
      for (const log of this.#logs) log.read()
    })
  }

  later(): Promise<void> {
    return new Promise((resolve) => {
      this.#clock.after(1, 'memory.topic', resolve)
    })
  }
}

class MemoryTopicLog implements TopicLog {
  readonly #topic: MemoryTopic
  readonly #onRecord: (record: LogRecord) => void
  #position = 0
  #isStarted = false

  constructor(topic: MemoryTopic, onRecord: (record: LogRecord) => void) {
    this.#topic = topic
    this.#onRecord = onRecord
  }

  async start(): Promise<void> {
    this.#isStarted = true
    await this.readToEnd()
  }

  async readToEnd(): Promise<void> {
    await this.#topic.later()
    this.read()
  }

  async send(records: readonly NewLogRecord[]): Promise<void> {
    for (const record of records) {
      const problem = this.#topic.onSend(record)
      if (problem !== null) throw problem
    }
    this.#topic.append(records)
    await this.#topic.later()
  }

  async sendAndRead(records: readonly NewLogRecord[]): Promise<void> {
    await this.send(records)
    await this.readToEnd()
  }

  partitionCount(): Promise<number> {
    return Promise.resolve(1)
  }

  stop(): Promise<void> {
    this.#isStarted = false
    return Promise.resolve()
  }

  read(): void {
    if (!this.#isStarted) return
    for (;;) {
      const record = this.#topic.records[this.#position]
      if (record === undefined) return
      this.#position += 1
      this.#onRecord(record)
    }
  }
}
