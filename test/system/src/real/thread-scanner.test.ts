import { availableParallelism } from 'node:os'
import { describe, expect, it } from 'vitest'
import { ThreadScanner } from '../../../../src/real/thread-scanner.ts'
import { scanBatch } from '../../../../src/wire/scan-batch.ts'
import { writeBatch, type CodecId } from '../../../../src/wire/record-batch.ts'
import { eventually } from '../../../support/eventually.ts'

function batchOf(codec: CodecId, valueBytes: number): Buffer {
  const value = Buffer.alloc(valueBytes, 'value')
  const records = [
    { key: value.subarray(0, 3), value, timestampMs: 100 },
    { key: null, value: null, timestampMs: 90 },
  ]
  return writeBatch({ records, timestampMs: 100, codec })
}

it('leaves the batches to a broker that is not busy', () => {
  expect(new ThreadScanner(() => false).submit([batchOf(3, 10)])).toBeNull()
})

describe.skipIf(availableParallelism() < 2)('with a thread', () => {
  const scanner = new ThreadScanner(() => true)

  /** Taking a scan too early cancels it, so each attempt lets the thread have longer. */
  async function scanAll(batches: readonly Buffer[]) {
    let submitted = scanner.submit(batches)!
    return await eventually(() => {
      const last = submitted.at(-1)!.take()
      const scans = submitted.map((each) => each.take())
      scanner.releaseAll()
      if (last === undefined) submitted = scanner.submit(batches)!
      expect(last).toBeDefined()
      return scans
    })
  }

  it('scans each codec, and vouches for no corrupt, padded or very large batch', async () => {
    const corrupt = batchOf(3, 500)
    corrupt[corrupt.length - 9]! ^= 1
    const padded = Buffer.concat([batchOf(4, 500), Buffer.alloc(3)])
    const valid = ([1, 2, 3, 4] as const).map((codec) => batchOf(codec, 2000))

    const scans = await scanAll([corrupt, padded, batchOf(4, 9_000_000), ...valid])

    const scan = { minTimestampDelta: -10, maxTimestampDelta: 0, hasNullKey: true }
    expect(scans.slice(0, 3)).toEqual([undefined, undefined, undefined])
    expect(scans.slice(3)).toEqual(valid.map(() => ({ ...scan, maxRecordBytes: 2010 })))
  })

  it('never gives a batch the scan of another that had its memory', async () => {
    const batches = Array.from({ length: 37 }, (_, index) => batchOf(3, 100 + 500 * index))
    const expected = batches.map((batch) => scanBatch(batch)!.maxRecordBytes)
    let round = 0
    let scanned = 0
    let wrong = 0

    await eventually(() => {
      for (let count = 0; count < 2000; count += 1) {
        const chosen = [0, 5, 11].map((step) => (round + step) % batches.length)
        const submitted = scanner.submit(chosen.map((index) => batches[index]!))!
        // The broker's own work takes about as long as the thread's.
        scanBatch(batches[(round++ * 7) % batches.length]!)
        for (const [at, each] of submitted.entries()) {
          const scan = each.take()
          if (scan !== undefined) scanned += 1
          if (scan !== undefined && scan.maxRecordBytes !== expected[chosen[at]!]) wrong += 1
          each.batch.fill(0)
        }
        scanner.releaseAll()
      }
      expect(scanned).toBeGreaterThan(0)
    })
    expect(wrong).toBe(0)
  })

  it('accepts no more than its memory holds, until that is released', () => {
    const batch = Buffer.alloc(3 * 1024 * 1024)
    expect(scanner.submit([batch])).toHaveLength(1)
    expect(scanner.submit([batch])).toBeNull()
    scanner.releaseAll()
    expect(scanner.submit([batch])).toHaveLength(1)
    scanner.releaseAll()
  })
})
