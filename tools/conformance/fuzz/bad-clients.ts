import { once } from 'node:events'
import { createConnection, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'

const CLOSE_WAIT_MS = 20

export interface BrokerAddress {
  readonly host: string
  readonly port: number
}

/** Sends the frames on a new connection, ignores any responses and disconnects. */
export async function sendAndClose(
  address: BrokerAddress,
  frames: readonly Buffer[],
): Promise<void> {
  const socket = await open(address)
  if (socket === null) return
  socket.resume()
  for (const frame of frames) socket.write(frame)
  await Promise.race([closed(socket), pause(CLOSE_WAIT_MS)])
  socket.destroy()
}

/** Opens up to `count` idle connections. Half of them send the first ten bytes of a 50 MB frame. */
export async function openIdle(address: BrokerAddress, count: number): Promise<readonly Socket[]> {
  const sockets: Socket[] = []
  const atOnce = 200
  while (sockets.length < count) {
    const more = await Promise.all(
      Array.from({ length: Math.min(atOnce, count - sockets.length) }, () => open(address)),
    )
    const opened = more.filter((socket) => socket !== null)
    for (const socket of opened) {
      if (sockets.length % 2 === 1) socket.write(halfFrame())
      sockets.push(socket)
    }
    if (opened.length < more.length) break
  }
  return sockets
}

/**
 * Repeats a request without reading responses, until `maxBytes` have been sent or the broker stops
 * reading. `isStopped` is true in the latter case.
 */
export async function neverRead(
  address: BrokerAddress,
  request: Buffer,
  maxBytes: number,
): Promise<{ readonly socket: Socket; readonly isStopped: boolean }> {
  const socket = await open(address)
  if (socket === null) throw new Error('Could not connect to the broker')
  socket.pause()
  let sentBytes = 0
  while (sentBytes < maxBytes && !socket.destroyed) {
    sentBytes += request.length
    if (socket.write(request)) continue
    const isDrained = await Promise.race([
      once(socket, 'drain').then(
        () => true,
        () => false,
      ),
      pause(STOPPED_AFTER_MS, false),
    ])
    if (!isDrained) return { socket, isStopped: true }
  }
  return { socket, isStopped: false }
}

/** Sends the first `sentBytes` of a 100 MB frame, or as much of them as the broker reads. */
export async function leaveUnfinished(address: BrokerAddress, sentBytes: number): Promise<Socket> {
  // The broker reads this as a frame size only in the first chunk.
  const piece = Buffer.alloc(1_000_000)
  piece.writeInt32BE(100_000_000)
  const { socket } = await neverRead(address, piece, sentBytes)
  return socket
}

/** If the socket does not drain in this time, the broker has stopped reading. */
const STOPPED_AFTER_MS = 1500

function halfFrame(): Buffer {
  const bytes = Buffer.alloc(10)
  bytes.writeInt32BE(50_000_000)
  return bytes
}

async function open({ host, port }: BrokerAddress): Promise<Socket | null> {
  const socket = createConnection(port, host)
  const isOpen = await new Promise<boolean>((resolve) => {
    socket.once('connect', () => resolve(true))
    socket.once('error', () => resolve(false))
  })
  socket.on('error', () => socket.destroy())
  if (isOpen) return socket
  socket.destroy()
  return null
}

function closed(socket: Socket): Promise<void> {
  return new Promise((resolve) => {
    socket.once('close', () => resolve())
  })
}
