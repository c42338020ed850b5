import { describe, expect, it } from 'vitest'
import { Release } from '../../../../../broker/release/release.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import {
  ConsumerClient,
  describeConsumers,
  heartbeat,
  settle,
} from '../../../../support/broker/consumer-members.ts'
import { GroupWorld } from '../../../../support/broker/group-world.ts'

const STATIC = { subscribedTopicNames: ['foo'], instanceId: 'i' }

function settledGroup(): { world: GroupWorld; a: ConsumerClient; b: ConsumerClient } {
  const world = new GroupWorld({ properties: { 'group.consumer.assignment.interval.ms': '0' } })
  const [a, b] = [new ConsumerClient(world, 'a', STATIC), new ConsumerClient(world, 'b')]
  settle([a, b])
  return { world, a, b }
}

describe('a static member of a consumer group', () => {
  it('that leaves temporarily regains its partitions under a new ID, without a rebalance', () => {
    const { world, a, b } = settledGroup()
    const before = a.foo
    expect(a.beat({ memberEpoch: -2 })).toMatchObject({
      errorCode: ErrorCode.NONE,
      memberEpoch: -2,
    })
    expect(b.beat().assignment).toBeNull()
    const again = new ConsumerClient(world, 'a2', STATIC)
    again.beat()
    expect(again.foo).toEqual(before)
    expect(b.beat().memberEpoch).toBe(b.epoch)
    expect(describeConsumers(world).members.map(({ memberId }) => memberId)).toEqual(['b', 'a2'])
    expect(world.replayedDump()).toContain('"a2"')
  })

  it.each([
    ['4.4', ErrorCode.NONE],
    ['4.3', ErrorCode.GROUP_MAX_SIZE_REACHED],
  ])('that returns to a full group of Kafka %s gets error %i', (release, errorCode) => {
    const world = new GroupWorld({
      config: { consumerMaxSize: 1, rules: Release.of(release).rules },
    })
    const member = new ConsumerClient(world, 'a', STATIC)
    settle([member])
    member.beat({ memberEpoch: -2 })

    expect(new ConsumerClient(world, 'a2', STATIC).beat()).toMatchObject({ errorCode })
  })

  it('cannot be replaced while it is active', () => {
    const { world } = settledGroup()
    expect(new ConsumerClient(world, 'a2', STATIC).beat()).toMatchObject({
      errorCode: ErrorCode.UNRELEASED_INSTANCE_ID,
      errorMessage:
        'Static member a2 with instance id i cannot join the group because the instance id is owned by a member.',
    })
  })

  it('fences another member that uses its instance ID', () => {
    const { world, a } = settledGroup()
    const request = { memberId: 'x', instanceId: 'i', memberEpoch: a.epoch }
    expect(heartbeat(world, request)).toMatchObject({
      errorCode: ErrorCode.FENCED_INSTANCE_ID,
      errorMessage: 'Static member x with instance id i was fenced by member a.',
    })
    expect(heartbeat(world, { ...request, instanceId: 'j' })).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
      errorMessage: 'Instance id j is unknown.',
    })
  })

  it('that does not come back in its session leaves its partitions to the others', () => {
    const { world, a, b } = settledGroup()
    a.beat({ memberEpoch: -2 })
    world.run(44_000)
    b.beat()
    world.run(2000)
    settle([b])
    expect(b.foo).toHaveLength(10)
  })

  it('can leave permanently', () => {
    const { a, b } = settledGroup()
    expect(a.beat({ memberEpoch: -1 })).toMatchObject({
      errorCode: ErrorCode.NONE,
      memberEpoch: -1,
    })
    settle([b])
    expect(b.foo).toHaveLength(10)
  })
})
