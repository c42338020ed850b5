import { expect, it } from 'vitest'
import { StoredFiles } from '../../../../../scenarios/chaos/connect/systems/stored-files.ts'
import {
  INT64_SCHEMA,
  STRING_SCHEMA,
  Struct,
  structSchema,
} from '../../../../../connect/plugin-api.ts'
import { s3Settings } from '../../../../../connectors/s3/s3-settings.ts'
import { s3FormatOptions } from '../../../../../connectors/storage/formats/format-settings.ts'
import { loadFormat } from '../../../../../connectors/storage/formats/load-format.ts'

const IDS = ['10000001', '10000002', '10000001']
const SCHEMA = structSchema({ id: INT64_SCHEMA, note: STRING_SCHEMA })

it.for([
  ['json.JsonFormat', 's3.compression.type', 'gzip'],
  ...['null', 'deflate', 'snappy'].map((codec) => ['avro.AvroFormat', 'avro.codec', codec]),
  ...['snappy', 'gzip', 'brotli', 'zstd'].map((codec) => [
    'parquet.ParquetFormat',
    'parquet.codec',
    codec,
  ]),
])('lists each record of %s with %s=%s', async ([name, setting = '', codec = '']) => {
  const properties = {
    's3.bucket.name': 'archive',
    'flush.size': '3',
    'format.class': `io.confluent.connect.s3.format.${name}`,
    [setting]: codec,
  }
  const format = await loadFormat(s3FormatOptions(s3Settings.read(properties), properties))
  const chunks: Buffer[] = []
  const writer = format.createWriter((chunk) => chunks.push(chunk))
  for (const id of IDS) {
    writer.write(format.encode(SCHEMA, new Struct(SCHEMA, { id: Number(id), note: `#${id}#` })))
  }
  writer.finish()
  const files = new StoredFiles(() => Promise.resolve(Buffer.concat(chunks)))
  const entries = await files.entriesOf([{ path: `orders${format.extension}`, version: '1' }])
  expect(entries).toMatchObject(IDS.map((id) => ({ id })))
})

it('reads a file again once it has been overwritten', async () => {
  const contents = ['#10000001#\n#10000002#\n', '#10000001#\n']
  const files = new StoredFiles(() => Promise.resolve(Buffer.from(contents.shift() ?? '')))
  const count = async (version: string) => (await files.entriesOf([{ path: 'a', version }])).length
  expect([await count('1'), await count('1'), await count('2')]).toEqual([2, 2, 1])
})
