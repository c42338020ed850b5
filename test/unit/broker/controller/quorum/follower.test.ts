import { describe, expect, it } from 'vitest'
import { Follower } from '../../../../../broker/controller/quorum/follower.ts'
import { ZERO_UUID } from '../../../../../src/base/uuid.ts'

const CANDIDATE = { id: 3, directoryId: ZERO_UUID }

function follower(): Follower {
  return new Follower({ epoch: 4, leaderId: 2, votedKey: CANDIDATE, fetchDeadlineMs: 100 })
}

describe('a follower', () => {
  it('stores both its vote and its leader', () => {
    expect(follower().election).toEqual({
      leaderId: 2,
      leaderEpoch: 4,
      votedId: 3,
      votedDirectoryId: ZERO_UUID,
    })
  })

  it('rejects standard votes in its epoch, even for the candidate it voted for', () => {
    expect(follower().canGrant(CANDIDATE, true, false)).toBe(false)
  })

  it('grants pre-votes to an up-to-date log only after losing contact with its leader', () => {
    const role = follower()
    expect(role.canGrant(CANDIDATE, true, true)).toBe(true)
    expect(role.canGrant(CANDIDATE, false, true)).toBe(false)
    role.onFetched(200)
    expect(role.canGrant(CANDIDATE, true, true)).toBe(false)
    role.onFetchFailed()
    expect(role.canGrant(CANDIDATE, true, true)).toBe(true)
  })

  it('counts consecutive failed fetches', () => {
    const role = follower()
    role.onFetchFailed()
    role.onFetchFailed()
    expect(role.failedFetches).toBe(2)
    role.onFetched(300)
    expect([role.failedFetches, role.fetchDeadlineMs]).toEqual([0, 300])
  })

  it('starts an election early when its leader leaves', () => {
    const role = follower()
    role.onFetched(900)
    role.onLeaderResigned(250)
    expect([role.fetchDeadlineMs, role.canGrant(CANDIDATE, true, true)]).toEqual([250, true])
  })
})
