import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { pythonProgram } from '../../../fixture/launch/servers/server-software.ts'
import { Decimal, Instant } from '../../../connect/api/data/logical.ts'

export interface StoredFile {
  /** The extension selects the reader. */
  readonly name: string
  readonly bytes: Uint8Array
}

export interface FileContent {
  /**
   * Structs and maps are plain objects, and integers beyond 2^53 are bigints. Bytes and logical
   * types are `Buffer`, `Decimal` and `Instant`. A `.txt` file has one string per line, and a file
   * with an unknown extension one `Buffer`.
   */
  readonly records: readonly unknown[]
  /** The JSON of an Avro schema, or a Parquet schema as Arrow prints it. Otherwise empty. */
  readonly schema: string
  readonly codec: string
  /** The number of Avro blocks or Parquet row groups. */
  readonly blocks: number
}

/** Reads files with fastavro, pyarrow and Python's json and gzip, all in one process. */
export async function readFiles(files: readonly StoredFile[]): Promise<FileContent[]> {
  const script = join(import.meta.dirname, 'file-readers.py')
  const run = promisify(execFile)(await pythonProgram('python'), [script], { maxBuffer: 2 ** 29 })
  const input = files.map(({ name, bytes }) => [name, Buffer.from(bytes).toString('base64')])
  // If Python exits early, `run` rejects with its error output.
  run.child.stdin?.on('error', () => undefined).end(JSON.stringify(input))
  return untag(JSON.parse((await run).stdout)) as FileContent[]
}

function untag(json: unknown): unknown {
  if (!Array.isArray(json)) return json
  const [tag, content] = json as [string, unknown]
  if (tag === 'list') return (content as unknown[]).map(untag)
  if (tag === 'object') {
    const entries = content as [string, unknown][]
    return Object.fromEntries(entries.map(([key, value]) => [key, untag(value)]))
  }
  const text = content as string
  if (tag === 'instant') return new Instant(BigInt(text))
  if (tag === 'decimal') return Decimal.parse(text)
  if (tag === 'bytes') return Buffer.from(text, 'base64')
  return tag === 'bigint' ? BigInt(text) : Number(text)
}
