// Follows the application through its input. It uses the requests, which is cheaper than reading the
// topics and works while brokers are down, but is not exact enough for a verdict.
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { CommitEntry, EndTxnEntry, ProduceEntry } from './evidence.ts'
import type { Outputs } from './outputs.ts'
import { textOf, type Item } from '../record-id.ts'
import type { RecordPosition } from '../report.ts'
import type { Traffic } from './traffic.ts'
import type { Target } from '../verdict/target.ts'

/** How many outputs each input has in one target. */
type Counts = Map<string, number>
type Write = ProduceEntry | CommitEntry

export class Progress {
  readonly #traffic: Pick<Traffic, 'evidence' | 'fetched'>
  readonly #outputs: Outputs
  readonly #stored = new Map<Target, Counts>()
  readonly #ids = new WeakMap<Item, readonly (string | null)[]>()
  /** The next offsets by partition. */
  readonly #fetched = new Map<string, number>()
  /** These may include the offsets of a transaction that the coordinator has aborted. */
  readonly #transacted = new Map<string, number>()
  readonly #committed = new Map<string, number>()
  /** What had been fetched when an aggregate last changed. */
  #aggregated = new Map<string, number>()
  readonly #lastRows = new Map<Target, string>()
  /** The writes of open transactions, by producer ID. */
  readonly #transactions = new Map<number, Write[]>()
  /** The records that a share group has acknowledged. */
  readonly #acknowledged = new Set<string>()
  /** The last record that the application wrote to each partition. */
  readonly #tails = new Map<string, RecordPosition>()
  /** By input ID, its latest copy in a topic that the application consumes, such as a retry topic. */
  readonly #forwarded = new Map<string | null, RecordPosition>()
  #unanswered: (Write | EndTxnEntry)[] = []
  #next = 0

  constructor(traffic: Pick<Traffic, 'evidence' | 'fetched'>, outputs: Outputs) {
    this.#traffic = traffic
    this.#outputs = outputs
  }

  /** Takes in the new requests. */
  update(): void {
    for (const entry of this.#traffic.evidence.slice(this.#next)) {
      if (entry.kind === 'fetch') raise(this.#fetched, entry, entry.to + 1)
      else if ('error' in entry) this.#unanswered.push(entry)
    }
    this.#next = this.#traffic.evidence.length
    // An EndTxn request can take effect without a response, so a later one settles it.
    const lastEnd = this.#unanswered.findLastIndex(
      ({ kind, error }) => kind === 'end-txn' && error === 'NONE',
    )
    this.#unanswered = this.#unanswered.filter((entry, index) => {
      const isAssumed =
        entry.kind === 'end-txn'
          ? entry.error === null && index < lastEnd
          : 'acks' in entry && entry.acks === 0
      if (entry.error !== 'NONE' && !isAssumed) return entry.error === null
      if (entry.kind === 'end-txn') this.#endTransaction(entry)
      else if (entry.isTransactional) this.#addToTransaction(entry)
      else this.#apply(entry)
      return false
    })
  }

  /** Also reads the sinks. */
  async refresh(): Promise<void> {
    this.update()
    for (const target of this.#outputs.targets.filter(({ isSink }) => isSink)) {
      // A sink may be unreadable for a moment, and the comparison reports one that stays so.
      const rows = await this.#outputs.readSink(target).catch(() => [])
      if (target.isFinal && rows.length > 0) this.#noteRows(target, rows)
      const counts = this.#countsOf(target)
      const ids = Map.groupBy(
        rows.flatMap((row) => target.outputIds(row)),
        String,
      )
      for (const [id, { length }] of ids) counts.set(id, Math.max(length, counts.get(id) ?? 0))
    }
  }

  /** The last record that the application wrote to each partition of these topics. */
  tailsOf(topics: readonly string[]): readonly RecordPosition[] {
    return [...this.#tails.values()].filter(({ topic }) => topics.includes(topic))
  }

  /**
   * Counts the records that connectors must not lose in a crash: those that a sink has fetched and
   * not committed, and those of a source that Kafka has not acknowledged. `api` is a request that is
   * being held, and selects one of the two.
   */
  countInFlight(items: readonly Item[], api?: string): number {
    this.update()
    let count = 0
    if (api !== 'Produce') {
      for (const [key, next] of this.#fetched)
        count += Math.max(0, next - (this.#committed.get(key) ?? 0))
    }
    const topic = this.#outputs.targets.find(({ isSink }) => !isSink)
    if (topic === undefined || (api !== undefined && api !== 'Produce')) return count
    const written = this.#countsOf(topic)
    const unwritten =
      items.length - 1 - items.findLastIndex((item) => written.has(topic.inputId(item) ?? ''))
    return count + Math.max(unwritten, Number(api === 'Produce'))
  }

  isFetched(item: Item): boolean {
    return isPast(this.#fetched, item)
  }

  /** Whether a commit or the outputs prove that the application has processed an input. */
  isProcessed(item: Item): boolean {
    if (this.#isStored(item) === true) return true
    return item.partition >= 0 && (isPast(this.#transacted, item) || this.#isReleased(item))
  }

  /** Also true for an input that has no output to wait for, once the application has received it. */
  isDone(item: Item): boolean {
    if (this.isProcessed(item)) return true
    if (this.#isStored(item) === false) return false
    if (item.partition < 0) return true
    // An input may leave an aggregate unchanged, which only a commit can tell from a stall.
    const hasCommits = this.#committed.size + this.#transacted.size + this.#acknowledged.size > 0
    const isAggregated = hasCommits && this.#outputs.targets.some(({ isFinal }) => isFinal)
    return isPast(isAggregated ? this.#aggregated : this.#fetched, item)
  }

  /** Whether a crash would lose this input: nothing will deliver it again, and it lacks an output. */
  isAhead(item: Item): boolean {
    if (!this.#isReleased(item) || this.#isStored(item) !== false) return false
    const copies = this.#ids.get(item)?.flatMap((id) => this.#forwarded.get(id) ?? []) ?? []
    return copies.every((copy) => this.#isReleased(copy))
  }

  /** Whether no crash can lose this input any more. */
  isSafe(item: Item): boolean {
    return this.#isStored(item) ?? this.#isReleased(item)
  }

  #isReleased(item: RecordPosition): boolean {
    if (item.partition < 0 || isPast(this.#committed, item)) return true
    return this.#acknowledged.size > 0 && this.#acknowledged.has(recordKey(item, item.offset))
  }

  /** Null if the input needs no output, or if its outputs cannot be recognized. */
  #isStored(item: Item): boolean | null {
    const { targets } = this.#outputs
    const ids = this.#ids.get(item) ?? targets.map((target) => target.inputId(item))
    this.#ids.set(item, ids)
    let result: boolean | null = null
    for (const [index, target] of targets.entries()) {
      const [id, counts] = [ids[index] ?? '', this.#countsOf(target)]
      const wanted = target.model?.expected(id)?.length ?? 1
      if (target.isFinal || wanted === 0 || (counts.size === 0 && !target.isSink)) continue
      const found = counts.get(id) ?? counts.get(target.aliasOf(id)) ?? 0
      if (found < wanted) return false
      result = true
    }
    return result
  }

  #noteRows(target: Target, rows: readonly Item[]): void {
    const values = rows.map(({ bytes }) => textOf(bytes)).join('\n')
    if (values !== this.#lastRows.get(target)) this.#aggregated = new Map(this.#fetched)
    this.#lastRows.set(target, values)
  }

  #addToTransaction(entry: Write): void {
    const { producerId = -1 } = entry
    const writes = this.#transactions.get(producerId) ?? []
    writes.push(entry)
    this.#transactions.set(producerId, writes)
  }

  #endTransaction({ producerId, isCommit }: EndTxnEntry): void {
    if (isCommit) for (const entry of this.#transactions.get(producerId) ?? []) this.#apply(entry)
    this.#transactions.delete(producerId)
  }

  #apply(entry: Write): void {
    if (entry.kind === 'commit') return this.#commit(entry)
    this.#notePositions(entry)
    this.#store(entry)
  }

  #notePositions({ topic, partition, baseOffset, records }: ProduceEntry): void {
    // With acks=0, the offset is unknown.
    const first = baseOffset < 0 ? Infinity : baseOffset
    const at = (index: number): RecordPosition => ({ topic, partition, offset: first + index })
    this.#tails.set(topicPartitionKey(topic, partition), at(records.length - 1))
    if (!this.#traffic.fetched.has(topic)) return
    for (const [index, record] of records.entries()) {
      for (const id of this.#outputs.targets.flatMap((target) => target.sentIds(record)))
        this.#forwarded.set(id, at(index))
    }
  }

  #store({ topic, records }: ProduceEntry): void {
    for (const target of this.#outputs.targets.filter((each) => each.covers(topic))) {
      const counts = this.#countsOf(target)
      if (target.isFinal) this.#aggregated = new Map(this.#fetched)
      const weight = target.isDeadLetter(topic) ? Infinity : 1
      for (const id of records.flatMap((record) => target.sentIds(record))) {
        counts.set(id, (counts.get(id) ?? 0) + weight)
      }
    }
  }

  #commit(entry: CommitEntry): void {
    const { from, offset, isTransactional } = entry
    if (from === undefined)
      raise(isTransactional ? this.#transacted : this.#committed, entry, offset)
    else for (let at = from; at < offset; at += 1) this.#acknowledged.add(recordKey(entry, at))
  }

  #countsOf(target: Target): Counts {
    const counts = this.#stored.get(target) ?? new Map<string, number>()
    this.#stored.set(target, counts)
    return counts
  }
}

type Partition = Pick<Item, 'topic' | 'partition'>

function raise(
  offsets: Map<string, number>,
  { topic, partition }: Partition,
  offset: number,
): void {
  const key = topicPartitionKey(topic, partition)
  offsets.set(key, Math.max(offset, offsets.get(key) ?? 0))
}

function isPast(
  offsets: ReadonlyMap<string, number>,
  { topic, partition, offset }: RecordPosition,
): boolean {
  return offset < (offsets.get(topicPartitionKey(topic, partition)) ?? 0)
}

function recordKey({ topic, partition }: Partition, offset: number): string {
  return `${topicPartitionKey(topic, partition)}@${offset}`
}
