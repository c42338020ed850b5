import { OWN_CLIENT_ID, producerRecords } from '../fixture/internal.ts'
import type { Cluster, RecordToProduce } from '../fixture/index.ts'
import { Producer, type RecordMetadata } from '../src/client/index.ts'
import type { RecordPosition } from './report.ts'
import type { RunClock } from './run-clock.ts'
import type { Input } from './scenario.ts'
import { MAX_RECORDS } from './validate.ts'
import { realPorts } from '../launch/real-ports.ts'

const DEFAULT_RATE = 50
const TICK_MS = 20
/** After a stall, such as a failover, the feed makes up for at most this much time. */
const CATCH_UP_MS = 200
/** A slow application would otherwise build a backlog that takes minutes to process at the end. */
const BACKLOG = { limitMs: 1000, slowdown: 10 }
const FINAL_CHUNK = 1000
/** Generated records per partition that follow the last fault. */
const FINAL_RECORDS = 3

/** A copy of the `index`-th record, written in a transaction that was aborted. */
export interface AbortedCopy extends RecordPosition {
  readonly index: number
  /** The number of the fault that wrote it. */
  readonly fault: number
}

export interface FeedOptions {
  readonly cluster: Cluster
  readonly clock: RunClock
  readonly input: Input
  readonly partitions: number
  /** The number of calls to `advance` that will follow. */
  readonly steps: number
  /** Counts the input records that the application has forwarded; null if that is unknown. */
  readonly countForwarded: (() => number) | null
}

/**
 * Writes the input records at a steady rate. A list of records is divided into equal shares for the
 * steps of the run and for its end, so that every fault has traffic to act on.
 */
export class InputFeed {
  /** Where each record was written, by index. */
  readonly positions: RecordPosition[] = []
  readonly aborted: AbortedCopy[] = []
  readonly #options: FeedOptions
  /** The number of records in the list, or the limit for generated records. */
  readonly #total: number
  #step = 0
  #isFinishing = false
  /** Writes happen one after another, so that the log has the records in order. */
  #writing: Promise<unknown> = Promise.resolve()

  constructor(options: FeedOptions) {
    const { records } = options.input
    this.#options = options
    this.#total = typeof records === 'object' ? records.length : MAX_RECORDS
  }

  /** Feeds records until `finish` is called. */
  async run(): Promise<void> {
    const { clock, input, countForwarded } = this.#options
    const perMs = (input.rate ?? DEFAULT_RATE) / 1000
    let due = 1
    for (let lastMs = clock.nowMs(); !this.#isFinishing;) {
      const nowMs = clock.nowMs()
      const backlog = this.positions.length - (countForwarded?.() ?? Infinity)
      const slowdown = backlog > BACKLOG.limitMs * perMs ? BACKLOG.slowdown : 1
      due += (Math.min(CATCH_UP_MS, nowMs - lastMs) * perMs) / slowdown
      lastMs = nowMs
      const count = Math.floor(due)
      due -= count
      await this.#enqueue(() => this.#write(Math.min(count, this.#available())))
      await clock.sleep(TICK_MS)
    }
  }

  /** Makes the next share of the records available. */
  advance(): void {
    this.#step += 1
  }

  /** Writes the remaining records of a list, or a few more generated records. */
  async finish(): Promise<void> {
    const { input, partitions } = this.#options
    this.#isFinishing = true
    await this.#enqueue(async () => {
      const last = this.positions.length + FINAL_RECORDS * partitions
      const end = typeof input.records === 'object' ? this.#total : last
      while (this.positions.length < end) {
        await this.#write(Math.min(FINAL_CHUNK, end - this.positions.length))
      }
    })
  }

  /** Writes the next record twice: aborted, then normally. Returns null if no record is left. */
  abortNext(fault: number): Promise<AbortedCopy | null> {
    return this.#enqueue(async () => {
      const index = this.positions.length
      if (index >= this.#total) return null
      const copy = { ...(await this.#writeAborted(this.#recordAt(index))), index, fault }
      this.aborted.push(copy)
      await this.#write(1)
      return copy
    })
  }

  #available(): number {
    const { input, steps } = this.#options
    const share = typeof input.records === 'object' ? this.#step / (steps + 1) : 1
    return Math.ceil(this.#total * share) - this.positions.length
  }

  #enqueue<T>(write: () => Promise<T>): Promise<T> {
    const result = this.#writing.then(write)
    this.#writing = result
    return result
  }

  async #write(count: number): Promise<void> {
    if (count <= 0) return
    const { cluster, input } = this.#options
    const first = this.positions.length
    const records = Array.from({ length: count }, (_, index) => this.#recordAt(first + index))
    for (const { topic, partition, offset } of await cluster.produce(input.topic, records)) {
      this.positions.push({ topic, partition, offset })
    }
  }

  #recordAt(index: number): string | RecordToProduce {
    const { input, partitions } = this.#options
    if (typeof input.records === 'function') return input.records(index)
    if (input.records !== undefined) return input.records[index] as string | RecordToProduce
    const id = index + 1
    return { key: `${id}`, value: { id }, headers: { id: `${id}` }, partition: index % partitions }
  }

  async #writeAborted(record: string | RecordToProduce): Promise<RecordPosition> {
    const { cluster, clock, input } = this.#options
    const producer = new Producer(
      {
        ...cluster.ownConnection,
        // Faults and the request log ignore this client.
        'client.id': OWN_CLIENT_ID,
        'transactional.id': OWN_CLIENT_ID,
      },
      realPorts(),
    )
    const write = async (): Promise<RecordPosition> => {
      await producer.initTransactions()
      producer.beginTransaction()
      const sends = producerRecords(input.topic, [record]).map((each) => producer.send(each))
      const [{ topic, partition, offset }] = (await Promise.all(sends)) as [RecordMetadata]
      await producer.abortTransaction()
      return { topic, partition, offset }
    }
    try {
      return await clock.unlessAborted(write())
    } finally {
      await producer.close({ timeoutMs: 0 })
    }
  }
}
