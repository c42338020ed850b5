// Checks a run's acknowledgements against the log. The guide states exactly what is checked.
import { CopyCounter } from '../../src/base/compare-records.ts'
import { hasErrorCode, KafketteError } from '../../src/base/errors.ts'
import type { Admin } from '../../src/client/index.ts'
import { fetchApi } from '../../src/wire/messages/01-fetch.ts'
import { forEachBatch, isBatchCrcValid, readRecords } from '../../src/wire/record-batch.ts'
import { checkErrorCode, FETCH_LIMITS } from '../load/client.ts'
import { FIRST_OFFSET } from '../load/job.ts'
import { numberedValue } from '../load/payload.ts'
import type { Verification } from '../report/report.ts'
import { BY_TOPIC_NAME, endOffsets, type BenchTopic } from './bench-topic.ts'
import type { BenchCluster } from './target.ts'

const READ_BACK = { partitions: 64, bytes: 16 * 1024 * 1024 }
/** With acks=1 or 0, the high watermark lags behind the producer. */
const CATCH_UP_MS = 30_000

/** What the generator claims to have written to a topic, in batches of the same values. */
export interface ClaimedWrites {
  readonly values: readonly Buffer[]
  readonly sentBatches: readonly number[]
  /** Null with acks=0. */
  readonly ackedOffsets: readonly Float64Array[] | null
}

export function expectedEndOffsets({ values, sentBatches }: ClaimedWrites): readonly number[] {
  return sentBatches.map((batches) => FIRST_OFFSET + batches * values.length)
}

/** Throws `KafketteError` VERIFICATION unless the log holds exactly what was written. */
export async function verifyBatches(
  target: BenchCluster,
  topic: BenchTopic,
  written: ClaimedWrites,
  catchUpMs = CATCH_UP_MS,
): Promise<Verification> {
  const { values, sentBatches, ackedOffsets } = written
  ackedOffsets?.forEach((offsets, partition) => {
    const counter = new CopyCounter(sentBatches[partition]!)
    // Responses from several connections arrive in any order.
    const surplus = offsets.filter(
      (offset) => typeof counter.add((offset - FIRST_OFFSET) / values.length, 0) === 'string',
    )
    if (counter.counts.missing + surplus.length === 0) return
    let batch = 0
    while (counter.has(batch)) batch += 1
    const expected =
      counter.counts.missing > 0
        ? `an acknowledgement for offset ${FIRST_OFFSET + batch * values.length}`
        : 'no further acknowledgement'
    fail(partition, `expected ${expected}, found ${surplus[0] ?? 'none'}`)
  })
  const ends = expectedEndOffsets(written)
  await verifyEndOffsets(target, topic, ends, catchUpMs)
  const valueAt = (offset: number): Buffer =>
    values[Math.max(0, offset - FIRST_OFFSET) % values.length]!
  const count = Math.min(topic.partitions, READ_BACK.partitions)
  const budget = Math.ceil(READ_BACK.bytes / count / Math.max(values[0]!.length, 100) / 2)
  let readBackRecords = 0
  for (let sample = 0; sample < count; sample += 1) {
    const partition = Math.floor((sample * topic.partitions) / count)
    const leader = topic.leaders.find(({ partitions }) => partitions.includes(partition))!.id
    const end = ends[partition]!
    const headEnd = Math.min(end, FIRST_OFFSET + budget)
    for (const [from, to] of [
      [FIRST_OFFSET, headEnd],
      [Math.max(headEnd, end - budget), end],
    ] as const) {
      await readBack(target.admin, { topic: topic.name, partition, leader, from, to }, valueAt)
      readBackRecords += to - from
    }
  }
  const records = sentBatches.reduce((sum, batches) => sum + batches * values.length, 0)
  return { acknowledgedRecords: ackedOffsets === null ? 0 : records, records, readBackRecords }
}

/**
 * Reads all of partition 0. Throws `KafketteError` VERIFICATION unless each record is at the offset
 * of its acknowledgement. Other offsets may hold the duplicates of a producer without idempotence.
 */
export async function verifyNumbered(
  target: BenchCluster,
  { topic, leader }: { readonly topic: string; readonly leader: number },
  value: Buffer,
  ackedOffsets: Float64Array,
): Promise<Verification> {
  const numberAt = new Map<number, number>()
  ackedOffsets.forEach((offset, number) => {
    if (numberAt.has(offset)) fail(0, `two records were acknowledged with offset ${offset}`)
    numberAt.set(offset, number)
  })
  const to = ackedOffsets.reduce((highest, offset) => Math.max(highest, offset)) + 1
  const end = (await untilCaughtUp(target, topic, [to], CATCH_UP_MS))[0]!
  if (end < to) fail(0, `offset ${to - 1} was acknowledged, but the log ends at ${end}`)
  await readBack(target.admin, { topic, partition: 0, leader, from: 0, to }, (offset) => {
    const number = numberAt.get(offset)
    return number === undefined ? null : numberedValue(value, number)
  })
  const records = ackedOffsets.length
  return { acknowledgedRecords: records, records, readBackRecords: records }
}

async function verifyEndOffsets(
  target: BenchCluster,
  topic: BenchTopic,
  expected: readonly number[],
  catchUpMs: number,
): Promise<void> {
  const found = await untilCaughtUp(target, topic.name, expected, catchUpMs)
  const partition = expected.findIndex((offset, index) => offset !== found[index])
  if (partition < 0) return
  fail(partition, `expected the log to end at ${expected[partition]}, found ${found[partition]}`)
}

/** Returns the end offsets once they have reached `expected`, or after the timeout. */
async function untilCaughtUp(
  target: BenchCluster,
  topic: string,
  expected: readonly number[],
  timeoutMs: number,
): Promise<readonly number[]> {
  let found: readonly number[] = []
  const isCaughtUp = async (): Promise<boolean> => {
    found = await endOffsets(target.admin, topic, expected.length)
    return found.every((offset, partition) => offset >= expected[partition]!)
  }
  await target.until('catch up', isCaughtUp, timeoutMs).catch((error: unknown) => {
    if (!hasErrorCode(error, 'TIMEOUT') || found.length === 0) throw error
  })
  return found
}

interface OffsetRange {
  readonly topic: string
  readonly partition: number
  readonly leader: number
  readonly from: number
  /** Exclusive. */
  readonly to: number
}

/** Checks the CRC of every batch and the value of every record for which `valueAt` has one. */
async function readBack(
  admin: Admin,
  { topic, partition, leader, from, to }: OffsetRange,
  valueAt: (offset: number) => Buffer | null,
): Promise<void> {
  let next = from
  for (let fetchOffset = from; fetchOffset < to; fetchOffset = next) {
    const partitionMaxBytes = FETCH_LIMITS.partitionMaxBytes / 4
    const topics = [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes }] }]
    const request = { maxWaitMs: FETCH_LIMITS.maxWaitMs, minBytes: 1, topics }
    const { body } = await admin.request(fetchApi, request, leader, BY_TOPIC_NAME)
    const response = body.responses[0]?.partitions[0]
    checkErrorCode('Fetch', response?.errorCode ?? body.errorCode)
    // A broker that enforces a quota responds without partitions.
    if (response === undefined && body.throttleTimeMs > 0) continue
    const bytes = response?.records ?? Buffer.alloc(0)
    forEachBatch(bytes, ({ baseOffset }, position) => {
      if (baseOffset >= to) return
      if (!isBatchCrcValid(bytes, position)) fail(partition, `bad CRC at offset ${baseOffset}`)
      for (const { offset, value } of readRecords(bytes, position)) {
        if (offset !== next || offset >= to) continue
        const expected = valueAt(offset)
        if (expected !== null && value?.equals(expected) !== true) {
          fail(partition, `the record at offset ${offset} is not the one that was sent`)
        }
        next += 1
      }
    })
    if (next === fetchOffset) fail(partition, `the record at offset ${next} is missing`)
  }
}

function fail(partition: number, problem: string): never {
  throw new KafketteError(
    'VERIFICATION',
    `verification of partition ${partition} failed: ${problem}`,
  )
}
