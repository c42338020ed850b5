import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../../../src/client/client-config.ts'
import { Consumer } from '../../../../../src/client/consumer/consumer.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import {
  fetchApi,
  type FetchRequest,
  type FetchResponse,
} from '../../../../../src/wire/messages/01-fetch.ts'
import type { Input } from '../../../../../src/wire/schema.ts'
import type { Handler } from '../../../../support/client/scripted-broker.ts'
import { ScriptedCluster } from '../../../../support/client/scripted-cluster.ts'
import { settle } from '../../../../support/sim/sim-promise.ts'

const T0 = { topic: 't', partition: 0 }
const LEADER = 1
const FOLLOWER = 2
const EMPTY_AFTER_MS = 100

type PartitionAnswer = Input<FetchResponse['responses'][number]['partitions'][number]>
type FetchHandler = Handler<FetchRequest, FetchResponse>

function setUp(properties: Properties = {}) {
  const scripted = new ScriptedCluster({ brokers: 2, seed: 5 })
  scripted.createTopic('t', 1)
  const { ports } = scripted.clientNode
  const consumer = new Consumer(
    { 'bootstrap.servers': scripted.bootstrap, 'auto.offset.reset': 'earliest', ...properties },
    ports,
  )
  consumer.assign([T0])
  const { world } = scripted
  const poll = async (ms = 1000): Promise<readonly string[]> => {
    const records = await settle(world, consumer.poll(ms), ms + 5000)
    return records.map(({ value }) => value!.toString())
  }
  const fetchesOf = (id: number): readonly FetchRequest[] =>
    scripted
      .broker(id)
      .requests(fetchApi)
      .map(({ body }) => body)
  const answer = (partition: Partial<PartitionAnswer>): FetchHandler => {
    const topicId = scripted.topics.get('t')!.id
    const records = Buffer.alloc(0)
    const partitions = [{ partitionIndex: 0, highWatermark: 1, records, ...partition }]
    return (_request, reply) => reply({ responses: [{ topicId, partitions }] })
  }
  /** The follower returns the leader's records once, then only delayed empty responses. */
  const followerServes = (): void => {
    const records = Buffer.concat(scripted.partition('t', 0).batches)
    scripted.broker(FOLLOWER).on(fetchApi, (request, reply) => {
      if (records.length > 0 && request.body.topics[0]?.partitions[0]?.fetchOffset === 0) {
        answer({ records })(request, reply)
      } else {
        const { clock } = scripted.node(FOLLOWER).ports
        clock.after(EMPTY_AFTER_MS, 'test.empty', () => answer({})(request, reply))
      }
    })
  }
  return { scripted, consumer, poll, fetchesOf, answer, followerServes }
}

describe('Consumer in a fetch session', () => {
  it('sends only changes, and a full fetch when the broker loses the session', async () => {
    const { scripted, poll, fetchesOf } = setUp()
    scripted.fill('t', 0, ['a'])
    scripted.broker(LEADER).next(
      fetchApi,
      (_request, reply) => reply({ sessionId: 9, responses: [] }),
      (_request, reply) => reply({ sessionId: 9, responses: [] }),
      (_request, reply) => reply({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND }),
    )
    expect(await poll()).toEqual(['a'])
    const seen = fetchesOf(LEADER).map(({ sessionId, sessionEpoch, topics }) => [
      sessionId,
      sessionEpoch,
      topics.length,
    ])
    expect(seen.slice(0, 4)).toEqual([
      [0, 0, 1],
      // The first response omitted a partition that a full fetch response must include, so the
      // partition is delayed and requested again.
      [9, 1, 0],
      [9, 2, 0],
      [0, 0, 1],
    ])
  })
})

describe('Consumer with client.rack (KIP-392)', () => {
  it('sends its rack and fetches from the preferred read replica', async () => {
    const { scripted, poll, fetchesOf, answer, followerServes } = setUp({ 'client.rack': 'b' })
    scripted.fill('t', 0, ['a'])
    followerServes()
    scripted.broker(LEADER).next(fetchApi, answer({ preferredReadReplica: FOLLOWER }))
    expect(await poll()).toEqual(['a'])
    expect(fetchesOf(LEADER).map(({ rackId }) => rackId)).toEqual(['b'])
    expect(fetchesOf(FOLLOWER)[0]).toMatchObject({ rackId: 'b' })
  })

  it.each([ErrorCode.OFFSET_OUT_OF_RANGE, ErrorCode.NOT_LEADER_OR_FOLLOWER])(
    'asks the leader again after error %i of the follower, without a reset',
    async (errorCode) => {
      const { scripted, consumer, poll, fetchesOf, answer } = setUp({
        'client.rack': 'b',
        'auto.offset.reset': 'none',
      })
      consumer.seek(T0, 0)
      scripted.fill('t', 0, ['a'])
      scripted.broker(LEADER).next(fetchApi, answer({ preferredReadReplica: FOLLOWER }))
      scripted.broker(FOLLOWER).next(fetchApi, answer({ errorCode }))
      expect(await poll()).toEqual(['a'])
      expect(fetchesOf(LEADER).length).toBeGreaterThan(1)
      expect(fetchesOf(FOLLOWER)).toHaveLength(1)
    },
  )

  it('returns to the leader when the follower is unavailable', async () => {
    const { scripted, poll, fetchesOf, answer } = setUp({ 'client.rack': 'b' })
    scripted.fill('t', 0, ['a'])
    scripted.broker(LEADER).next(fetchApi, answer({ preferredReadReplica: FOLLOWER }))
    scripted.broker(FOLLOWER).on(fetchApi, (_request, reply) => reply.drop())
    expect(await poll(5000)).toEqual(['a'])
    expect(fetchesOf(FOLLOWER)).toHaveLength(1)
  })

  it('returns to the leader when the preferred read replica expires', async () => {
    const { scripted, poll, fetchesOf, answer, followerServes } = setUp({
      'client.rack': 'b',
      'metadata.max.age.ms': '1000',
    })
    followerServes()
    scripted.broker(LEADER).next(fetchApi, answer({ preferredReadReplica: FOLLOWER }))
    expect(await poll(500)).toEqual([])
    expect(fetchesOf(LEADER)).toHaveLength(1)
    expect(await poll(2000)).toEqual([])
    expect(fetchesOf(LEADER).length).toBeGreaterThan(1)
  })
})

describe('Consumer with a busy and an idle partition on one broker', () => {
  it('does not make the busy partition wait for fetch.max.wait.ms', async () => {
    const { scripted, consumer, poll } = setUp({ 'max.poll.records': '1' })
    scripted.createTopic('idle', 1)
    consumer.assign([T0, { topic: 'idle', partition: 0 }])
    expect(await poll()).toEqual([])
    scripted.fill('t', 0, ['a', 'b'])
    expect([await poll(), await poll()]).toEqual([['a'], ['b']])
    scripted.fill('t', 0, ['c'])
    expect(await poll(100)).toEqual(['c'])
    scripted.fill('idle', 0, ['d'])
    expect(await poll(100)).toEqual(['d'])
  })
})

describe('Consumer after its records have been destroyed', () => {
  /** Reads "a" to "c" in epoch 0. Broker 2, which has only "a", then leads and gets new records. */
  async function afterUncleanElection(properties: Properties, later: readonly string[]) {
    const site = setUp(properties)
    const { scripted, consumer, poll } = site
    consumer.seek(T0, 0)
    for (const value of ['a', 'b', 'c']) scripted.fill('t', 0, [value])
    expect(await poll()).toEqual(['a', 'b', 'c'])

    scripted.partition('t', 0).batches.length = 1
    scripted.moveLeader('t', 0, FOLLOWER)
    for (const value of later) scripted.fill('t', 0, [value])
    return site
  }

  it.each([
    ['earliest', ['x']],
    ['latest', ['x']],
    ['latest', ['x', 'y', 'z']],
  ])('continues where the logs diverge, with the policy %s and %j', async (policy, later) => {
    const { poll } = await afterUncleanElection({ 'auto.offset.reset': policy }, later)

    expect(await poll(3000)).toEqual(later)
  })

  it('reports the truncation with the policy none, until it seeks', async () => {
    const later = ['x', 'y', 'z']
    const { consumer, poll } = await afterUncleanElection({ 'auto.offset.reset': 'none' }, later)

    await expect(poll(3000)).rejects.toThrow('t-0 was truncated to offset 1, and the position is 3')
    consumer.seek(T0, 2)
    expect(await poll()).toEqual(['y', 'z'])
  })

  it('omits its rack until the new leader has validated the position', async () => {
    const { poll, fetchesOf } = await afterUncleanElection({ 'client.rack': 'b' }, ['x'])

    await poll(3000)
    await poll()

    const sent = fetchesOf(FOLLOWER).map((it) => [
      it.rackId,
      it.topics[0]?.partitions[0]?.lastFetchedEpoch,
    ])
    expect(sent.slice(0, 3)).toEqual([
      ['', 0],
      ['', 0],
      ['b', -1],
    ])
  })

  it('keeps its position after a clean election', async () => {
    const { scripted, poll } = setUp()
    scripted.fill('t', 0, ['a'])
    expect(await poll()).toEqual(['a'])

    scripted.moveLeader('t', 0, FOLLOWER)
    scripted.fill('t', 0, ['b'])

    expect(await poll(3000)).toEqual(['b'])
  })

  it('resets its position in a re-created topic that has grown beyond it', async () => {
    const { scripted, poll } = setUp()
    scripted.fill('t', 0, ['a'])
    expect(await poll()).toEqual(['a'])

    scripted.recreateTopic('t')
    scripted.fill('t', 0, ['x', 'y'])

    expect(await poll(3000)).toEqual(['x', 'y'])
  })
})
