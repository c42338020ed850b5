// A share consumer receives its acquired records, and an unreadable one does not affect the rest.
import { describe, expect, it } from 'vitest'
import { ShareAcknowledgements } from '../../../../../src/client/share/share-acknowledgements.ts'
import { acquiredRecords } from '../../../../../src/client/share/share-records.ts'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'
import type { PartitionData } from '../../../../../src/wire/messages/78-share-fetch.ts'
import { patchBatch, writeBatch } from '../../../../../src/wire/record-batch.ts'

const PARTITION = { topic: 't', partition: 0, topicId: ZERO_UUID }

/** A batch of two records. */
function batchAt(baseOffset: number): Buffer {
  const records = ['a', 'b'].map((value) => ({ key: null, value: Buffer.from(value) }))
  const bytes = writeBatch({ timestampMs: 1, records })
  patchBatch(bytes, 0, baseOffset, 0)
  return bytes
}

function take(records: Buffer, ranges: readonly (readonly [number, number])[]) {
  const acknowledgements = new ShareAcknowledgements()
  const answer = {
    records,
    acquiredRecords: ranges.map(([firstOffset, lastOffset]) => ({
      firstOffset,
      lastOffset,
      deliveryCount: 1,
    })),
  } as unknown as PartitionData
  const acquired = acquiredRecords(PARTITION, answer, true, acknowledgements)
  return {
    offsets: acquired.records.map(({ offset }) => offset),
    problem: acquired.problem?.message ?? null,
    acknowledged: acknowledgements
      .batchesOf(PARTITION)
      .map((each) => [each.firstOffset, each.lastOffset, ...each.acknowledgeTypes]),
  }
}

describe('acquiredRecords', () => {
  it('returns the acquired records and acknowledges offsets without a record as gaps', () => {
    const records = Buffer.concat([batchAt(0), batchAt(5)])
    const ranges = [
      [1, 4],
      [5, 6],
    ] as const
    expect(take(records, ranges)).toEqual({
      offsets: [1, 5, 6],
      problem: null,
      acknowledged: [[2, 4, 0]],
    })
  })

  it('rejects a corrupt batch and releases the records after it', () => {
    const damaged = batchAt(2)
    damaged[damaged.length - 1]! ^= 1
    const records = Buffer.concat([batchAt(0), damaged, batchAt(4)])
    const ranges = [
      [0, 1],
      [2, 3],
      [4, 5],
    ] as const
    expect(take(records, ranges)).toEqual({
      offsets: [0, 1],
      problem: expect.stringContaining('the batch at offset 2 of t-0 has a wrong CRC'),
      acknowledged: [
        [2, 3, 3],
        [4, 5, 2],
      ],
    })
  })
})
