// Which epochs may commit and read offsets of a consumer group.
import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { offsetCommitApi } from '../../../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../../../src/wire/messages/09-offset-fetch.ts'
import { ConsumerClient, settle } from '../../../../support/broker/consumer-members.ts'
import { GroupWorld } from '../../../../support/broker/group-world.ts'

interface From {
  readonly memberId?: string
  readonly epoch?: number
  readonly partition?: number
  readonly version?: number
}

function commit(world: GroupWorld, from: From): number {
  const { memberId = '', epoch = -1, partition = 0, version = 9 } = from
  const request = {
    groupId: 'g',
    memberId,
    generationIdOrMemberEpoch: epoch,
    topics: [{ name: 'foo', partitions: [{ partitionIndex: partition, committedOffset: 5 }] }],
  }
  return world.call(offsetCommitApi, version, request, (coordinator, decoded, respond) =>
    coordinator.offsetCommit(version, decoded, respond),
  ).response.topics[0]!.partitions[0]!.errorCode
}

function fetch(world: GroupWorld, memberId: string | null, memberEpoch: number): number {
  const topics = [{ name: 'foo', partitionIndexes: [0] }]
  const groups = [{ groupId: 'g', memberId, memberEpoch, topics }]
  return world.call(offsetFetchApi, 9, { groups }, (coordinator, decoded, respond) =>
    coordinator.offsetFetch(9, decoded, respond),
  ).response.groups[0]!.errorCode
}

/** Member `a` was assigned partitions 0 to 4 at epoch 2 and is now at epoch 3. */
function settledGroup(): GroupWorld {
  const world = new GroupWorld({ properties: { 'group.consumer.assignment.interval.ms': '0' } })
  const a = new ConsumerClient(world, 'a')
  settle([a])
  settle([a, new ConsumerClient(world, 'b')])
  expect([a.epoch, a.foo]).toEqual([3, [0, 1, 2, 3, 4]])
  return world
}

describe('a commit to a consumer group', () => {
  it.each([
    ['of its epoch', { memberId: 'a', epoch: 3 }, ErrorCode.NONE],
    ['of the epoch at which it got the partition', { memberId: 'a', epoch: 2 }, ErrorCode.NONE],
    ['from before', { memberId: 'a', epoch: 1 }, ErrorCode.STALE_MEMBER_EPOCH],
    [
      'of an old epoch and a partition of another member',
      { memberId: 'a', epoch: 2, partition: 7 },
      ErrorCode.STALE_MEMBER_EPOCH,
    ],
    [
      'of a new member and an epoch before its own',
      { memberId: 'b', epoch: 2, partition: 7 },
      ErrorCode.STALE_MEMBER_EPOCH,
    ],
    ['of an epoch to come', { memberId: 'a', epoch: 4 }, ErrorCode.STALE_MEMBER_EPOCH],
    ['of another member', { memberId: 'x', epoch: 3 }, ErrorCode.UNKNOWN_MEMBER_ID],
    ['from outside of a group that has members', {}, ErrorCode.UNKNOWN_MEMBER_ID],
    ['in an old version', { memberId: 'a', epoch: 3, version: 8 }, ErrorCode.UNSUPPORTED_VERSION],
  ])('%s', (_name, from, errorCode) => {
    expect(commit(settledGroup(), from)).toBe(errorCode)
  })

  it('from a standalone consumer is accepted if the group is empty', () => {
    const world = settledGroup()
    world.run(46_000)
    expect(commit(world, {})).toBe(ErrorCode.NONE)
    expect(world.committedOffset()).toBe(5)
  })
})

describe('reading the offsets of a consumer group', () => {
  it.each([
    [null, -1, ErrorCode.NONE],
    ['a', 3, ErrorCode.NONE],
    ['a', 2, ErrorCode.STALE_MEMBER_EPOCH],
    ['x', 3, ErrorCode.UNKNOWN_MEMBER_ID],
  ])('as %s at epoch %i', (memberId, memberEpoch, errorCode) => {
    expect(fetch(settledGroup(), memberId, memberEpoch)).toBe(errorCode)
  })
})
