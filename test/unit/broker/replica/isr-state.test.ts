import { describe, expect, it } from 'vitest'
import { IsrState, type IsrProposal } from '../../../../broker/replica/isr-state.ts'

function proposal(kind: IsrProposal['kind'], isr: readonly number[]): IsrProposal {
  const members = isr.map((brokerId) => ({ brokerId, brokerEpoch: 10 + brokerId }))
  return { kind, isr, members, leaderEpoch: 1, partitionEpoch: 1 }
}

describe('IsrState', () => {
  it('counts a proposed member as in sync for the high watermark only', () => {
    const set = new IsrState([1, 2])
    set.propose(proposal('expand', [1, 2, 3]))
    expect([...set.committed]).toEqual([1, 2])
    expect([...set.maximal]).toEqual([1, 2, 3])
  })

  it('keeps a member that it proposes to drop until the controller agrees', () => {
    const set = new IsrState([1, 2])
    set.propose(proposal('shrink', [1]))
    expect([...set.maximal]).toEqual([1, 2])
    set.commit([1])
    expect([...set.maximal]).toEqual([1])
    expect(set.proposal).toBeNull()
  })

  it('returns to the committed set when a proposal is rolled back', () => {
    const set = new IsrState([1])
    set.propose(proposal('expand', [1, 2]))
    set.rollBack()
    expect([...set.maximal]).toEqual([1])
    expect(set.proposal).toBeNull()
  })

  it('rejects a second proposal while one is in flight, and a roll back without one', () => {
    const set = new IsrState([1])
    expect(() => set.rollBack()).toThrow('only a proposal')
    set.propose(proposal('expand', [1, 2]))
    expect(() => set.propose(proposal('expand', [1, 3]))).toThrow('only one ISR change')
  })
})
