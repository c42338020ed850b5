import { describe, expect, it } from 'vitest'
import {
  INT32_SCHEMA,
  INT64_SCHEMA,
  optionalSchema,
  STRING_SCHEMA,
  structSchema,
  type Schema,
} from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import { RetriableConnectError } from '../../../../connect/api/errors.ts'
import type { SinkRecord } from '../../../../connect/api/plugin-types.ts'
import { findTimeZone } from '../../../../connectors/common/time-zone.ts'
import { nextScheduledRotationMs } from '../../../../connectors/storage/batch-builder.ts'
import { Spool } from '../../../../connectors/storage/spool.ts'
import {
  MemoryHdfs,
  MemoryS3,
  readParts,
  type MemoryStore,
} from '../../../support/connectors/memory-stores.ts'
import { sinkRecords, START_MS, StorageRun } from '../../../support/connectors/storage-run.ts'

const HOUR_MS = 3_600_000
const PARTITIONER = 'io.confluent.connect.storage.partitioner'
const HOURLY = {
  'partitioner.class': `${PARTITIONER}.HourlyPartitioner`,
  'timestamp.extractor': 'Record',
  locale: 'en',
  timezone: 'UTC',
}

async function write(
  settings: Readonly<Record<string, string>>,
  records: readonly Partial<SinkRecord>[],
  store: MemoryStore = new MemoryS3(),
) {
  const run = await StorageRun.start({
    store,
    settings: { 'flush.size': '2', 'filename.offset.zero.pad.width': '1', ...settings },
    records: sinkRecords(records),
  })
  await run.drain()
  return { run, store, files: store.files() }
}

const at = (...timesMs: number[]) => timesMs.map((ms) => ({ timestampMs: START_MS + ms }))
const typed = (valueSchema: Schema, fields: Record<string, string | number>) => ({
  valueSchema,
  value: new Struct(valueSchema, fields),
})

describe('rotation', () => {
  it('commits only the offsets of finished files', async () => {
    const { run, files } = await write({}, [{}, {}, {}])
    expect(files).toEqual({ 'topics/t/partition=0/t+0+0.json': '0\n1\n' })
    expect(run.committed).toBe(2)
  })

  it('builds names from the delimiters, and directories from a routed topic', async () => {
    const settings = { 'topics.dir': '', 'directory.delim': '_', 'file.delim': '#' }
    const { files } = await write(settings, [{}, { topic: 'routed' }])
    expect(Object.keys(files)).toEqual([
      'routed_partition=0_t#0#1.json',
      't_partition=0_t#0#0.json',
    ])
  })

  it('rotates by record time, and when the directory changes', async () => {
    const settings = { ...HOURLY, 'flush.size': '99', 'rotate.interval.ms': '100' }
    const records = at(0, 99, 100, -1, 0, HOUR_MS)
    expect(Object.values((await write(settings, records)).files)).toEqual([
      '3\n',
      '0\n1\n',
      '2\n',
      '4\n',
    ])
    const combined = await write(
      { ...settings, 'rotate.file.on.partition.change': 'false' },
      records,
    )
    expect(Object.values(combined.files)).toEqual(['3\n', '0\n1\n', '2\n4\n'])
  })

  it('limits the open files', async () => {
    const settings = { ...HOURLY, 'flush.size': '99', 'partitioner.max.open.files': '2' }
    const { files } = await write(settings, at(0, HOUR_MS, 0, 2 * HOUR_MS))
    expect(Object.values(files)).toEqual(['0\n2\n', '1\n'])
  })

  it.each([
    [MemoryS3, { 'rotate.schedule.interval.ms': '500', timezone: 'UTC' }],
    [MemoryHdfs, { 'rotate.interval.ms': '500' }],
  ])('wakes up to rotate an idle partition (%#)', async (Store, settings) => {
    const { run, store, files } = await write(settings, [{}], new Store())
    expect([files, run.timeoutMs]).toEqual([{}, 500])
    run.nowMs += 500
    await run.drain()
    expect([Object.values(store.files()), run.committed]).toEqual([['0\n'], 1])
  })

  it.each([
    ['2024-01-01T00:00:00Z', 'Asia/Kolkata', '2024-01-01T01:30:00.000Z'],
    ['2024-01-01T22:00:00Z', 'UTC', '2024-01-02T00:00:00.000Z'],
    ['2024-03-31T21:00:00Z', 'Europe/Paris', '2024-03-31T22:00:00.000Z'],
  ])('schedules a 7-hour rotation from %s in %s', (now, zone, expected) => {
    const nextMs = nextScheduledRotationMs(Date.parse(now), 7 * HOUR_MS, findTimeZone(zone)!)
    expect(new Date(nextMs).toISOString()).toBe(expected)
  })

  it('pauses the partition while the store is unavailable', async () => {
    const store = new MemoryS3()
    let isDown = true
    const run = await StorageRun.start({
      store,
      settings: { 'flush.size': '1' },
      records: sinkRecords([{}, {}, {}]),
      gate: async () => {
        if (isDown) throw new RetriableConnectError('down')
      },
    })
    await run.drain()
    expect([run.isPaused, run.committed, run.timeoutMs]).toEqual([true, 0, 5000])
    expect(run.warnings).toEqual(['Failed to write t-0, retrying in 5000 ms: down'])
    isDown = false
    run.nowMs += 5000
    await run.drain()
    expect([run.isPaused, run.committed]).toEqual([false, 3])
  })
})

it.each([MemoryS3, MemoryHdfs])('warns about settings that have no effect (%#)', async (Store) => {
  const settings = { ...HOURLY, 'path.format': 'YYYY', 'schema.compatibility': 'backward' }
  expect((await write(settings, [], new Store())).run.warnings).toEqual([
    'path.format has no effect, because partitioner.class is HourlyPartitioner',
    'schema.compatibility=backward is treated as NONE. Use BACKWARD, FORWARD or FULL.',
  ])
})

describe('schema.compatibility', () => {
  const v1 = structSchema({ id: INT32_SCHEMA }, { version: 1 })
  const v2 = structSchema(
    { id: INT64_SCHEMA, note: optionalSchema('STRING') },
    { version: 2, parameters: { 'io.confluent.connect.avro.field.doc.note': 'New' } },
  )
  const v3 = structSchema({ id: INT32_SCHEMA, extra: STRING_SCHEMA }, { version: 3 })
  const [one, two, three] = [
    typed(v1, { id: 1 }),
    typed(v2, { id: 2 }),
    typed(v3, { id: 3, extra: 'x' }),
  ]
  const [ONE, TWO, THREE] = ['{"id":1}\n', '{"id":2,"note":null}\n', '{"id":3,"extra":"x"}\n']
  const WIDENED = '{"id":1,"note":null}\n'

  it.each([
    ['NONE', [two, one, one], [TWO, ONE + ONE]],
    ['BACKWARD', [one, two, one], [ONE, TWO + WIDENED]],
    ['FULL', [three, one, one], [THREE, ONE + ONE]],
    ['FORWARD', [three, one, three], [THREE, `${ONE}{"id":3}\n`]],
  ])('%s rotates or projects', async (mode, records, expected) => {
    const { files } = await write({ 'schema.compatibility': mode }, records)
    expect(Object.values(files)).toEqual(expected)
  })

  it('keeps the newest schema across rotations in HDFS only', async () => {
    const settings = { 'schema.compatibility': 'BACKWARD', 'flush.size': '1' }
    const hdfs = await write(settings, [two, one], new MemoryHdfs())
    expect(Object.values(hdfs.files)).toEqual([TWO, WIDENED])
    expect(Object.values((await write(settings, [two, one])).files)).toEqual([TWO, ONE])
  })

  it('treats a changed schema without a version as a bad record', async () => {
    const records = [one, typed(v2.with({ version: null }), { id: 2 }), one]
    const settings = { 'schema.compatibility': 'BACKWARD' }
    await expect(write(settings, records)).rejects.toThrow('Schema version required for BACKWARD')
    const { run, files } = await write({ ...settings, 'errors.tolerance': 'all' }, records)
    expect([Object.values(files), run.reported.length, run.committed]).toEqual([[ONE + ONE], 1, 3])
  })
})

describe('S3', () => {
  const keyed = { 'store.kafka.keys': 'true', 'errors.tolerance': 'all' }

  it('fails on a null value, or skips it', async () => {
    const records = [{}, {}, { value: null }]
    await expect(write({}, records)).rejects.toThrow('Offset 2 of t-0 has a null value')
    const settings = { 'behavior.on.null.values': 'ignore', 'errors.tolerance': 'all' }
    const { run } = await write(settings, records)
    expect([run.reported, run.committed]).toEqual([['2: Skipping null value record.'], 3])
  })

  it('keeps values, keys and headers aligned, and writes tombstones separately', async () => {
    const headers = [{ key: 'h', schema: null, value: 7 }]
    const { run, files } = await write(
      { ...keyed, 'store.kafka.headers': 'true', 'behavior.on.null.values': 'write' },
      [{ key: 'a', headers }, { headers }, { key: 'b' }, { key: 'c', value: null, headers }],
    )
    expect(files).toEqual({
      'topics/t/partition=0/t+0+0.json': '0\n',
      'topics/t/partition=0/t+0+0.keys.json': '"a"\n',
      'topics/t/partition=0/t+0+0.headers.json': '{"headers":[{"key":"h","value":"7"}]}\n',
      'topics/t/tombstone/t+0+3.keys.json': '"c"\n',
      'topics/t/tombstone/t+0+3.headers.json': '{"headers":[{"key":"h","value":"7"}]}\n',
    })
    expect(run.reported.map((text) => text[0])).toEqual(['1', '2'])
  })

  it('rotates between values and tombstones that share a directory', async () => {
    const { files } = await write(
      {
        ...keyed,
        'behavior.on.null.values': 'write',
        'tombstone.encoded.partition': 'partition=0',
      },
      [{ key: 'a', value: null }, { key: 'b' }, { key: 'c', value: null }],
    )
    expect(Object.values(files)).toEqual(['"a"\n', '1\n', '"b"\n'])
  })

  it('rejects topics and schema names that would leave their directory', async () => {
    const named = (name: string) => ({ valueSchema: INT32_SCHEMA.with({ name }) })
    const topics = ['..', 'a/b', 'a\0', '', 'x'.repeat(1000)].map((topic) => ({ topic }))
    const { run, files } = await write(
      { 's3.schema.partition.affix.type': 'PREFIX', 'errors.tolerance': 'all', 'flush.size': '1' },
      [...topics, named('a/../..'), named('Order')],
    )
    expect(Object.keys(files)).toEqual(['topics/t/schema_name=Order/partition=0/t+0+6.json'])
    expect(run.reported).toHaveLength(6)
  })

  it('overwrites the objects of a recreated topic instead of skipping its records', async () => {
    const settings = { 'rotate.schedule.interval.ms': '1000', timezone: 'UTC' }
    const { store } = await write(settings, [{}, {}])
    const again = at(1, 2).map((record) => ({ ...record, value: 'new' }))
    expect(Object.values((await write(settings, again, store)).files)).toEqual(['"new"\n"new"\n'])
  })

  it('keeps an object of the Java connector, and continues after its first record', async () => {
    const store = new MemoryS3()
    store.objects.set('topics/t/partition=0/t+0+0.json', { text: 'old', metadata: {} })
    const settings = { 'rotate.schedule.interval.ms': '1000', timezone: 'UTC' }
    const { files } = await write(settings, [{}, {}, {}], store)
    expect(Object.values(files)).toEqual(['old', '1\n2\n'])
  })
})

describe('HDFS', () => {
  it('continues after the files of the Java connector', async () => {
    const store = new MemoryHdfs()
    store.add('topics/t/partition=0/t+0+0000000000+0000000002.json', 'old')
    store.add('topics/t/partition=1/t+1+0000000000+0000000009.json', 'other')
    const { files } = await write({}, [{}, {}, {}, {}, {}], store)
    expect(files['topics/t/partition=0/t+0+3+4.json']).toBe('3\n4\n')
    expect(Object.keys(files)).toHaveLength(3)
  })

  it('keeps separate offsets for each topics.dir, and expands its variables', async () => {
    const { store } = await write({}, [{}, {}], new MemoryHdfs())
    const settings = { 'topics.dir': '${topic}-${1}-${0}', 'topic.capture.groups.regex': '(x?)t' }
    expect(Object.keys((await write(settings, [{}, {}], store)).files)).toEqual([
      't--t/t/partition=0/t+0+0+1.json',
      'topics/t/partition=0/t+0+0+1.json',
    ])
  })
})

describe('Spool', () => {
  it('returns interleaved files in exact parts after they have been spilled', async () => {
    const spool = new Spool()
    const [a, b] = [spool.createFile(), spool.createFile()]
    for (const text of ['abc', 'defgh']) {
      a.append(Buffer.from(text))
      b.append(Buffer.from(text.toUpperCase()))
      await spool.spill()
    }
    a.append(Buffer.from('i'))
    expect(spool.memoryBytes).toBe(1)
    expect(await readParts(a, 4)).toEqual(['abcd', 'efgh', 'i'])
    expect(await readParts(b, 4)).toEqual(['ABCD', 'EFGH'])
    spool.release()
  })
})
