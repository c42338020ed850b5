import { stdout } from 'node:process'
import { describe, expect, it, vi } from 'vitest'
import {
  Serdes,
  Stores,
  StreamsBuilder,
  type ProcessorSupplier,
} from '../../../../../platform/streams/index.ts'
import { drive } from './dsl-run.ts'

describe('stateless operators', () => {
  it('keep the timestamp, and treat undefined as null', () => {
    const seen: string[] = []
    const { send } = drive((builder) =>
      builder
        .stream('in')
        .filter((key) => key !== 'rejected')
        .filterNot((_, value) => value === 'rejected')
        .flatMap((key, value) => value.split(',').map((part) => [key + part, part]))
        .peek((key) => seen.push(key))
        .map((key, value) => [key.toUpperCase(), value])
        .flatMapValues(function* (value, key) {
          yield value
          yield key
        })
        .mapValues((value) => (value === 'b' ? undefined : value)),
    )
    expect(send('in', 'rejected', 'a')).toEqual([])
    expect(send('in', 'k', 'rejected')).toEqual([])
    expect(send('in', 'k', 'a,b', 7)).toEqual(['KA=a@7', 'KA=KA@7', 'KB=null@7', 'KB=KB@7'])
    expect(seen).toEqual(['ka', 'kb'])
  })

  it('send each record to the first matching branch', () => {
    const { send } = drive((builder) => {
      const { long, short, rest } = builder
        .stream('in')
        .split()
        .branch('long', (_, value) => value.length > 2)
        .branch('short', (_, value) => value.length > 0)
        .defaultBranch('rest')
      return long
        .mapValues(() => 'long')
        .merge(short.mapValues(() => 'short'))
        .merge(rest.mapValues(() => 'rest'))
    })
    const output = ['abc', 'a', ''].flatMap((value) => send('in', 'k', value))
    expect(output).toEqual(['k=long@0', 'k=short@0', 'k=rest@0'])
  })

  it('print each record', () => {
    const { send } = drive((builder) => {
      const stream = builder.stream('in')
      stream.mapValues((value) => ({ value })).print({ label: 'debug' })
      return stream
    })
    const write = vi.spyOn(stdout, 'write').mockReturnValue(true)
    send('in', 'k', 'v')
    const lines = write.mock.calls.flat()
    write.mockRestore()
    expect(lines).toEqual(["[debug]: k, { value: 'v' }\n"])
  })

  it('write to the topic that an extractor chooses, with the inherited serde', () => {
    const { send, driver } = drive((builder) => {
      const counts = builder.stream('in').groupByKey().count().toStream()
      counts.filter((_, count) => count > 0).to((key) => `counts-${key}`)
      return counts
    })
    send('in', 'a', 'x')
    const output = driver.createOutputTopic('counts-a', { valueSerde: Serdes.long() })
    expect(output.readValuesToList()).toEqual([1])
  })
})

describe('repartitioning', () => {
  it('drops and reports null keys, unless a left join follows', () => {
    const inner = drive((builder) => builder.stream('in').repartition({ name: 'again' }))
    expect(inner.send('in', null, 'v')).toEqual([])
    expect(inner.dropped()).toEqual([
      'Dropped the record in-0 at offset 0 because its key is null when it is written to again-repartition',
    ])
    const left = drive((builder) =>
      builder
        .stream('in')
        .selectKey((): string | null => null)
        .leftJoin(builder.table('table'), (value) => value),
    )
    expect(left.send('in', 'k', 'v')).toEqual(['null=v@0'])
  })

  it('shares one topic among the aggregations of a named group, and among unnamed joins', () => {
    const builder = new StreamsBuilder()
    const keyed = builder.stream('in').selectKey((_, value) => value)
    const grouped = keyed.groupByKey({ name: 'group' })
    grouped.count()
    grouped.reduce((_, value) => value)
    keyed.join(builder.table('a'), (value) => value)
    keyed.join(builder.table('b'), (value) => value)
    keyed.repartition({ name: 'wide', numberOfPartitions: 12 })
    expect([...builder.build().graph.internalTopics]).toEqual([
      ['group-repartition', null],
      ['KSTREAM-KEY-SELECT-0000000001-repartition', null],
      ['wide-repartition', 12],
    ])
  })
})

describe('processors', () => {
  it('use stores that are given as builders or by name', () => {
    const [first, last] = [Stores.keyValue('first'), Stores.keyValue('last')]
    const { send } = drive((builder) => {
      const stream = builder.stream('in').processValues(
        () => ({
          process(record, context) {
            const earliest = context.getStateStore(first).putIfAbsent(record.key, record.value)
            const previous = context.getStateStore(last).get(record.key)
            context.getStateStore(last).put(record.key, record.value)
            context.forward({ ...record, value: `${earliest} ${previous}` })
          },
        }),
        { stores: [first, 'last'] },
      )
      builder.addStateStore(last)
      return stream
    })
    const output = ['a', 'b', 'c'].flatMap((value) => send('in', 'k', value))
    expect(output).toEqual(['k=null null@0', 'k=a a@0', 'k=a b@0'])
  })

  it('cause a repartition only with process(), and cannot change the key otherwise', () => {
    const define = (kind: 'process' | 'processValues') => (builder: StreamsBuilder) => {
      const stream = builder.stream('in')
      const rekey: ProcessorSupplier<string, string, string, string> = () => ({
        process: (record, context) => context.forward({ ...record, key: record.value }),
      })
      const rekeyed = kind === 'process' ? stream.process(rekey) : stream.processValues(rekey)
      return rekeyed.groupByKey().count({ materialized: 'counts' }).toStream()
    }
    const free = drive(define('process'))
    expect(free.send('in', 'k', 'v')).toEqual(['v=1@0'])
    expect(free.driver.producedTopicNames()).toContain('test-counts-repartition')
    const fixed = drive(define('processValues'))
    expect(fixed.send('in', 'k', 'k')).toEqual(['k=1@0'])
    expect(fixed.driver.producedTopicNames()).not.toContain('test-counts-repartition')
    expect(() => fixed.send('in', 'k', 'v')).toThrow('use process() instead of processValues()')
  })

  it('read a global store without connecting it', () => {
    const rates = Stores.keyValue('rates')
    const { send } = drive((builder) =>
      builder
        .addGlobalStore(rates, {
          topic: 'rates',
          processor: () => ({
            process: ({ key, value }, context) => context.getStateStore(rates).put(key, value),
          }),
        })
        .stream('in')
        .processValues<string | null>(() => ({
          process: (record, context) =>
            context.forward({ ...record, value: context.getStateStore(rates).get(record.value) }),
        })),
    )
    send('rates', 'EUR', '1.1')
    expect(send('in', 'k', 'EUR')).toEqual(['k=1.1@0'])
  })
})
