import { fork, type ChildProcess } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { expect } from 'vitest'
import { crc32c } from '../../../src/base/crc.ts'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { produceApi } from '../../../src/wire/messages/00-produce.ts'
import { fetchApi } from '../../../src/wire/messages/01-fetch.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { forEachBatch, writeBatch, type CodecId } from '../../../src/wire/record-batch.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { eventually, PATIENCE_MS } from '../eventually.ts'
import type { ServerReport } from './helper-threads-preload.ts'
import { CLUSTER_ID, ServerFolder } from './server-files.ts'

const PRELOAD = new URL('./helper-threads-preload.ts', import.meta.url).href
const TOPIC = 'load'
const CODECS: readonly CodecId[] = [1, 2, 3, 4]
const LENGTH_AT = 8
const CRC_AT = 17
/** The broker changes no byte of these batches from their attributes on. */
const ATTRIBUTES_AT = 21
const FETCH_BYTES = 8 * 1024 * 1024

export interface LoadedServerOptions {
  /** The path of the CLI's entry point. */
  readonly main: string
  readonly node?: string
  /** The source of a module that runs before the server. */
  readonly mainThreadCode?: string
  /** The source of a module that runs first in each helper thread. */
  readonly helperThreadCode?: string
}

/** A `kafkette server` whose helper threads are forced on, and a client that gives them work. */
export class LoadedServer implements AsyncDisposable {
  output = ''
  readonly #folder: ServerFolder
  readonly #child: ChildProcess
  readonly #exit: Promise<unknown[]>
  /** A connection for each partition. */
  #connections: readonly ClientConnection[] = []
  /** The digests of the acknowledged batches of each partition. */
  readonly #sent: string[][] = [[], [], []]

  private constructor(folder: ServerFolder, path: string, options: LoadedServerOptions) {
    const { main, node = process.execPath, mainThreadCode = '', helperThreadCode } = options
    const threadImport = helperThreadCode === undefined ? undefined : moduleUrl(helperThreadCode)

    this.#folder = folder
    this.#child = fork(main, ['server', path], {
      execPath: node,
      execArgv: ['--import', PRELOAD, '--import', moduleUrl(mainThreadCode)],
      env: { ...process.env, CLUSTER_ID, HELPER_THREAD_IMPORT: threadImport },
      silent: true,
    })
    this.#exit = once(this.#child, 'close')

    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.setEncoding('utf8').on('data', (text: string) => (this.output += text))
    }
  }

  static async start(options: LoadedServerOptions): Promise<LoadedServer> {
    const folder = new ServerFolder()
    // A stall of a busy machine must not fence the broker.
    const settings = { 'num.partitions': '3', 'broker.session.timeout.ms': `${PATIENCE_MS}` }
    const [file] = await folder.combined(1, settings)
    const server = new LoadedServer(folder, file!.path, options)

    try {
      await server.#connect(file!.port)
    } catch (error) {
      await server[Symbol.asyncDispose]()
      throw error
    }
    return server
  }

  /** Sends a batch for the write thread, large compressed batches, and `smallCount` small ones. */
  async produce(smallCount: number): Promise<void> {
    const text = Buffer.alloc(20_000, 'paid;')
    const regular = CODECS.map((codec) => batchOf(codec, text))
    // Zeros after a gzip stream are valid, and make the broker discard its zlib context.
    const padded = withPadding(batchOf(1, text))

    await Promise.all([
      this.#append(0, [batchOf(0, randomBytes(900_000))]),
      this.#append(
        1,
        CODECS.map((codec) => batchOf(codec, randomBytes(200_000))),
      ),
      this.#append(
        2,
        Array.from({ length: smallCount }, (_, index) => regular[index] ?? padded),
      ),
    ])
  }

  /** Fetches every partition, and compares it with the acknowledged batches. */
  async expectIntactLogs(): Promise<void> {
    for (const [partition, sent] of this.#sent.entries()) {
      const stored: string[] = []
      while (stored.length < sent.length) {
        const { errorCode, records } = await this.#fetch(partition, stored.length)
        expect(errorCode).toBe(0)
        expect(records!.length).toBeGreaterThan(0)

        forEachBatch(records!, ({ sizeBytes }, at) => {
          stored.push(digestOf(records!.subarray(at, at + sizeBytes)))
        })
      }
      expect(stored).toEqual(sent)
    }
  }

  async report(): Promise<ServerReport> {
    this.#child.send('report')
    const [report] = await once(this.#child, 'message', {
      signal: AbortSignal.timeout(PATIENCE_MS),
    })
    return report as ServerReport
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.#exit
    this.#folder[Symbol.dispose]()
  }

  async #connect(port: number): Promise<void> {
    await eventually(() => expect(this.output).toMatch(/ready/))

    const network = new NodeNetwork({ unref: true })
    const clock = new NodeClock({ unref: true })
    const address = { host: '127.0.0.1', port }
    this.#connections = this.#sent.map(
      () => new ClientConnection({ network, clock, address, clientId: 'load' }),
    )

    const body = { topics: [{ name: TOPIC }], allowAutoTopicCreation: true }
    await this.#request(0, metadataApi, 12, body)
    for (const partition of this.#sent.keys()) {
      await eventually(async () => expect((await this.#fetch(partition, 0)).errorCode).toBe(0))
    }
  }

  async #append(index: number, batches: readonly Buffer[]): Promise<void> {
    const sent = this.#sent[index]!
    const requests = batches.map((records) => {
      const topicData = [{ name: TOPIC, partitionData: [{ index, records }] }]
      return this.#request(index, produceApi, 9, { acks: -1, timeoutMs: PATIENCE_MS, topicData })
    })

    for (const [at, { responses }] of (await Promise.all(requests)).entries()) {
      const expected = { errorCode: 0, baseOffset: sent.length }
      expect(responses[0]!.partitionResponses[0]).toMatchObject(expected)
      sent.push(digestOf(batches[at]!))
    }
  }

  async #fetch(partition: number, fetchOffset: number) {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: FETCH_BYTES }]
    const body = { maxBytes: FETCH_BYTES, topics: [{ topic: TOPIC, partitions }] }
    const { responses } = await this.#request(partition, fetchApi, 12, body)
    return responses[0]!.partitions[0]!
  }

  #request<Req, Res>(partition: number, api: Api<Req, Res>, version: number, body: Input<Req>) {
    return new Promise<Res>((resolve, reject) => {
      this.#connections[partition]!.request(api, version, body, PATIENCE_MS, (error, response) => {
        if (error === null) resolve(response!)
        else reject(new Error(`${error.message}. The server printed:\n${this.output}`))
      })
    })
  }
}

function moduleUrl(code: string): string {
  return `data:text/javascript,${encodeURIComponent(code)}`
}

function batchOf(codec: CodecId, value: Buffer): Buffer {
  return writeBatch({ records: [{ key: null, value }], timestampMs: Date.now(), codec })
}

function withPadding(batch: Buffer): Buffer {
  const padded = Buffer.concat([batch, Buffer.alloc(4)])
  padded.writeInt32BE(batch.readInt32BE(LENGTH_AT) + 4, LENGTH_AT)
  padded.writeUInt32BE(crc32c(padded.subarray(ATTRIBUTES_AT)), CRC_AT)
  return padded
}

function digestOf(batch: Buffer): string {
  return createHash('sha1').update(batch.subarray(ATTRIBUTES_AT)).digest('hex')
}
