// The replication commands of the client protocol. The driver logs in and sets up TLS, and then
// this module takes over its socket, because the driver discards row events.
import type { Socket } from 'node:net'
import { ConnectError, RetriableConnectError } from '../../../../connect/api/index.ts'
import { clearTimeout, setTimeout } from '../../../../src/real/system-timers.ts'
import { EventParser, type BinlogEvent } from './events.ts'
import type { GtidSet } from './gtid-set.ts'

export interface DumpStart {
  readonly file: string
  readonly position: number
  /** Replaces the file and position, so that the stream can continue on another server. */
  readonly gtids: GtidSet | null
}

export interface DumpRequest extends DumpStart {
  /** The replica's identifier. With 0, the stream ends at the end of the binlog. */
  readonly serverId: number
  readonly wantsAnnotations: boolean
  /** How long the server may be silent before the connection counts as lost. */
  readonly timeoutMs: number
}

/** The server cannot provide the binlog from the requested position. */
export class BinlogUnavailableError extends ConnectError {}

const Command = { DUMP: 0x12, DUMP_GTID: 0x1e } as const
const Flag = { NON_BLOCKING: 1, ANNOTATE_ROWS: 2, THROUGH_GTID: 4 } as const
const Marker = { END: 0xfe, ERROR: 0xff } as const
const PACKET_HEADER_BYTES = 4
/** A packet of this length continues in the next one. */
const MAX_PACKET_BYTES = 0xff_ffff
const FATAL_BINLOG_ERROR = 1236
const ACCESS_ERRORS: ReadonlySet<number> = new Set([1045, 1227])
const DUPLICATE_REPLICA = /same server_(?:uuid|id)/

/** Yields the events of each network read. The socket is not read while the caller is busy. */
export async function* dumpBinlog(
  socket: Socket,
  request: DumpRequest,
): AsyncGenerator<readonly BinlogEvent[]> {
  socket.removeAllListeners('data')
  socket.write(encodeRequest(request))
  const parser = new EventParser()
  const packets = new PacketDecoder()
  const onSilence = (): void => {
    socket.destroy(new RetriableConnectError(`MySQL sent nothing for ${request.timeoutMs} ms`))
  }
  let timer = setTimeout(onSilence, request.timeoutMs)
  try {
    for await (const chunk of socket as AsyncIterable<Buffer>) {
      clearTimeout(timer)
      const events: BinlogEvent[] = []
      let last: Buffer | undefined
      for (const packet of packets.decode(chunk)) {
        if (packet[0] === 0) parser.parse(packet.subarray(1), events)
        else last = packet
      }
      yield events
      if (last?.[0] === Marker.ERROR) throw errorOf(last, request)
      if (last?.[0] === Marker.END && request.serverId === 0) return
      if (last !== undefined) break
      timer = setTimeout(onSilence, request.timeoutMs)
    }
  } finally {
    clearTimeout(timer)
  }
  throw new RetriableConnectError('MySQL closed the binlog connection')
}

function encodeRequest({ serverId, file, position, gtids, wantsAnnotations }: DumpRequest): Buffer {
  const flags = serverId === 0 ? Flag.NON_BLOCKING : 0
  const tail = gtids?.encode() ?? Buffer.from(file)
  const head = Buffer.alloc(PACKET_HEADER_BYTES + (gtids === null ? 11 : 23))
  head.writeUIntLE(head.length - PACKET_HEADER_BYTES + tail.length, 0, 3)
  if (gtids === null) {
    head.writeUInt8(Command.DUMP, 4)
    head.writeUInt32LE(position, 5)
    head.writeUInt16LE(flags | (wantsAnnotations ? Flag.ANNOTATE_ROWS : 0), 9)
    head.writeUInt32LE(serverId, 11)
  } else {
    head.writeUInt8(Command.DUMP_GTID, 4)
    head.writeUInt16LE(flags | Flag.THROUGH_GTID, 5)
    head.writeUInt32LE(serverId, 7)
    // An empty file name and the position of a file's first event precede the set.
    head.writeUInt32LE(4, 15)
    head.writeUInt32LE(tail.length, 23)
  }
  return Buffer.concat([head, tail])
}

function errorOf(packet: Buffer, { file, position, gtids }: DumpRequest): ConnectError {
  const code = packet.readUInt16LE(1)
  const message = packet.toString('utf8', 3).replace(/^#.{5}/, '')
  if (DUPLICATE_REPLICA.test(message)) {
    return new ConnectError(`Another replica uses the same database.server.id: ${message}`)
  }
  if (ACCESS_ERRORS.has(code)) {
    return new ConnectError(`Reading the binlog needs the REPLICATION SLAVE privilege: ${message}`)
  }
  if (code !== FATAL_BINLOG_ERROR) {
    return new RetriableConnectError(`MySQL ended the binlog stream: ${message}`)
  }
  const start = gtids === null ? `${file}:${position}` : `GTID set ${gtids.toString()}`
  return new BinlogUnavailableError(
    `The binlog after ${start} is no longer available on the server. Reset the connector's offsets, or set snapshot.mode=when_needed, to take a new snapshot. The server reported: ${message}`,
  )
}

class PacketDecoder {
  #chunks: Buffer[] = []
  #bufferedBytes = 0
  #neededBytes = PACKET_HEADER_BYTES
  #parts: Buffer[] = []

  decode(chunk: Buffer): Buffer[] {
    this.#chunks.push(chunk)
    this.#bufferedBytes += chunk.length
    if (this.#bufferedBytes < this.#neededBytes) return []
    const bytes = this.#chunks.length === 1 ? chunk : Buffer.concat(this.#chunks)
    const packets: Buffer[] = []
    let at = 0
    for (;;) {
      const length = at + PACKET_HEADER_BYTES > bytes.length ? 0 : bytes.readUIntLE(at, 3)
      this.#neededBytes = PACKET_HEADER_BYTES + length
      if (at + this.#neededBytes > bytes.length) break
      const payload = bytes.subarray(at + PACKET_HEADER_BYTES, at + this.#neededBytes)
      at += this.#neededBytes
      if (length === MAX_PACKET_BYTES) this.#parts.push(payload)
      else if (this.#parts.length === 0) packets.push(payload)
      else packets.push(Buffer.concat([...this.#parts.splice(0), payload]))
    }
    this.#bufferedBytes = bytes.length - at
    this.#chunks = at === bytes.length ? [] : [bytes.subarray(at)]
    return packets
  }
}
