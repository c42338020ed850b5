import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readTraceRecords } from '../../../../dashboard/trace/trace-records.ts'
import { createTraceRedactor } from '../../../../dashboard/trace/trace-secrets.ts'
import { writeBatch, type RecordInput } from '../../../../src/wire/batch-records.ts'
import { tracedCluster } from './trace-inputs.ts'

const EMPTY = { key: null, value: null }
const CONFIG = {
  key: Buffer.from('connector-db'),
  value: Buffer.from('{"properties":{"db.password":"open-sesame"}}'),
}
const LEAK = { key: null, value: Buffer.from('open-sesame') }

const repeat = (length: number, record: RecordInput = EMPTY) => Array.from({ length }, () => record)

/** The topic `old` was written before the test. A topic without records has lost its files. */
function read(topics: Record<string, RecordInput[]>, decoder: object | null = null) {
  const segments = new Map<string, Buffer[]>()
  const logs = Object.entries(topics).map(([topic, records]) => {
    const id = `${topic}-0`
    if (records.length > 0)
      segments.set(join('data', id), [writeBatch({ records, timestampMs: 0 })])

    const timeOf = () => (topic === 'old' ? -1 : 0)
    return { id, topic, partition: 0, broker: 1, start: 0, end: records.length, timeOf }
  })

  const cluster = tracedCluster({
    segments,
    connect: { ownTopics: ['worker-configs'] },
    registry: { components: { topic: 'subjects' }, decoder: () => decoder },
  })
  return readTraceRecords(cluster, logs, createTraceRedactor(cluster, []))
}

it.each(['__consumer_offsets', 'connect-offsets', 'worker-configs', 'subjects'])(
  'omits the records of the internal topic %s',
  async (topic) => {
    expect(await read({ [topic]: [EMPTY] })).toEqual({ rows: [], unread: 0, notes: [] })
  },
)

it.each([
  ['worker-configs', []],
  ['copy', ['The records of copy-0 are left out, because they include connector configs.']],
])('omits the connector configs in %s, and hides their secrets elsewhere', async (topic, notes) => {
  expect(await read({ orders: [LEAK], [topic]: [CONFIG] })).toMatchObject({
    rows: [{ topic: 'orders', value: { text: '[hidden]' } }],
    notes,
  })
})

it('names a log that it cannot read', async () => {
  expect((await read({ orders: [] })).notes).toEqual([
    'Records of orders-0 are missing: broker 1 no longer has its files.',
  ])
})

it.each([
  ['api-key', '[hidden]'],
  ['Set-Cookie', '[hidden]'],
  ['source', 'web'],
])('shows the header %s as %s', async (key, text) => {
  const { rows } = await read({
    orders: [{ ...EMPTY, headers: [{ key, value: Buffer.from('web') }] }],
  })
  expect(rows).toMatchObject([{ headers: [{ value: { text } }], settledMs: undefined }])
})

it('loads the schemas before it decodes a record', async () => {
  let decoded: object | null = null
  const decoder = { load: async () => (decoded = { json: '{"id":1}' }), toJson: () => decoded }

  expect((await read({ orders: [LEAK] }, decoder)).rows[0]?.value?.text).toBe('{"id":1}')
})

it('ranks the newest records of each partition first, and those before the test last', async () => {
  const { rows } = await read({ old: repeat(1), a: repeat(2), b: repeat(2) })
  expect(rows.map(({ topic, offset }) => topic + offset)).toEqual(['a1', 'b1', 'a0', 'b0', 'old0'])
})

it('shares 5,000 records among the partitions that the test wrote to', async () => {
  const { rows, unread } = await read({ old: repeat(3), long: repeat(5000), short: repeat(2) })
  const count = (name: string) => rows.filter(({ topic }) => topic === name).length

  expect(['old', 'long', 'short'].map(count)).toEqual([0, 4998, 2])
  expect(unread).toBe(5)
})

it('stops reading a partition at its share of 32 MiB', async () => {
  const large = repeat(2, { key: null, value: Buffer.alloc(256 * 1024) })
  const others = Object.fromEntries(repeat(127).map((_, index) => [`t${index}`, repeat(3)]))

  expect((await read({ large, ...others })).unread).toBe(1)
})
