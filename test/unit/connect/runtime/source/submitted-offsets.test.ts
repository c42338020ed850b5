import { describe, expect, it } from 'vitest'
import { SubmittedOffsets } from '../../../../../connect/runtime/source/submitted-offsets.ts'

const A = { file: 'a' }
const B = { file: 'b' }

function committable(offsets: SubmittedOffsets): readonly unknown[] {
  return offsets.takeCommittable().map(({ partition, offset }) => [partition.file, offset?.at])
}

describe('SubmittedOffsets', () => {
  it('returns the last offset before the first unacknowledged record of each partition', () => {
    const offsets = new SubmittedOffsets('c')
    const [first, second, third] = [1, 2, 3].map((at) => offsets.add(A, { at }))
    const other = offsets.add(B, { at: 7 })
    second!.isAcked = true
    other.isAcked = true
    expect(committable(offsets)).toEqual([['b', 7]])
    first!.isAcked = true
    expect(committable(offsets)).toEqual([['a', 2]])
    expect(committable(offsets)).toEqual([])
    third!.isAcked = true
    expect(committable(offsets)).toEqual([['a', 3]])
  })

  it('keeps the offset of acknowledged records that it has trimmed', () => {
    const offsets = new SubmittedOffsets('c')
    for (let at = 1; at <= 5000; at += 1) offsets.add(A, { at }).isAcked = true
    const open = offsets.add(A, { at: 5001 })
    for (let at = 5002; at <= 9000; at += 1) offsets.add(A, { at }).isAcked = true
    expect(committable(offsets)).toEqual([['a', 5000]])
    open.isAcked = true
    expect(committable(offsets)).toEqual([['a', 9000]])
  })
})
