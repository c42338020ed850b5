import type { FileHandle } from 'node:fs/promises'
import { ConfigDef, setting, type Config } from '../../src/base/config-def.ts'
import { INVALID_UTF8 } from '../../src/base/data-loss.ts'
import { messageOf } from '../../src/base/errors.ts'
import type {
  AlteredSourceOffset,
  Properties,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTask,
  SourceTaskContext,
} from '../api/plugin-types.ts'
import { STRING_SCHEMA } from '../api/data/schema.ts'
import { ConnectError } from '../api/errors.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { LineSplitter } from './line-splitter.ts'
import { openOwned } from './owned-file.ts'
import { StandardInput } from './standard-input.ts'
import type { SourcePreview } from '../api/preview.ts'

const WAIT_MS = 1000
const CHUNK_BYTES = 65_536

/**
 * Kafka's FileStreamSource: reads lines from a growing file or standard input. Two differences:
 * - `position` counts bytes, so a non-ASCII file resumes at the right line. Java counts characters
 *   but skips bytes.
 * - Lines buffered beyond `batch.size` are returned by the next poll, not when the file grows.
 */
export const fileStreamSourcePlugin: SourceConnectorPlugin = {
  kind: 'source',
  className: 'org.apache.kafka.connect.file.FileStreamSourceConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSourceTask',
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('file', 'string', null, {
      importance: 'high',
      documentation: 'The file to read. Default: standard input.',
    }),
    setting('topic', 'string', undefined, {
      importance: 'high',
      valid: 'non-empty string',
      documentation: 'The topic to write to.',
    }),
    setting('batch.size', 'int', 2000, {
      importance: 'low',
      documentation: 'The maximum number of lines per poll.',
    }),
  ]),
  create: () => {
    let properties: Properties = {}
    return {
      start: (settings) => {
        properties = settings
      },
      // A file is always read by a single task.
      taskConfigs: () => [properties],
      exactlyOnceSupport: (settings) => (fileOf(settings) === '' ? 'unsupported' : 'supported'),
      alterOffsets: (settings, offsets) => {
        checkFileOffsets(fileOf(settings), offsets)
        return true
      },
    }
  },
  createTask: () => new FileStreamSourceTask(),
  preview: (properties) => Promise.resolve(createPreview(properties)),
}

function createPreview(properties: Properties): SourcePreview {
  const topic = fileStreamSourcePlugin.config.parse(properties).string('topic')
  return {
    needsServer: ['access to the file on the worker'],
    inputs: () => [{ topic, isAssumed: false }],
    emit: (sample) => {
      if (sample.json.key !== null)
        sample.assume?.("the sample's key is unused, because a line has none")
      const line = String(sample.bytes?.value)
      const record = lineRecord(topic, line, sample.timestampMs, {}, null)
      return sample.topic === topic ? [{ kind: 'line', record }] : []
    },
  }
}

function lineRecord(
  topic: string,
  line: string,
  timestampMs: number,
  sourcePartition: SourceRecord['sourcePartition'],
  position: number | null,
): SourceRecord {
  return {
    sourcePartition,
    sourceOffset: { position },
    topic,
    kafkaPartition: null,
    keySchema: null,
    key: null,
    valueSchema: STRING_SCHEMA,
    value: line,
    timestampMs,
    headers: [],
  }
}

function fileOf(properties: Properties): string {
  return fileStreamSourcePlugin.config.parse(properties).nullableString('file') ?? ''
}

interface ByteSource {
  /** Returns the bytes at `position`, or null if none are available yet. */
  read(position: number): Promise<Buffer | null>
  close(): Promise<void>
}

class FileStreamSourceTask implements SourceTask {
  #context: SourceTaskContext | null = null
  #file: string | null = null
  #topic = ''
  #batchSize = 0
  #source: ByteSource | null = null
  #splitter = new LineSplitter(0)
  #partition: SourceRecord['sourcePartition'] = { filename: null }

  start(properties: Properties, context: SourceTaskContext): void {
    const config: Config = fileStreamSourcePlugin.config.parse(properties)
    const file = config.nullableString('file') ?? ''
    this.#context = context
    this.#file = file === '' ? null : file
    this.#partition = { filename: this.#file }
    this.#topic = config.string('topic')
    this.#batchSize = Math.max(1, config.int('batch.size'))
    if (this.#file === null) this.#source = new StandardInput(WAIT_MS, context.signal)
  }

  async poll(): Promise<readonly SourceRecord[] | null> {
    const context = this.#context
    if (context === null || !(await this.#ensureOpen(context))) return null
    const records: SourceRecord[] = []
    let hasRead = false
    while (records.length < this.#batchSize && !context.signal.aborted) {
      this.#take(records, context)
      if (records.length >= this.#batchSize) break
      const bytes = await this.#source?.read(this.#splitter.readPosition)
      if (bytes === null || bytes === undefined) break
      hasRead = true
      this.#splitter.add(bytes)
    }
    // StandardInput.read has already waited.
    if (!hasRead && records.length === 0 && this.#file !== null) await context.sleep(WAIT_MS)
    return records.length === 0 ? null : records
  }

  async stop(): Promise<void> {
    await this.#source?.close()
    this.#source = null
  }

  #take(records: SourceRecord[], context: SourceTaskContext): void {
    const nowMs = context.nowMs()
    const source = this.#file ?? 'standard input'
    while (records.length < this.#batchSize) {
      const { position } = this.#splitter
      const line = this.#splitter.next()
      if (line === null) return
      if (position === this.#splitter.firstInvalidLine) {
        context.reportLoss?.(`In the line at byte ${position} of ${source}, ${INVALID_UTF8}`)
      }
      if (position === 0 && line.startsWith('\uFEFF')) {
        context.warn(`${source} starts with a byte order mark, which stays in the first record`)
      }
      const next = this.#file === null ? null : this.#splitter.position
      records.push(lineRecord(this.#topic, line, nowMs, this.#partition, next))
    }
  }

  /** Opens the file at the stored position. If that fails, waits and returns false. */
  async #ensureOpen(context: SourceTaskContext): Promise<boolean> {
    if (this.#source !== null || this.#file === null) return true
    try {
      this.#source = await FileBytes.open(this, this.#file)
    } catch (error) {
      context.warn(`Couldn't open file ${this.#file}, retrying: ${messageOf(error)}`)
      await context.sleep(WAIT_MS)
      return false
    }
    this.#splitter = new LineSplitter(positionOf(context.offset(this.#partition)))
    return true
  }
}

class FileBytes implements ByteSource {
  readonly #handle: FileHandle

  constructor(handle: FileHandle) {
    this.#handle = handle
  }

  static async open(owner: object, path: string): Promise<FileBytes> {
    const handle = await openOwned(owner, path, 'r')
    if (!(await handle.stat()).isDirectory()) return new FileBytes(handle)
    await handle.close()
    throw new ConnectError('it is a directory')
  }

  async read(position: number): Promise<Buffer | null> {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES)
    const { bytesRead } = await this.#handle.read(buffer, 0, CHUNK_BYTES, position)
    return bytesRead === 0 ? null : buffer.subarray(0, bytesRead)
  }

  async close(): Promise<void> {
    await this.#handle.close()
  }
}

function positionOf(offset: ReturnType<SourceTaskContext['offset']>): number {
  const position = offset?.position ?? 0
  if (typeof position === 'number' && Number.isSafeInteger(position) && position >= 0) {
    return position
  }
  throw new ConnectError(`Offset position is the incorrect type: ${String(position)}`)
}

/** Throws `ConnectError`, with Kafka's message, for an offset that a task cannot resume from. */
function checkFileOffsets(file: string, offsets: readonly AlteredSourceOffset[]): void {
  if (file === '') {
    throw new ConnectError(
      "Offsets cannot be modified if the 'file' configuration is unspecified. This is because stdin is used for input and offsets are not tracked.",
    )
  }
  for (const { partition, offset } of offsets) {
    // Resetting an offset is always allowed.
    if (offset === null) continue
    if (!('position' in offset)) {
      throw new ConnectError("Offset objects should either be null or contain the key 'position'")
    }
    const { position } = offset
    if (typeof position !== 'bigint' && !Number.isSafeInteger(position)) {
      throw new ConnectError(
        "The value for the 'position' key in the offset is expected to be a Long value",
      )
    }
    if (Number(position) < 0) {
      throw new ConnectError(
        "The value for the 'position' key in the offset should be a non-negative value",
      )
    }
    if (partition === null) throw new ConnectError('Partition objects cannot be null')
    if (!('filename' in partition)) {
      throw new ConnectError("Partition objects should contain the key 'filename'")
    }
  }
}
