// A consumer would hide the markers, the batch headers and the outcomes of transactions.
import { ERROR_CODES } from '../../../broker/index.ts'
import { ConfigError, messageOf, WireError } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import { KafkaError, type Admin, type TopicDescription } from '../../../src/client/index.ts'
import { TimeSlices } from '../../../src/real/time-slices.ts'
import {
  isIntact,
  readBatches,
  recordsOf,
  type Batch,
} from '../../../platform/history/records/batches.ts'
import type { RecordRow } from '../../model/records.ts'

export const LATEST = -1
export const EARLIEST = -2
export const MAX_FETCH_BYTES = 512 * 1024
const TIMEOUT_MS = 5000
/** A client's request may take several turns of the event loop, and waits for a slice in each. */
const SLICE_MS = 2
const MAX_MARKER_FETCHES = 16

type Fetched = Awaited<ReturnType<Admin['records']['fetch']>>

/** Reads the batches of a topic for one HTTP request. It never waits for new records. */
export class TopicReader {
  readonly topic: TopicDescription
  readonly slices = new TimeSlices(SLICE_MS)
  /** The reason for each partition that could not be read. */
  readonly unreadable = new Map<number, string>()
  readonly #admin: Admin
  readonly #signal: AbortSignal
  readonly #leaders: ReadonlyMap<number, number>
  /** By broker, so that its other partitions do not wait for the same timeout. */
  readonly #brokerErrors = new Map<number, unknown>()

  constructor(admin: Admin, topic: TopicDescription, signal: AbortSignal) {
    this.topic = topic
    this.#admin = admin
    this.#signal = signal
    this.#leaders = new Map(topic.partitions.map(({ partition, leader }) => [partition, leader]))
  }

  /** -1 if there is none. Throws `ConfigError` if the partition does not exist. */
  leaderOf(partition: number): number {
    const leader = this.#leaders.get(partition)
    if (leader !== undefined) return leader
    throw new ConfigError(`Topic "${this.topic.name}" has no partition ${partition}`)
  }

  /** Lets the brokers run. Throws if the page has cancelled its request. */
  async yield(): Promise<void> {
    await this.slices.next()
    this.#signal.throwIfAborted()
  }

  markUnreadable(partition: number, error: unknown): void {
    this.#signal.throwIfAborted()
    this.unreadable.set(partition, messageOf(error))
  }

  /** Omits the partitions that are unreadable, or have no record at or after the timestamp. */
  async listOffsets(
    partitions: readonly number[],
    timestampMs: number,
    isCommittedOnly = false,
  ): Promise<ReadonlyMap<number, number>> {
    const topic = this.topic.name
    const isolation = isCommittedOnly ? 'read_committed' : 'read_uncommitted'
    const byLeader = Map.groupBy(partitions, (partition) => this.leaderOf(partition))
    const offsets = new Map<number, number>()

    const lookups = [...byLeader].map(async ([leader, led]) => {
      try {
        if (leader < 0) throw noLeader()
        const queries = led.map((partition) => ({ topic, partition, timestampMs }))
        const found = await this.#admin.listOffsets(queries, { isolation, timeoutMs: TIMEOUT_MS })
        for (const partition of led) {
          const offset = found.get(topicPartitionKey(topic, partition))?.offset ?? -1
          if (offset >= 0) offsets.set(partition, offset)
        }
      } catch (error) {
        for (const partition of led) this.markUnreadable(partition, error)
      }
    })
    await Promise.all(lookups)
    return offsets
  }

  /** Returns at least one batch, unless the log has none at or after the offset. */
  async fetch(partition: number, offset: number, maxBytes: number): Promise<readonly Batch[]> {
    const stable = await this.#request(partition, offset, maxBytes, true)
    const batches = intactBatches(stable, stable.abortedTransactions ?? [])
    if (batches.length > 0 || stable.lastStableOffset >= stable.highWatermark) return batches

    // Beyond the last stable offset, only a later marker tells how a transaction ended.
    return intactBatches(await this.#request(partition, offset, maxBytes, false), null)
  }

  /** Looks for the markers of the rows whose outcome is unknown. */
  async settle(rows: readonly RecordRow[]): Promise<readonly RecordRow[]> {
    const unknown = rows.filter(({ transaction }) => transaction === 'unknown')
    const outcomes = new Map<RecordRow, RecordRow['transaction']>()
    for (const [partition, own] of Map.groupBy(unknown, (row) => row.partition)) {
      // After an error, the remaining outcomes stay unknown.
      await this.#findOutcomes(partition, own, outcomes).catch(() => undefined)
    }
    return rows.map((row) => (outcomes.has(row) ? { ...row, transaction: outcomes.get(row) } : row))
  }

  async #findOutcomes(
    partition: number,
    rows: readonly RecordRow[],
    outcomes: Map<RecordRow, RecordRow['transaction']>,
  ): Promise<void> {
    const producers = new Map<RecordRow, number>()
    let offset = Math.min(...rows.map((row) => row.offset))

    for (let count = 0; count < MAX_MARKER_FETCHES; count += 1) {
      const fetched = await this.#request(partition, offset, MAX_FETCH_BYTES, false)
      for (const batch of intactBatches(fetched, null)) {
        const { header } = batch
        const [control] = header.isControl ? recordsOf(batch) : []
        offset = header.lastOffset + 1
        for (const row of rows) {
          if (header.baseOffset <= row.offset && row.offset < offset) {
            producers.set(row, header.producerId)
          } else if (control !== undefined && producers.get(row) === header.producerId) {
            outcomes.set(row, control.marker === 'commit' ? 'committed' : 'aborted')
            producers.delete(row)
          }
        }
      }

      if (offset >= fetched.highWatermark) {
        for (const row of producers.keys()) outcomes.set(row, 'open')
      }
      if (rows.every((row) => outcomes.has(row))) return
    }
  }

  async #request(
    partition: number,
    offset: number,
    maxBytes: number,
    isCommittedOnly: boolean,
  ): Promise<Fetched> {
    await this.yield()
    const leader = this.leaderOf(partition)
    if (leader < 0) throw noLeader()
    if (this.#brokerErrors.has(leader)) throw this.#brokerErrors.get(leader)

    const query = { topic: this.topic.name, partition, offset, maxBytes, isCommittedOnly }
    const fetched = await this.#admin.records
      .fetch(leader, query, TIMEOUT_MS)
      .catch((error: unknown) => {
        this.#brokerErrors.set(leader, error)
        throw error
      })
    if (fetched.errorCode !== 0) throw new KafkaError(fetched.errorCode)
    return fetched
  }
}

function noLeader(): KafkaError {
  return new KafkaError(ERROR_CODES.LEADER_NOT_AVAILABLE, 'there is no leader')
}

/** The batches up to a corrupt one. Throws if that is the first. */
function intactBatches({ records }: Fetched, aborted: Fetched['abortedTransactions']): Batch[] {
  const batches: Batch[] = []
  try {
    for (const batch of records === null ? [] : readBatches(records, aborted)) {
      if (!isIntact(batch)) throw new WireError('a batch has a wrong CRC')
      batches.push(batch)
    }
  } catch (error) {
    if (batches.length === 0) throw error
  }
  return batches
}
