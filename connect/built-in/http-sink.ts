import type { Config } from '../../src/base/config-def.ts'
import type {
  PluginContext,
  Properties,
  SinkConnectorPlugin,
  SinkRecord,
  SinkTask,
  SinkTaskContext,
} from '../api/plugin-types.ts'
import { JsonWriter } from '../converters/json-writer.ts'
import { formattingSchema } from '../api/data/float-hints.ts'
import { ConnectError, DataError } from '../api/errors.ts'
import { CONNECT_VERSION } from '../api/connect-version.ts'
import { HttpSinkClient, RejectedRequestError } from './http-sink-client.ts'
import { HTTP_SINK_CONFIG } from './http-sink-config.ts'
import { expandUrl } from './http-sink-url.ts'
import { valueText } from './sink-text.ts'
import {
  reportsErrantRecords,
  ToleratedError,
  type PreviewContext,
  type PreviewWrite,
  type SinkPreview,
} from '../api/preview.ts'

/**
 * Sends records to an HTTP server, at least once and in order within each partition. A rejected
 * record goes to the dead letter queue if there is one, and otherwise fails the task.
 */
export const httpSinkPlugin: SinkConnectorPlugin = {
  kind: 'sink',
  className: 'kafkette.connect.http.HttpSinkConnector',
  version: CONNECT_VERSION,
  config: HTTP_SINK_CONFIG,
  create: () => {
    let properties: Properties = {}
    return {
      start: (config) => {
        properties = config
      },
      taskConfigs: (maxTasks) => Array.from({ length: maxTasks }, () => properties),
    }
  },
  createTask: () => new HttpSinkTask(),
  preview: (properties, context) => Promise.resolve(createPreview(properties, context)),
}

type SenderContext = Pick<SinkTaskContext, 'errantRecords' | 'reportLoss'>
type Client = Pick<HttpSinkClient, 'send'>

/** A record with its destination and serialized value; a tombstone has no bytes. */
interface Entry {
  readonly record: SinkRecord
  readonly url: string
  readonly bytes: Buffer | null
}

class HttpSinkTask implements SinkTask {
  readonly #killed = new AbortController()
  #sender: BatchSender | null = null

  start(properties: Properties, context: SinkTaskContext): void {
    const config = readConfig(properties, context)
    const signal = AbortSignal.any([context.signal, this.#killed.signal])
    this.#sender = new BatchSender(
      config,
      context,
      new HttpSinkClient(config, { ...context, signal }),
    )
  }

  async put(records: readonly SinkRecord[]): Promise<void> {
    await this.#sender?.send(records)
  }

  stop(): void {
    this.#sender = null
  }

  onWorkerKill(): void {
    this.#killed.abort()
  }
}

function readConfig(properties: Properties, context: PluginContext): Config {
  const config = HTTP_SINK_CONFIG.parse(properties)
  const deletes = config.string('behavior.on.null.values') === 'delete'
  if (deletes && !config.string('http.api.url').includes('${key}')) {
    context.warn('http.api.url has no ${key}, so every tombstone sends DELETE to the same URL')
  }
  return config
}

function createPreview(properties: Properties, context: PreviewContext): SinkPreview {
  const writes: PreviewWrite[] = []
  const client: Client = {
    send: ({ method, url, body }) => {
      writes.push({ name: 'request', text: `${method} ${url}` })
      if (body !== null) writes.push({ name: 'body', text: String(body) })
      return Promise.resolve()
    },
  }

  const report = (_record: SinkRecord, error: Error): never => {
    throw properties['errors.tolerance']?.trim() === 'all'
      ? new ToleratedError(error.message)
      : error
  }
  const errantRecords = reportsErrantRecords(properties) ? { report } : null
  const sender = new BatchSender(readConfig(properties, context), { errantRecords }, client)

  return {
    needsServer: ["the server's responses"],
    write: async (record) => {
      await sender.send([record])
      return writes.splice(0)
    },
  }
}

class BatchSender {
  readonly #writer = new JsonWriter({ hasNumericDecimals: true, replacesNull: true })
  readonly #config: Config
  readonly #context: SenderContext
  readonly #client: Client
  readonly #isJson: boolean
  readonly #maxRecords: number

  constructor(config: Config, context: SenderContext, client: Client) {
    this.#config = config
    this.#context = context
    this.#client = client
    this.#isJson = config.string('request.body.format') === 'json'
    this.#maxRecords = config.int('batch.max.size')
  }

  /** Consecutive records with the same URL share a request. Each tombstone gets its own. */
  async send(records: readonly SinkRecord[]): Promise<void> {
    const batch: Entry[] = []
    for (const record of records) {
      const entry = await this.#prepare(record)
      if (entry === null) continue
      const isTombstone = entry.bytes === null
      if (isTombstone || entry.url !== batch[0]?.url) await this.#deliver(batch.splice(0))
      batch.push(entry)
      if (isTombstone || batch.length === this.#maxRecords) await this.#deliver(batch.splice(0))
    }
    await this.#deliver(batch)
  }

  /** Returns null if the record is ignored or was reported as an errant record. */
  async #prepare(record: SinkRecord): Promise<Entry | null> {
    const onNull = this.#config.string('behavior.on.null.values')
    if (record.value === null && onNull === 'ignore') return null
    if (record.value === null && onNull === 'fail') {
      throw new ConnectError(
        `${describeRecord(record)} has no value, and behavior.on.null.values is fail`,
      )
    }
    try {
      const url = expandUrl(this.#config.string('http.api.url'), record)
      return { record, url, bytes: this.#serialize(record) }
    } catch (error) {
      if (!(error instanceof DataError)) throw error
      const { errantRecords } = this.#context
      if (errantRecords === null)
        throw new DataError(`${describeRecord(record)} cannot be sent: ${error.message}`)
      await errantRecords.report(record, error)
      return null
    }
  }

  /** A rejected batch is resent record by record to find the errant ones. */
  async #deliver(batch: readonly Entry[]): Promise<void> {
    const [first] = batch
    if (first === undefined) return
    const body = first.bytes === null ? null : this.#join(batch)
    const method = body === null ? 'DELETE' : this.#config.string('request.method').toUpperCase()
    try {
      await this.#client.send({ method, url: first.url, body })
    } catch (error) {
      const { errantRecords } = this.#context
      if (!(error instanceof RejectedRequestError) || errantRecords === null) throw error
      if (batch.length === 1) return errantRecords.report(first.record, error)
      for (const entry of batch) await this.#deliver([entry])
    }
  }

  #serialize(record: SinkRecord): Buffer | null {
    const { value } = record
    if (value === null) return null
    if (this.#isJson) return this.#writer.bytes(formattingSchema(record, 'value'), value)
    return Buffer.isBuffer(value) ? value : Buffer.from(valueText(record, this.#context))
  }

  #join(batch: readonly Entry[]): Buffer<ArrayBuffer> {
    const isList = this.#isJson && this.#maxRecords > 1
    const separator = Buffer.from(isList ? ',' : '\n')
    const parts = batch.flatMap(({ bytes }) => (bytes === null ? [] : [separator, bytes])).slice(1)
    return Buffer.concat(isList ? [Buffer.from('['), ...parts, Buffer.from(']')] : parts)
  }
}

function describeRecord({ originalTopic, originalPartition, offset }: SinkRecord): string {
  return `the record at ${originalTopic}-${originalPartition}, offset ${offset},`
}
