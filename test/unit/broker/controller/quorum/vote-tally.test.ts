import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { VoterSet } from '../../../../../broker/controller/quorum/voter-set.ts'
import { VoteTally } from '../../../../../broker/controller/quorum/vote-tally.ts'
import { AssertionError } from '../../../../../src/base/assert.ts'

function votersOf(count: number): VoterSet {
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  return VoterSet.fromConfig(
    ids.map((nodeId) => ({ nodeId, host: `node-${nodeId}`, port: 9093 })),
    'C',
  )
}

describe('a vote tally', () => {
  it('is granted by a majority and rejected when none can be reached any more', () => {
    const tally = new VoteTally(votersOf(5))
    tally.record(1, true)
    tally.record(2, false)
    tally.record(3, true)
    tally.record(4, false)
    expect([tally.isGranted, tally.isRejected]).toEqual([false, false])
    expect(tally.pendingVoters()).toEqual([5])
    tally.record(5, true)
    expect([tally.isGranted, tally.isRejected]).toEqual([true, false])
    expect(tally.granting()).toEqual([1, 3, 5])
  })

  it('keeps a grant that is followed by a rejection', () => {
    const tally = new VoteTally(votersOf(3))
    tally.record(2, true)
    tally.record(2, false)
    expect(tally.granting()).toEqual([2])
  })

  it('rejects a vote from a non-voter', () => {
    expect(() => new VoteTally(votersOf(3)).record(4, true)).toThrow(AssertionError)
  })

  it('is never both granted and rejected, and is eventually one of them', async () => {
    await fc.assert(
      fc.property(fc.array(fc.boolean(), { minLength: 1, maxLength: 9 }), (votes) => {
        const tally = new VoteTally(votersOf(votes.length))
        for (const [index, vote] of votes.entries()) {
          tally.record(index + 1, vote)
          expect(tally.isGranted && tally.isRejected).toBe(false)
        }
        const grants = votes.filter(Boolean).length
        expect(tally.isGranted).toBe(grants > votes.length / 2)
        expect(tally.isRejected).toBe(!tally.isGranted)
      }),
    )
  })
})

describe('a voter set', () => {
  it('lists its ids in order, whatever order they were given in', () => {
    const ids = [3, 1, 2]
    const set = VoterSet.fromConfig(
      ids.map((nodeId) => ({ nodeId, host: 'h', port: nodeId })),
      'C',
    )
    expect(set.ids).toEqual([1, 2, 3])
    expect(set.othersThan(2)).toEqual([1, 3])
    expect(set.get(4)).toBeNull()
  })

  it('has no voter twice', () => {
    const voter = { nodeId: 1, host: 'h', port: 1 }
    expect(() => VoterSet.fromConfig([voter, voter], 'C')).toThrow(AssertionError)
  })
})
