// DSL behaviour that the test driver cannot show, because it needs restarts or a long-lived cache.
import { describe, expect, it } from 'vitest'
import {
  Serdes,
  SessionWindows,
  Stores,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  type Header,
  type KeyValueStore,
} from '../../../../platform/streams/index.ts'
import { soon, TestApplication } from '../../../support/streams/test-application.ts'

const at = (...times: number[]) =>
  times.map((timestampMs) => ({ key: 'a', value: 'x', timestampMs }))

describe.concurrent('the DSL on a cluster', () => {
  it.each(['time', 'session'])('keeps a %s window closed after a restart', async (kind) => {
    await using app = await TestApplication.create()
    const builder = new StreamsBuilder()
    const grouped = builder.stream('in').groupByKey()
    const windowed =
      kind === 'time'
        ? grouped.windowedBy(TimeWindows.of({ sizeMs: 1000 }))
        : grouped.windowedBy(SessionWindows.of({ inactivityGapMs: 1000 }))
    windowed
      .count()
      .suppress(Suppressed.untilWindowCloses())
      .toStream(({ key }) => key)
      .mapValues(String)
      .to('out')
    const first = await app.start(builder.build())
    await app.k.produce('in', at(1, 2, 3, 5000))
    await app.output(1)
    await first.streams.close()

    const { skipped } = await app.start(builder.build())
    await app.k.produce('in', at(4, 5001, 9000))
    await soon(async () => expect(await app.committed()).toBe(7))
    expect(await app.output(2)).toEqual(['3', '2'])
    expect(skipped).toMatchObject([{ record: { offset: 4 } }])
  })

  it.each([
    ['after', [1]],
    ['before', [1, 10_001, 25_000]],
  ])('reports the final results that expire %s a restart', async (_, before) => {
    await using app = await TestApplication.create()
    const builder = new StreamsBuilder()
    builder
      .stream('in')
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: 10_000 }))
      .emitStrategy('onWindowClose')
      .count()
      .toStream(({ window }) => String(window.startMs))
      .mapValues((_count, key) => key)
      .to('out')
    await app.k.produce('in', at(...before))
    const first = await app.start(builder.build())
    await soon(async () => expect(await app.committed()).toBe(before.length))
    await first.streams.close()
    await app.k.produce('in', at(25_001))
    const second = await app.start(builder.build())
    await app.k.until.lag('app')
    // A scan may also have come in time, which depends on the wall clock.
    const reports = [...first.skipped, ...second.skipped].map(({ message }) => message)
    const emitted = (await app.output(0)).filter((start) => start === '0')
    expect([...reports, ...emitted]).toEqual([expect.stringMatching(/^0$|final results.*expired/)])
  })

  it('keeps the headers of a waiting record from a later branch', async () => {
    await using app = await TestApplication.create()
    await app.k.produce('in', [{ value: 'x', headers: { original: '1' } }])
    const builder = new StreamsBuilder()
    const stream = builder.stream('in')
    // The record waits for the metadata of a topic that is chosen at run time.
    stream.to(() => 'out')
    stream.process(() => ({
      process: ({ headers }) => void (headers as Header[]).push({ key: 'added', value: null }),
    }))
    await app.start(builder.build())
    await app.output(1)
    expect(Object.keys((await app.k.read('out'))[0]!.headers)).toEqual(['original'])
  })

  it('rejects a store write from outside the task', async () => {
    await using app = await TestApplication.create()
    const store = Stores.keyValue('late', { caching: true })
    const { promise: opened, resolve } = Promise.withResolvers<KeyValueStore<string, string>>()
    const builder = new StreamsBuilder()
    builder
      .stream('in')
      .process(() => ({ init: (context) => resolve(context.getStateStore(store)), process() {} }), {
        stores: [store],
      })
    await app.start(builder.build())
    const leaked = await opened
    expect(() => leaked.put('a', 'b')).toThrow('can write to a store only during')
  })

  it.each([
    ['without a store', undefined],
    ['with an uncached store', { caching: false }],
    ['with a cached store', 'joined'],
  ])('counts a row of a table join %s once', async (_, materialized) => {
    await using app = await TestApplication.create(1, { topics: { right: { partitions: 1 } } })
    await app.produceKeys('a')
    await app.k.produce('right', at(1))
    const builder = new StreamsBuilder()
    builder
      .table('in')
      .join(builder.table('right'), (left, right) => left + right, { materialized })
      .groupBy((_key, value) => ['all', value])
      .count()
      .toStream()
      .mapValues(String)
      .to('out')
    await app.start(builder.build(), { commitIntervalMs: 200 })
    await app.output(1)
    await app.k.until.lag('app')
    expect(await app.output(1)).toEqual(['1'])
  })

  it('names the record whose cached aggregate cannot be deserialized', async () => {
    await using app = await TestApplication.create()
    const valueSerde = Serdes.json({
      parse(value): string {
        if (value === 'b') throw new Error('b is not allowed')
        return String(value)
      },
    })
    const builder = new StreamsBuilder()
    builder
      .stream('in')
      .groupByKey()
      .reduce((_, value) => value, { materialized: { valueSerde } })
      .toStream()
      .to('out')
    const { streams } = await app.start(builder.build())
    await app.produceKeys('abc')
    await expect(streams.closed).rejects.toMatchObject({
      code: 'PROCESSING',
      record: { topic: 'in', partition: 0, offset: 1 },
      message: expect.stringContaining('b is not allowed'),
    })
  })

  it('does not share a global store between forks of a cluster', async () => {
    await using seeded = await TestApplication.create(1, { topics: { prices: { partitions: 1 } } })
    const builder = new StreamsBuilder()
    const prices = builder.globalTable('prices')
    builder
      .stream('in')
      .join(
        prices,
        (key) => key,
        (_, price) => price,
      )
      .to('out')
    await using first = new TestApplication(await seeded.k.fork())
    await using second = new TestApplication(await seeded.k.fork())
    for (const [index, app] of [first, second].entries()) {
      await app.k.produce('prices', [{ key: 'a', value: `price ${index}` }])
      await app.produceKeys('a')
      const { streams } = await app.start(builder.build(), { stateDir: seeded.stateDir })
      expect(await app.output(1)).toEqual([`price ${index}`])
      await streams.close()
    }
  })
})
