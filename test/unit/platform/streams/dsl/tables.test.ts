import { describe, expect, it } from 'vitest'
import { Serdes } from '../../../../../platform/streams/index.ts'
import { drive, plus, runTask } from './dsl-run.ts'

describe('a table', () => {
  it('has no store unless it is named or needed, and reports null keys', () => {
    const { send, driver, dropped } = drive((builder) => builder.table('in').toStream())
    expect(send('in', 'k', null, 3)).toEqual(['k=null@3'])
    expect(send('in', null, 'v')).toEqual([])
    expect(dropped()).toEqual([expect.stringContaining('in-0 at offset 1 because its key is null')])
    expect(driver.producedTopicNames().size).toBe(0)
  })

  it('omits the tombstones of a filter for rows that it never let through', () => {
    const { send } = drive((builder) =>
      builder
        .table('in', { materialized: 'all' })
        .filterNot((_, value) => value === 'bad')
        .toStream(),
    )
    const output = ['bad', 'good', 'bad', 'bad'].map((value) => send('in', 'k', value))
    expect(output).toEqual([[], ['k=good@0'], ['k=null@0'], []])
  })

  it('can be queried after mapValues() and toTable()', () => {
    const { send, driver } = drive((builder) =>
      builder
        .stream('in')
        .selectKey((key) => key.toUpperCase())
        .toTable({ materialized: 'upper' })
        .mapValues((value) => value.length, {
          materialized: { name: 'lengths', valueSerde: Serdes.long(), logging: false },
        })
        .toStream(),
    )
    expect(send('in', 'k', 'abc')).toEqual(['K=3@0'])
    expect(driver.getKeyValueStore('upper').get('K')).toBe('abc')
    expect(driver.getKeyValueStore('lengths').get('K')).toBe(3)
    expect(driver.producedTopicNames()).not.toContain('test-lengths-changelog')
    expect(send('in', 'k', null)).toEqual(['K=null@0'])
    expect(driver.getKeyValueStore('lengths').get('K')).toBeNull()
  })

  it('is computed on lookup if it has no store', () => {
    const { send } = drive((builder) => {
      const left = builder.table('a').filter((_, value) => value !== 'hidden')
      const joined = left.mapValues((value) => `${value}!`).outerJoin(builder.table('b'), plus)
      return builder.stream('in').leftJoin(joined, plus)
    })
    expect(send('in', 'k', 'v')).toEqual(['k=v+null@0'])
    send('a', 'k', 'A')
    expect(send('in', 'k', 'v')).toEqual(['k=v+A!+null@0'])
    send('b', 'k', 'B')
    send('a', 'k', 'hidden')
    expect(send('in', 'k', 'v')).toEqual(['k=v+null+B@0'])
  })
})

describe('an aggregation', () => {
  it('emits one update per key and commit, unless caching is off', () => {
    const run = (caching: boolean): string[][] => {
      const task = runTask((builder) =>
        builder.stream('in').groupByKey().count({ materialized: { caching } }).toStream(),
      )
      return [task.send('in', 'k', 'x', 5), task.send('in', 'k', 'x', 3), task.commit()]
    }
    expect(run(true)).toEqual([[], [], ['k=2@5']])
    expect(run(false)).toEqual([['k=1@5'], ['k=2@5'], []])
  })

  it('deletes the key when it returns null, and reports null values', () => {
    const { send, dropped } = drive((builder) =>
      builder
        .stream('in')
        .groupByKey()
        .reduce((all, value) => (value === 'end' ? null : all + value))
        .toStream(),
    )
    const output = ['a', 'b', null, 'end', 'c'].flatMap((value) => send('in', 'k', value))
    expect(output).toEqual(['k=a@0', 'k=ab@0', 'k=null@0', 'k=c@0'])
    expect(dropped()).toEqual([expect.stringContaining('at offset 2 because its value is null')])
  })

  it.each([0, 1_000_000])('may modify its aggregate (cacheMaxBytes %i)', (cacheMaxBytes) => {
    const { send } = drive(
      (builder) =>
        builder
          .stream('in')
          .groupByKey()
          .aggregate(
            (): string[] => [],
            (_, value, list) => {
              list.push(value)
              return list
            },
            { materialized: { valueSerde: Serdes.json() } },
          )
          .groupBy((key, list) => [`size ${list.length}`, key])
          .count()
          .toStream(),
      { cacheMaxBytes },
    )
    send('in', 'k', 'a')
    expect(send('in', 'k', 'b')).toEqual(['size 1=0@0', 'size 2=1@0'])
  })

  it('of a table has no intermediate result if an equal object key is selected', () => {
    const { send, dropped } = drive((builder) =>
      builder
        .table('in')
        .groupBy((_, value) => [value === '' ? null : { initial: value.charAt(0) }, value.length], {
          keySerde: Serdes.json(),
          valueSerde: Serdes.long(),
        })
        .reduce(
          (sum, length) => sum + length,
          (sum, length) => sum - length,
        )
        .toStream(({ initial }) => initial),
    )
    expect(send('in', 'k', 'ab')).toEqual(['a=2@0'])
    expect(send('in', 'k', 'abc')).toEqual(['a=3@0'])
    expect(send('in', 'k', 'b')).toEqual(['a=0@0', 'b=1@0'])
    expect(send('in', 'k', '')).toEqual(['b=0@0'])
    expect(dropped()).toEqual([expect.stringContaining('groupBy() selected a null key')])
  })
})
