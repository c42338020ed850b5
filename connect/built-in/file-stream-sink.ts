import type { FileHandle } from 'node:fs/promises'
import { EOL } from 'node:os'
import { ConfigDef, setting } from '../../src/base/config-def.ts'
import { messageOf } from '../../src/base/errors.ts'
import type {
  Properties,
  SinkConnectorPlugin,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
} from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { openOwned } from './owned-file.ts'
import { valueText } from './sink-text.ts'
import { syncFileData } from './sync-file.ts'

/** The approximate size of one write. */
const CHUNK_CHARS = 1_048_576

/**
 * Kafka's FileStreamSink: appends each value as a line to a file or to standard output. All tasks
 * write to the same file.
 */
export const fileStreamSinkPlugin: SinkConnectorPlugin = {
  kind: 'sink',
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  taskClassName: 'org.apache.kafka.connect.file.FileStreamSinkTask',
  version: CONNECT_VERSION,
  config: new ConfigDef([
    setting('file', 'string', null, {
      importance: 'high',
      documentation: 'The file to write to. Default: standard output.',
    }),
  ]),
  create: () => {
    let properties: Properties = {}
    return {
      start: (config) => {
        properties = config
      },
      // The connector stores no offsets outside Kafka.
      alterOffsets: () => true,
      taskConfigs: (maxTasks) => Array.from({ length: maxTasks }, () => properties),
    }
  },
  createTask: () => new FileStreamSinkTask(),
  preview: (_properties, context) => {
    const reportLoss = (message: string): void => context.warn(message)
    return Promise.resolve({
      needsServer: ['access to the file on the worker'],
      write: (record) => [{ name: 'line', text: valueText(record, { reportLoss }) }],
    })
  },
}

class FileStreamSinkTask implements SinkTask {
  /** Null when writing to standard output. */
  #handle: FileHandle | null = null
  #context!: SinkTaskContext
  #path = 'standard output'
  /** Whether something was written since the last flush. */
  #isDirty = false

  async start(properties: Properties, context: SinkTaskContext): Promise<void> {
    this.#context = context
    const file = fileStreamSinkPlugin.config.parse(properties).nullableString('file') ?? ''
    if (file === '') return
    this.#path = file
    try {
      this.#handle = await openOwned(this, file, 'a')
    } catch (error) {
      throw new ConnectError(`Couldn't find or create file '${file}': ${messageOf(error)}`, {
        cause: error,
      })
    }
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    let text = ''
    for (const record of records) {
      text += valueText(record, this.#context) + EOL
      if (text.length < CHUNK_CHARS) continue
      await this.#write(text)
      text = ''
    }
    if (text !== '') await this.#write(text)
  }

  /** Syncs the file before offsets are committed, unless it cannot be synced, such as a pipe. */
  async flush(): Promise<void> {
    if (!this.#isDirty || this.#handle === null) return
    this.#isDirty = false
    try {
      await syncFileData(this.#handle)
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException
      if (code !== 'EINVAL' && code !== 'ENOTSUP' && code !== 'EROFS') throw error
    }
  }

  async stop(): Promise<void> {
    await this.#handle?.close()
    this.#handle = null
  }

  async #write(text: string): Promise<void> {
    this.#isDirty = true
    try {
      if (this.#handle !== null) await append(this.#handle, Buffer.from(text))
      else await writeOut(text)
    } catch (error) {
      throw new ConnectError(`Couldn't write to ${this.#path}: ${messageOf(error)}`, {
        cause: error,
      })
    }
  }
}

/** `appendFile` writes 512 KiB at a time, so another task could write in the middle of a line. */
async function append(handle: FileHandle, bytes: Buffer): Promise<void> {
  for (let at = 0; at < bytes.length;) at += (await handle.write(bytes, at)).bytesWritten
}

function writeOut(text: string): Promise<void> {
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => {
      if (error) reject(error)
      else resolve()
    })
  })
}
