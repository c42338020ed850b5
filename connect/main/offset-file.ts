import { access, constants, open, readFile, realpath, rename, stat } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { BUSY_RETRY_DELAYS_MS, isBusyError } from '../../src/base/busy-files.ts'
import { messageOf } from '../../src/base/errors.ts'
import { isJsonArray, isJsonObject, jsonText, type Json } from '../../src/base/exact-json.ts'
import { syncFile } from '../built-in/sync-file.ts'
import { parseJson } from '../converters/json-text.ts'
import { ConnectError } from '../api/errors.ts'
import { OffsetTable, type OffsetStore } from '../store/offset-store.ts'
import { isFlat, sourceKey, type SourceOffset } from '../store/offset-records.ts'

const FORMAT = 'kafkette-connect-offsets'
const VERSION = 1
/** The first bytes of a serialized Java object. */
const JAVA_MAGIC = Buffer.from([0xac, 0xed, 0x00, 0x05])

/**
 * Stores a standalone worker's source offsets in `offset.storage.file.filename`. The file is a JSON
 * object with `format`, `version` and `offsets`, a list of `{ connector, partition, offset }`. Each
 * write replaces it atomically. A Java worker's file, which is a serialized HashMap, is rejected
 * and left unchanged.
 */
export class OffsetFile extends OffsetTable implements OffsetStore {
  readonly #configuredPath: string
  /** The path with symbolic links resolved. */
  #path: string
  #last: Promise<void> = Promise.resolve()

  constructor(path: string) {
    super()
    this.#configuredPath = resolve(path)
    this.#path = this.#configuredPath
  }

  async open(): Promise<void> {
    const bytes = await this.#bytes()
    this.offsets.clear()
    if (bytes.length === 0) return
    if (bytes.subarray(0, JAVA_MAGIC.length).equals(JAVA_MAGIC)) {
      throw this.#error(
        'it was written by a Java worker, whose format is not supported; use a different file',
      )
    }
    for (const offset of this.#parse(bytes)) {
      this.offsets.set(sourceKey(offset.connector, offset.partition), offset)
    }
  }

  /** No other process writes to the file. */
  refresh(): Promise<void> {
    return Promise.resolve()
  }

  /** Writes are serialized, and each includes all earlier ones. */
  write(offsets: readonly SourceOffset[]): Promise<void> {
    this.apply(offsets)
    const written = this.#last.then(() => this.#replace())
    this.#last = written.catch(() => undefined)
    return written
  }

  close(): Promise<void> {
    return this.#last
  }

  async #bytes(): Promise<Buffer> {
    try {
      const { found, path } = await find(this.#configuredPath)
      this.#path = path
      await access(dirname(path), constants.W_OK)
      return found ? await readFile(path) : Buffer.alloc(0)
    } catch (error) {
      throw this.#error(messageOf(error))
    }
  }

  #parse(bytes: Buffer): readonly SourceOffset[] {
    let json: Json
    try {
      json = parseJson(bytes)
    } catch (error) {
      throw this.#error(messageOf(error))
    }
    if (!isJsonObject(json) || json.format !== FORMAT || !isJsonArray(json.offsets)) {
      throw this.#error(`it is not a Kafkette offset file ("format":"${FORMAT}" is missing)`)
    }
    if (json.version !== VERSION) {
      throw this.#error(`it has version ${jsonText(json.version ?? null)}, expected ${VERSION}`)
    }
    return json.offsets.map((entry) => {
      if (isOffset(entry)) return entry
      throw this.#error(`it has an invalid offset entry: ${jsonText(entry).slice(0, 100)}`)
    })
  }

  async #replace(): Promise<void> {
    const lines = [...this.offsets.values()].map(({ connector, partition, offset }) =>
      jsonText({ connector, partition, offset }),
    )
    const head = `{"format":"${FORMAT}","version":${VERSION},"offsets":[`
    const temporary = `${this.#path}.tmp`
    const file = await open(temporary, 'w')
    try {
      await file.writeFile(`${head}\n${lines.join(',\n')}\n]}\n`)
      await syncFile(file)
    } finally {
      await file.close()
    }
    await replaceFile(temporary, this.#path)
    await syncDirectory(dirname(this.#path))
  }

  #error(reason: string): ConnectError {
    return new ConnectError(
      `offset.storage.file.filename ${this.#configuredPath} cannot be used: ${reason}`,
    )
  }
}

async function find(
  configured: string,
): Promise<{ readonly found: boolean; readonly path: string }> {
  try {
    const path = await realpath(configured)
    if (!(await stat(path)).isFile()) throw new ConnectError('it is not a regular file')
    return { found: true, path }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
    return { found: false, path: configured }
  }
}

async function replaceFile(from: string, to: string): Promise<void> {
  for (const delayMs of BUSY_RETRY_DELAYS_MS) {
    try {
      return await rename(from, to)
    } catch (error) {
      if (!isBusyError(error)) throw error
      await sleep(delayMs)
    }
  }
  return rename(from, to)
}

/** Makes the rename durable. Some file systems cannot sync a directory. */
async function syncDirectory(path: string): Promise<void> {
  try {
    const directory = await open(path, 'r')
    await syncFile(directory).finally(() => directory.close())
  } catch {
    // The new file is in place; only an immediate power failure could bring back the old one.
  }
}

function isOffset(json: Json): json is Json & SourceOffset {
  return (
    isJsonObject(json) &&
    typeof json.connector === 'string' &&
    isFlat(json.partition) &&
    isFlat(json.offset)
  )
}
