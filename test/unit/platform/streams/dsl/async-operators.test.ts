import { describe, expect, expectTypeOf, it } from 'vitest'
import { nextTurn } from '../../../../../src/real/system-timers.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'
import {
  JoinWindows,
  Serdes,
  Stores,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  TopologyTestDriver,
  type AsyncOptions,
  type KStream,
  type Processor,
} from '../../../../../platform/streams/index.ts'
import { driveStream } from '../../../../support/streams/drive-stream.ts'
import { HeldCalls } from '../../../../support/streams/held-calls.ts'

type Strings = KStream<string, string>
type Shape = (input: Strings, enrich: (stream: Strings) => Strings) => Strings

const even = (input: Strings) => input.filter((_key, value) => Number(value) % 2 === 0)
const odd = (input: Strings) => input.filter((_key, value) => Number(value) % 2 === 1)
const pair = (left: unknown, right: unknown) => `${String(left)}+${String(right)}`
const counts = (input: Strings) => input.groupByKey().count().toStream().mapValues(String)
const finalCounts = (input: Strings) =>
  input
    .groupByKey()
    .windowedBy(TimeWindows.of({ sizeMs: 10 }))
    .count()
    .suppress(Suppressed.untilWindowCloses())
    .toStream(({ key, window }) => `${key}@${window.startMs}`)
    .mapValues(String)

function punctuating(): Processor<string, string, string, string> {
  let seen = 0
  return {
    init(context) {
      for (const type of ['streamTime', 'wallClockTime'] as const) {
        context.schedule(7, type, (timestampMs) =>
          context.forward({ key: type, value: `${seen}`, timestampMs, headers: [] }),
        )
      }
    },
    process(record, context) {
      seen += 1
      context.forward({
        ...record,
        value: pair(context.currentStreamTimeMs(), context.recordMetadata()?.offset),
      })
    },
  }
}

const SHAPES: Record<string, Shape> = {
  'a chain with a fan-out': (input, enrich) =>
    enrich(enrich(input).flatMapValues((value) => [value, value])),
  'windows without grace': (input, enrich) => enrich(finalCounts(enrich(input))),
  'a merge with a synchronous branch': (input, enrich) =>
    finalCounts(enrich(enrich(even(input))).merge(odd(input))),
  'a merge of two operators': (input, enrich) => enrich(even(input)).merge(enrich(odd(input))),
  'caches on both sides': (input, enrich) => counts(enrich(counts(input))),
  'a stream-table join': (input, enrich) =>
    enrich(even(input)).leftJoin(odd(input).toTable(), pair),
  'an enriched table': (input, enrich) => even(input).leftJoin(enrich(odd(input)).toTable(), pair),
  'a stream-stream join': (input, enrich) =>
    enrich(even(input)).outerJoin(odd(input), pair, JoinWindows.of({ timeDifferenceMs: 5 })),
  'a punctuator upstream': (input, enrich) => enrich(input.process(punctuating)),
  'a punctuator downstream': (input, enrich) => enrich(even(input)).process(punctuating),
  'a punctuator after a cache': (input, enrich) => enrich(counts(input)).process(punctuating),
  'two branches that write one topic': (input, enrich) => {
    odd(input).to('out')
    return enrich(even(input))
  },
  'windows after a repartition': (input, enrich) => finalCounts(enrich(input).repartition()),
  'a punctuator after a repartition': (input, enrich) =>
    enrich(input).repartition().process(punctuating),
  'a join after a repartition': (input, enrich) =>
    enrich(input)
      .repartition()
      .join(input, pair, JoinWindows.of({ timeDifferenceMs: 5 })),
  'a retry through the input topic': (input, enrich) => {
    enrich(even(input)).to('in')
    return input
  },
  'a store on both sides': (input, enrich) => {
    const table = odd(input).toTable()
    return enrich(even(input).leftJoin(table, pair)).leftJoin(table, pair)
  },
}

it.each(Object.entries(SHAPES))(
  'calls that finish in any order give the synchronous result for %s',
  async (_name, shape) => {
    const run = async (enrich: Parameters<Shape>[1]) => {
      const { driver, input, output } = driveStream((stream) => shape(stream, enrich))
      const random = SimRandom.ofSeed(1)
      for (let index = 0; index < 200; index += 1) {
        input.pipeInput(`k${random.below(8)}`, `${index}`, index + random.below(3))
        if (index % 70 === 0) driver.advanceWallClockTime(10)
      }
      await driver.settle()
      return {
        records: output.readRecordsToList(),
        skipped: driver.skippedRecords.map(({ record }) => record),
      }
    }
    const delays = SimRandom.ofSeed(2)
    const lookUp = async (value: string) => {
      for (let turns = delays.below(6); turns > 0; turns -= 1) await nextTurn()
      return `${value}!`
    }
    const expected = await run((stream) => stream.mapValues((value) => `${value}!`))
    expect(expected.records.length).toBeGreaterThan(50)
    expect(await run((stream) => stream.mapValuesAsync(lookUp))).toEqual(expected)
  },
)

it('has an asynchronous form of each stateless operator', async () => {
  const seen: unknown[] = []
  const { driver, input, output } = driveStream((stream) => {
    const lengths = stream
      .filterAsync(async (key) => key !== 'dropped')
      .flatMapValuesAsync(async (value, key) => [value, key])
      .mapAsync(async (key, value) => [value, key.length])
    expectTypeOf(lengths).toEqualTypeOf<KStream<string, number>>()
    stream.foreachAsync(async (_key, _value, { recordMetadata }) =>
      seen.push(recordMetadata?.offset),
    )
    return lengths
      .peekAsync(async (key) => seen.push(key))
      .flatMapAsync(async (key, length) => [[key, `${length}`]])
  })
  input.pipeInput('dropped', 'x')
  input.pipeInput('key', 'value')
  await driver.settle()
  expect(Object.fromEntries(output.readKeyValuesToMap())).toEqual({ value: '3', key: '3' })
  expect(seen).toEqual([0, 1, 'value', 'key'])
})

describe('the calls', () => {
  async function hold(keys: readonly unknown[], options: AsyncOptions) {
    const calls = new HeldCalls()
    const taken: string[] = []
    const run = driveStream((stream) =>
      stream
        .peek((_key, value) => taken.push(value))
        .selectKey((_key, value) => keys[Number(value)])
        .mapValuesAsync(calls.call, options)
        .selectKey(() => 'k'),
    )
    run.input.pipeValueList(keys.map((_key, index) => `${index}`))
    const settled = run.driver.settle()
    await nextTurn()
    return { ...run, calls, taken, settled }
  }

  it.each([
    ['strings', ['a', 'a', 'b', 'c', 'd'], {}, '023'],
    ['objects', [{ x: 1, y: 2 }, { y: 2, x: 1 }, { x: 2 }], {}, '02'],
    ['buffers', [Buffer.of(255), Buffer.of(255), Buffer.of(254)], {}, '02'],
    ['null keys', [null, null, null, null], {}, '012'],
    ['orderByKey: false', ['a', 'a', 'a', 'a'], { orderByKey: false }, '012'],
  ])('overlap within the limits for %s', async (_name, keys, options, started) => {
    const { calls, settled, output } = await hold(keys, { concurrency: 3, ...options })
    expect(calls.started.join('')).toBe(started)
    calls.releaseAll()
    await settled
    expect(output.readValuesToList().map(Number)).toEqual([...keys.keys()])
  })

  it.each([
    ['all slots are busy', null, 101],
    ['a key is hot', 'hot', 11],
  ])('pause the input when %s', async (_name, key, count) => {
    const { calls, settled, taken } = await hold(Array(500).fill(key), { concurrency: 100 })
    expect(taken).toHaveLength(count)
    calls.releaseAll()
    await settled
    expect(taken).toHaveLength(500)
  })

  it('pause the input when results pile up behind a slow call', async () => {
    const { calls, settled, taken } = await hold(Array(100).fill(null), { concurrency: 2 })
    calls.releaseAll('0')
    await nextTurn()
    expect(taken).toHaveLength(20)
    calls.releaseAll()
    await settled
  })

  it('pause the input sooner if the results are large', async () => {
    const calls = new HeldCalls()
    const result = { rows: [{ text: 'x'.repeat(16 * 2 ** 20) }] }
    const { driver, input } = driveStream((stream) =>
      stream
        .mapValuesAsync(async (...args) => calls.call(...args).then(() => result), {
          concurrency: 2,
        })
        .mapValues(() => ''),
    )
    input.pipeValueList(Array.from({ length: 20 }, (_, index) => `${index}`))
    const settled = driver.settle()
    calls.releaseAll('0')
    await nextTurn()
    expect(calls.started.length).toBeLessThan(8)
    calls.releaseAll()
    await settled
    expect(calls.started).toHaveLength(20)
  })

  it('do not continue with a key after it has timed out and stopped the application', async () => {
    const { calls, settled, input } = await hold(['a', 'a'], { timeoutMs: 50 })
    await expect(settled).rejects.toMatchObject({
      code: 'PROCESSING',
      record: { offset: 0 },
      cause: { code: 'TIMEOUT' },
    })
    expect(calls.signals).toMatchObject([{ aborted: true }])
    expect(() => input.pipeInput('1')).toThrow('stopped when settle() rejected')
  })

  it('continue with a key after a handler has skipped a failure', async () => {
    const { driver, input, output } = driveStream(
      (stream) => stream.mapValuesAsync((value) => String(BigInt(value))),
      { processingExceptionHandler: async () => 'continue' },
    )
    for (const value of ['1', 'x', '3']) input.pipeInput('k', value)
    await driver.settle()
    expect(output.readValuesToList()).toEqual(['1', '3'])
    expect(driver.skippedRecords).toMatchObject([{ record: { offset: 1 } }])
  })
})

describe('the test driver', () => {
  it('rejects every read until settle() has been awaited', async () => {
    const { driver, input, output } = driveStream((stream) =>
      stream
        .mapValuesAsync(async (value) => value)
        .toTable({ materialized: 't' })
        .toStream(),
    )
    const query = driver.getKeyValueStore('t')
    const store = driver.getStateStore(Stores.timestampedKeyValue('t', {}))
    const reads = [
      () => output.isEmpty(),
      () => output.readValuesToList(),
      () => query.get('k'),
      () => store.get('k'),
      () => driver.skippedRecords,
      () => driver.producedTopicNames(),
    ]
    input.pipeInput('k', 'v')
    await nextTurn()
    const settled = driver.settle()
    for (const read of reads) expect(read).toThrow('await driver.settle()')
    await settled
    expect(store.get('k')?.value).toBe('v')
    input.pipeInput('k', 'v')
    expect(() => driver.close()).toThrow('await driver.settle()')
  })

  it('does not let the update of a global table overtake an earlier record', async () => {
    const builder = new StreamsBuilder()
    builder
      .stream('in')
      .mapValuesAsync(async (value) => value)
      .leftJoin(builder.globalTable('table'), (key) => key, pair)
      .to('out')
    using driver = new TopologyTestDriver(builder.build())
    for (const topic of ['in', 'table', 'in']) driver.createInputTopic(topic).pipeInput('k', topic)
    await driver.settle()
    expect(driver.createOutputTopic('out').readValuesToList()).toEqual(['in+null', 'in+table'])
  })

  it('overlaps the calls before a repartition that only an aggregation follows', async () => {
    const calls = new HeldCalls()
    const { driver, input } = driveStream((stream) =>
      counts(stream.mapValuesAsync(calls.call).repartition()),
    )
    for (const key of 'abc') input.pipeInput(key, key)
    const settled = driver.settle()
    await nextTurn()
    expect(calls.started).toEqual(['a', 'b', 'c'])
    calls.releaseAll()
    await settled
  })

  it('lets a call query the stores', async () => {
    const builder = new StreamsBuilder()
    builder.globalTable('table', { materialized: 't' })
    builder
      .stream('in')
      .mapValuesAsync(async (value): Promise<string> => {
        await nextTurn()
        const { activeHost } = driver.queryMetadataForKey('t', value)
        return pair(activeHost.host, driver.getKeyValueStore('t').get(value))
      })
      .to('out')
    using driver = new TopologyTestDriver(builder.build(), { applicationServer: 'here:80' })
    driver.createInputTopic('table').pipeInput('a', 'A')
    driver.createInputTopic('in').pipeInput('k', 'a')
    await driver.settle()
    expect(driver.createOutputTopic('out').readValuesToList()).toEqual(['here+A'])
  })

  it('locates every key on itself', () => {
    const builder = new StreamsBuilder()
    builder.table('in', { materialized: 't', keySerde: Serdes.long() })
    builder.globalTable('all', { materialized: 'g' })
    using driver = new TopologyTestDriver(builder.build(), { applicationServer: '[::1]:80' })
    const local = { activeHost: { host: '::1', port: 80 }, isLocal: true }
    expect(driver.queryMetadataForKey('t', 5)).toEqual({ ...local, partition: 0 })
    expect(driver.queryMetadataForKey('g', 'k')).toEqual({ ...local, partition: -1 })
  })
})

it.each<[(stream: Strings) => unknown, string]>([
  [(stream) => stream.mapValues(async () => ''), 'must be synchronous; use mapValuesAsync()'],
  [(stream) => stream.groupBy(async () => ''), 'use mapAsync()'],
  [(stream) => stream.toTable().mapValues(async () => ''), 'foreachAsync() of a KStream'],
  [(stream) => stream.mapValuesAsync(String, { concurrency: 0 }), 'from 1 to 10000, not 0'],
  [(stream) => stream.mapValuesAsync(String, { timeoutMs: Infinity }), '"timeoutMs" must be'],
  [
    (stream) =>
      stream.foreachAsync(async function* () {
        yield 1
      }),
    'async generator',
  ],
])('explains mistake %#', (build, message) => {
  expect(() => build(new StreamsBuilder().stream('in'))).toThrow(message)
})
