import { expect, it } from 'vitest'
import { Recorder } from '../../../../dashboard/frames/recorder.ts'
import { createTraceRedactor } from '../../../../dashboard/trace/trace-secrets.ts'
import { StepWriter } from '../../../../dashboard/trace/trace-steps.ts'
import type { TraceSample } from '../../../../dashboard/trace/traced-cluster.ts'
import { history, type RecordedHistory } from '../../../support/fixture/recorded-history.ts'
import { unpack } from '../../../support/replay-file.ts'
import { observed, sampleAt, statusOf, tracedCluster, type StatusSketch } from './trace-inputs.ts'

const END_MS = 9000
const REQUEST = { api: 'Fetch', atMs: 0, clientId: 'app', topics: [{ name: 'orders' }], errors: [] }
const RECORD = { topic: 'orders', partition: 0, leaderEpoch: 0, atMs: 0, key: null, value: null }

interface Sketch {
  readonly run?: RecordedHistory
  readonly samples?: TraceSample[]
  readonly startMs?: number
  readonly requests?: object[]
  readonly records?: object[]
}

function replay({
  run,
  samples = [sampleAt(END_MS)],
  startMs,
  requests = [],
  records = [],
}: Sketch) {
  const cluster = tracedCluster({}, run)
  const sources = {
    cluster,
    observations: observed(samples, startMs),
    secrets: createTraceRedactor(cluster, []),
    requests: requests.map((request) => ({ ...REQUEST, ...request })),
    records: records.map((record, offset) => ({ ...RECORD, offset, ...record })),
  }
  const recorder = new Recorder()
  new StepWriter(sources as never, recorder).write()

  const { frames, feed, steps } = unpack(recorder.toRecording({} as never, []))
  return { ...frames.at(-1)!, steps, lines: feed.map(({ level, text }) => `${level}: ${text}`) }
}

function tailOf(records: object[], sketch: StatusSketch = {}) {
  const { partitions } = replay({ records, samples: [sampleAt(END_MS, statusOf(2, sketch))] })
  return partitions[0]!.replicas[0]!.log!.tail?.cells
}

it.each([
  ['notice: Client "app" produced 1 record to orders-0 at offset 0', history().produce(['a'])],
  ['notice: The test produced 2 records to orders-0 at offset 0', history().seed(['a', 'b'])],
  ['notice: Client "app" started to fetch orders-0 at offset 0', history().fetch({ group: null })],
  ['notice: Group "billing" started to fetch orders-0 at offset 0 (earliest)', history().consume()],
  [
    'info: The schema registry responded to GET / with 200',
    history().registryRequest('GET', '/', 200),
  ],
  [
    'problem: The schema registry responded to GET / with 404: rejected',
    history().registryRequest('GET', '/', 404),
  ],
  ['info: Topic t was deleted', history().event('controller.topic-deleted', { topic: 't' })],
])('lists "%s", unless it preceded the test', (line, run) => {
  expect(replay({ run }).lines).toEqual([line])
  expect(replay({ run, startMs: END_MS }).lines).toEqual([])
})

it('omits the traffic of internal topics', () => {
  const run = history().produce(['a'], { topic: '_schemas' }).fetch({ topic: '_schemas' })
  expect(replay({ run })).toMatchObject({ lines: [], clients: [] })
})

it('lists an error in the next step, and as a problem unless it is routine', () => {
  const requests = [
    { atMs: 10, errors: ['OFFSET_OUT_OF_RANGE'] },
    { atMs: 11, errors: ['MEMBER_ID_REQUIRED'], api: 'JoinGroup', topics: [], clientId: null },
  ]
  const { steps, lines } = replay({ requests, samples: [sampleAt(0), sampleAt(10), sampleAt(20)] })

  expect(steps.map(({ feed }) => feed.length)).toEqual([0, 1, 1])
  expect(lines).toEqual([
    'problem: OFFSET_OUT_OF_RANGE: Fetch from client "app" for orders',
    'info: MEMBER_ID_REQUIRED: JoinGroup from client ""',
  ])
})

it('shows what a client produces, but does not show the fixture as a client', () => {
  const run = history()
    .produce(['a'])
    .produce(['b'], { topic: 'invoices' })
    .seed(['c'], { client: 'fixture' })
  expect(replay({ run }).clients).toMatchObject([{ id: 'app', produces: ['orders', 'invoices'] }])
})

it.each([
  ['a fetch', history().fetch(), [{ consumes: ['orders'] }]],
  ["a share consumer's join", history().join({ isShare: true }), [{ consumes: ['orders'] }]],
  ['a consumer has left', history().consume().leave(), [{ consumes: [] }]],
  ['a member has left without a fetch', history().join().leave(), []],
])('shows the clients after %s', (_, run, clients) => {
  expect(replay({ run }).clients).toMatchObject(clients)
})

it('shows up to 200 clients', () => {
  const run = history()
  for (let index = 0; index <= 200; index += 1) run.fetch({ client: String(index) })
  expect(replay({ run }).clients).toHaveLength(200)
})

it('lists a fault when it begins, changes and ends', () => {
  const samples = [['slow'], ['slow'], ['full'], []].map((texts, atMs) => ({
    ...sampleAt(atMs),
    faults: texts.map((text) => ({ id: 'disk', text })) as never,
  }))
  expect(replay({ samples }).lines).toEqual([
    'problem: slow',
    'problem: full',
    'notice: Removed: full',
  ])
})

it('lists only the committed offsets that changed during the test', () => {
  const samples = [1, 1, 2].map((offset, atMs) => {
    const offsets = Object.entries({ 'orders-0': offset, 'orders-1': 5 })
    return sampleAt(atMs, statusOf(2, { groups: [{ groupId: 'g', offsets }] }))
  })
  expect(replay({ samples }).lines).toEqual([
    'notice: Group "g" has committed offset 2 of orders-0',
  ])
})

it("shows only the records between a replica's start and end offsets", () => {
  expect(tailOf([{}, {}, {}], { logStartOffset: 1 })).toMatchObject([{ offset: 1 }])
})

it.each<[string, object[], StatusSketch]>([
  ['a record is missing', [{}], {}],
  ['a record was appended later', [{}, { atMs: END_MS + 1 }], {}],
  ['it has diverged', [{}, { leaderEpoch: 1 }], {}],
  ['its topic is internal', [{ topic: '_schemas' }, { topic: '_schemas' }], { topic: '_schemas' }],
])("shows none of a replica's records if %s", (_, records, sketch) => {
  expect(tailOf(records, sketch)).toBeUndefined()
})

it('shows the text of a record, and the state that its transaction had at the time', () => {
  const records = [
    { value: { text: '61' }, transaction: 'aborted', settledMs: END_MS + 1 },
    { value: { text: '61', isBinary: true }, transaction: 'unknown' },
  ]
  expect(tailOf(records)).toEqual([
    { offset: 0, key: null, value: '61', transaction: 'open' },
    { offset: 1, key: null, value: 'a' },
  ])
})
