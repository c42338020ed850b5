import type { Offset, ProducerId, TimestampMs } from '../../base/ids.ts'
import { ControlType, controlTypeOf } from '../../wire/control-record.ts'
import {
  BATCH_HEADER_BYTES,
  batchSizeBytes,
  readBatchHeader,
  readRecords,
  type BatchHeader,
} from '../../wire/record-batch.ts'
import type { AdminChannel } from './admin-channel.ts'
import { fetchFrom, type OffsetRange } from './record-count.ts'

const MAX_FETCHES = 100

export interface TransactionOutcomes {
  /** Transactional batches. One whose outcome is unknown is omitted. */
  readonly batches: readonly {
    readonly from: Offset
    readonly end: Offset
    readonly outcome: 'open' | 'committed' | 'aborted'
  }[]
  readonly markers: readonly {
    readonly offset: Offset
    readonly timestampMs: TimestampMs
    readonly isCommit: boolean
  }[]
}

/** Reads what a consumer hides: the markers in a range, and how its transactions ended. */
export async function readTransactionOutcomes(
  channel: AdminChannel,
  range: OffsetRange,
): Promise<TransactionOutcomes> {
  const batches: TransactionOutcomes['batches'][number][] = []
  const markers: TransactionOutcomes['markers'][number][] = []
  const decide = (header: BatchHeader, outcome: (typeof batches)[number]['outcome']): number =>
    batches.push({ from: header.baseOffset, end: header.lastOffset + 1, outcome })
  /** Beyond the last stable offset, only a later marker tells the outcome. */
  let undecided: BatchHeader[] = []
  let [offset, isStable] = [range.from, true]
  for (let count = 0; count < MAX_FETCHES; count += 1) {
    if (offset >= range.end && undecided.length === 0) break
    const fetched = await fetchFrom(channel, range, offset, isStable)
    const before = offset
    let aborted: readonly { producerId: ProducerId; firstOffset: Offset }[] =
      fetched.abortedTransactions ?? []
    for (const [header, marker] of batchesOf(fetched.records)) {
      const { producerId, baseOffset, lastOffset, maxTimestamp: timestampMs } = header
      const isOwn = (each: (typeof aborted)[number]): boolean =>
        each.producerId === producerId && each.firstOffset <= baseOffset
      offset = lastOffset + 1
      if (marker !== null) {
        const isCommit = marker === ControlType.COMMIT
        if (baseOffset < range.end) markers.push({ offset: baseOffset, timestampMs, isCommit })
        const ended = undecided.filter((each) => each.producerId === producerId)
        for (const each of ended) decide(each, isCommit ? 'committed' : 'aborted')
        undecided = undecided.filter((each) => each.producerId !== producerId)
        aborted = aborted.filter((each) => !isOwn(each))
      } else if (header.isTransactional && !header.isControl && baseOffset < range.end) {
        if (isStable) decide(header, aborted.some(isOwn) ? 'aborted' : 'committed')
        else undecided.push(header)
      }
    }
    if (offset > before) continue
    if (isStable) {
      isStable = false
      continue
    }
    for (const each of undecided) decide(each, 'open')
    break
  }
  return { batches, markers }
}

/** The complete batches, each with its control type if it is a marker. */
function* batchesOf(records: Buffer | null): Generator<readonly [BatchHeader, number | null]> {
  if (records === null) return
  for (let at = 0; at + BATCH_HEADER_BYTES <= records.length; at += batchSizeBytes(records, at)) {
    if (at + batchSizeBytes(records, at) > records.length) return
    const header = readBatchHeader(records, at)
    const [record] = header.isControl ? readRecords(records, at) : []
    yield [header, record === undefined ? null : controlTypeOf(record)]
  }
}
