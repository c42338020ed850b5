import { WireError } from '../../base/errors.ts'
import type { ConsumerRecord } from '../consumer/consumer-record.ts'
import { FetchedData } from '../consumer/fetched-data.ts'
import { KafkaError } from '../kafka-error.ts'
import type { ShareAcknowledgements, SharedPartition } from './share-acknowledgements.ts'
import type { PartitionData } from '../../wire/messages/78-share-fetch.ts'

/** A record that this consumer holds until it is acknowledged or its acquisition lock expires. */
export interface ShareRecord extends ConsumerRecord {
  /** The number of deliveries to any member, including this delivery. */
  readonly deliveryCount: number
}

export interface AcquiredRecords {
  readonly records: readonly ShareRecord[]
  /** The error that stopped decoding, such as CORRUPT_MESSAGE, or null. */
  readonly problem: Error | null
}

/**
 * Extracts the acquired records from a response, whose batches may also contain records of other
 * members. Offsets without a record are acknowledged as gaps. As in Java, a corrupt batch is
 * rejected, since no member could read it, and later records are released.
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
    // The leader acquires records by batch, so a range never extends past the corrupt batch.
    const type = unread === readTo ? 'reject' : 'release'
    if (unread <= lastOffset) acknowledgements.add(partition, type, unread, lastOffset)
  }
  return { records: acquired, problem }
}

/** Decodes the records up to the first corrupt batch or malformed record. */
function takeAll(data: FetchedData): {
  readonly taken: readonly ConsumerRecord[]
  readonly problem: Error | null
} {
  const taken: ConsumerRecord[] = []
  try {
    for (;;) {
      // Take one at a time, so that a corrupt batch does not discard the records before it.
      const [record] = data.take(1)
      if (record === undefined) return { taken, problem: null }
      taken.push(record)
    }
  } catch (error) {
    if (error instanceof KafkaError || error instanceof WireError) return { taken, problem: error }
    throw error
  }
}
