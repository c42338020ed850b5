import { describe, expect, it } from 'vitest'
import { nextTurn } from '../../../../../src/real/system-timers.ts'
import {
  Serdes,
  StreamsBuilder,
  StreamsError,
  TopologyTestDriver,
  type ExceptionHandler,
  type KStream,
} from '../../../../../platform/streams/index.ts'
import { driveStream } from '../../../../support/streams/drive-stream.ts'

type Strings = KStream<string, string>

const skip: ExceptionHandler = () => 'continue'
const DLQ = { deadLetterQueueTopic: 'dlq' }
const failing = (stream: Strings) => stream.map(() => ['other', 'changed']).mapValues(fail)

function fail(): string {
  throw new RangeError('no luck')
}

describe('the dead letter queue', () => {
  it.each([
    ['a callback', failing],
    ['an asynchronous call', (stream: Strings) => stream.mapValuesAsync(async () => fail())],
    [
      'a callback after a cache',
      (stream: Strings) => stream.groupByKey().count().toStream().mapValues(fail),
    ],
    [
      'a serde',
      (stream: Strings) =>
        stream.repartition({
          valueSerde: { serialize: () => Buffer.from(fail()), deserialize: String },
        }),
    ],
  ])("gets the input record and Java's headers if %s fails", async (_name, build) => {
    const { driver, input } = driveStream(build, {
      ...DLQ,
      processingExceptionHandler: skip,
      productionExceptionHandler: skip,
    })
    input.pipeRecord({ key: 'k', value: 'v', timestampMs: 5, headers: [{ key: 'h', value: '1' }] })
    await driver.settle()
    const letters = driver.createOutputTopic('dlq').readRecordsToList()
    expect(letters).toMatchObject([{ key: 'k', value: 'v', timestampMs: 5 }])
    expect(letters[0]!.headers.map(({ key, value }) => [key, String(value)])).toEqual([
      ['h', '1'],
      ['__streams.errors.exception', 'RangeError'],
      ['__streams.errors.message', 'no luck'],
      ['__streams.errors.stacktrace', expect.stringContaining('at fail')],
      ['__streams.errors.topic', 'in'],
      ['__streams.errors.partition', '0'],
      ['__streams.errors.offset', '0'],
    ])
  })

  it('gets the record that stops the application', () => {
    const { driver, input } = driveStream(failing, DLQ)
    expect(() => input.pipeInput('v')).toThrow('no luck')
    expect(driver.createOutputTopic('dlq').readValuesToList()).toEqual(['v'])
  })

  it("gets a handler's own records instead", () => {
    const { driver, input } = driveStream(failing, {
      ...DLQ,
      processingExceptionHandler: (_error, { sourceRawValue, headers, timestampMs }) => ({
        response: 'continue',
        deadLetterQueueRecords: [{ topic: 'own', value: sourceRawValue, headers, timestampMs }],
      }),
    })
    input.pipeInput('v')
    expect([...driver.producedTopicNames()]).toEqual(['own'])
    expect(driver.createOutputTopic('own').readValuesToList()).toEqual(['v'])
  })

  it('does not get its own records again', () => {
    const { input } = driveStream(failing, {
      deadLetterQueueTopic: 'in',
      processingExceptionHandler: skip,
    })
    expect(() => input.pipeInput('v')).toThrow('is from the dead letter queue')
  })
})

describe('an asynchronous handler', () => {
  it.each([
    ['stream', ['{', '[']],
    ['globalTable', []],
  ] as const)('pauses a %s until it responds', async (source, letters) => {
    const events: unknown[] = []
    const builder = new StreamsBuilder()
    builder[source]('in', {
      valueSerde: Serdes.json(),
      timestampExtractor: ({ value }) => events.push(value),
    })
    using driver = new TopologyTestDriver(builder.build(), {
      ...DLQ,
      async deserializationExceptionHandler(_error, { value }) {
        await nextTurn()
        events.push(String(value))
        return 'continue'
      },
    })
    for (const value of ['{', '[', '1']) driver.createInputTopic('in').pipeInput('k', value)
    expect(() => driver.skippedRecords).toThrow('await driver.settle()')
    await driver.settle()
    expect(events).toEqual(['{', '[', 1])
    expect(driver.createOutputTopic('dlq').readValuesToList()).toEqual(letters)
  })

  it.each([
    [async () => 'fail', /^Failed to process.*no luck/],
    [async () => undefined, /"continue" or "fail", not undefined/],
    [() => Promise.reject(new Error('broken')), /^Failed to handle.*broken/],
    [
      async () => ({ response: 'continue', deadLetterQueueRecords: [{ topic: 'own', value: {} }] }),
      /must be a Buffer/,
    ],
  ])('stops the application in case %#', async (handler, message) => {
    const { driver, input } = driveStream(failing, {
      processingExceptionHandler: handler as ExceptionHandler,
    })
    input.pipeInput('v')
    await expect(driver.settle()).rejects.toThrow(message)
    expect(driver.skippedRecords).toEqual([])
  })
})

it.each(['serialize', 'deserialize'])(
  'never skips a serde whose %s returns a promise',
  (method) => {
    const valueSerde = { ...Serdes.string(), [method]: async () => 'v' }
    const handlers = {
      deserializationExceptionHandler: skip,
      processingExceptionHandler: skip,
      productionExceptionHandler: skip,
    }
    for (const { input } of [
      driveStream((stream) => stream.repartition({ valueSerde }), handlers),
      driveStream(
        (stream) => stream.toTable({ materialized: { name: 't', valueSerde } }).toStream(),
        handlers,
      ),
    ]) {
      expect(() => input.pipeInput('k', 'v')).toThrow(/returned a promise.*mapValuesAsync/)
    }
  },
)

it.each<[unknown, string]>([
  [new TypeError('fetch failed', { cause: new Error('ECONNRESET') }), 'fetch failed (ECONNRESET)'],
  [{ status: 503 }, '{ status: 503 }'],
  [Object.create(null), '[Object: null prototype] {}'],
  [new StreamsError('STORE_UNAVAILABLE', 'Rebalancing'), 'Rebalancing'],
])('passes rejection %# to the handler, and describes it', async (rejection, text) => {
  const { driver, input } = driveStream(
    (stream) => stream.mapValuesAsync(() => Promise.reject(rejection)),
    { processingExceptionHandler: () => 'continue', deadLetterQueueTopic: 'dlq' },
  )
  input.pipeInput('k', null)
  await driver.settle()
  expect(driver.skippedRecords[0]?.message.split('offset 0): ')[1]).toBe(text)
  const { headers } = driver.createOutputTopic('dlq').readRecord()
  expect(String(headers.find(({ key }) => key.endsWith('.message'))?.value)).toBe(text)
})

it('explains a TypeError for a tombstone or a null key', async () => {
  const { input } = driveStream((stream) =>
    stream.mapValues((value, key) => value.trim() + key.trim()),
  )
  expect(() => input.pipeInput('k', null)).toThrow(/tombstone.*Serdes\.nullable/)
  expect(() => input.pipeInput(null, 'v')).toThrow('key is null')
  const other = driveStream((stream) => stream.mapValuesAsync(async (value) => value.trim()))
  other.input.pipeInput('k', null)
  await expect(other.driver.settle()).rejects.toThrow('tombstone')
})
