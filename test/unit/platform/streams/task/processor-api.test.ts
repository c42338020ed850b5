import { describe, expect, it } from 'vitest'
import {
  SerdeNotReady,
  Serdes,
  Stores,
  Topology,
  TopologyTestDriver,
  type Consumed,
  type Processor,
  type Produced,
  type PunctuationType,
  type TopologyTestDriverOptions,
} from '../../../../../platform/streams/index.ts'

const PASS: Processor = { process: (record, context) => context.forward(record) }

function run(
  processor: Processor,
  options: TopologyTestDriverOptions = {},
  topics: { consumed?: Consumed<unknown, unknown>; produced?: Produced<unknown, unknown> } = {},
) {
  const topology = new Topology()
    .addSource('source', 'in', topics.consumed)
    .addProcessor('work', () => processor, 'source')
    .addSink('sink', 'out', 'work', topics.produced)
  const driver = new TopologyTestDriver(topology, { initialWallClockMs: 1000, ...options })
  return { driver, input: driver.createInputTopic('in'), output: driver.createOutputTopic('out') }
}

describe('a processor', () => {
  it('keeps state in a store with a changelog', () => {
    const counts = Stores.keyValue('counts', { valueSerde: Serdes.long() })
    const topology = new Topology()
      .addSource('source', 'in')
      .addProcessor(
        'count',
        () => ({
          process({ key }, context) {
            const store = context.getStateStore(counts)
            store.put(key, (store.get(key) ?? 0) + 1)
          },
        }),
        'source',
      )
      .addStateStore(counts, 'count')
    const driver = new TopologyTestDriver(topology)
    const input = driver.createInputTopic('in', { startTimestampMs: 5, autoAdvanceMs: 10 })
    input.pipeKeyValueList([
      ['a', 'x'],
      ['a', 'y'],
    ])
    expect(driver.getKeyValueStore('counts').get('a')).toBe(2)
    const changelog = driver.createOutputTopic('test-counts-changelog', {
      valueSerde: Serdes.long(),
    })
    expect(changelog.readRecordsToList()).toEqual([
      { key: 'a', value: 1, timestampMs: 5, headers: [] },
      { key: 'a', value: 2, timestampMs: 15, headers: [] },
    ])
  })

  it('forwards to a named child, and sees the position of its record', () => {
    const topology = new Topology()
      .addSource('source', /in-\d/)
      .addProcessor(
        'route',
        () => ({
          process(record, context) {
            const value = JSON.stringify(context.recordMetadata())
            context.forward({ ...record, value }, record.value)
          },
        }),
        'source',
      )
      .addSink('left', 'left', 'route')
      .addSink('right', (key) => `right-${key}`, 'route')
    const driver = new TopologyTestDriver(topology)
    const input = driver.createInputTopic('in-1')
    input.pipeInput('a', 'left')
    input.pipeInput('b', 'right')
    expect(driver.producedTopicNames()).toEqual(new Set(['left', 'right-b']))
    expect(driver.createOutputTopic('right-b').readValuesToList()).toEqual([
      '{"topic":"in-1","partition":0,"offset":1}',
    ])
    expect(() => input.pipeInput('c', 'lefr')).toThrow(
      'no child named "lefr" (did you mean "left"?)',
    )
  })

  it('reads a global store without being connected to it', () => {
    const rates = Stores.keyValue('rates')
    const topology = new Topology()
      .addGlobalStore(rates, {
        topic: 'rates',
        processor: () => ({
          process: ({ key, value }, context) => context.getStateStore(rates).put(key, value),
        }),
      })
      .addSource('source', 'in')
      .addProcessor(
        'look-up',
        () => ({
          process: (record, context) =>
            context.forward({ ...record, value: context.getStateStore(rates).get(record.value) }),
        }),
        'source',
      )
      .addSink('sink', 'out', 'look-up')
    const driver = new TopologyTestDriver(topology)
    driver.createInputTopic('rates').pipeInput('EUR', '1.1')
    driver.createInputTopic('in').pipeValueList(['EUR', 'GBP'])
    expect(driver.createOutputTopic('out').readValuesToList()).toEqual(['1.1', null])
    expect(driver.producedTopicNames()).toEqual(new Set(['out']))
  })

  it('cannot forward a record later', async () => {
    let later: Promise<void> | undefined
    const { input } = run({
      process(record, context) {
        later = Promise.resolve().then(() => context.forward(record))
      },
    })
    input.pipeInput('x')
    await expect(later).rejects.toThrow('can forward a record only during')
  })

  it('is named if it fails to initialize or closes asynchronously', () => {
    const init = () => {
      throw new Error('no license')
    }
    expect(() => run({ ...PASS, init })).toThrow('initialize work in task 0_0: no license')
    const { driver } = run({ ...PASS, close: () => Promise.resolve() })
    expect(() => driver.close()).toThrow('"work" returned a promise')
  })

  it('is closed once', () => {
    let closings = 0
    const { driver, input } = run({ ...PASS, close: () => void (closings += 1) })
    driver.close()
    driver.close()
    expect(closings).toBe(1)
    expect(() => input.pipeInput('x')).toThrow('The test driver is closed')
  })

  it.each<[Processor['process'], string]>([
    [(_, context) => context.getStateStore('x'), 'Store "x" is not connected to processor "work"'],
    [() => Promise.reject(new Error('lost')), 'processing must be synchronous'],
  ])('cannot have a programming error skipped: %#', (process, message) => {
    const { input } = run({ process }, { processingExceptionHandler: () => 'continue' })
    expect(() => input.pipeInput('x')).toThrow(message)
  })

  it.each([
    [{ timestampMs: undefined }, 'must be a non-negative integer, not undefined'],
    [{ timestampMs: 1.5 }, 'must be a non-negative integer, not 1.5'],
    [{ headers: undefined }, 'needs headers'],
  ])('cannot forward %o', (fields, message) => {
    const { input } = run({
      process: (record, context) => context.forward({ ...record, ...fields } as never),
    })
    expect(() => input.pipeInput('x')).toThrow(message)
  })
})

describe('punctuation', () => {
  const ticking = (type: PunctuationType, limit = Infinity): Processor => ({
    init(context) {
      let calls = 0
      const schedule = context.schedule(100, type, (timestampMs) => {
        const value = `${timestampMs} ${JSON.stringify(context.recordMetadata())}`
        context.forward({ key: null, value, timestampMs, headers: [] })
        if ((calls += 1) === limit) schedule.cancel()
      })
    },
    process() {},
  })

  it('follows stream time from the first record, and skips missed intervals', () => {
    const { driver, input, output } = run(ticking('streamTime'))
    driver.advanceWallClockTime(10_000)
    for (const timestampMs of [30, 99, 100, 50, 750, 799, 800])
      input.pipeInput('k', 'v', timestampMs)
    expect(output.readValuesToList()).toEqual(['30 null', '100 null', '750 null', '800 null'])
  })

  it('follows the wall clock after one interval, until it is cancelled', () => {
    const { driver, output } = run(ticking('wallClockTime', 3))
    for (const stepMs of [99, 1, 350, 49, 1, 1000]) driver.advanceWallClockTime(stepMs)
    expect(output.readValuesToList()).toEqual(['1100 null', '1450 null', '1500 null'])
  })
})

describe('a bad record', () => {
  const json = { valueSerde: Serdes.json() }
  const throwing: Processor = {
    process(record, context) {
      if (record.value === 'bad') throw new Error('no good')
      context.forward(record)
    },
  }
  const numbering: Processor = {
    process: (record, context) =>
      context.forward(record.value === 'bad' ? { ...record, value: 7 } : record),
  }
  const CASES = [
    [
      'deserializationExceptionHandler',
      'DESERIALIZATION',
      PASS,
      { consumed: json, produced: json },
    ],
    ['processingExceptionHandler', 'PROCESSING', throwing, {}],
    ['productionExceptionHandler', 'PRODUCTION', numbering, {}],
  ] as const
  const record = { topic: 'in', partition: 0, offset: 1 }
  const message = expect.stringContaining('in-0 at offset 1')

  it.each(CASES)('fails the task without a %s', (_, code, processor, topics) => {
    const { input } = run(processor, {}, topics)
    expect(() => input.pipeValueList(['1', 'bad'])).toThrow(
      expect.objectContaining({ code, record, message }),
    )
  })

  it.each(CASES)('is reported if the %s skips it', (handler, code, processor, topics) => {
    const { driver, input, output } = run(processor, { [handler]: () => 'continue' }, topics)
    input.pipeValueList(['1', 'bad', '3'])
    expect(output.readValuesToList()).toEqual(['1', '3'])
    expect(driver.skippedRecords).toEqual([
      { record, message, error: expect.objectContaining({ code }) },
    ])
  })

  it('fails the task if the handler gives no response', () => {
    const { input } = run(throwing, { processingExceptionHandler: (() => {}) as never })
    expect(() => input.pipeInput('bad')).toThrow(/no good.*"continue" or "fail", not undefined/)
  })

  it('is not skipped while its serde waits for a schema', () => {
    const valueSerde = {
      ...Serdes.string(),
      deserialize() {
        throw new SerdeNotReady('unknown schema', Promise.resolve())
      },
    }
    const options = { deserializationExceptionHandler: () => 'continue' as const }
    const { driver, input } = run(PASS, options, { consumed: { valueSerde } })
    expect(() => input.pipeInput('x')).toThrow('driver.prepareSerdes()')
    expect(driver.skippedRecords).toEqual([])
  })

  it('fails the task if it has no timestamp', () => {
    expect(() => run(PASS).input.pipeInput('k', 'v', -1)).toThrow(
      /in-0 at offset 0.*its timestamp is -1; set a timestampExtractor/,
    )
  })

  it('is dropped if the extractor returns a negative timestamp', () => {
    const { driver, input, output } = run(PASS, {
      timestampExtractor: ({ value }) => Number(value),
    })
    input.pipeValueList(['5', '-1'])
    expect(output.readRecordsToList()).toMatchObject([{ timestampMs: 5 }])
    expect(driver.skippedRecords).toEqual([{ record, message, error: null }])
    expect(() => input.pipeInput('soon')).toThrow('must return whole milliseconds, not NaN')
  })
})
