import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import type { SinkRecord, SinkTask, SinkTaskContext } from '../../../../connect/api/plugin-types.ts'
import { fileStreamSinkPlugin } from '../../../../connect/built-in/file-stream-sink.ts'
import {
  Decimal,
  decimalSchema,
  Instant,
  timestampSchema,
} from '../../../../connect/api/data/logical.ts'
import {
  FLOAT32_SCHEMA,
  INT32_SCHEMA,
  Schema,
  structSchema,
} from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import type { Value } from '../../../../connect/api/data/value.ts'
import { readWithLf } from '../../../support/platform.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-file-sink-'))
afterAll(() => rmSync(directory, { recursive: true }))

/** The sink uses its context only to report a loss. */
const NO_CONTEXT = null as unknown as SinkTaskContext

function record(value: Value): SinkRecord {
  return {
    topic: 't',
    kafkaPartition: 0,
    keySchema: null,
    key: null,
    valueSchema: null,
    value,
    timestampMs: null,
    headers: [],
    originalTopic: 't',
    originalPartition: 0,
    offset: 0,
    timestampType: 'CreateTime',
  }
}

async function startedTask(file: string): Promise<SinkTask> {
  const task = fileStreamSinkPlugin.createTask()
  await task.start({ file }, NO_CONTEXT)
  return task
}

describe('FileStreamSink', () => {
  it('appends one line per record', async () => {
    const file = join(directory, 'a.txt')
    writeFileSync(file, 'kept\n')
    const task = await startedTask(file)
    const struct = new Struct(structSchema({ a: INT32_SCHEMA }), { a: 1 })
    await task.put([record('grün'), record(null), record(struct), record(new Map([['k', 1]]))])
    await task.put([])
    await task.flush!([])
    await task.put([record('last')])
    expect(readWithLf(file)).toBe('kept\ngrün\nnull\nStruct{a=1}\n{k=1}\nlast\n')
    await task.stop()
  })

  it('writes batches of any size in order', async () => {
    const file = join(directory, 'large.txt')
    const task = await startedTask(file)
    const lines = Array.from({ length: 3000 }, (_each, at) => `${at}:${'x'.repeat(1000)}`)
    await task.put(lines.map(record))
    await task.stop()
    expect(readWithLf(file)).toBe(`${lines.join('\n')}\n`)
  })

  it.for<[string, Schema, Value]>([
    ['19.99', FLOAT32_SCHEMA, Math.fround(19.99)],
    ['2.0', new Schema('FLOAT64'), 2],
    ['9007199254740993', new Schema('INT64'), 2n ** 53n + 1n],
    ['2.00', decimalSchema(2), Decimal.parse('2.00')],
    ['Thu Jan 01 00:00:01 UTC 1970', timestampSchema(), new Instant(1000)],
  ])('writes %s alone and in every container', async ([text, schema, value]) => {
    const file = join(directory, `${schema.name ?? schema.type}.txt`)
    const row = structSchema({ v: schema })
    const map = new Schema('MAP', { keySchema: schema, valueSchema: schema })
    const task = await startedTask(file)

    await task.put([
      { ...record(value), valueSchema: schema },
      { ...record(new Struct(row, { v: value })), valueSchema: row },
      { ...record([value]), valueSchema: new Schema('ARRAY', { valueSchema: schema }) },
      { ...record(new Map([[value, value]])), valueSchema: map },
    ])
    await task.stop()

    expect(readWithLf(file)).toBe(`${text}\nStruct{v=${text}}\n[${text}]\n{${text}=${text}}\n`)
  })

  it('does not mix the lines of tasks that write large batches at once', async () => {
    const file = join(directory, 'shared.txt')
    const lines = ['a', 'b'].map((letter) => letter.repeat(999))
    const tasks = await Promise.all(lines.map(() => startedTask(file)))

    await Promise.all(
      tasks.map(async (task, at) => {
        await task.put(Array.from({ length: 3000 }, () => record(lines[at]!)))
        await task.stop()
      }),
    )

    const written = readWithLf(file).trimEnd().split('\n')
    expect(written).toHaveLength(6000)
    expect(new Set(written).size).toBe(2)
  })

  it('lets all its tasks write to one file', async () => {
    const connector = fileStreamSinkPlugin.create()
    await connector.start!({ file: 'f' }, null!)
    expect(connector.taskConfigs(2)).toEqual([{ file: 'f' }, { file: 'f' }])
  })

  it('fails with one line when the file cannot be opened', async () => {
    const file = join(directory, 'missing', 'a.txt')
    await expect(startedTask(file)).rejects.toThrow(`Couldn't find or create file '${file}'`)
  })
})
