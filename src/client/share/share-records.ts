import { WireError } from '../../base/errors.ts'
import type { ConsumerRecord } from '../consumer/consumer-record.ts'
import { FetchedData } from '../consumer/fetched-data.ts'
import { KafkaError } from '../kafka-error.ts'
import type { ShareAcknowledgements, SharedPartition } from './share-acknowledgements.ts'
import type { PartitionData } from '../../wire/messages/78-share-fetch.ts'

/** A record that this consumer holds until it acknowledges it or the lock runs out. */
export interface ShareRecord extends ConsumerRecord {
  /** How often it was given to somebody, this time included. */
  readonly deliveryCount: number
}

/** What an answer gave this consumer, and what is wrong with the rest of it. */
export interface AcquiredRecords {
  readonly records: readonly ShareRecord[]
  /** CORRUPT_MESSAGE or what else cannot be read; null when all could. */
  readonly problem: Error | null
}

/**
 * The records of an answer that were acquired for this consumer: a broker sends whole batches, in which others may be those
 * of other members. Offsets without a record are acknowledged as such at once. A batch that cannot be read is rejected, as the
 * Java consumer does: nobody else could read it; what comes after it is released.
 */
export function acquiredRecords(
  partition: SharedPartition,
  { records, acquiredRecords: ranges }: PartitionData,
  checksCrcs: boolean,
  acknowledgements: ShareAcknowledgements,
): AcquiredRecords {
  const [first] = ranges
  if (first === undefined) return { records: [], problem: null }
  const data = new FetchedData({
    topic: partition.topic,
    partition: partition.partition,
    records: records ?? Buffer.alloc(0),
    fetchOffset: first.firstOffset,
    abortedTransactions: null,
    checksCrcs,
  })
  const { taken: all, problem } = takeAll(data)
  const readTo = problem === null ? Infinity : data.nextOffset
  const acquired: ShareRecord[] = []
  let index = 0
  for (const { firstOffset, lastOffset, deliveryCount } of ranges) {
    const lastRead = Math.min(lastOffset, readTo - 1)
    let next = firstOffset
    for (; (all[index]?.offset ?? Infinity) <= lastRead; index += 1) {
      const record = all[index]
      if (record === undefined || record.offset < firstOffset) continue
      if (record.offset > next) acknowledgements.add(partition, 'gap', next, record.offset - 1)
      acquired.push({ ...record, deliveryCount })
      next = record.offset + 1
    }
    if (next <= lastRead) acknowledgements.add(partition, 'gap', next, lastRead)
    const unread = Math.max(firstOffset, readTo)
    // The leader acquires batch by batch, so a range ends where the batch does, or before.
    const type = unread === readTo ? 'reject' : 'release'
    if (unread <= lastOffset) acknowledgements.add(partition, type, unread, lastOffset)
  }
  return { records: acquired, problem }
}

/** All up to the first batch that cannot be read. */
function takeAll(data: FetchedData): {
  readonly taken: readonly ConsumerRecord[]
  readonly problem: Error | null
} {
  const taken: ConsumerRecord[] = []
  try {
    for (;;) {
      // One at a time: what was taken before a broken batch is not to be lost with it.
      const [record] = data.take(1)
      if (record === undefined) return { taken, problem: null }
      taken.push(record)
    }
  } catch (error) {
    if (error instanceof KafkaError || error instanceof WireError) return { taken, problem: error }
    throw error
  }
}
