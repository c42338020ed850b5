import { describe, expect, it } from 'vitest'
import {
  SerdeNotReady,
  Serdes,
  Stores,
  Topology,
  type ExceptionHandler,
} from '../../../../platform/streams/index.ts'
import {
  copyingTopology,
  countingTopology,
  soon,
  TestApplication,
} from '../../../support/streams/test-application.ts'

const EXACTLY_ONCE = { processingGuarantee: 'exactly_once_v2' } as const
const TEXT = { serialize: (value: unknown) => Buffer.from(String(value)), deserialize: String }
const skip: ExceptionHandler = () => 'continue'

function jsonTopology(): Topology {
  return new Topology()
    .addSource('source', 'in', { valueSerde: Serdes.json() })
    .addSink('sink', 'out', 'source', { valueSerde: Serdes.json() })
}

describe.concurrent('a bad record', () => {
  it('stops the instance, and its offset is not committed', async () => {
    await using app = await TestApplication.create()
    const { streams, log } = await app.start(jsonTopology(), EXACTLY_ONCE)
    await app.k.produce('in', ['1', '{', '3'])
    await expect(streams.closed).rejects.toMatchObject({
      code: 'DESERIALIZATION',
      record: { topic: 'in', partition: 0, offset: 1 },
    })
    expect(log).toEqual([expect.stringContaining('input record in-0 at offset 1')])
    expect((await app.committed()) ?? 0).toBeLessThanOrEqual(1)

    await app.start(jsonTopology(), { ...EXACTLY_ONCE, deserializationExceptionHandler: skip })
    expect(await app.output(2)).toEqual(['1', '3'])
  })

  it('reaches the exception handler with its bytes', async () => {
    await using app = await TestApplication.create()
    const failed: unknown[] = []
    await app.start(jsonTopology(), {
      deserializationExceptionHandler(_error, record) {
        failed.push(record)
        return 'continue'
      },
    })
    await app.k.produce('in', [{ key: 'k', value: '{' }, '2'])
    expect(await app.output(1)).toEqual(['2'])
    const [key, value] = [Buffer.from('k'), Buffer.from('{')]
    expect(failed).toMatchObject([{ key, value, sourceRawKey: key, sourceRawValue: value }])
  })

  it('is reported and counted whenever it is skipped, and the log is limited', async () => {
    await using app = await TestApplication.create()
    const options = { deserializationExceptionHandler: skip }
    const { streams, log, skipped } = await app.start(jsonTopology(), options)
    await app.k.produce('in', Array<string>(25).fill('{'))
    await soon(async () => expect(await app.committed()).toBe(25))
    await streams.close()
    expect(skipped.map(({ record }) => record?.offset)).toEqual([...Array(25).keys()])
    expect(streams.metrics().skippedRecords).toBe(25)
    expect(log).toHaveLength(11)
    expect(log[10]).toMatch(/^Skipped records not logged: 15\. The last: .*in-0 at offset 24/)
  })

  it.each(['at_least_once', 'exactly_once_v2'] as const)(
    'can be skipped if it is too large to send, with %s',
    async (processingGuarantee) => {
      await using app = await TestApplication.create()
      const { skipped } = await app.start(copyingTopology(), {
        processingGuarantee,
        productionExceptionHandler: skip,
        properties: { 'max.request.size': 500 },
      })
      await app.k.produce('in', ['a', 'x'.repeat(1000), 'b'])
      expect(await app.output(2)).toEqual(['a', 'b'])
      expect(skipped).toMatchObject([{ record: { offset: 1 }, error: { code: 'PRODUCTION' } }])
    },
  )

  it('cannot be skipped if the broker rejects it within a transaction', async () => {
    const topics = { out: { configs: { 'max.message.bytes': 500 } } }
    await using app = await TestApplication.create(1, { topics })
    const options = { ...EXACTLY_ONCE, productionExceptionHandler: skip }
    const { streams } = await app.start(copyingTopology(), options)
    await app.k.produce('in', ['x'.repeat(1000)])
    await expect(streams.closed).rejects.toThrow(/failed the transaction .*in-0 at offset 0/)
  })

  it('is never skipped if it belongs to a changelog', async () => {
    await using app = await TestApplication.create()
    const store = Stores.keyValue('values', {})
    const topology = new Topology()
      .addSource('source', 'in')
      .addProcessor(
        'put',
        () => ({ process: ({ value }, context) => context.getStateStore(store).put('k', value) }),
        'source',
      )
      .addStateStore(store, 'put')
    const { streams } = await app.start(topology, {
      productionExceptionHandler: skip,
      processingExceptionHandler: skip,
      properties: { 'topic.max.message.bytes': 500 },
    })
    await app.k.produce('in', ['x'.repeat(1000)])
    await expect(streams.closed).rejects.toThrow(/changelog of store "values".*in-0 at offset 0/)
    expect((await app.committed()) ?? 0).toBe(0)
  })

  it('names the sink topic that does not exist', async () => {
    await using app = await TestApplication.create()
    const topology = new Topology().addSource('source', 'in').addSink('sink', 'nowhere', 'source')
    const { streams } = await app.start(topology, { properties: { 'max.block.ms': 500 } })
    await app.produceKeys('a')
    await expect(streams.closed).rejects.toThrow(/nowhere .*in-0 at offset 0.*does not exist/)
  })
})

describe.concurrent('an asynchronous serde', () => {
  it('pauses its task until it is ready', async () => {
    await using app = await TestApplication.create()
    const { promise: ready, resolve } = Promise.withResolvers<void>()
    let attempts = 0
    const deserialize = (bytes: Buffer): string => {
      attempts += 1
      if (attempts === 2) throw new SerdeNotReady('the schema is unknown', ready)
      return String(bytes)
    }
    await app.start(copyingTopology('source', 'in', { valueSerde: { ...TEXT, deserialize } }))
    await app.produceKeys('abc')
    expect(await app.output(1)).toEqual(['a'])
    await soon(async () => expect(await app.committed()).toBe(1))
    resolve()
    expect(await app.output(3)).toEqual(['a', 'b', 'c'])
  })

  it('rejects start() if it cannot be prepared', async () => {
    await using app = await TestApplication.create()
    const valueSerde = { ...TEXT, prepare: () => Promise.reject(new Error('no registry')) }
    await expect(app.start(copyingTopology('source', 'in', { valueSerde }))).rejects.toThrow(
      'Failed to prepare the serdes of task 0_0: no registry',
    )
  })
})

describe.concurrent('exactly_once_v2', () => {
  it.each([
    { api: 'Produce', error: 'INVALID_PRODUCER_EPOCH' },
    { api: 'TxnOffsetCommit', error: 'ILLEGAL_GENERATION' },
    { api: 'EndTxn', error: 'PRODUCER_FENCED' },
    { api: 'EndTxn', error: 'INVALID_TXN_STATE', applied: true },
  ] as const)('keeps counts exact after $error from $api', async (fault) => {
    await using app = await TestApplication.create()
    const { streams } = await app.start(countingTopology(), EXACTLY_ONCE)
    await app.produceKeys('aa')
    await soon(() => expect(streams.metrics()).toMatchObject({ processedRecords: 2 }))
    await app.output(2)
    app.k.fault(fault)
    await app.produceKeys('aa')
    await soon(() => expect(streams.metrics().recoveries).toBe(1))
    await app.produceKeys('a')
    expect(await app.output(5)).toEqual(['a1', 'a2', 'a3', 'a4', 'a5'])
  })

  it('repeats the work of a transaction that timed out', async () => {
    const properties = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': 50 }
    await using app = await TestApplication.create(1, { properties })
    await app.produceKeys('aa')
    const untilAborted = async (): Promise<void> => {
      const { transactions } = app.k.admin
      await soon(async () =>
        expect(await transactions.list()).toMatchObject([{ state: 'CompleteAbort' }]),
      )
    }
    app.k.fault({ api: 'EndTxn', onRequest: untilAborted })
    const { log } = await app.start(countingTopology(), {
      ...EXACTLY_ONCE,
      properties: { 'transaction.timeout.ms': 500 },
    })
    expect(await app.output(2)).toEqual(['a1', 'a2'])
    expect(log[0]).toContain('Discarding uncommitted work and rejoining the group')
  })

  it('fences a zombie whose tasks have moved', async () => {
    await using app = await TestApplication.create()
    const properties = { 'session.timeout.ms': 500, 'transaction.timeout.ms': 60_000 }
    const zombie = await app.start(countingTopology(), {
      ...EXACTLY_ONCE,
      clientId: 'zombie',
      properties,
    })
    await app.produceKeys('a')
    await app.output(1)
    const { promise: woken, resolve: wake } = Promise.withResolvers<void>()
    const heartbeats = app.k.fault({
      api: 'Heartbeat',
      clientId: 'zombie-consumer',
      times: Infinity,
      onRequest: () => woken,
    })
    await app.start(countingTopology(), EXACTLY_ONCE)

    await app.produceKeys('aa')
    await soon(() => expect(zombie.log.join()).toContain('committing offset of in-0'))
    expect(zombie.streams.metrics().processedRecords).toBeGreaterThan(1)
    wake()
    heartbeats.remove()
    await soon(() => expect(zombie.streams.state).toBe('RUNNING'))
    await app.produceKeys('a')
    expect(await app.output(4)).toEqual(['a1', 'a2', 'a3', 'a4'])
  })
})

describe.concurrent('at_least_once', () => {
  it('processes records again if their output timed out', async () => {
    await using app = await TestApplication.create()
    const properties = { 'producer.request.timeout.ms': 200, 'delivery.timeout.ms': 300 }
    const { streams } = await app.start(copyingTopology(), { properties })
    const fault = app.k.fault({ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', times: Infinity })
    await app.produceKeys('a')
    await soon(() => expect(streams.metrics().recoveries).toBeGreaterThan(0))
    expect((await app.committed()) ?? 0).toBe(0)
    fault.remove()
    expect(await app.output(1)).toContain('a')
  })

  it('keeps the order of output that exceeds buffer.memory, and pauses its input', async () => {
    await using app = await TestApplication.create()
    const topology = new Topology()
      .addSource('source', 'in')
      .addProcessor(
        'expand',
        () => ({
          process(record, context) {
            for (let n = 0; n < 500; n += 1) context.forward({ ...record, value: record.key + n })
          },
        }),
        'source',
      )
      .addSink('sink', 'out', 'expand')
    const properties = { 'buffer.memory': 4000, 'max.poll.records': 1 }
    const { streams } = await app.start(topology, { properties })
    const seen: number[] = []
    app.k.fault({
      api: 'Produce',
      onRequest: () => void seen.push(streams.metrics().processedRecords),
    })
    await app.produceKeys('abc')
    const expected = 'abc'
      .split('')
      .flatMap((key) => Array.from({ length: 500 }, (_, n) => key + n))
    expect(await app.output(1500)).toEqual(expected)
    expect(seen).toEqual([1])
  })
})
