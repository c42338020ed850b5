import { WireError } from '../../src/base/errors.ts'
import { writeInt64 } from '../../src/base/int64.ts'
import { fetchApi } from '../../src/wire/messages/01-fetch.ts'
import { encodeRequest } from '../../src/wire/request.ts'
import { CLIENT_ID, FETCH_LIMITS, type ConsumerConnection, type FetchListener } from './client.ts'
import { FETCH_VERSION, FetchParser, type FetchParserListener } from './fetch-parser.ts'
import { FIRST_OFFSET, type FetchJob, type ProduceJob, type LoadRoute } from './job.ts'
import { CORRELATION_ID_AT, RawSocket } from './raw-socket.ts'

/** A partition's entry in a request. */
const ENTRY = { bytes: 28, fetchOffsetAt: 8 }
/** The empty list of forgotten topics and the empty rack ID follow the entries. */
const TRAILER_BYTES = 6
/** When the log is reread, more partitions than this would not fit in a response. */
const REREAD_PARTITIONS = FETCH_LIMITS.maxBytes / FETCH_LIMITS.partitionMaxBytes

/** Sends a pre-encoded Fetch request without a session. As in Kafka's client, one is in flight. */
export class RawConsumer implements ConsumerConnection, FetchParserListener {
  readonly #partitions: readonly number[]
  readonly #endOffsets: readonly number[] | null
  readonly #listener: FetchListener
  readonly #socket: RawSocket
  readonly #request: Buffer
  readonly #entries: number
  readonly #positions: Map<number, number>
  #requests = 0
  #sentMs = 0

  constructor(job: ProduceJob | FetchJob, route: LoadRoute, listener: FetchListener) {
    const { maxWaitMs, maxBytes, partitionMaxBytes } = FETCH_LIMITS
    const parser = new FetchParser(job.topic, this)
    this.#partitions = route.partitions
    this.#endOffsets = job.kind === 'fetch' ? job.endOffsets : null
    this.#listener = listener
    this.#entries = Math.min(
      route.partitions.length,
      job.kind === 'fetch' ? REREAD_PARTITIONS : Infinity,
    )
    this.#positions = new Map(route.partitions.map((partition) => [partition, FIRST_OFFSET]))
    const partitions = route.partitions
      .slice(0, this.#entries)
      .map((partition) => ({ partition, fetchOffset: FIRST_OFFSET, partitionMaxBytes }))
    const body = { maxWaitMs, minBytes: 1, maxBytes, topics: [{ topic: job.topic, partitions }] }
    this.#request = Buffer.concat(encodeRequest(fetchApi, FETCH_VERSION, 0, CLIENT_ID, body))
    this.#socket = new RawSocket(
      route,
      job.security,
      (bytes, length) => parser.push(bytes, length),
      (error) => listener.onError(error),
    )
  }

  connect(): Promise<void> {
    return this.#socket.ping()
  }

  start(): void {
    const request = this.#request
    const firstAt = request.length - TRAILER_BYTES - this.#entries * ENTRY.bytes
    // The partitions rotate, because only the first may exceed the size limit.
    const rotation = this.#requests * (this.#entries < this.#partitions.length ? this.#entries : 1)
    for (let index = 0; index < this.#entries; index += 1) {
      const partition = this.#partitions[(rotation + index) % this.#partitions.length]!
      const at = firstAt + index * ENTRY.bytes
      request.writeInt32BE(partition, at)
      writeInt64(request, at + ENTRY.fetchOffsetAt, this.#positions.get(partition)!)
    }
    request.writeInt32BE(this.#requests | 0, CORRELATION_ID_AT)
    this.#requests += 1
    this.#sentMs = performance.now()
    this.#socket.socket.write(request)
  }

  onBatch(partition: number, baseOffset: number, count: number): void {
    const expected = this.#positions.get(partition)
    if (baseOffset !== expected) {
      throw new WireError(
        `Fetch returned offset ${baseOffset} of partition ${partition}; expected ${expected}`,
      )
    }
    const next = baseOffset + count
    this.#positions.set(partition, next === this.#endOffsets?.[partition] ? FIRST_OFFSET : next)
    this.#listener.onRecords(partition, baseOffset, count)
  }

  onResponseEnd(): void {
    this.#listener.onResponse(performance.now() - this.#sentMs)
    this.start()
  }

  close(): Promise<void> {
    this.#socket.close()
    return Promise.resolve()
  }
}
