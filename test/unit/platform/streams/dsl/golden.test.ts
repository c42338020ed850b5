// golden.json holds the input and output of Apache Kafka 4.1.1's TopologyTestDriver, without caches.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import {
  JoinWindows,
  SessionWindows,
  SlidingWindows,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  TopologyTestDriver,
  type KTable,
  type TopologyTestDriverOptions,
  type Windowed,
} from '../../../../../platform/streams/index.ts'

type Text = string | null

interface GoldenCase {
  readonly name: string
  readonly input: readonly (readonly [topic: string, key: Text, value: Text, timestampMs: number])[]
  readonly output: readonly unknown[]
}

const CASES = JSON.parse(
  readFileSync(join(import.meta.dirname, 'golden.json'), 'utf8'),
) as readonly GoldenCase[]

const TEN_SECONDS = TimeWindows.of({ sizeMs: 10_000 })
const FIVE_SECONDS = JoinWindows.of({ timeDifferenceMs: 5000, graceMs: 1000 })
const plus = (left: Text, right: Text): string => `${left}+${right}`
const foreignKey = (value: string): Text => (value.startsWith('!') ? null : value.charAt(0))
const grouped = (builder: StreamsBuilder) => builder.stream('in').groupByKey()

function writeWindows(table: KTable<Windowed<string>, number>): void {
  table
    .toStream()
    .map(({ key, window }, count) => [key, `${window.startMs}-${window.endMs}:${count}`])
    .to('out')
}

const TOPOLOGIES: Record<string, (b: StreamsBuilder) => void> = {
  wc: (b) =>
    b
      .stream('in')
      .flatMapValues((line) => line.split(' '))
      .groupBy((_, word) => word)
      .count()
      .toStream()
      .mapValues(String)
      .to('out'),
  tumbling: (b) => writeWindows(grouped(b).windowedBy(TEN_SECONDS).count({ materialized: 'cnt' })),
  hopping(b) {
    const windows = TimeWindows.of({ sizeMs: 10, advanceMs: 4, graceMs: 5 })
    writeWindows(grouped(b).windowedBy(windows).count({ materialized: 'hop' }))
  },
  session(b) {
    const windows = SessionWindows.of({ inactivityGapMs: 5000, graceMs: 60_000 })
    writeWindows(grouped(b).windowedBy(windows).count({ materialized: 'ses' }))
  },
  sliding(b) {
    const windows = SlidingWindows.of({ timeDifferenceMs: 10, graceMs: 100 })
    writeWindows(grouped(b).windowedBy(windows).count({ materialized: 'sl' }))
  },
  ssinner: (b) => b.stream('l').join(b.stream('r'), plus, FIVE_SECONDS).to('out'),
  ssleft: (b) => b.stream('l').leftJoin(b.stream('r'), plus, FIVE_SECONDS).to('out'),
  ssouter: (b) => b.stream('l').outerJoin(b.stream('r'), plus, FIVE_SECONDS).to('out'),
  stinner: (b) => b.stream('s').join(b.table('t'), plus).to('out'),
  stleft: (b) => b.stream('s').leftJoin(b.table('t'), plus).to('out'),
  ttinner: (b) => b.table('a').join(b.table('b'), plus).toStream().to('out'),
  ttleft: (b) => b.table('a').leftJoin(b.table('b'), plus).toStream().to('out'),
  ttouter: (b) => b.table('a').outerJoin(b.table('b'), plus).toStream().to('out'),
  fkinner: (b) => b.table('t1').join(b.table('t2'), foreignKey, plus).toStream().to('out'),
  fkleft: (b) => b.table('t1').leftJoin(b.table('t2'), foreignKey, plus).toStream().to('out'),
  tablegroup: (b) =>
    b
      .table('t1')
      .groupBy((_, value) => [value, value])
      .count({ materialized: 'gc' })
      .toStream()
      .mapValues(String)
      .to('out'),
  suppress: (b) =>
    writeWindows(
      grouped(b).windowedBy(TEN_SECONDS).count().suppress(Suppressed.untilWindowCloses()),
    ),
  emitfinal: (b) =>
    writeWindows(
      grouped(b)
        .windowedBy(TEN_SECONDS)
        .emitStrategy('onWindowClose')
        .count({ materialized: 'ef' }),
    ),
}

/** The recording advanced the wall clock before each input record from this index on. */
function firstDelayedRecord({ name, input }: GoldenCase): number {
  if (name === 'emitfinal') return 1
  return name.startsWith('ss') ? input.length - 3 : Infinity
}

const hex = (bytes: Buffer | null): Text => bytes?.toString('hex') ?? null

function replay(golden: GoldenCase, options: TopologyTestDriverOptions): unknown[] {
  const builder = new StreamsBuilder()
  TOPOLOGIES[golden.name]?.(builder)
  const settings = {
    ...options,
    applicationId: golden.name,
    cacheMaxBytes: 0,
    emitIntervalMs: 1000,
  }
  const driver = new TopologyTestDriver(builder.build(), settings)
  for (const [index, [topic, key, value, timestampMs]] of golden.input.entries()) {
    if (index >= firstDelayedRecord(golden)) driver.advanceWallClockTime(1001)
    driver.createInputTopic(topic).pipeInput(key, value, timestampMs)
  }
  driver.close()
  return [...driver.producedTopicNames()]
    .sort()
    .flatMap((topic) =>
      driver
        .readRawRecords(topic)
        .map(({ key, value, timestampMs, headers }) => [
          topic,
          hex(key),
          hex(value),
          timestampMs ?? null,
          headers.map((header) => [header.key, hex(header.value)]),
        ]),
    )
}

describe("the output of Java's TopologyTestDriver", () => {
  const stateDir = mkdtempSync(join(tmpdir(), 'kafkette-golden-'))
  afterAll(() => rmSync(stateDir, { recursive: true }))

  it('has a recording for every topology', () => {
    expect(CASES.map(({ name }) => name)).toEqual(Object.keys(TOPOLOGIES))
  })

  it.each(CASES)('$name matches in memory', (golden) => {
    expect(replay(golden, {})).toEqual(golden.output)
  })

  it.each(CASES)('$name matches on LMDB', (golden) => {
    expect(replay(golden, { stateDir })).toEqual(golden.output)
  })
})
