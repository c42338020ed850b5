import { describe, expect, it } from 'vitest'
import {
  JoinWindows,
  Serdes,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  TopologyError,
} from '../../../../../platform/streams/index.ts'
import { drive, plus } from './dsl-run.ts'

/** Passes a value that only a JavaScript caller could. */
const js = (value: unknown): never => value as never
const TEN = TimeWindows.of({ sizeMs: 10 })
const groups = (b: StreamsBuilder) => b.stream('in').groupByKey()

const MISTAKES: Record<string, (b: StreamsBuilder) => unknown> = {
  'Invalid topic name "a b"': (b) => b.stream('a b'),
  'Unknown option "valueSerdes" of stream()': (b) => b.stream('in', js({ valueSerdes: 1 })),
  'call the function to create the serde': (b) => b.table('in', { keySerde: js(Serdes.long) }),
  'Two streams read ["in"] with a different "valueSerde"': (b) => [
    b.stream('in'),
    b.stream('in', { valueSerde: Serdes.long() }),
  ],
  'The predicate of filter() must be a function, not undefined': (b) =>
    b.stream('in').filter(js(undefined)),
  'The mapper of mapValues() is async': (b) => b.stream('in').mapValues(async (value) => value),
  'The options of count() must be an object': (b) => groups(b).count(js('store')),
  'Unknown option "retentionMs" of "materialized" in count()': (b) =>
    groups(b).count({ materialized: js({ retentionMs: 1 }) }),
  'must be at least sizeMs + graceMs, which is 10, not 9': (b) =>
    groups(b)
      .windowedBy(TEN)
      .count({ materialized: { retentionMs: 9 } }),
  'already has a different store named "s"': (b) => [
    b.table('a', { materialized: 's' }),
    b.table('b', { materialized: 's' }),
    b.build(),
  ],
  'filter() has a store only if the store is named': (b) =>
    b.table('in').filter(() => true, { materialized: { storeType: 'inMemory' } }),
  'must be the result of TimeWindows.of()': (b) => groups(b).windowedBy(js({ sizeMs: 10 })),
  'must be "onWindowClose" or "onWindowUpdate"': (b) =>
    groups(b).windowedBy(TEN).emitStrategy(js('final')),
  'The session merger of aggregate() must be a function, not an object': (b) =>
    groups(b)
      .windowedBy(SessionWindows.of({ inactivityGapMs: 1 }))
      .aggregate(String, String, js({})),
  'must be JoinWindows.of({ timeDifferenceMs }), not an instance of TimeWindows': (b) =>
    b.stream('l').join(b.stream('r'), plus, js(TEN)),
  'The first argument of outerJoin() must be a KStream, not a KTable': (b) =>
    b.stream('l').outerJoin(js(b.table('r')), plus, js(undefined)),
  'join() of a KTable must be a KTable, not a KStream': (b) =>
    b.table('l').join(js(b.stream('r')), plus),
  'A foreign-key join cannot be an outer join': (b) =>
    b.table('l').outerJoin(b.table('r'), String, js(plus)),
  'must come from the same StreamsBuilder': (b) =>
    b.stream('l').join(new StreamsBuilder().table('r'), plus),
  'needs a windowed aggregation': (b) => b.table('in').suppress(js(Suppressed.untilWindowCloses())),
  'already has a branch named "a"': (b) =>
    b.stream('in').split().branch('a', Boolean).defaultBranch('a'),
  'Store "missing" has not been added': (b) => [
    b.stream('in').process(() => ({ process() {} }), { stores: ['missing'] }),
    b.build(),
  ],
  'add all operators before calling build()': (b) => [b.build(), b.stream('in')],
  'Option "advanceMs" must be an integer from 1 to 10, not 11': () =>
    TimeWindows.of({ sizeMs: 10, advanceMs: 11 }),
  'The options of SlidingWindows.of() must be an object': () => SlidingWindows.of(js(10)),
  'needs timeDifferenceMs, or both': () => JoinWindows.of({ beforeMs: 1 }),
  'beforeMs + afterMs must not be negative': () => JoinWindows.of({ beforeMs: -2, afterMs: 1 }),
  'Unknown option "whenFull"': () => Suppressed.untilWindowCloses(js({ whenFull: 'emitEarly' })),
}

const promise = (): never => js(Promise.reject(new Error('unhandled')))

const PROMISES: Record<string, Parameters<typeof drive>[0]> = {
  'predicate of filter()': (b) => b.stream('in').filter(promise),
  'mapper of map()': (b) => b.stream('in').map((key) => [key, promise()]),
  'mapper of flatMapValues()': (b) => b.stream('in').flatMapValues(() => [promise()]),
  'action of peek()': (b) => b.stream('in').peek(promise),
  'aggregator of aggregate()': (b) => groups(b).aggregate(String, promise).toStream(),
  'joiner of leftJoin()': (b) => b.stream('in').leftJoin(b.table('t'), promise),
}

describe('the DSL', () => {
  it.each(Object.entries(MISTAKES))('reports: %s', (message, mistake) => {
    expect(() => mistake(new StreamsBuilder())).toThrow(message)
  })

  it.each(Object.entries(PROMISES))('fails if the %s returns a promise', (role, define) => {
    const { send } = drive(define, { processingExceptionHandler: () => 'continue' })
    expect(() => send('in', 'k', 'v')).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(`The ${role} returned a promise`),
        cause: expect.any(TopologyError),
      }),
    )
  })

  it('names the record for which a mapper returns the wrong shape', () => {
    const pairs = drive((b) => b.stream('in').map((key, value) => js({ key, value })))
    expect(() => pairs.send('in', 'k', 'v')).toThrow(
      'in-0 at offset 0): The mapper of map() must return [key, value], not an object',
    )
    const lists = drive((b) => b.stream('in').flatMapValues(js))
    expect(() => lists.send('in', 'k', 'v')).toThrow('must return an array or another iterable')
  })
})
