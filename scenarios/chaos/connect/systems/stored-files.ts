// Reads the records in the files that the S3 and HDFS sinks write.
import { createRequire } from 'node:module'
import { pathToFileURL } from 'node:url'
import zlib from 'node:zlib'
import {
  parseAvroSchema,
  rootTypeOf,
} from '../../../../platform/registry/formats/avro/avro-schema.ts'
import { BinaryReader, readJson } from '../../../../platform/registry/formats/avro/index.ts'
import { resolveDriver } from '../../../../connectors/common/drivers.ts'
import { decompressSnappyBlock } from '../../../../src/wire/compression/snappy-block.ts'
import { hookError } from '../../external/hook-output.ts'
import { comparableJson } from '../../record-id.ts'
import type { SinkEntry } from '../../scenario.ts'
import { entryOf } from './external-system.ts'

const AVRO_MAGIC = 'Obj\x01'
const AVRO_SYNC_BYTES = 16
const SNAPPY_CHECKSUM_BYTES = 4

export interface StoredFile {
  readonly path: string
  /** Changes with the file's content. */
  readonly version: string
}

/** Reads each version of a file once. */
export class StoredFiles {
  readonly #download: (path: string) => Promise<Buffer>
  readonly #separator: string
  #known = new Map<string, readonly SinkEntry[]>()

  /** `separator` ends a record in a text file. */
  constructor(download: (path: string) => Promise<Buffer>, separator = '\n') {
    this.#download = download
    this.#separator = separator
  }

  async entriesOf(files: readonly StoredFile[]): Promise<readonly SinkEntry[]> {
    const known = new Map<string, readonly SinkEntry[]>()
    for (const { path, version } of files) {
      const key = `${version} ${path}`
      const read = async (): Promise<readonly SinkEntry[]> =>
        (await readRecords(path, await this.#download(path), this.#separator)).map(entryOf)
      known.set(key, this.#known.get(key) ?? (await read()))
    }
    this.#known = known
    return [...known.values()].flat()
  }
}

async function readRecords(
  path: string,
  bytes: Buffer,
  separator: string,
): Promise<readonly string[]> {
  if (path.endsWith('.parquet')) return await readParquet(bytes)
  if (bytes.toString('latin1', 0, AVRO_MAGIC.length) === AVRO_MAGIC) return readAvro(bytes)
  const text = (path.endsWith('.gz') ? zlib.gunzipSync(bytes) : bytes).toString()
  return text.split(separator).filter((line) => line !== '')
}

function readAvro(bytes: Buffer): readonly string[] {
  const file = new BinaryReader(bytes, AVRO_MAGIC.length)
  const header = new Map<string, string>()
  for (let count = file.block(); count > 0; count = file.block()) {
    for (; count > 0; count -= 1) header.set(file.string(), file.string())
  }
  const type = rootTypeOf(parseAvroSchema(header.get('avro.schema') ?? ''))
  const records: string[] = []
  for (file.fixed(AVRO_SYNC_BYTES); file.position < bytes.length; file.fixed(AVRO_SYNC_BYTES)) {
    const count = Number(file.long())
    const block = new BinaryReader(uncompress(header.get('avro.codec'), file.bytes()), 0)
    for (let index = 0; index < count; index += 1) records.push(readJson(type, block))
  }
  return records
}

function uncompress(codec = 'null', block: Buffer): Buffer {
  if (codec === 'null') return block
  if (codec === 'deflate') return zlib.inflateRawSync(block)
  if (codec !== 'snappy') throw hookError(`the Avro codec ${codec} is not supported`)
  return decompressSnappyBlock(block.subarray(0, -SNAPPY_CHECKSUM_BYTES))
}

/** The reader is a dependency of the writer, which the sinks need for Parquet. */
async function readParquet(bytes: Buffer): Promise<readonly string[]> {
  const writer = resolveDriver('Reading Parquet files', 'hyparquet-writer')
  const url = pathToFileURL(createRequire(writer).resolve('hyparquet')).href
  const reader = (await import(url)) as { parquetReadObjects(options: object): Promise<unknown[]> }
  const compressors = {
    GZIP: (input: Uint8Array) => zlib.gunzipSync(input),
    BROTLI: (input: Uint8Array) => zlib.brotliDecompressSync(input),
    ZSTD: (input: Uint8Array) => zlib.zstdDecompressSync(input),
  }
  const rows = await reader.parquetReadObjects({ file: Uint8Array.from(bytes).buffer, compressors })
  return rows.map((row) => comparableJson(row) ?? '')
}
