import { describe, expect, it } from 'vitest'
import type { MessageState } from '../../../../../failures/history/traffic.ts'
import { RunFeed } from '../../../../../dashboard/frames/run-feed.ts'
import { startStage } from '../../../../../teaching/playground/stage.ts'
import { zombieLeader } from '../../../../../scenarios/catalogue/replication/zombie-leader.ts'
import { SimObserver } from '../../../../../scenarios/simulator/replay/sim-observer.ts'
import { runPlanAsync } from '../../../../../scenarios/simulator/run/run-plan.ts'
import { createClient } from '../../../../../src/client/index.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

async function start() {
  const { backend, observer } = startStage(1)
  const { world } = backend
  const arrived: MessageState[] = []
  observer.onArrival = (message) => arrived.push(message)
  const until = async (isMet: () => boolean) =>
    expect(await world.runUntilAsync(isMet, 60_000, { settles: 'marked' })).toBe(true)
  const settle = async <T>(promise: Promise<T>) => {
    let isSettled = false
    void promise.finally(() => (isSettled = true)).catch(() => undefined)
    await until(() => isSettled)
    return promise
  }
  const client = (name: string) => {
    world.node(name).mayAwait = true
    return createClient({ bootstrapServers: 'b1:9092,b2:9092', ports: world.node(name).ports })
  }
  /** The messages other than routine ones that have arrived since the last call, a second later. */
  const take = async (ms = 1000) => {
    await world.runUntilAsync(() => false, ms, { settles: 'marked' })
    return arrived.splice(0).filter(({ kind }) => kind !== 'routine')
  }
  const inFlight = async (api: string, isResponse: boolean) => {
    const find = () =>
      observer
        .frame()
        .messages.find(
          (m) => m.api === api && m.isResponse === isResponse && m.status === 'in-flight',
        )
    await until(() => find() !== undefined)
    return find()!
  }
  const now = (message: MessageState) =>
    observer.frame().messages.find(({ id }) => id === message.id)

  await until(() => backend.pending() === null)
  await settle(
    new Promise<void>((resolve) => {
      world.node('harness').mayAwait = true
      const topic = { name: 't', partitions: 1, replicationFactor: 3, configs: {} }
      backend.admin.ensureTopic(topic, resolve)
    }),
  )
  const setUp = await take(2000)
  return { backend, world, observer, arrived, setUp, until, settle, client, take, inFlight, now }
}

const line = ({ api, isResponse, kind, partitions }: MessageState) =>
  `${kind} ${api} ${isResponse ? 'response' : 'request'} ${partitions
    .flatMap(({ records }) => records.map(({ key, offset }) => `${key}@${offset}`))
    .join()}`.trim()

describe('the messages of a simulated cluster', () => {
  it('follow a record to the followers and a consumer, and are routine while idle', async () => {
    const { observer, setUp, settle, client, take, until } = await start()
    const decoded = setUp.map(({ id }) => observer.inspect(id)?.decoded).join()
    expect(decoded).toMatch(/"api": "CreateTopics".*"PartitionRecord"/s)
    expect(setUp.flatMap(({ from, to }) => [from, to])).not.toContain('harness')

    const producer = client('app').producer()
    await settle(producer.send({ topic: 't', key: 'a', value: '1' }))
    const consumer = client('reader').consumer({ 'group.id': 'g', 'auto.offset.reset': 'earliest' })
    consumer.subscribe(['t'])
    let consumed = 0
    void (async () => {
      for (;;) consumed += (await consumer.poll(1000)).length
    })()
    await until(() => consumed === 1)
    const joining = await take(8000)
    const sync = joining.find(({ api, isResponse }) => api === 'SyncGroup' && isResponse)!
    expect(observer.inspect(sync.id)?.decoded).toContain('"assignedPartitions"')
    expect(await take(12_000)).toEqual([])

    await settle(producer.send({ topic: 't', key: 'b', value: '2' }))
    const messages = (await take()).filter(({ api }) => api !== 'OffsetCommit')
    expect(messages.slice(0, 5).map(line).sort()).toEqual([
      'produce Produce request b@-1',
      'replicate Fetch request',
      'replicate Fetch request',
      'replicate Fetch response b@1',
      'replicate Fetch response b@1',
    ])
    expect(messages.slice(5).map(line).sort()).toEqual([
      'consume Fetch response b@1',
      'produce Produce response b@1',
    ])
    const details = messages.map(({ id }) => observer.inspect(id)!)
    expect(new Set(details.map(({ purpose }) => purpose)).size).toBe(5)
    expect(details[0]?.decoded).toMatch(/"topicId": "\(t\) .*"key": "b"/s)
    expect(observer.frame().clients).toEqual([
      { id: 'app', process: 'running', produces: ['t'], consumes: [], acks: -1 },
      { id: 'reader', process: 'running', produces: [], consumes: ['t'] },
    ])
  })

  it('arrive when they are due, or are blocked or lost', async () => {
    const { world, observer, arrived, settle, client, take, inFlight, now, until } = await start()
    const producer = client('app').producer()
    const send = (key: string) => producer.send({ topic: 't', key, value: '' })
    await settle(send('first'))

    let sent = send('blocked')
    const blocked = await inFlight('Produce', false)
    const leader = `b${blocked.to}`
    expect(blocked.sentMs).toBe(world.scheduler.nowMs)
    world.network.cut('app', leader)
    await take()
    expect(now(blocked)?.status).toBe('blocked')
    world.network.heal('app', leader)
    const { arrivalMs } = now(blocked)!
    await until(() => arrived.some(({ id }) => id === blocked.id))
    expect(world.scheduler.nowMs).toBe(arrivalMs)

    const lost = await inFlight('Produce', true)
    world.network.reset('app', leader)
    expect(now(lost)).toMatchObject({ status: 'lost', arrivalMs: world.scheduler.nowMs })
    await settle(sent)
    expect((await take()).filter(({ kind }) => kind === 'produce').map(line)).toEqual([
      'produce Produce request blocked@-1',
      'produce Produce request blocked@-1',
      'produce Produce response blocked@1',
    ])

    world.network.loseFrom('app', leader)
    sent = send('dropped')
    await until(() => observer.frame().messages.some(({ status }) => status === 'lost'))
    await settle(sent)

    void send('unread').catch(() => undefined)
    const unread = await inFlight('Produce', true)
    world.node('app').crash()
    await until(() => now(unread)?.status !== 'in-flight')
    expect(now(unread)?.status).toBe('lost')
    expect(observer.frame().clients[0]?.process).toBe('killed')
  })

  it('pair pipelined requests, and cover acks=0, large batches and markers', async () => {
    const { observer, settle, client, take } = await start()
    const produced = async () => (await take(2000)).filter(({ kind }) => kind === 'produce')
    const big = 'x'.repeat(20_000)
    const pipelining = client('app').producer({ 'compression.type': 'gzip' })
    await settle(
      Promise.all(['a', 'b', 'c'].map((key) => pipelining.send({ topic: 't', key, value: big }))),
    )
    const acknowledged = (await produced()).filter(({ isResponse }) => isResponse)
    expect(acknowledged.map(line).join()).toMatch(/a@0.*b@1.*c@2/)

    const careless = client('careless').producer({ acks: '0', 'enable.idempotence': 'false' })
    await settle(careless.send({ topic: 't', key: 'd', value: big }))
    const [only, ...others] = await produced()
    expect([line(only!), others]).toEqual(['produce Produce request d@-1', []])
    expect(observer.inspect(only!.id)?.purpose).toContain('acks=0')
    expect(observer.inspect(only!.id)?.decoded.length).toBeLessThan(2000)

    const transactional = client('txn').producer({ 'transactional.id': 'x' })
    await settle(transactional.initTransactions())
    transactional.beginTransaction()
    await settle(transactional.send({ topic: 't', key: 'e', value: '' }))
    await settle(transactional.abortTransaction())
    await take()
    const consumer = client('reader').consumer({ 'isolation.level': 'read_committed' })
    consumer.assign([{ topic: 't', partition: 0 }])
    consumer.seek({ topic: 't', partition: 0 }, 3)
    await settle(consumer.poll(5000))
    expect((await take()).find(({ kind }) => kind === 'consume')?.partitions[0]?.records).toEqual([
      expect.objectContaining({ offset: 3, key: 'd' }),
      { offset: 4, key: 'e', value: '', transaction: 'aborted' },
      { offset: 5, key: null, value: null, marker: 'abort' },
    ])
  })

  it('include those of an added broker, and are routine if a monitor repeats them', async () => {
    const { backend, observer, client, settle, take } = await start()
    backend.cluster.addBroker()
    expect((await take(3000)).find(({ from }) => from === 4)).toBeDefined()
    expect(observer.frame().clients).toEqual([])

    const monitor = client('monitor').consumer()
    const lookups = async () => {
      await settle(monitor.endOffsets([{ topic: 't', partition: 0 }]))
      return (await take()).filter(({ api }) => api === 'ListOffsets').length
    }
    expect([await lookups(), await lookups()]).toEqual([2, 0])
  })

  it('skip bytes that are not Kafka frames', async () => {
    const { world, arrived, until } = await start()
    const inputs = ['GET / HTTP/1.1\r\n\r\n', '\0\0\0\x02hi', '\0\0\0\x0a\x7f\x7f\0\0\0\0\0\0\0\0']
    let closed = 0
    for (const text of inputs) {
      const handler = { onData: () => undefined, onClose: () => (closed += 1) }
      const connection = world
        .node('curl')
        .ports.network.connect({ host: 'b1', port: 9092 }, handler)
      connection.write([Buffer.from(text, 'latin1')])
    }
    await until(() => closed === inputs.length)
    expect(arrived.filter(({ from }) => from === 'curl')).toEqual([])
  })

  it(
    'are the same with and without frames, change no trace, and are kept for a while',
    LONG,
    async () => {
      const base = zombieLeader.plan(1)
      const network = { ...base.cluster.network, cutPermille: 500 }
      const plan = { ...base, chaosMs: 6000, cluster: { ...base.cluster, network } }
      const run = async (interval: number) => {
        const arrived: MessageState[] = []
        let observer: SimObserver
        const { traceHash, history } = await runPlanAsync(plan, {
          observer: {
            onStart: ({ backend, world }) => {
              observer = new SimObserver(backend, new RunFeed())
              observer.onArrival = (message) => arrived.push(message)
              world.afterStep(() => {
                if (world.scheduler.eventsRun % interval === 0) observer.frame()
              })
            },
            onEnd: () => undefined,
          },
        })
        return { traceHash, history, arrived, observer: observer! }
      }
      const [watched, unwatched] = [await run(500), await run(Infinity)]
      expect(watched.traceHash).toBe((await runPlanAsync(plan)).traceHash)
      expect(JSON.stringify(watched.arrived)).toBe(JSON.stringify(unwatched.arrived))

      const { arrived, observer, history } = unwatched
      const details = arrived.slice(-3000).map(({ id }) => observer.inspect(id))
      expect(details.filter((detail) => detail?.decoded.includes('malformed') !== false)).toEqual(
        [],
      )
      expect(observer.inspect(arrived[0]!.id)).toBeNull()
      // Although writes were split, the responses agree with what the producers were told.
      const acknowledged = arrived
        .filter(({ api, isResponse, error }) => api === 'Produce' && isResponse && !error)
        .flatMap(({ partitions }) => partitions)
        .flatMap(({ id, records }) =>
          records.map(({ offset, value }) => `${id} ${offset} ${value}`),
        )
      const told = history.flatMap(({ kind, operation: o }) =>
        kind === 'ok' && o.op === 'send' ? `${o.topic}-${o.partition} ${o.offset} ${o.value}` : [],
      )
      expect(told.length).toBeGreaterThan(100)
      expect(acknowledged.toSorted()).toEqual(told.toSorted())
    },
  )
})
