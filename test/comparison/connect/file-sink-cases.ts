import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'

/** Schemaless JSON records and the lines that Kafka's FileStreamSink writes for them. */
interface FileSinkCase {
  readonly name: string
  readonly config?: Readonly<Record<string, string>>
  /** A null line means that the converter rejects the record. */
  readonly records: readonly (readonly [json: string, line: string | null])[]
}

const nested = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth)

const logical = (name: string, type: string, payload: string): string =>
  `{"schema":{"type":"${type}","name":"org.apache.kafka.connect.data.${name}","version":1},` +
  `"payload":${payload}}`

function transformCase(
  name: string,
  type: string,
  settings: Record<string, string>,
  ...records: FileSinkCase['records']
): FileSinkCase {
  const all = { ...settings, type: `org.apache.kafka.connect.transforms.${type}$Value` }
  const prefixed = Object.entries(all).map(([key, value]) => [`transforms.t.${key}`, value])
  return { name, config: { transforms: 't', ...Object.fromEntries(prefixed) }, records }
}

export const FILE_SINK_CASES: readonly FileSinkCase[] = [
  {
    name: 'floats',
    records: [
      ['1.0', '1.0'],
      ['1', '1'],
      ['-0.0', '0.0'],
      ['1e10', '1.0E10'],
      ['0.99999999999999999999', '1.0'],
      ['{"a":1.00,"b":[2,2.0,2.5,{"c":3E0}]}', '{a=1.0, b=[2, 2.0, 2.5, {c=3.0}]}'],
    ],
  },
  {
    name: 'envelopes',
    config: { 'value.converter.schemas.enable': 'true' },
    records: [
      ['{"schema":null,"payload":1.0}', '1.0'],
      ['{"schema":null,"payload":[1,2.0]}', '[1, 2.0]'],
    ],
  },
  {
    name: 'large-times',
    config: { 'value.converter.schemas.enable': 'true' },
    records: [
      [logical('Timestamp', 'int64', '1700000000000000000'), 'Tue Jun 17 22:13:20 UTC 53872825'],
      [logical('Timestamp', 'int64', '9223372036854775807'), 'Sun Aug 17 07:12:55 UTC 292278994'],
      [logical('Date', 'int32', '2147483647'), 'Fri Jul 11 00:00:00 UTC 5881580'],
    ],
  },
  transformCase('large-unix', 'TimestampConverter', { 'target.type': 'unix' }, [
    '1700000000123456789',
    '1700000000123456789',
  ]),
  transformCase(
    'large-seconds',
    'TimestampConverter',
    { 'target.type': 'Timestamp', 'unix.precision': 'seconds' },
    ['1700000000123456789', 'Sun Aug 17 07:12:55 UTC 292278994'],
  ),
  transformCase(
    'large-text',
    'TimestampConverter',
    { 'target.type': 'string', format: 'yyyy-MM-dd HH:mm:ss.SSS' },
    ['9223372036854775807', '292278994-08-17 07:12:55.807'],
  ),
  {
    name: 'limits',
    records: [
      [nested(1001), null],
      [nested(3500), null],
      ['9'.repeat(1001), null],
      [`0.${'1'.repeat(2000)}`, null],
      [nested(1000), nested(1000)],
      ['9'.repeat(1000), '-1'],
      [`"\\"${nested(1001)}"`, `"${nested(1001)}`],
    ],
  },
  transformCase('extract', 'ExtractField', { field: 'a' }, ['{"a":1.0}', '1.0'], ['{"a":1}', '1']),
  transformCase('hoist', 'HoistField', { field: 'a' }, ['1.0', '{a=1.0}']),
  transformCase('flatten', 'Flatten', {}, ['{"a":{"b":1.0}}', '{a.b=1.0}']),
  transformCase(
    'rename',
    'ReplaceField',
    { renames: 'b:a,c:d', exclude: 'a' },
    ['{"a":1.0,"b":1}', '{a=1}'],
    ['{"c":1.0}', '{d=1.0}'],
  ),
  transformCase('insert', 'InsertField', { 'offset.field': 'b' }, ['{"a":1.0}', '{a=1.0, b=0}']),
  transformCase('mask', 'MaskField', { fields: 'a,b,c' }, [
    '{"a":1.0,"b":1.5,"c":1}',
    '{a=0.0, b=0.0, c=0}',
  ]),
  transformCase('cast', 'Cast', { spec: 'a:int32,b:string,c:float64,d:float32' }, [
    '{"a":1.0,"b":1.0,"c":1,"d":0.1,"e":1.0}',
    '{a=1, b=1.0, c=1.0, d=0.1, e=1.0}',
  ]),
  transformCase('cast-whole', 'Cast', { spec: 'int32' }, ['1.0', '1'], ['1e10', '2147483647']),
]

/** Runs a case on the worker at `url` and checks the file that it writes into `directory`. */
export async function expectFileSinkOutput(
  k: Cluster,
  url: string,
  directory: string,
  { name, config, records }: FileSinkCase,
): Promise<void> {
  const file = join(directory, `${name}.txt`)
  const topics = await k.topic({ partitions: 1, records: records.map(([json]) => json) })
  const response = await fetch(`${url}/connectors/${name}/config`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({
      'connector.class': 'FileStreamSink',
      file,
      topics,
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
      'errors.tolerance': 'all',
      ...config,
    }),
  })
  expect(response.status).toBe(201)
  const lines = (): string[] =>
    existsSync(file) ? readFileSync(file, 'utf8').trimEnd().split(/\r?\n/) : []
  await expect.poll(lines, { timeout: 20_000 }).toEqual(records.flatMap(([, line]) => line ?? []))
}
