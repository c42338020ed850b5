import { expect, it } from 'vitest'
import {
  hasCaughtUp,
  hasUnreplicatedTail,
} from '../../../../scenarios/chaos/faults/replica-sizes.ts'

const IDLE = { leader: 10, followers: [10, 10] }
const AHEAD = { leader: 30, followers: [10, 20] }
const ON_ONE_FOLLOWER = { leader: 20, followers: [10, 20] }

it('finds a tail that only the leader has, unless another partition is stuck without one', () => {
  expect(hasUnreplicatedTail([IDLE, AHEAD])).toBe(true)
  expect(hasUnreplicatedTail([IDLE])).toBe(false)
  expect(hasUnreplicatedTail([ON_ONE_FOLLOWER])).toBe(false)
  expect(hasUnreplicatedTail([AHEAD, ON_ONE_FOLLOWER])).toBe(false)
})

it("compares followers with the leader's earlier size, because writes continue", () => {
  const earlier = new Map([['t-0', AHEAD]])
  expect(hasCaughtUp(earlier, new Map([['t-0', { leader: 50, followers: [30, 40] }]]))).toBe(true)
  expect(hasCaughtUp(earlier, new Map([['t-0', { leader: 50, followers: [20, 50] }]]))).toBe(false)
})
