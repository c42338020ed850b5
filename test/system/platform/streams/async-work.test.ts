import { describe, expect, it } from 'vitest'
import { nextTurn } from '../../../../src/real/system-timers.ts'
import { QueryableStoreTypes, Serdes } from '../../../../platform/streams/index.ts'
import { streamTopology } from '../../../support/streams/drive-stream.ts'
import { HeldCalls } from '../../../support/streams/held-calls.ts'
import {
  copyingTopology,
  countingTopology,
  soon,
  taskIdsOf,
  TestApplication,
} from '../../../support/streams/test-application.ts'

const DLQ = { properties: { 'errors.dead.letter.queue.topic.name': 'dlq' } }
const withDlq = (configs = {}) => TestApplication.create(1, { topics: { dlq: { configs } } })
const lettersOf = async ({ k }: TestApplication) =>
  (await k.read('dlq', { isolation: 'read_committed' })).map(({ value }) => value)
const heldTopology = (calls: HeldCalls) =>
  streamTopology((stream) => stream.mapValuesAsync(calls.call, { concurrency: 3 }))
const parsingTopology = () =>
  streamTopology((stream) => stream.mapValues((value) => String(BigInt(value))))

describe.concurrent.each(['at_least_once', 'exactly_once_v2'] as const)(
  'with %s',
  (processingGuarantee) => {
    it('a rebalance waits for the calls, whose concurrency the tasks share', async () => {
      await using app = await TestApplication.create(2)
      const calls = new HeldCalls()
      await app.produceKeys('abcd', 0)
      await app.produceKeys('efgh', 1)
      const options = { processingGuarantee, commitIntervalMs: 9000 }
      const first = await app.start(heldTopology(calls), options)
      await soon(() => expect(calls.started).toHaveLength(3))
      const second = app.start(heldTopology(calls), { processingGuarantee })
      await soon(() => expect(first.streams.state).toBe('REBALANCING'))
      expect(calls.started).toHaveLength(3)
      expect(await app.committed()).toBeUndefined()
      calls.releaseAll()
      await second
      await soon(() => expect(calls.started).toHaveLength(8))
      await first.streams.close()
      expect((await app.output(8)).sort().join('')).toBe('abcdefgh')
      expect(calls.started).toHaveLength(8)
    })

    it('close() waits for the calls that its cache flush starts', async () => {
      await using app = await TestApplication.create()
      const calls = new HeldCalls()
      const topology = streamTopology((stream) =>
        stream
          .groupByKey()
          .count({ materialized: 'counts' })
          .toStream()
          .mapValuesAsync((_count, key, context): Promise<string> =>
            calls.call(String(counts.get(key)), key, context),
          )
          .toTable({ materialized: 'results' })
          .toStream()
          .mapValuesAsync(async (value, key): Promise<string> => `${value}=${counts.get(key)}`),
      )
      const { streams } = await app.start(topology, { processingGuarantee, commitIntervalMs: 9000 })
      const counts = streams.store('counts', QueryableStoreTypes.keyValueStore<string, number>())
      await app.produceKeys('aab')
      await soon(() => expect(streams.metrics().processedRecords).toBe(3))
      const closed = streams.close()
      await soon(() => expect(calls.started).toEqual(['2', '1']))
      expect(await app.committed()).toBeUndefined()
      calls.releaseAll()
      await closed
      expect(await app.output(2)).toEqual(['2=2', '1=1'])
      expect(await app.committed()).toBe(3)
    })

    it('a commit waits for a handler and its dead letter', async () => {
      await using app = await withDlq()
      const called = Promise.withResolvers<void>()
      const response = Promise.withResolvers<'continue'>()
      const { streams } = await app.start(
        copyingTopology('source', 'in', { valueSerde: Serdes.uuid() }),
        {
          ...DLQ,
          processingGuarantee,
          commitIntervalMs: 0,
          deserializationExceptionHandler() {
            called.resolve()
            return response.promise
          },
        },
      )
      await app.produceKeys('ab')
      await called.promise
      const closed = streams.close()
      expect((await app.committed()) ?? 0).toBe(0)
      response.resolve('continue')
      await closed
      expect(await app.committed()).toBe(1)
      expect(await lettersOf(app)).toEqual(['a'])
    })

    it('a failed send leads to a dead letter', async () => {
      await using app = await withDlq()
      await app.start(
        streamTopology((stream) => stream.mapValues((value) => 'x'.repeat(Number(value)))),
        {
          ...DLQ,
          processingGuarantee,
          productionExceptionHandler: () => nextTurn().then(() => 'continue'),
        },
      )
      await app.k.produce('in', ['1', '2000000', '2'])
      await soon(async () => expect(await app.committed()).toBe(3))
      await soon(async () => expect(await lettersOf(app)).toEqual(['2000000']))
      expect(await app.output(2)).toEqual(['x', 'xx'])
    })
  },
)

describe.concurrent('an instance', () => {
  it('aborts the calls of a closed task, and ignores their results', async () => {
    await using app = await TestApplication.create()
    const calls = new HeldCalls()
    const { streams } = await app.start(heldTopology(calls))
    await app.produceKeys('abcd')
    await soon(() => expect(calls.started).toHaveLength(3))
    await streams.close({ timeoutMs: 0 })
    calls.releaseAll()
    expect((await app.committed()) ?? 0).toBe(0)
    expect(calls.signals.map(({ aborted }) => aborted)).toEqual([true, true, true])
    expect(await app.output(0)).toEqual([])
  })

  it('writes the dead letter of the record that stops it', async () => {
    await using app = await withDlq()
    const { streams } = await app.start(parsingTopology(), DLQ)
    await app.produceKeys('a')
    await expect(streams.closed).rejects.toMatchObject({ code: 'PROCESSING' })
    expect(await lettersOf(app)).toEqual(['a'])
  })

  it('never skips a dead letter that the broker rejects', async () => {
    await using app = await withDlq({ 'max.message.bytes': 100 })
    const { streams } = await app.start(parsingTopology(), {
      ...DLQ,
      processingExceptionHandler: () => 'continue',
      productionExceptionHandler: () => 'continue',
    })
    await app.produceKeys('a')
    await expect(streams.closed).rejects.toThrow('write a dead letter to topic dlq')
    expect((await app.committed()) ?? 0).toBe(0)
  })

  it('shrinks a transaction that its calls have outlasted', async () => {
    await using app = await TestApplication.create()
    const calls = new HeldCalls()
    calls.releaseAll('d')
    await app.produceKeys('abcd')
    const topology = streamTopology((stream) =>
      stream.mapValuesAsync(calls.call, { timeoutMs: 60_000 }),
    )
    const { log } = await app.start(topology, {
      processingGuarantee: 'exactly_once_v2',
      commitIntervalMs: 200,
      properties: { 'transaction.timeout.ms': 1000 },
    })
    await soon(async () =>
      expect(await app.k.admin.transactions.list()).toMatchObject([{ state: 'CompleteAbort' }]),
    )
    calls.releaseAll()
    expect(await app.output(4)).toEqual('abcd'.split(''))
    expect(log.join()).toMatch(
      /not less than transaction.timeout.ms.*limited to 1 of its 4 input records/,
    )
  })

  it('finds the instance that holds a key', async () => {
    await using app = await TestApplication.create(4)
    const instances = await Promise.all(
      [1, 2].map((port) =>
        app.start(countingTopology('inMemory'), {
          properties: { 'application.server': `localhost:${port}` },
        }),
      ),
    )
    const keys = 'abcdefgh'.split('')
    await soon(() =>
      expect(instances.map((each) => [each.streams.state, taskIdsOf(each).length].join())).toEqual([
        'RUNNING,2',
        'RUNNING,2',
      ]),
    )
    await app.produceKeys(keys)
    await app.output(keys.length)
    for (const { streams } of instances) {
      for (const key of keys) {
        const { activeHost, isLocal } = streams.queryMetadataForKey('counts', key)
        const owner = instances[activeHost.port - 1]!.streams
        expect(owner.store('counts', QueryableStoreTypes.keyValueStore()).get(key)).toBe(1)
        expect(isLocal).toBe(owner === streams)
      }
      expect(streams.queryMetadataForKey('counts', 'a', { partitioner: () => 3 }).partition).toBe(3)
      expect(streams.streamsMetadataForStore('counts')).toHaveLength(2)
    }
    const [first, second] = instances.map(({ streams }) => streams)
    await second!.close()
    expect(() => second!.queryMetadataForKey('counts', 'a')).toThrow('only in the state RUNNING')
    await soon(() =>
      expect(first!.streamsMetadataForStore('counts')).toMatchObject([
        { partitions: [0, 1, 2, 3] },
      ]),
    )
  })
})
