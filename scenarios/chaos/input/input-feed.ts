import { producerRecords } from '../../../fixture/internal.ts'
import { describePosition } from '../verdict/delivery.ts'
import { InputLog, type InputLogOptions } from './input-log.ts'
import { inPartition, InputRecords, isUndecodable, type InputPlan } from './input-records.ts'
import { MAX_RECORDS } from '../limits.ts'
import type { Item } from '../record-id.ts'
import type { ExtraRecord } from '../history/history.ts'
import type { Source } from './source.ts'

export const DEFAULT_RATE = 50
/** Records arrive in small batches, which gives concurrent workers something to reorder. */
const TICK_MS = 100
/** After a stall, such as a failover, the feed makes up for at most this much time. */
const CATCH_UP_MS = 200
/** A slow application would otherwise build a backlog that takes minutes to process at the end. */
export const BACKLOG = { limitMs: 400, slowdown: 10 }
const CHUNK = 1000
const MARKERS_PER_PARTITION = 3
/** A list keeps at least this many records as markers, or else a quarter of them. */
const RESERVED_RECORDS = 24
/** As many records as a baseline has inputs, so that no learned filter drops them all. */
const ABORTED_RECORDS = 120
const DUPLICATED_RECORDS = 3

export interface FeedOptions extends InputLogOptions {
  readonly plan: InputPlan
  readonly partitions: number
  /** The number of calls to `advance` that will follow. */
  readonly steps: number
  /** Counts the inputs that the application has not processed yet; 0 if that is unknown. */
  readonly countBacklog: () => number
}

/**
 * Writes the input records at a steady rate. A list of records is divided into equal shares for the
 * steps of the run and for its end, so that every fault has traffic to act on.
 */
export class InputFeed implements Source {
  readonly items: Item[]
  readonly extras: ExtraRecord[]
  readonly topic: string
  readonly offered = 0
  readonly #options: FeedOptions
  readonly #records: InputRecords
  readonly #log: InputLog
  #step = 0
  #isPaused = false
  /** Writes happen one after another, so that the log has the records in order. */
  #writing: Promise<unknown> = Promise.resolve()

  constructor(options: FeedOptions) {
    this.#options = options
    this.#records = new InputRecords(options.input, options.plan, options.partitions)
    this.#log = new InputLog(options, this.#records)
    this.items = this.#log.items
    this.extras = this.#log.extras
    this.topic = options.input.topic
  }

  get partitions(): number {
    return this.#records.partitions
  }

  /** Whether the input is a list, or the replay of a baseline's input. */
  get isFinite(): boolean {
    return this.#records.count !== null
  }

  /** What the keys are like, in the inputs so far and in the next ones. */
  get keys(): 'unique' | 'repeated' | 'missing' {
    const left = (this.#records.count ?? Infinity) - this.items.length
    // The user's function may have side effects.
    const next =
      typeof this.#options.input.records === 'function' ? [] : this.#log.peek(Math.min(left, CHUNK))
    const all = [
      ...this.items.map(({ keyBytes }) => keyBytes),
      ...producerRecords(this.topic, next).map(({ key }) => key ?? null),
    ]

    const keys = all.flatMap((key) => (key === null ? [] : Buffer.from(key).toString('latin1')))
    if (new Set(keys).size < keys.length) return 'repeated'
    return keys.length < all.length ? 'missing' : 'unique'
  }

  get isExhausted(): boolean {
    return this.items.length >= (this.#records.count ?? MAX_RECORDS)
  }

  async run(): Promise<void> {
    const { clock, input, countBacklog } = this.#options
    const perMs = (input.rate ?? DEFAULT_RATE) / 1000
    let due = 1
    for (let lastMs = clock.nowMs(); !this.#isPaused;) {
      const nowMs = clock.nowMs()
      const slowdown = countBacklog() > BACKLOG.limitMs * perMs ? BACKLOG.slowdown : 1
      due += (Math.min(CATCH_UP_MS, nowMs - lastMs) * perMs) / slowdown
      lastMs = nowMs
      const count = Math.floor(due)
      due -= count
      await this.#enqueue(() => this.#write(Math.min(count, this.#available())))
      await clock.sleep(TICK_MS)
    }
  }

  advance(): void {
    this.#step += 1
  }

  /** Writes the next inputs, regardless of the steps. */
  write(count: number): Promise<void> {
    return this.#enqueue(() => this.#write(count))
  }

  burst(count: number): Promise<void> {
    return this.#enqueue(() => this.#write(this.allow(count)))
  }

  /** How many of `count` further inputs a fault may write at once. A list gives a part of its share. */
  allow(count: number): number {
    const limit = Math.ceil(this.#unreserved() / this.#options.steps / 4)
    const left = Math.min(this.#unreserved(), MAX_RECORDS) - this.items.length
    return Math.max(0, Math.min(count, limit, left))
  }

  /** Suspends all other writes and reads during `use`, which therefore must not wait for one. */
  withLog<T>(use: (log: InputLog) => Promise<T>): Promise<T> {
    return this.#enqueue(() =>
      this.#options.clock.unlessAborted(use(this.#log)).finally(() => this.#log.closeProducers()),
    )
  }

  pause(): void {
    this.#isPaused = true
  }

  resume(): void {
    this.#isPaused = false
    this.run().catch((error: unknown) => this.#options.clock.abort(error))
  }

  mark(count = MARKERS_PER_PARTITION * this.partitions): Promise<void> {
    return this.#enqueue(() => {
      const left = (this.#records.count ?? Infinity) - this.items.length
      return this.#write(Math.min(count, Math.ceil(left / 4)))
    })
  }

  finish(): Promise<void> {
    this.pause()
    return this.#enqueue(() => this.#write(this.#records.count ?? 0))
  }

  /** Writes generated records beyond the planned ones. Only a baseline calls it. */
  extend(count: number): Promise<void> {
    return this.#enqueue(() => this.#write(count, MAX_RECORDS))
  }

  /** The topic may also have records that the scenario's own code wrote. */
  read(timeoutMs: number): Promise<readonly Item[]> {
    return this.#enqueue(async () => {
      const extras = new Set(this.extras.map(({ item }) => describePosition(item)))
      const records = await this.#log.read(timeoutMs)
      return records.filter((each) => !extras.has(describePosition(each)))
    })
  }

  /** The records of the transactions that other producers have not committed. */
  async readUncommitted(timeoutMs: number): Promise<readonly Item[]> {
    const all = await this.#log.read(timeoutMs, 'read_uncommitted')
    const committed = await this.read(timeoutMs)

    // A record after the last committed one may be in a transaction that is still open.
    const ends = new Map(committed.map(({ partition, offset }) => [partition, offset]))
    const known = new Set(
      [...committed, ...this.extras.map(({ item }) => item)].map(describePosition),
    )
    return all.filter(
      (each) => each.offset < (ends.get(each.partition) ?? 0) && !known.has(describePosition(each)),
    )
  }

  /** Writes records in a transaction that aborts. Returns the first, or null if none is left. */
  abort(fault: number): Promise<Item | null> {
    return this.withLog(async (log) => {
      const records = this.#records
      const index = this.items.length
      if (!records.isGenerated && index >= (records.count ?? MAX_RECORDS)) return null
      const indexes = records.isGenerated
        ? Array.from({ length: ABORTED_RECORDS }, (_, at) => MAX_RECORDS + this.extras.length + at)
        : [index]

      const producer = log.openTransactional(1)
      const valid = indexes.map((each) => records.at(each)).filter((each) => !isUndecodable(each))
      const items = await log.send(valid, producer)
      await producer.end(false)

      if (!records.isGenerated) await this.#write(1)
      const original = records.isGenerated ? null : (this.items[index] ?? null)
      this.extras.push(...items.map((item) => ({ item, original, isAborted: true, fault })))
      return items[0] ?? null
    })
  }

  /** Writes these inputs again, by default the last ones, and returns the first copy. */
  duplicate(fault: number, chosen?: readonly Item[]): Promise<Item | null> {
    return this.#enqueue(async () => {
      const originals = chosen ?? this.items.slice(-DUPLICATED_RECORDS)
      const records = originals.map((original) =>
        inPartition(this.#records.at(this.items.indexOf(original)), original.partition),
      )
      const items = await this.#log.send(records)
      for (const [at, item] of items.entries()) {
        this.extras.push({ item, original: originals[at] ?? null, isAborted: false, fault })
      }
      return items[0] ?? null
    })
  }

  /** The steady feed leaves half of each step's share for the bursts that faults request. */
  #available(): number {
    const share = this.#unreserved() / this.#options.steps
    return Math.ceil(share * (this.#step - 0.5)) - this.items.length
  }

  /** The number of records that are not kept as markers. */
  #unreserved(): number {
    const { count } = this.#records
    if (count === null) return Infinity

    const share = count / (this.#options.steps + 1)
    return count - Math.floor(Math.max(share, Math.min(RESERVED_RECORDS, count / 4)))
  }

  #enqueue<T>(write: () => Promise<T>): Promise<T> {
    const result = this.#writing.then(write)
    this.#writing = result
    return result
  }

  async #write(count: number, limit = this.#records.count ?? MAX_RECORDS): Promise<void> {
    const end = Math.min(this.items.length + count, limit)
    while (this.items.length < end) {
      await this.#log.append(Math.min(CHUNK, end - this.items.length))
    }
  }
}
