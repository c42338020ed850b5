// Online migration between the classic and consumer protocols, and groups with members of both.
import { describe, expect, it } from 'vitest'
import { dumpOfGroups } from '../../../../../broker/group/group-dump.ts'
import { encodeSubscription } from '../../../../../src/client/consumer/consumer-protocol.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { ClassicConsumer } from '../../../../support/broker/classic-consumer.ts'
import {
  ConsumerClient,
  describeConsumers,
  heartbeat,
} from '../../../../support/broker/consumer-members.ts'
import { GroupWorld } from '../../../../support/broker/group-world.ts'

const ALL = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]

const COOPERATIVE = [
  {
    name: 'cooperative-sticky',
    metadata: encodeSubscription({ topics: ['foo'], ownedPartitions: [], generation: -1 }),
  },
]

function newWorld(config: ConstructorParameters<typeof GroupWorld>[0] = {}): GroupWorld {
  return new GroupWorld({
    ...config,
    properties: { 'group.consumer.assignment.interval.ms': '0' },
  })
}

/** Runs every member for a while, then checks that memory matches the log. */
function play(
  world: GroupWorld,
  members: readonly (ClassicConsumer | ConsumerClient)[],
  rounds = 12,
): void {
  for (let round = 0; round < rounds; round += 1) {
    for (const member of members) {
      if (member instanceof ClassicConsumer) member.step()
      else member.beat()
      expect(dumpOfGroups(world.shard)).toBe(world.replayedDump())
    }
    world.run(100)
  }
}

function classicGroup(world: GroupWorld): [ClassicConsumer, ClassicConsumer] {
  const members: [ClassicConsumer, ClassicConsumer] = [
    new ClassicConsumer(world),
    new ClassicConsumer(world),
  ]
  play(world, members)
  expect(world.shard.classicGroup('g')).toMatchObject({ state: 'Stable' })
  return members
}

function partitionsOf(...members: readonly (ClassicConsumer | ConsumerClient)[]): number[] {
  return members.flatMap((member) => [...member.foo]).toSorted((a, b) => a - b)
}

describe('a classic group', () => {
  it('is upgraded when a consumer-protocol member joins, and keeps its members', () => {
    const world = newWorld()
    const [a, b] = classicGroup(world)
    const c = new ConsumerClient(world, 'c')
    c.beat()
    const described = describeConsumers(world)
    expect(described.members.map(({ memberType }) => memberType)).toEqual([0, 0, 1])
    play(world, [a, b, c])
    expect(describeConsumers(world).groupState).toBe('Stable')
    expect(partitionsOf(a, b, c)).toEqual(ALL)
    expect(c.foo.length).toBeGreaterThan(2)
  })

  it('that is empty is replaced, and its offsets stay', () => {
    const world = newWorld()
    world.commit(7)
    new ConsumerClient(world, 'c').beat()
    expect(describeConsumers(world).groupState).toBe('Stable')
    expect(world.committedOffset()).toBe(7)
    expect(dumpOfGroups(world.shard)).toBe(world.replayedDump())
  })

  it('makes members with a pending join or sync rejoin', () => {
    const world = newWorld()
    const [a, b] = classicGroup(world)
    const late = world.joinNew({ protocols: COOPERATIVE })
    expect(late.hasResponse).toBe(false)
    const c = new ConsumerClient(world, 'c')
    c.beat()
    expect(late.response.errorCode).toBe(ErrorCode.REBALANCE_IN_PROGRESS)
    play(world, [a, b, c])
    expect(partitionsOf(a, b, c).length).toBeGreaterThan(5)
  })

  it.each([
    ['downgrade', 'online upgrade is disabled'],
    ['disabled', 'online upgrade is disabled'],
  ] as const)('stays one when the policy is %s', (consumerMigrationPolicy, why) => {
    const world = newWorld({ config: { consumerMigrationPolicy } })
    classicGroup(world)
    expect(new ConsumerClient(world, 'c').beat()).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: `Cannot upgrade classic group g to consumer group because ${why}.`,
    })
  })

  it('of another protocol type is not upgraded', () => {
    const world = newWorld()
    world.joinNew({ protocolType: 'connect' })
    expect(new ConsumerClient(world, 'c').beat().errorMessage).toBe(
      'Cannot upgrade classic group g to consumer group because the group does not use the consumer embedded protocol.',
    )
  })

  it('with malformed assignments is not upgraded', () => {
    const world = newWorld()
    world.stableGroup(1)
    expect(new ConsumerClient(world, 'c').beat().errorMessage).toBe(
      'Cannot upgrade classic group g to consumer group because the embedded consumer protocol is malformed.',
    )
  })
})

describe('a consumer group', () => {
  it('takes members of the classic protocol', () => {
    const world = newWorld()
    const a = new ConsumerClient(world, 'a')
    a.beat()
    const b = new ClassicConsumer(world)
    play(world, [a, b])
    expect(a.foo).toHaveLength(5)
    expect(partitionsOf(a, b)).toEqual(ALL)
    expect(b.error).toBe(ErrorCode.NONE)
  })

  it('is downgraded when only classic members remain', () => {
    const world = newWorld()
    const [a, b] = classicGroup(world)
    const c = new ConsumerClient(world, 'c')
    play(world, [a, b, c])
    heartbeat(world, { memberId: 'c', memberEpoch: -1 })
    expect(world.shard.classicGroup('g')).toMatchObject({ state: 'PreparingRebalance' })
    play(world, [a, b])
    expect(world.shard.classicGroup('g')).toMatchObject({ state: 'Stable' })
    expect(partitionsOf(a, b)).toEqual(ALL)
  })

  it.each(['upgrade', 'disabled'] as const)('is not downgraded when the policy is %s', (policy) => {
    const world = newWorld({ config: { consumerMigrationPolicy: policy } })
    const a = new ConsumerClient(world, 'a')
    a.beat()
    const b = new ClassicConsumer(world)
    play(world, [a, b])
    expect(b.error).toBe(
      policy === 'disabled' ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL : ErrorCode.NONE,
    )
    heartbeat(world, { memberId: 'a', memberEpoch: -1 })
    expect(world.shard.groups.get('g')?.type).toBe('consumer')
  })

  it('is downgraded when its last consumer, a static member, rejoins with the classic protocol', () => {
    const world = newWorld()
    const a = new ConsumerClient(world, 'a', { subscribedTopicNames: ['foo'], instanceId: 'i' })
    a.beat()
    const b = new ClassicConsumer(world)
    play(world, [a, b])
    const before = a.foo
    a.beat({ memberEpoch: -2 })
    const again = new ClassicConsumer(world, ['foo'], 'i')
    again.join()
    expect(world.shard.classicGroup('g')).toMatchObject({ state: 'Stable' })
    play(world, [b, again])
    expect(again.foo).toEqual(before)
    expect(partitionsOf(b, again)).toEqual(ALL)
  })

  it('that is empty becomes a classic one for the first member of that protocol', () => {
    const world = newWorld()
    new ConsumerClient(world, 'a').beat()
    heartbeat(world, { memberId: 'a', memberEpoch: -1 })
    const b = new ClassicConsumer(world)
    play(world, [b])
    expect(world.shard.classicGroup('g')).toMatchObject({ state: 'Stable' })
    expect(b.foo).toEqual(ALL)
  })

  it('is deleted with all of its records', () => {
    const world = newWorld()
    new ConsumerClient(world, 'a').beat()
    heartbeat(world, { memberId: 'a', memberEpoch: -1 })
    expect(dumpOfGroups(world.shard)).toContain('consumer group "g"')
    world.run(86_400_000 * 8)
    expect(dumpOfGroups(world.shard)).toBe('')
    expect(world.replayedDump()).toBe('')
  })
})

describe('a member of the classic protocol in a consumer group', () => {
  function mixed(): { world: GroupWorld; a: ConsumerClient; b: ClassicConsumer } {
    const world = newWorld()
    const a = new ConsumerClient(world, 'a')
    a.beat()
    const b = new ClassicConsumer(world)
    play(world, [a, b])
    return { world, a, b }
  }

  it('is rejected with classic protocol errors', () => {
    const { world, a, b } = mixed()
    const beat = (memberId: string, generationId: number): number =>
      world.heartbeat({ memberId, generationId }).response.errorCode
    expect(beat(b.memberId, b.generation)).toBe(ErrorCode.NONE)
    expect(beat(b.memberId, b.generation + 1)).toBe(ErrorCode.ILLEGAL_GENERATION)
    expect(beat('x', b.generation)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(beat('a', a.epoch)).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    const commit = world.commit(1, { memberId: b.memberId, generation: b.generation + 1 }).response
    expect(commit.topics[0]!.partitions[0]!.errorCode).toBe(ErrorCode.ILLEGAL_GENERATION)
  })

  it('must have a protocol that the other classic members have', () => {
    const { world } = mixed()
    const other = world.join({ protocols: [{ name: 'other', metadata: Buffer.alloc(0) }] })
    expect(other.response.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    const type = world.join({ protocolType: 'connect' })
    expect(type.response.errorCode).toBe(ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
  })

  it('is removed when it does not fetch its assignment in time', () => {
    const { world } = mixed()
    const late = world.joinNew({ protocols: COOPERATIVE })
    expect(late.response.errorCode).toBe(ErrorCode.NONE)
    expect(describeConsumers(world).members).toHaveLength(3)
    const { memberId, generationId } = late.response
    for (let second = 0; second < 31; second += 1) {
      world.heartbeat({ memberId, generationId })
      world.run(1000)
    }
    const ids = describeConsumers(world).members.map((member) => member.memberId)
    expect(ids).not.toContain(memberId)
  })
})
