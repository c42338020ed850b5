// The behaviour of Kafka's GroupMetadataManager, as seen in ConsumerGroupHeartbeat responses.
import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import {
  ConsumerClient,
  describeConsumers,
  heartbeat,
  settle,
} from '../../../../support/broker/consumer-members.ts'
import {
  BAR_ID,
  directoryOf,
  FOO_ID,
  GroupWorld,
  knownTopic,
} from '../../../../support/broker/group-world.ts'

/** Assigns immediately. The assignment interval has its own test. */
function newWorld(options: ConstructorParameters<typeof GroupWorld>[0] = {}): GroupWorld {
  const properties = { 'group.consumer.assignment.interval.ms': '0', ...options.properties }
  return new GroupWorld({ ...options, properties })
}

const JOIN = {
  memberId: 'a',
  memberEpoch: 0,
  rebalanceTimeoutMs: 5000,
  subscribedTopicNames: ['foo'],
  topicPartitions: [],
}
const ALL = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]

describe('an invalid heartbeat', () => {
  it.each([
    [{ memberId: '' }, "MemberId can't be empty."],
    [{ groupId: ' ' }, "GroupId can't be empty."],
    [{ instanceId: '' }, "InstanceId can't be empty."],
    [{ rackId: '' }, "RackId can't be empty."],
    [{ rebalanceTimeoutMs: -1 }, 'RebalanceTimeoutMs must be provided in first request.'],
    [{ topicPartitions: null }, 'TopicPartitions must be empty when (re-)joining.'],
    [
      { subscribedTopicNames: null },
      'Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.',
    ],
    [{ memberEpoch: -2 }, "InstanceId can't be null."],
    [{ memberEpoch: -3 }, 'MemberEpoch is invalid.'],
  ])('%o is rejected', (change, errorMessage) => {
    const response = heartbeat(newWorld(), { ...JOIN, ...change })
    expect(response).toMatchObject({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage })
  })

  it('names an assignor that does not exist', () => {
    expect(heartbeat(newWorld(), { ...JOIN, serverAssignor: 'x' })).toMatchObject({
      errorCode: ErrorCode.UNSUPPORTED_ASSIGNOR,
      errorMessage: 'ServerAssignor x is not supported. Supported assignors: uniform, range.',
    })
  })

  it('may leave the member id to the coordinator in version 0', () => {
    const { memberId, memberEpoch } = heartbeat(newWorld(), { ...JOIN, memberId: '' }, 0)
    expect(memberId).toMatch(/^[\w-]{22}$/)
    expect(memberEpoch).toBe(2)
  })
})

describe('a member of a consumer group', () => {
  it('gets every partition with its first heartbeat if it is alone', () => {
    const world = newWorld()
    expect(heartbeat(world, JOIN)).toMatchObject({
      errorCode: ErrorCode.NONE,
      memberId: 'a',
      memberEpoch: 2,
      heartbeatIntervalMs: 5000,
      assignment: { topicPartitions: [{ topicId: FOO_ID, partitions: ALL }] },
    })
    expect(describeConsumers(world)).toMatchObject({ groupState: 'Stable', groupEpoch: 2 })
  })

  it('receives its assignment only after a change or a full request', () => {
    const world = newWorld()
    const client = new ConsumerClient(world, 'a')
    client.beat()
    expect(client.beat().assignment).toBeNull()
    const full = { rebalanceTimeoutMs: 5000, subscribedTopicNames: ['foo'] }
    expect(client.beat(full).assignment).not.toBeNull()
  })

  it('revokes partitions before another member gets them', () => {
    const world = newWorld()
    const [a, b] = [new ConsumerClient(world, 'a'), new ConsumerClient(world, 'b')]
    a.beat()
    b.beat()
    expect(b.foo).toEqual([])
    expect(describeConsumers(world)).toMatchObject({ groupState: 'Reconciling', groupEpoch: 3 })
    const revoked = a.beat()
    expect(revoked.memberEpoch).toBe(2)
    expect(a.foo).toHaveLength(5)
    b.beat()
    expect(b.foo).toEqual([])
    expect(a.beat().memberEpoch).toBe(3)
    b.beat()
    expect([...a.foo, ...b.foo].toSorted((x, y) => x - y)).toEqual(ALL)
    expect(describeConsumers(world).groupState).toBe('Stable')
  })

  it('is fenced if it does not revoke them within its rebalance timeout', () => {
    const world = newWorld()
    const [a, b] = [new ConsumerClient(world, 'a'), new ConsumerClient(world, 'b')]
    a.beat()
    b.beat()
    const owned = a.owned
    a.beat()
    a.owned = owned
    for (let second = 0; second < 29; second += 1) {
      world.run(1000)
      expect(a.beat().errorCode).toBe(ErrorCode.NONE)
      a.owned = owned
      b.beat()
    }
    world.run(1001)
    expect(a.beat().errorCode).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    b.beat()
    expect(b.foo).toEqual(ALL)
  })

  it('leaves, and its partitions are reassigned on the next heartbeat', () => {
    const world = newWorld()
    const [a, b] = [new ConsumerClient(world, 'a'), new ConsumerClient(world, 'b')]
    settle([a, b])
    expect(heartbeat(world, { memberId: 'a', memberEpoch: -1 })).toMatchObject({
      errorCode: ErrorCode.NONE,
      memberId: 'a',
      memberEpoch: -1,
      heartbeatIntervalMs: 0,
    })
    expect(describeConsumers(world)).toMatchObject({ groupState: 'Assigning' })
    b.beat()
    expect(b.foo).toEqual(ALL)
  })

  it('is removed when its session expires', () => {
    const world = newWorld()
    const client = new ConsumerClient(world, 'a')
    client.beat()
    world.run(44_000)
    client.beat()
    world.run(44_000)
    expect(client.beat().errorCode).toBe(ErrorCode.NONE)
    world.run(45_001)
    expect(client.beat()).toMatchObject({
      errorCode: ErrorCode.UNKNOWN_MEMBER_ID,
      errorMessage: 'Member a is not a member of group g.',
    })
    expect(describeConsumers(world).groupState).toBe('Empty')
  })

  it('uses the configs of its group', () => {
    const world = newWorld({ properties: { 'group.consumer.min.heartbeat.interval.ms': '100' } })
    const settings = {
      'consumer.heartbeat.interval.ms': '700',
      'consumer.session.timeout.ms': '50000',
    }
    world.overrides.set('g', new Map(Object.entries(settings)))
    const client = new ConsumerClient(world, 'a')
    expect(client.beat().heartbeatIntervalMs).toBe(700)
    world.run(49_000)
    expect(client.beat().errorCode).toBe(ErrorCode.NONE)
  })

  it('cannot join a full group unless it is already a member', () => {
    const world = newWorld({ config: { consumerMaxSize: 1 } })
    heartbeat(world, JOIN)
    expect(heartbeat(world, { ...JOIN, memberId: 'b' })).toMatchObject({
      errorCode: ErrorCode.GROUP_MAX_SIZE_REACHED,
      errorMessage: 'The consumer group has reached its maximum capacity of 1 members.',
    })
    expect(heartbeat(world, JOIN).errorCode).toBe(ErrorCode.NONE)
  })

  it('gets an error if the group does not exist', () => {
    expect(heartbeat(newWorld(), { memberId: 'a', memberEpoch: 1 })).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: 'Consumer group g not found.',
    })
  })
})

describe('the epoch of a member', () => {
  function reconciled(): { world: GroupWorld; a: ConsumerClient } {
    const world = newWorld()
    const [a, b] = [new ConsumerClient(world, 'a'), new ConsumerClient(world, 'b')]
    settle([a, b])
    return { world, a }
  }

  it('greater than the known one is fenced', () => {
    const { a } = reconciled()
    expect(a.beat({ memberEpoch: a.epoch + 1 })).toMatchObject({
      errorCode: ErrorCode.FENCED_MEMBER_EPOCH,
      errorMessage:
        'The consumer group member has a greater member epoch (4) than the one known by the group coordinator (3). ' +
        'The member must abandon all its partitions and rejoin.',
    })
  })

  it('may be the previous one if the member owns only assigned partitions', () => {
    const { a } = reconciled()
    expect(a.beat({ memberEpoch: 2 }).errorCode).toBe(ErrorCode.NONE)
    const tooMuch = [{ topicId: FOO_ID, partitions: ALL }]
    expect(a.beat({ memberEpoch: 2, topicPartitions: tooMuch }).errorCode).toBe(
      ErrorCode.FENCED_MEMBER_EPOCH,
    )
    expect(a.beat({ memberEpoch: 2, topicPartitions: null }).errorCode).toBe(
      ErrorCode.FENCED_MEMBER_EPOCH,
    )
    expect(a.beat({ memberEpoch: 1 }).errorCode).toBe(ErrorCode.FENCED_MEMBER_EPOCH)
  })

  it('0 lets a known member join again', () => {
    const { world } = reconciled()
    const response = heartbeat(world, JOIN)
    expect(response).toMatchObject({ errorCode: ErrorCode.NONE, memberEpoch: 3 })
    expect(response.assignment?.topicPartitions[0]?.partitions).toHaveLength(5)
  })
})

describe("a group's subscription", () => {
  it('follows its members', () => {
    const world = newWorld()
    const client = new ConsumerClient(world, 'a')
    client.beat()
    client.beat({ subscribedTopicNames: ['bar'] })
    expect(client.owned).toEqual([])
    client.beat()
    expect(client.owned).toEqual([{ topicId: BAR_ID, partitions: ALL }])
  })

  it('may name a missing topic, which is assigned once it exists', () => {
    const topics = [knownTopic('bar', BAR_ID, 1)]
    const world = newWorld({ topics: directoryOf(topics) })
    const client = new ConsumerClient(world, 'a')
    expect(client.beat()).toMatchObject({ memberEpoch: 2, assignment: { topicPartitions: [] } })
    client.beat()
    topics.push(knownTopic('foo', FOO_ID, 2))
    expect(client.beat().memberEpoch).toBe(2)
    world.coordinator.onTopicsChanged({ names: new Set(['foo']), hasNew: true, deleted: [] })
    expect(client.beat().memberEpoch).toBe(3)
    expect(client.foo).toEqual([0, 1])
  })

  it('is refreshed when partitions are added', () => {
    const topics = [knownTopic('foo', FOO_ID, 1)]
    const world = newWorld({ topics: directoryOf(topics) })
    const client = new ConsumerClient(world, 'a')
    client.beat()
    topics[0] = knownTopic('foo', FOO_ID, 3)
    world.coordinator.onTopicsChanged({ names: new Set(['foo']), hasNew: false, deleted: [] })
    client.beat()
    expect(client.foo).toEqual([0, 1, 2])
  })
})

describe('a hundred members on 300 partitions', () => {
  it('that join together are assigned within 1.2 s, with a heartbeat every 100 ms', () => {
    const world = new GroupWorld({ topics: directoryOf([knownTopic('foo', FOO_ID, 300)]) })
    const clients = Array.from(
      { length: 100 },
      (_, index) => new ConsumerClient(world, `m${index}`),
    )
    for (let round = 0; round < 12; round += 1) {
      for (const client of clients) client.beat()
      world.run(100)
    }
    expect(describeConsumers(world).groupState).toBe('Stable')
    expect(clients.map(({ foo }) => foo.length)).toEqual(clients.map(() => 3))
  })
})

describe('a target assignment', () => {
  it('follows the one before after group.consumer.assignment.interval.ms', () => {
    const world = new GroupWorld()
    const [a, b] = [new ConsumerClient(world, 'a'), new ConsumerClient(world, 'b')]
    a.beat()
    expect(b.beat()).toMatchObject({ memberEpoch: 2, assignment: { topicPartitions: [] } })
    expect(describeConsumers(world)).toMatchObject({ groupEpoch: 3, assignmentEpoch: 2 })
    world.run(999)
    a.beat()
    expect(describeConsumers(world).assignmentEpoch).toBe(2)
    world.run(1)
    a.beat()
    expect(describeConsumers(world).assignmentEpoch).toBe(3)
  })

  it('is computed by the assignor that most members request', () => {
    const world = newWorld()
    const subscribe = (serverAssignor?: string) => ({
      subscribedTopicNames: ['foo'],
      serverAssignor,
    })
    const a = new ConsumerClient(world, 'a', subscribe('range'))
    a.beat()
    expect(describeConsumers(world).assignorName).toBe('range')
    const b = new ConsumerClient(world, 'b', subscribe('uniform'))
    settle([a, b])
    expect(describeConsumers(world).assignorName).toBe('uniform')
    const c = new ConsumerClient(world, 'c', subscribe('range'))
    settle([a, b, c])
    expect(describeConsumers(world).assignorName).toBe('range')
    expect([a.foo, b.foo, c.foo]).toEqual([
      [0, 1, 2, 3],
      [4, 5, 6],
      [7, 8, 9],
    ])
  })
})
