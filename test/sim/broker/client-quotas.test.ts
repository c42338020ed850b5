// Client quotas on complete nodes, with clients that ignore their throttle times.
import { describe, expect, it } from 'vitest'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { deleteTopicsApi } from '../../../src/wire/messages/20-delete-topics.ts'
import { createPartitionsApi } from '../../../src/wire/messages/37-create-partitions.ts'
import { produceBody } from '../../support/client/quota-client.ts'
import { QuotaWorld } from '../../support/sim/quota-world.ts'

async function worldWith(
  quotas: Readonly<Record<string, number>>,
  options: ConstructorParameters<typeof QuotaWorld>[0] = {},
): Promise<QuotaWorld> {
  const world = new QuotaWorld(options)
  await world.apply(world.admin.create('t', 1))
  await world.apply(world.admin.setQuota({ 'client-id': 'app' }, quotas))
  return world
}

const endOffset = (world: QuotaWorld): number =>
  world.cluster.view(1).partitions()[0]!.log.logEndOffset

describe('producer_byte_rate', () => {
  it('responds at once, then mutes the connection even beyond the idle timeout', async () => {
    const properties = { 'connections.max.idle.ms': '5000' }
    const world = await worldWith({ producer_byte_rate: 1000 }, { properties })
    const app = world.client('app')
    const startMs = world.nowMs
    const { throttleTimeMs } = await world.settle(app.produce('t', 30_000))
    expect(throttleTimeMs / 1000).toBeCloseTo(20, 0)
    expect(world.nowMs - startMs).toBeLessThan(100)
    const next = world.probe(app)
    world.run(throttleTimeMs - 100)
    expect(next.state).toBe('waiting')
    world.run(200)
    expect(next.state).toBe('served')
    expect(world.fieldsOf('quota.throttled')).toEqual([
      {
        quota: 'producer_byte_rate',
        api: 'Produce',
        user: 'ANONYMOUS',
        clientId: 'app',
        throttleTimeMs,
      },
    ])
  })

  it.each([1, -1])('holds pipelined requests with acks=%i to the rate', async (acks) => {
    const world = await worldWith({ producer_byte_rate: 10_000 })
    const app = world.client('app')
    for (let sent = 0; sent < 100; sent += 1) {
      app.send(produceApi, 9, produceBody('t', 10_000, acks), () => undefined)
    }
    world.run(500)
    expect(endOffset(world)).toBeLessThanOrEqual(11)
    world.run(50_000)
    expect(endOffset(world)).toBeGreaterThanOrEqual(45)
    expect(endOffset(world)).toBeLessThanOrEqual(65)
  })

  it('throttles acks=0, and keeps the requests of a client that disconnects meanwhile', async () => {
    const world = await worldWith({ producer_byte_rate: 1000 })
    const app = world.client('app')
    for (let sent = 0; sent < 3; sent += 1) {
      app.send(produceApi, 9, produceBody('t', 12_000, 0))
    }
    world.run(100)
    app.close()
    world.run(100)
    expect(endOffset(world)).toBe(1)
    world.run(30_000)
    expect(endOffset(world)).toBe(3)
  })

  it('uses quota.window.*, and ends when the quota is removed', async () => {
    const properties = { 'quota.window.num': '2', 'quota.window.size.seconds': '3' }
    const world = await worldWith({ producer_byte_rate: 1000 }, { properties })
    const produce = () => world.settle(world.client('app').produce('t', 10_000))
    expect((await produce()).throttleTimeMs / 1000).toBeCloseTo(7, 0)
    await world.apply(world.admin.setQuota({ 'client-id': 'app' }, { producer_byte_rate: null }))
    expect((await produce()).throttleTimeMs).toBe(0)
  })
})

describe('consumer_byte_rate', () => {
  it('returns an empty response over quota, and the same records in the session later', async () => {
    const world = await worldWith({ consumer_byte_rate: 1000 })
    const app = world.client('app')
    await world.settle(world.admin.produce('t', 8000))
    const { sessionId } = await world.settle(app.fetch('t', 0))
    await world.settle(world.admin.produce('t', 8000))
    const throttled = await world.settle(app.fetch('t', 1, { sessionId, sessionEpoch: 1 }))
    expect(throttled).toMatchObject({ errorCode: 0, sessionId, responses: [] })
    expect(throttled.throttleTimeMs).toBeGreaterThan(5000)
    world.run(12_000)
    const later = await world.settle(app.fetch('t', 1, { sessionId, sessionEpoch: 2, topics: [] }))
    expect(later.throttleTimeMs).toBe(0)
    expect(later.responses[0]!.partitions[0]!.records!.length).toBeGreaterThan(8000)
  })

  it('limits a fetch to the window, so that a large backlog can be read', async () => {
    const world = await worldWith({ consumer_byte_rate: 1000 })
    for (let sent = 0; sent < 10; sent += 1) await world.settle(world.admin.produce('t', 4000))
    const app = world.client('app')
    let response = await world.settle(app.fetch('t', 0))
    if (response.throttleTimeMs > 0) response = await world.settle(app.fetch('t', 0))
    expect(response.responses[0]!.partitions[0]!.records).toHaveLength(10_000)
  })
})

describe('request_percentage', () => {
  it('charges 0.1 ms per request, and throttles for at most one sample', async () => {
    // 0.1 ms per second, so the window admits ten requests.
    const world = await worldWith({ request_percentage: 0.01 })
    const app = world.client('app')
    const states = Array.from({ length: 13 }, () => world.probe(app).state)
    expect(states.lastIndexOf('served')).toBe(10)
    world.run(5000)
    const times = world.fieldsOf('quota.throttled').map(({ throttleTimeMs }) => throttleTimeMs)
    expect(times.at(-1)).toBe(1000)
  })
})

describe('controller_mutation_rate', () => {
  const properties = { 'controller.quota.window.num': '2' }

  it('rejects a forwarded strict request until the bucket has refilled', async () => {
    const world = await worldWith({ controller_mutation_rate: 1 }, { controllers: 1, properties })
    const app = world.client('app')
    expect(await world.settle(app.create('a', 7))).toMatchObject({
      throttleTimeMs: 0,
      topics: [{ errorCode: 0 }],
    })
    const rejected = { errorCode: ErrorCode.THROTTLING_QUOTA_EXCEEDED }
    const growth = { topics: [{ name: 'a', count: 8, assignments: null }], timeoutMs: 1000 }
    const deletion = { topicNames: ['a'], timeoutMs: 1000 }
    const other = () => world.client('app')
    const [created, grown, deleted] = await world.settle(
      Promise.all([
        app.create('b', 1),
        other().ask(createPartitionsApi, 3, growth),
        other().ask(deleteTopicsApi, 5, deletion),
      ]),
    )
    expect([...created.topics, ...grown.results, ...deleted.responses]).toMatchObject([
      rejected,
      rejected,
      rejected,
    ])
    expect(created.throttleTimeMs / 1000).toBeCloseTo(5, 0)
    // The broker mutes the connection, so the retry arrives late enough.
    expect((await world.settle(app.create('b', 1))).topics[0]!.errorCode).toBe(0)
  })

  it('admits an older version and throttles it afterwards', async () => {
    const world = await worldWith({ controller_mutation_rate: 1 }, { properties })
    const { throttleTimeMs, topics } = await world.settle(world.client('app').create('a', 7, 5))
    expect(topics[0]!.errorCode).toBe(0)
    expect(throttleTimeMs).toBe(5000)
  })
})

describe('exemptions', () => {
  const TINY = { producer_byte_rate: 1, request_percentage: 1e-6, controller_mutation_rate: 1e-3 }

  it('cover an exempt listener, also when its requests are forwarded', async () => {
    const properties = { 'kafkette.quota.exempt.listeners': 'plaintext' }
    const world = await worldWith(TINY, { controllers: 1, properties })
    const inside = world.client('app', 9092)
    for (const name of ['a', 'b']) {
      const response = await world.settle(inside.create(name, 1))
      expect(response).toMatchObject({ throttleTimeMs: 0, topics: [{ errorCode: 0 }] })
    }
    expect((await world.settle(inside.produce('t', 100))).throttleTimeMs).toBe(0)
    const outside = await world.settle(world.client('app').produce('t', 100))
    expect(outside.throttleTimeMs).toBeGreaterThan(0)
  })

  it("do not cover a producer that uses a node's client ID", async () => {
    const world = await worldWith(TINY)
    await world.apply(world.admin.setQuota({ user: null }, { producer_byte_rate: 1 }))
    const response = await world.settle(world.client('broker-1', 9092).produce('t', 100))
    expect(response.throttleTimeMs).toBeGreaterThan(0)
  })

  it('reject an unknown listener at startup', () => {
    const properties = { 'kafkette.quota.exempt.listeners': 'INSIDE' }
    expect(() => new QuotaWorld({ properties })).toThrow(/INSIDE .*exempt.listeners: expected one/)
  })
})
