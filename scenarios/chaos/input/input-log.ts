// Writes to the input topic, and keeps track of which records are inputs. The feed gives one writer
// access at a time, so that each partition has the inputs in order.
import { OWN_CLIENT_ID, producerRecords } from '../../../fixture/internal.ts'
import { present } from '../../../src/base/assert.ts'
import type { Properties } from '../../../src/client/index.ts'
import type { ExtraRecord } from '../history/history.ts'
import { MAX_RECORDS } from '../limits.ts'
import type { Item } from '../record-id.ts'
import type { Generations } from '../../../failures/history/journal/index.ts'
import { headerTexts } from '../../../failures/history/records/record-text.ts'
import type { RecordPosition } from '../report.ts'
import type { RunClock } from '../run-clock.ts'
import type { Input } from '../scenario.ts'
import { InputProducer } from './input-producer.ts'
import { isUndecodable, type InputRecord, type InputRecords } from './input-records.ts'
import type { InputCluster } from './input-cluster.ts'

export interface InputLogOptions {
  readonly cluster: InputCluster
  readonly clock: RunClock
  readonly input: Input
  /** Needed if a fault can make the topic reuse its offsets. */
  readonly generations?: Generations
}

export class InputLog {
  readonly items: Item[] = []
  readonly extras: ExtraRecord[] = []
  readonly topic: string
  readonly records: InputRecords
  readonly #options: InputLogOptions
  readonly #producers: InputProducer[] = []

  constructor(options: InputLogOptions, records: InputRecords) {
    this.#options = options
    this.topic = options.input.topic
    this.records = records
  }

  /** The records that come next. They become inputs when their items are added to `items`. */
  peek(length: number): readonly InputRecord[] {
    return Array.from({ length }, (_, at) => this.records.at(this.items.length + at))
  }

  async append(count: number, producer?: InputProducer): Promise<readonly Item[]> {
    const items = await this.send(this.peek(count), producer)
    this.items.push(...items)
    return items
  }

  /** Writes records that will be aborted: generated ones with their own IDs, or a copy of the last input. */
  async appendAborted(
    count: number,
    producer: InputProducer,
    fault: number,
  ): Promise<readonly Item[]> {
    const { records, extras } = this
    const original = records.isGenerated ? null : (this.items.at(-1) ?? null)
    const indexes = records.isGenerated
      ? Array.from({ length: count }, (_, at) => MAX_RECORDS + extras.length + at)
      : [...this.items.keys()].slice(-1).slice(0, count)

    const items = await this.send(
      indexes.map((index) => records.at(index)),
      producer,
    )
    extras.push(...items.map((item) => ({ item, original, isAborted: true, fault })))
    return items
  }

  /** Writes records without counting them as inputs. */
  async send(records: readonly InputRecord[], producer?: InputProducer): Promise<readonly Item[]> {
    const encoded = await this.#encode(records)
    const positions = await (producer?.send(encoded) ??
      this.#options.cluster.produce(this.topic, encoded))

    return producerRecords(this.topic, records).map((record, at) => {
      const { topic, partition, offset } = this.#qualify(present(positions[at], 'the position'))
      const content = { keyBytes: bytesOf(record.key), bytes: bytesOf(record.value) }
      return { topic, partition, offset, ...content, headers: headerTexts(record.headers ?? []) }
    })
  }

  async read(timeoutMs: number, isolation?: 'read_uncommitted'): Promise<readonly Item[]> {
    const items = await this.#options.cluster.read(this.topic, timeoutMs, isolation)
    return items.map((item) => this.#qualify(item))
  }

  /** The producer lasts as long as the caller's access. */
  openProducer(properties: Properties = {}): InputProducer {
    // Nothing would close a producer that a fault opens after the end of the run.
    this.#options.clock.signal.throwIfAborted()

    const options = { ...this.#options, topic: this.topic, partitions: this.records.partitions }
    const producer = new InputProducer(options, properties)
    this.#producers.push(producer)
    return producer
  }

  openTransactional(number: number): InputProducer {
    return this.openProducer({ 'transactional.id': `${OWN_CLIENT_ID}-${number}` })
  }

  async closeProducers(): Promise<void> {
    await Promise.all(this.#producers.splice(0).map((producer) => producer.close()))
  }

  #qualify<Position extends RecordPosition>(position: Position): Position {
    const offset = this.#options.generations?.qualify(position) ?? position.offset
    return offset === position.offset ? position : { ...position, offset }
  }

  /** A record that is undecodable on purpose bypasses the value schema. */
  async #encode(records: readonly InputRecord[]): Promise<readonly InputRecord[]> {
    const { cluster, input } = this.#options
    const { keySchema, valueSchema } = input
    const isRaw = (at: number): boolean =>
      valueSchema !== undefined && isUndecodable(records[at] ?? '')
    const encoded: InputRecord[] = []

    for (let end = 1; end <= records.length; end += 1) {
      const start = encoded.length
      if (end < records.length && isRaw(end) === isRaw(start)) continue

      const run = records.slice(start, end)
      const schemas = { keySchema, valueSchema: isRaw(start) ? undefined : valueSchema }
      encoded.push(...(await cluster.encode(this.topic, run, schemas)))
    }

    return encoded
  }
}

function bytesOf(data: string | Uint8Array | null | undefined): Buffer | null {
  return data === undefined || data === null ? null : Buffer.from(data)
}
