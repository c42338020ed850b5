import { describe, expect, it } from 'vitest'
import { Resigned } from '../../../../../broker/controller/quorum/resigned.ts'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'

const SELF = { id: 1, directoryId: ZERO_UUID }
const TWO = { id: 2, directoryId: ZERO_UUID }

describe('a leader that resigned', () => {
  it('advertises no leader, but stores that it led', () => {
    const role = new Resigned({ epoch: 8, self: SELF, electionDeadlineMs: 50, successors: [] })
    expect(role.leaderId).toBe(-1)
    expect(role.election).toMatchObject({ leaderId: 1, leaderEpoch: 8, votedId: 1 })
  })

  it('grants no vote in the epoch it led, but grants pre-votes', () => {
    const role = new Resigned({ epoch: 8, self: SELF, electionDeadlineMs: 50, successors: [] })
    expect(role.canGrant(TWO, true, false)).toBe(false)
    expect(role.canGrant(TWO, true, true)).toBe(true)
    expect(role.canGrant(TWO, false, true)).toBe(false)
  })

  it('tracks the voters that have not acknowledged, preferred successor first', () => {
    const fields = { epoch: 8, self: SELF, electionDeadlineMs: 50, successors: [3, 2, 4] }
    const role = new Resigned(fields)
    role.onAcknowledged(2)
    role.onAcknowledged(2)
    expect(role.unackedVoters).toEqual([3, 4])
    expect(role.successors).toEqual([3, 2, 4])
  })
})
