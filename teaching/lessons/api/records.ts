import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import type { Consumer, ConsumerRecord, ProducerRecord } from '../../../src/client/index.ts'
import { checkObject, invalid } from './checks.ts'
import { numbered } from './phrases.ts'

const POLL_MS = 100
const RECORD_FIELDS = ['key', 'value', 'partition']

/** A record to send. Short keys and values fit into the picture. */
export interface NewRecord {
  readonly key?: string | null
  /** Null is a tombstone. */
  readonly value: string | null
  /** Default: selected by the producer's partitioner. */
  readonly partition?: number
}

/** A consumed record, with its key and value decoded as UTF-8. */
export interface LessonRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
  readonly keyBytes: Buffer | null
  readonly valueBytes: Buffer | null
}

/** `keyed('ord', 2, 3)` is two records with the keys "ord-2" and "ord-3". */
export function keyed(
  prefix: string,
  first: number,
  last: number,
  value = 'order',
): readonly NewRecord[] {
  return numbered(prefix, first, last).map((key) => ({ key, value }))
}

/** Throws `ConfigError` for an invalid record. */
export function encodeRecord(topic: string, partitions: number, record: NewRecord): ProducerRecord {
  const what = `A record for ${topic}`
  const { key = null, value, partition = 0 } = checkObject(what, record, RECORD_FIELDS)
  for (const [name, text] of Object.entries({ key, value })) {
    if (text === null || typeof text === 'string') continue
    throw invalid(`${what}: ${name}`, 'a string or null', text)
  }
  if (!(Number.isInteger(partition) && Number(partition) >= 0 && Number(partition) < partitions)) {
    throw invalid(`${what}: partition`, `an integer from 0 to ${partitions - 1}`, partition)
  }
  return { ...record, topic }
}

export function decodeRecord(record: ConsumerRecord): LessonRecord {
  const { topic, partition, offset, key, value } = record
  const text = { key: key?.toString() ?? null, value: value?.toString() ?? null }
  return { topic, partition, offset, ...text, keyBytes: key, valueBytes: value }
}

/** Reads up to the current end offsets, and sorts by partition and offset. */
export async function readPartitions(
  consumer: Consumer,
  partitions: readonly TopicPartition[],
): Promise<readonly LessonRecord[]> {
  consumer.assign(partitions)
  const ends = await consumer.endOffsets(partitions)
  const endOf = ({ topic, partition }: TopicPartition): number =>
    ends.get(`${topic}-${partition}`) ?? 0
  const records: ConsumerRecord[] = []
  while (partitions.some((each) => (consumer.knownPosition(each) ?? 0) < endOf(each))) {
    records.push(...(await consumer.poll(POLL_MS)))
  }
  return records
    .filter((record) => record.offset < endOf(record))
    .sort((a, b) => a.partition - b.partition || a.offset - b.offset)
    .map(decodeRecord)
}
