import { CopyCounter } from '../../../../src/base/compare-records.ts'
import type { Client } from '../../../../src/client/index.ts'

const BURST = 5000

/** The result of reading a numbered topic to its end. */
export type NumbersFound = Readonly<CopyCounter['counts']> & { readonly records: number }

export interface NumberedTopicOptions {
  readonly client: Client
  readonly name: string
  readonly partitions: number
  /** The records are the numbers 0 to `count - 1`, spread round-robin over the partitions. */
  readonly count: number
  readonly onProgress: (done: number) => void
}

/** Writes each number exactly once, using an idempotent producer. */
export async function writeNumbers(options: NumberedTopicOptions): Promise<void> {
  const { client, name, partitions, count, onProgress } = options
  const producer = client.producer({ 'batch.size': '262144', 'linger.ms': '5' })
  let failure: Error | null = null
  for (let next = 0; next < count;) {
    const end = Math.min(count, next + BURST)
    for (; next < end; next += 1) {
      producer.produce(
        { topic: name, partition: next % partitions, value: String(next) },
        (error) => {
          failure ??= error
        },
      )
    }
    await producer.flush()
    if (failure !== null) throw failure as Error
    onProgress(next)
  }
  await producer.close()
}

/** Reads all committed numbers and counts anomalies. */
export async function readNumbers(options: NumberedTopicOptions): Promise<NumbersFound> {
  const { client, name, partitions, count, onProgress } = options
  const places = Array.from({ length: partitions }, (_, partition) => ({ topic: name, partition }))
  const consumer = client.consumer({
    'isolation.level': 'read_committed',
    'auto.offset.reset': 'earliest',
    'max.poll.records': String(BURST),
  })
  consumer.assign(places)
  const ends = await consumer.endOffsets(places)
  const counter = new CopyCounter(count)
  let records = 0
  const isAtEnd = (): boolean =>
    places.every((place) => {
      const end = ends.get(`${name}-${place.partition}`) ?? 0
      return (consumer.knownPosition(place) ?? 0) >= end
    })
  while (!isAtEnd()) {
    for (const { partition, value } of await consumer.poll(500)) {
      counter.add(Number(value ?? NaN), partition)
      records += 1
    }
    onProgress(records)
  }
  await consumer.close()
  return { ...counter.counts, records }
}
