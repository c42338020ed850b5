import type { ProducerRecord } from '../../../src/client/index.ts'

/** In the past, so that a new timestamp would be noticed, but well within the default retention. */
const BASE_TIMESTAMP_MS = Date.now() - 3_600_000

/** The partitions take turns, so a record's partition does not follow from its key. */
export function numberedRecords(
  topic: string,
  partitions: number,
  count: number,
): ProducerRecord[] {
  return Array.from({ length: count }, (_, index) => ({
    topic,
    partition: index % partitions,
    key: `key ${index}`,
    value: `${topic} ${index}`,
    timestampMs: BASE_TIMESTAMP_MS + index,
  }))
}

/** Records that a conversion to text or to a map of headers would damage. */
export function unusualRecords(topic: string, partition: number): ProducerRecord[] {
  const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))
  const headers = [
    { key: 'trace', value: 'first' },
    { key: 'null', value: null },
    { key: 'trace', value: 'second' },
    { key: 'empty', value: '' },
    { key: '', value: 'empty name' },
    { key: 'größe', value: everyByte },
  ]
  return [
    { key: null, value: 'no key' },
    { key: 'tombstone', value: null, headers },
    { key: null, value: null },
    { key: '', value: '' },
    { key: everyByte, value: everyByte, headers },
    { key: 'epoch', value: 'timestamp 0', timestampMs: 0 },
    { key: 'large', value: Buffer.alloc(300_000, 'large') },
  ].map((record) => ({ topic, partition, timestampMs: BASE_TIMESTAMP_MS, ...record }))
}
