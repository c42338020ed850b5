import { describe, expect, expectTypeOf, it } from 'vitest'
import {
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  TimeWindows,
  type KStream,
  type KTable,
} from '../../../../../platform/streams/index.ts'
import { byWindow, drive } from './dsl-run.ts'

const empty = (): string => ''

const cogrouped = (builder: StreamsBuilder) => {
  const [left, right] = [builder.stream('l'), builder.stream('r')]
  return left
    .groupByKey()
    .cogroup((_, value, all: string) => `${all}L${value}`)
    .cogroup(
      right.groupBy((key) => key.toLowerCase()),
      (_, value, all) => `${all}R${value}`,
    )
}

/** Recorded from Apache Kafka 4.3.1's TopologyTestDriver. */
const JAVA_OUTPUT = {
  none: ['k=L1@11', 'k=L1R2@24', 'k=L1R2L3@24'],
  time: ['k[10,20]=L1@11', 'k[20,30]=R2@24', 'k[10,20]=L1L3@18'],
  sliding: [
    'k[1,11]=L1@11',
    'k[14,24]=R2@24',
    'k[14,24]=R2L3@24',
    'k[12,22]=L3@18',
    'k[8,18]=L1L3@18',
    'k[19,29]=R2@24',
  ],
  session: ['k[11,11]=L1@11', 'k[24,24]=R2@24', 'k[24,24]=null@24', 'k[18,24]=R2L3@24'],
}

const TOPOLOGIES: Record<string, (b: StreamsBuilder) => KStream<string, string | null>> = {
  none: (b) => cogrouped(b).aggregate(empty, { name: 'co' }).toStream(),
  time(b) {
    const windows = TimeWindows.of({ sizeMs: 10, graceMs: 2 })
    return byWindow(cogrouped(b).windowedBy(windows).aggregate(empty))
  },
  sliding(b) {
    const windows = SlidingWindows.of({ timeDifferenceMs: 10, graceMs: 2 })
    return byWindow(cogrouped(b).windowedBy(windows).aggregate(empty))
  },
  session(b) {
    const windowed = cogrouped(b).windowedBy(SessionWindows.of({ inactivityGapMs: 10, graceMs: 2 }))
    return byWindow(windowed.aggregate(empty, (_, one, other) => one + other))
  },
}

describe('cogroup', () => {
  it.each(Object.entries(TOPOLOGIES))("has Java's output with windows: %s", (kind, define) => {
    const { send } = drive(define, { cacheMaxBytes: 0 })
    const output = [send('l', 'k', '1', 11), send('r', 'K', '2', 24), send('l', 'k', '3', 18)]
    expect(output.flat()).toEqual(JAVA_OUTPUT[kind as keyof typeof JAVA_OUTPUT])
  })

  it('emits each cached update once', () => {
    const { send } = drive((builder) => cogrouped(builder).aggregate(empty).toStream())
    expect([send('l', 'k', '1'), send('r', 'K', '2')]).toEqual([['k=L1@0'], ['k=L1R2@0']])
  })

  it("requires co-partitioning, and has Java's store and topic names", () => {
    const builder = new StreamsBuilder()
    expectTypeOf(cogrouped(builder).aggregate(empty)).toEqualTypeOf<KTable<string, string, never>>()
    const { graph } = builder.build()
    const store = 'COGROUPKSTREAM-AGGREGATE-STATE-STORE-0000000003'
    expect([...graph.stores.keys()]).toEqual([store])
    expect(graph.copartitionGroups).toEqual([
      ['KSTREAM-SOURCE-0000000000', `${store}-repartition-source`],
    ])
  })

  it('needs names for several repartition topics', () => {
    const builder = new StreamsBuilder()
    const regrouped = (topic: string) => builder.stream(topic).groupBy((_, value) => value)
    const both = regrouped('a').cogroup(empty).cogroup(regrouped('b'), empty)
    expect(() => both.aggregate(empty)).toThrow('pass a different "name" to each groupBy()')
  })
})
