import { checkIntegerOption, checkOptionNames } from '../../../src/base/option-checks.ts'
import { StreamsError } from '../api/errors.ts'
import { NO_HEADERS, type Header, type KeyValue, type StreamsRecord } from '../api/record.ts'
import { deserializeOrNull, serializeOrNull, type Serde } from '../api/serde.ts'
import { serdeOption } from '../serdes/serde-option.ts'

/** Both default to `Serdes.string()`. */
export interface TestTopicOptions<K, V> {
  readonly keySerde?: Serde<K>
  readonly valueSerde?: Serde<V>
}

export interface TestInputTopicOptions<K, V> extends TestTopicOptions<K, V> {
  /** The timestamp of the first record without its own. Default: the driver's wall-clock time. */
  readonly startTimestampMs?: number
  /** Added to the topic's time after each record without its own timestamp. Default: 0. */
  readonly autoAdvanceMs?: number
}

export interface TestRecord<K, V> {
  readonly key?: K | null
  readonly value: V | null
  readonly timestampMs?: number
  /** Strings are encoded as UTF-8. */
  readonly headers?: readonly { readonly key: string; readonly value: Buffer | string | null }[]
}

export interface SerializedRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly timestampMs: number
  readonly headers: readonly Header[]
}

const SERDES = ['keySerde', 'valueSerde']

/**
 * Sends records to a `TopologyTestDriver`. Each record is fully processed before a call returns,
 * unless it starts asynchronous work; see `TopologyTestDriver.settle`.
 */
export class TestInputTopic<K, V> {
  readonly topic: string
  /** @internal */
  readonly keySerde: Serde<unknown>
  /** @internal */
  readonly valueSerde: Serde<unknown>
  readonly #pipe: (record: SerializedRecord) => void
  readonly #autoAdvanceMs: number
  #timeMs: number

  /** @internal */
  constructor(
    topic: string,
    options: TestInputTopicOptions<K, V>,
    wallMs: number,
    pipe: (record: SerializedRecord) => void,
  ) {
    const known = [...SERDES, 'startTimestampMs', 'autoAdvanceMs']
    checkOptionNames('of createInputTopic()', options, known)
    this.topic = topic
    this.keySerde = serdeOption('keySerde', options.keySerde)
    this.valueSerde = serdeOption('valueSerde', options.valueSerde)
    this.#pipe = pipe
    this.#timeMs = checkMs('startTimestampMs', options.startTimestampMs ?? wallMs)
    this.#autoAdvanceMs = checkMs('autoAdvanceMs', options.autoAdvanceMs ?? 0)
  }

  /** Sends a record without a key. */
  pipeInput(value: V | null): void
  pipeInput(key: K | null, value: V | null, timestampMs?: number): void
  pipeInput(...args: readonly unknown[]): void {
    const [key, value, timestampMs] = args.length === 1 ? [null, args[0]] : args
    this.pipeRecord({ key, value, timestampMs } as TestRecord<K, V>)
  }

  pipeRecord(record: TestRecord<K, V>): void {
    checkOptionNames('of a test record', record, ['key', 'value', 'timestampMs', 'headers'])
    const timestampMs = record.timestampMs ?? this.#timeMs
    if (record.timestampMs === undefined) this.#timeMs += this.#autoAdvanceMs
    this.#pipe({
      key: copyBytes(serializeOrNull(this.keySerde, record.key, this.topic)),
      value: copyBytes(serializeOrNull(this.valueSerde, record.value, this.topic)),
      timestampMs: checkIntegerOption('timestampMs', timestampMs, -1, Number.MAX_SAFE_INTEGER),
      headers:
        record.headers?.map(({ key, value }) => ({
          key,
          value: copyBytes(value),
        })) ?? NO_HEADERS,
    })
  }

  pipeValueList(values: Iterable<V | null>): void {
    for (const value of values) this.pipeRecord({ value })
  }

  pipeKeyValueList(pairs: Iterable<readonly [K | null, V | null]>): void {
    for (const [key, value] of pairs) this.pipeRecord({ key, value })
  }

  pipeRecordList(records: Iterable<TestRecord<K, V>>): void {
    for (const record of records) this.pipeRecord(record)
  }

  /** Advances the timestamp of later records. It does not change stream time or wall-clock time. */
  advanceTime(durationMs: number): void {
    this.#timeMs += checkMs('durationMs', durationMs)
  }
}

/** Reads what a `TopologyTestDriver` wrote to a topic. Reading a record removes it. */
export class TestOutputTopic<K, V> {
  readonly topic: string
  /** @internal */
  readonly keySerde: Serde<unknown>
  /** @internal */
  readonly valueSerde: Serde<unknown>
  /** Throws while the driver has unfinished work. */
  readonly #queue: () => SerializedRecord[]

  /** @internal */
  constructor(topic: string, options: TestTopicOptions<K, V>, queue: () => SerializedRecord[]) {
    checkOptionNames('of createOutputTopic()', options, SERDES)
    this.topic = topic
    this.keySerde = serdeOption('keySerde', options.keySerde)
    this.valueSerde = serdeOption('valueSerde', options.valueSerde)
    this.#queue = queue
  }

  isEmpty(): boolean {
    return this.#queue().length === 0
  }

  getQueueSize(): number {
    return this.#queue().length
  }

  /** Throws `StreamsError` with code `EMPTY_TOPIC` if there is no unread record. */
  readRecord(): StreamsRecord<K, V> {
    const record = this.#queue().shift()
    if (record !== undefined) return this.#deserialize(record)
    throw new StreamsError('EMPTY_TOPIC', `Topic "${this.topic}" has no unread records`)
  }

  readKeyValue(): KeyValue<K, V> {
    const { key, value } = this.readRecord()
    return { key, value }
  }

  readValue(): V {
    return this.readRecord().value
  }

  readRecordsToList(): StreamsRecord<K, V>[] {
    return this.#queue()
      .splice(0)
      .map((record) => this.#deserialize(record))
  }

  readKeyValuesToList(): KeyValue<K, V>[] {
    return this.readRecordsToList().map(({ key, value }) => ({ key, value }))
  }

  readValuesToList(): V[] {
    return this.readRecordsToList().map(({ value }) => value)
  }

  /** The last value of each key, including null for a tombstone. Keys are compared as bytes. */
  readKeyValuesToMap(): Map<K, V> {
    const latest = new Map(
      this.#queue()
        .splice(0)
        .map((each) => [each.key?.toString('hex'), each]),
    )
    const records = [...latest.values()].map((record) => this.#deserialize(record))
    return new Map(records.map(({ key, value }) => [key, value]))
  }

  #deserialize({ key, value, timestampMs, headers }: SerializedRecord): StreamsRecord<K, V> {
    return {
      key: deserializeOrNull(this.keySerde, key, this.topic) as K,
      value: deserializeOrNull(this.valueSerde, value, this.topic) as V,
      timestampMs,
      headers,
    }
  }
}

/** A serde may return the caller's own buffer, which the caller is free to reuse. */
function copyBytes(bytes: Buffer | string | null): Buffer | null {
  return typeof bytes === 'string' || Buffer.isBuffer(bytes) ? Buffer.from(bytes) : bytes
}

export function checkMs(name: string, value: number): number {
  return checkIntegerOption(name, value, 0, Number.MAX_SAFE_INTEGER)
}
