// A minimal server for the raw producer: it reads frames, writes them to one file per partition and
// responds. It validates nothing, keeps no index and does not replicate.
import { once } from 'node:events'
import { closeSync, openSync, writeSync } from 'node:fs'
import { createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { assert } from '../../src/base/assert.ts'
import { writeInt64 } from '../../src/base/int64.ts'
import { reopenWithReader, type SocketReader } from '../../src/real/socket-reader.ts'
import { FIRST_OFFSET } from './job.ts'
import { PARTITION_BEFORE_BATCH, produceRequest, RESPONSE } from './raw-producer.ts'
import { CORRELATION_ID_AT } from './raw-socket.ts'

const SIZE_BYTES = 4
const MAX_RESPONSES_PER_WRITE = 64

export interface BareTopic {
  /** Gets one file per partition, named after its index. */
  readonly directory: string
  readonly topic: string
  readonly partitions: number
  readonly recordsPerBatch: number
  /** False for acks=0. */
  readonly responds: boolean
}

interface PartitionFile {
  readonly fd: number
  bytes: number
  nextOffset: number
}

export async function startBareServer(
  topic: BareTopic,
  host: string,
): Promise<{ readonly port: number; close(): void }> {
  const files = Array.from({ length: topic.partitions }, (_, partition) => ({
    fd: openSync(join(topic.directory, String(partition)), 'w'),
    bytes: 0,
    nextOffset: FIRST_OFFSET,
  }))
  const server = createServer(
    { pauseOnConnect: true, noDelay: true },
    (socket) => new BareConnection(socket, topic, files),
  )
  await once(server.listen(0, host), 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    close: () => {
      server.close()
      for (const { fd } of files) closeSync(fd)
    },
  }
}

/**
 * Frames are not assembled. A frame's header reserves its place in the file, and its bytes go there
 * straight from the read buffer, which all connections share. Adjacent frames take one write.
 */
class BareConnection implements SocketReader {
  readonly #socket: Socket
  readonly #topic: BareTopic
  readonly #files: readonly PartitionFile[]
  /** Holds a header that spans two reads. */
  readonly #header: Buffer
  readonly #responseBytes: number
  #responses: Buffer
  #responsesEnd = 0
  #headerFill = 0
  /** The current frame. `#file` is null for a request other than Produce. */
  #remaining = 0
  #file: PartitionFile | null = null
  #correlationId = 0
  #partition = 0
  #baseOffset = 0
  /** The position in `#file` of the first byte that has not been written. */
  #position = 0

  constructor(accepted: Socket, topic: BareTopic, files: readonly PartitionFile[]) {
    const socket = reopenWithReader(accepted, this)
    assert(socket !== null, 'the bare loop cannot read into its own buffer in this version of Node')
    this.#socket = socket.on('error', () => undefined)
    this.#topic = topic
    this.#files = files
    this.#header = produceRequest(topic.topic, '1', Buffer.alloc(0))
    this.#responseBytes = RESPONSE.bytes + topic.topic.length
    this.#responses = this.#newResponses()
  }

  readTarget(): null {
    return null
  }

  onRead(bytes: Buffer): void {
    let [from, at] = [0, 0]
    while (at < bytes.length) {
      if (this.#remaining === 0) {
        if (this.#headerFill > 0 || bytes.length - at < this.#header.length) {
          this.#write(bytes, from, at)
          from = at = this.#collectHeader(bytes, at)
          continue
        }
        const file = this.#file
        const position = this.#startFrame(bytes, at)
        if (file !== this.#file || position !== this.#position + at - from) {
          this.#write(bytes, from, at, file)
          from = at
          this.#position = position
        }
      }
      const count = Math.min(this.#remaining, bytes.length - at)
      at += count
      this.#remaining -= count
      if (this.#remaining > 0) continue
      if (this.#responsesEnd === this.#responses.length) {
        this.#write(bytes, from, at)
        from = at
        this.#sendResponses()
      }
      this.#addResponse()
    }
    this.#write(bytes, from, at)
    this.#sendResponses()
  }

  /** Returns the position after the bytes that it took. An ApiVersions request is only a header. */
  #collectHeader(bytes: Buffer, at: number): number {
    const header = this.#header
    const hasSize = this.#headerFill >= SIZE_BYTES
    const needed = hasSize
      ? Math.min(header.length, SIZE_BYTES + header.readInt32BE(0))
      : SIZE_BYTES
    const count = bytes.copy(header, this.#headerFill, at, at + needed - this.#headerFill)
    this.#headerFill += count
    if (hasSize && this.#headerFill === needed) {
      this.#headerFill = 0
      this.#position = this.#startFrame(header, 0)
      this.#write(header, 0, needed)
      this.#remaining -= needed
      if (this.#remaining === 0) {
        this.#sendResponses()
        this.#addResponse()
      }
    }
    return at + count
  }

  /** Returns the frame's position in its file. */
  #startFrame(bytes: Buffer, at: number): number {
    this.#remaining = SIZE_BYTES + bytes.readInt32BE(at)
    this.#correlationId = bytes.readInt32BE(at + CORRELATION_ID_AT)
    this.#file = null
    if (bytes.readInt16BE(at + SIZE_BYTES) !== 0) return 0
    this.#partition = bytes.readInt32BE(at + this.#header.length - PARTITION_BEFORE_BATCH)
    const file = (this.#file = this.#files[this.#partition]!)
    this.#baseOffset = file.nextOffset
    file.nextOffset += this.#topic.recordsPerBatch
    file.bytes += this.#remaining
    return file.bytes - this.#remaining
  }

  #write(bytes: Buffer, from: number, to: number, file = this.#file): void {
    if (file === null) return
    for (let at = from; at < to;) {
      const count = writeSync(file.fd, bytes, at, to - at, this.#position)
      at += count
      this.#position += count
    }
  }

  /** The generator does not look into an ApiVersions response, so it has the same layout. */
  #addResponse(): void {
    if (this.#file !== null && !this.#topic.responds) return
    const [responses, at] = [this.#responses, this.#responsesEnd]
    const fields = at + this.#topic.topic.length
    responses.writeInt32BE(this.#responseBytes - SIZE_BYTES, at)
    responses.writeInt32BE(this.#correlationId, at + SIZE_BYTES)
    responses.writeInt32BE(this.#partition, fields + RESPONSE.partitionAt)
    writeInt64(responses, fields + RESPONSE.baseOffsetAt, this.#baseOffset)
    this.#responsesEnd += this.#responseBytes
  }

  #sendResponses(): void {
    if (this.#responsesEnd === 0) return
    this.#socket.write(this.#responses.subarray(0, this.#responsesEnd))
    this.#responsesEnd = 0
    // The socket keeps the buffer if the kernel did not take all of it.
    if (this.#socket.writableLength > 0) this.#responses = this.#newResponses()
  }

  #newResponses(): Buffer {
    return Buffer.alloc(MAX_RESPONSES_PER_WRITE * this.#responseBytes)
  }
}
