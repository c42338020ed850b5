import type { Client } from '../../../src/client/index.ts'

const BURST = 5000

/** The result of reading a numbered topic to its end. */
export interface NumbersFound {
  readonly records: number
  readonly missing: number
  readonly twice: number
  /** The count of numbers that followed a greater number in their partition. */
  readonly outOfOrder: number
}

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
  const seen = new Uint8Array(count)
  const last = new Float64Array(partitions).fill(-1)
  const found = { records: 0, twice: 0, outOfOrder: 0 }
  const isAtEnd = (): boolean =>
    places.every((place) => {
      const end = ends.get(`${name}-${place.partition}`) ?? 0
      return (consumer.knownPosition(place) ?? 0) >= end
    })
  while (!isAtEnd()) {
    for (const { partition, value } of await consumer.poll(500)) {
      const number = Number(value)
      found.records += 1
      if (seen[number] === 1) found.twice += 1
      if (number < (last[partition] ?? -1)) found.outOfOrder += 1
      seen[number] = 1
      last[partition] = number
    }
    onProgress(found.records)
  }
  await consumer.close()
  return { ...found, missing: seen.reduce((sum, each) => sum + (1 - each), 0) }
}
