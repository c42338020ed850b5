import { describe, expect, it } from 'vitest'
import type { TopicPartition } from '../../../../../src/base/topic-partition.ts'
import type { Properties } from '../../../../../src/client/client-config.ts'
import { Consumer, type SubscribeTo } from '../../../../../src/client/consumer/consumer.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { offsetCommitApi } from '../../../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../../../src/wire/messages/09-offset-fetch.ts'
import { consumerGroupHeartbeatApi } from '../../../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import { ScriptedCluster } from '../../../../support/client/scripted-cluster.ts'
import { ScriptedReconcilingGroup } from '../../../../support/client/scripted-reconciling-group.ts'
import { settle, settleFor } from '../../../../support/sim/sim-promise.ts'

function setUp() {
  const scripted = new ScriptedCluster({ brokers: 1, seed: 9 })
  scripted.createTopic('t', 4)
  const group = new ScriptedReconcilingGroup(scripted, 't')
  const { world } = scripted
  const log: string[] = []
  const open = (name: string, properties: Properties = {}, to: SubscribeTo = ['t']) => {
    const consumer = new Consumer(
      {
        'bootstrap.servers': scripted.bootstrap,
        'group.id': 'g',
        'group.protocol': 'consumer',
        'client.id': name,
        'auto.offset.reset': 'earliest',
        'enable.auto.commit': 'false',
        ...properties,
      },
      world.node(name).ports,
    )
    const note =
      (what: string) =>
      (partitions: readonly TopicPartition[]): void => {
        log.push(`${name} ${what} ${partitions.map(({ partition }) => partition).join()}`)
      }
    consumer.subscribe(to, {
      onAssigned: note('assigned'),
      onRevoked: note('revoked'),
      onLost: note('lost'),
    })
    return consumer
  }
  const pollAll = async (consumers: readonly Consumer[], ms: number) => {
    const values: string[] = []
    const endMs = world.scheduler.nowMs + ms
    while (world.scheduler.nowMs < endMs) {
      const got = await settle(world, Promise.all(consumers.map((each) => each.poll(20))))
      values.push(...got.flat().map(({ value }) => value!.toString()))
    }
    return values
  }
  const beats = () => scripted.broker(1).requests(consumerGroupHeartbeatApi)
  const done = <T>(promise: Promise<T>): Promise<T> => settle(world, promise)
  return { scripted, world, group, log, open, pollAll, beats, done }
}

describe('Consumer with group.protocol=consumer', () => {
  it('sends all heartbeat fields once and then omits unchanged ones', async () => {
    const { scripted, open, pollAll, beats } = setUp()
    scripted.fill('t', 2, ['a'])
    const a = open('a', { 'client.rack': 'r1', 'group.remote.assignor': 'range' })
    expect(await pollAll([a], 500)).toEqual(['a'])
    const [join, acknowledged, ...later] = beats().map(({ body }) => body)
    expect(join).toMatchObject({
      memberId: a.memberId(),
      memberEpoch: 0,
      rackId: 'r1',
      rebalanceTimeoutMs: 300_000,
      subscribedTopicNames: ['t'],
      subscribedTopicRegex: null,
      serverAssignor: 'range',
      topicPartitions: [],
    })
    const topicId = scripted.topics.get('t')!.id
    const silent = { rackId: null, rebalanceTimeoutMs: -1, subscribedTopicNames: null }
    expect(acknowledged).toMatchObject({
      memberEpoch: 1,
      topicPartitions: [{ topicId, partitions: [0, 1, 2, 3] }],
      ...silent,
    })
    expect(later.length).toBeGreaterThan(2)
    for (const beat of later) expect(beat).toMatchObject({ ...silent, topicPartitions: null })
    expect(a.generation()).toBe(1)
  })

  it('revokes only the reassigned partitions, before their next owner receives them', async () => {
    const { group, log, open, pollAll, done } = setUp()
    const a = open('a')
    await pollAll([a], 300)
    const b = open('b')
    await pollAll([a, b], 600)
    expect(log).toEqual([
      'a assigned 0,1,2,3',
      'b assigned ',
      'a revoked 2,3',
      'a assigned ',
      'b assigned 2,3',
    ])
    expect([a.generation(), b.generation()]).toEqual([2, 2])
    await done(b.close())
    await pollAll([a], 400)
    expect(log.slice(5)).toEqual(['b revoked 2,3', 'a assigned 2,3'])
    await done(a.close())
    expect(group.members.size).toBe(0)
  })

  it('keeps reading its retained partitions while others are assigned', async () => {
    const { scripted, open, pollAll } = setUp()
    const a = open('a')
    await pollAll([a], 300)
    scripted.fill('t', 0, ['x'])
    const b = open('b')
    expect(await pollAll([a, b], 600)).toEqual(['x'])
    scripted.fill('t', 0, ['y'])
    scripted.fill('t', 3, ['z'])
    expect([...(await pollAll([a, b], 300))].sort()).toEqual(['y', 'z'])
  })

  it('commits before it revokes', async () => {
    const { scripted, group, log, open, pollAll } = setUp()
    scripted.fill('t', 3, ['x', 'y'])
    const a = open('a', { 'enable.auto.commit': 'true' })
    await pollAll([a], 300)
    expect(group.offsets.size).toBe(0)
    const b = open('b')
    expect(await pollAll([a, b], 600)).toEqual([])
    expect(group.offsets.get('t-3')).toBe(2)
    expect(log).toContain('b assigned 2,3')
  })

  it('rejoins with the same member ID and no partitions after being fenced', async () => {
    const { group, log, open, pollAll, beats } = setUp()
    const a = open('a')
    await pollAll([a], 300)
    const memberId = a.memberId()
    group.kick(memberId)
    await pollAll([a], 500)
    expect(log).toEqual(['a assigned 0,1,2,3', 'a lost 0,1,2,3', 'a assigned 0,1,2,3'])
    expect(a.memberId()).toBe(memberId)
    const joins = beats().filter(({ body }) => body.memberEpoch === 0)
    expect(joins.map(({ body }) => body.topicPartitions)).toEqual([[], []])
  })

  it('resends all fields after a lost heartbeat response', async () => {
    const { scripted, log, open, pollAll, beats } = setUp()
    const a = open('a')
    await pollAll([a], 300)
    const before = beats().length
    scripted.broker(1).next(consumerGroupHeartbeatApi, (_request, reply) => reply.drop())
    await pollAll([a], 500)
    const [, again] = beats().slice(before)
    expect(again!.body).toMatchObject({ memberEpoch: 1, subscribedTopicNames: ['t'] })
    expect(again!.body.topicPartitions![0]!.partitions).toEqual([0, 1, 2, 3])
    expect(log).toEqual(['a assigned 0,1,2,3'])
  })

  it('commits and fetches offsets with its member epoch, even just after a bump', async () => {
    const { scripted, group, open, pollAll, done } = setUp()
    const a = open('a')
    await pollAll([a], 300)
    group.commitError = ErrorCode.STALE_MEMBER_EPOCH
    await done(a.commitSync([{ topic: 't', partition: 0, offset: 7 }]))
    expect(group.offsets.get('t-0')).toBe(7)
    const commits = scripted.broker(1).requests(offsetCommitApi)
    expect(commits.map(({ body }) => body.generationIdOrMemberEpoch)).toEqual([1, 1])
    const [fetched] = scripted.broker(1).requests(offsetFetchApi)
    expect(fetched!.body.groups[0]).toMatchObject({ memberId: a.memberId(), memberEpoch: 1 })
  })

  it('leaves temporarily as a static member and permanently otherwise', async () => {
    const { open, pollAll, beats, done } = setUp()
    const a = open('a', { 'group.instance.id': 'one' })
    await pollAll([a], 200)
    await done(a.close())
    const b = open('b')
    await pollAll([b], 200)
    await done(b.close())
    const left = beats().filter(({ body }) => body.memberEpoch < 0)
    expect(left.map(({ body }) => [body.instanceId, body.memberEpoch])).toEqual([
      ['one', -2],
      [null, -1],
    ])
  })

  it('rejects the poll when it cannot join, and retries at the next poll', async () => {
    const { scripted, open, pollAll } = setUp()
    const errorCode = ErrorCode.UNRELEASED_INSTANCE_ID
    scripted
      .broker(1)
      .next(consumerGroupHeartbeatApi, (_request, reply) =>
        reply({ errorCode, errorMessage: 'somebody has it' }),
      )
    const a = open('a', { 'group.instance.id': 'one' })
    await expect(pollAll([a], 300)).rejects.toMatchObject({
      code: 'UNRELEASED_INSTANCE_ID',
      message: 'somebody has it',
    })
    await pollAll([a], 300)
    expect(a.assignment()).toHaveLength(4)
  })

  it('leaves when it is not polled for max.poll.interval.ms, and comes back with the next poll', async () => {
    const { world, group, log, open, pollAll } = setUp()
    const a = open('a', { 'max.poll.interval.ms': '2000' })
    await pollAll([a], 300)
    await settleFor(world, 2500)
    expect(group.members.size).toBe(0)
    await pollAll([a], 400)
    expect(log).toEqual(['a assigned 0,1,2,3', 'a lost 0,1,2,3', 'a assigned 0,1,2,3'])
  })

  it('subscribes with a broker-side pattern and clears it for topic names', async () => {
    const { open, pollAll, beats } = setUp()
    const a = open('a', {}, { pattern: 't.*' })
    await pollAll([a], 300)
    expect(a.assignment()).toHaveLength(4)
    a.subscribe(['t'])
    await pollAll([a], 300)
    const told = beats()
      .map(({ body }) => [body.subscribedTopicNames, body.subscribedTopicRegex])
      .filter(([names, regex]) => names !== null || regex !== null)
    expect(told).toEqual([
      [[], 't.*'],
      [['t'], ''],
    ])
  })

  it('rejects configs of the other group protocol', () => {
    const { open } = setUp()
    expect(() => open('a', { 'session.timeout.ms': '1000' })).toThrow(
      'session.timeout.ms cannot be set when group.protocol=CONSUMER',
    )
    const classic = { 'group.protocol': 'classic' }
    expect(() => open('b', { ...classic, 'group.remote.assignor': 'range' })).toThrow(
      'group.remote.assignor cannot be set when group.protocol=CLASSIC',
    )
    expect(() => open('c', classic, { pattern: 't.*' })).toThrow('requires group.protocol=consumer')
  })
})
