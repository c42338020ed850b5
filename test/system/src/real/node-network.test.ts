import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect, createServer, type Server, type Socket } from 'node:net'
import koffi from 'koffi'
import { afterEach, describe, expect, it, onTestFinished } from 'vitest'
import type { Listener } from '../../../../src/ports/network.ts'
import { LoopbackNetwork } from '../../../../src/real/loopback-network.ts'
import type { NodeConnection } from '../../../../src/real/node-connection.ts'
import { descriptorOf } from '../../../../src/real/socket-reader.ts'
import { NodeDisk } from '../../../../src/real/node-disk.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { connectTo, listenOn } from '../../../support/ports/network-contract.ts'
import { untilInEventLoop as until } from '../../../support/ports/port-contracts.ts'

const tcp = new NodeNetwork({ unref: true })
const harness = { server: tcp, client: tcp, host: '127.0.0.1', until, dispose: () => {} }

let open: (Server | Socket)[] = []

afterEach(() => {
  for (const handle of open) {
    if ('destroy' in handle) handle.destroy()
    else handle.close()
  }
  open = []
})

describe('a real network', () => {
  it('reports EADDRINUSE for a port that is in use', async () => {
    const server = createServer().listen(0, '127.0.0.1')
    open.push(server)
    await until(() => server.listening)
    const { port } = server.address() as { port: number }
    await expect(listenOn(harness, port)).rejects.toThrow('EADDRINUSE')
  })

  it('reports why an address cannot be bound', async () => {
    await expect(listenOn(harness, 70_000)).rejects.toThrow('70000')
    await expect(listenOn({ ...harness, host: '203.0.113.1' })).rejects.toThrow('203.0.113.1')
  })

  it('reports a host that does not exist as a failed connection', async () => {
    // The label exceeds the DNS length limit, so no name server is queried.
    const host = `${'x'.repeat(70)}.invalid`
    const client = connectTo(tcp, { host, port: 9092 })
    await until(() => client.closes.length === 1)
    expect(client.closes[0]?.message).toContain(`${host}:9092`)
  })

  it('survives a client that resets its connection amid a write', async () => {
    const { listener, accepted } = await listenOn(harness)
    const socket = connect(listener.address)
    open.push(socket)
    await until(() => accepted.length === 1)
    accepted[0]!.connection!.write([Buffer.alloc(8 * 1024 * 1024)])
    socket.resetAndDestroy()
    await until(() => accepted[0]!.closes.length === 1)
    expect(accepted[0]!.closes[0]).toBeInstanceOf(Error)
  })

  it('lends its read buffer, and returns to the event loop while a sender keeps it busy', async () => {
    const totalBytes = 32 * 1024 * 1024
    const memories = new Set<ArrayBufferLike>()
    const bytesByTurn = [0]
    let received = 0
    const handler = {
      onData: () => expect.unreachable('an accepted plaintext socket lends its buffer'),
      onBorrowedData: (bytes: Buffer) => {
        memories.add(bytes.buffer)
        if (bytesByTurn.at(-1) === 0) setImmediate(() => bytesByTurn.push(0))
        bytesByTurn[bytesByTurn.length - 1]! += bytes.length
        received += bytes.length
      },
      onClose: () => {},
    }
    const listener = await new Promise<Listener | null>((resolve) => {
      tcp.listen(
        { host: '127.0.0.1', port: 0 },
        () => handler,
        (_, bound) => resolve(bound),
      )
    })
    const socket = connect(listener!.address)
    open.push(socket)
    socket.write(Buffer.alloc(totalBytes))
    await until(() => received === totalBytes)
    listener!.close(() => {})
    expect(memories.size).toBe(1)
    expect(Math.max(...bytesByTurn)).toBeLessThanOrEqual(1024 * 1024)
  })

  it('reports chunks as sent only when their memory can be reused', async () => {
    const { listener, accepted } = await listenOn(harness)
    const socket = connect(listener.address)
    open.push(socket)
    const pieces: Buffer[] = []
    socket.on('data', (bytes: Buffer) => pieces.push(bytes))
    await until(() => accepted.length === 1)
    const chunk = Buffer.alloc(32 * 1024 * 1024, 1)
    accepted[0]!.connection!.write([chunk], () => chunk.fill(2))
    await until(() => pieces.reduce((sum, { length }) => sum + length, 0) === chunk.length)
    await until(() => chunk[0] === 2)
    expect(pieces.some((piece) => piece.includes(2))).toBe(false)
  })

  /** Queues a file region that is larger than the socket's buffers, between two buffers. */
  async function sendRegion() {
    const root = mkdtempSync(join(tmpdir(), 'kafkette-'))
    const file = new NodeDisk(root).open('log')
    onTestFinished(() => {
      file.close()
      rmSync(root, { recursive: true })
    })
    const bytes = randomBytes(24 * 1024 * 1024)
    file.append([bytes])
    const { listener, accepted } = await listenOn(harness)
    const socket = connect(listener.address).on('error', () => {})
    open.push(socket)
    await until(() => accepted.length === 1)
    const connection = accepted[0]!.connection!
    connection.write([bytes.subarray(0, 5)])
    expect(connection.files!.send({ file, position: 5, length: bytes.length - 10 })).toBe(false)
    connection.write([bytes.subarray(-5)])
    connection.close()
    const pieces: Buffer[] = []
    socket.on('data', (piece: Buffer) => pieces.push(piece))
    const received = until(() => socket.closed).then(() => Buffer.concat(pieces))
    return { file, bytes, received, connection, reader: socket }
  }

  it('sends a file region in order, and closes only afterwards', async () => {
    const { bytes, received } = await sendRegion()
    expect((await received).equals(bytes)).toBe(true)
  })

  it.runIf(process.platform === 'linux')(
    'does not pace a local connection that sends a region',
    async () => {
      const { received, connection, reader } = await sendRegion()
      reader.pause()
      const getOption = koffi.load(null).func('int getsockopt(int, int, int, void *, void *)')
      const name = Buffer.alloc(16)
      const { socket } = connection as NodeConnection
      const algorithm = () => {
        getOption(descriptorOf(socket), 6, 13, name, Int32Array.of(name.length))
        return name.toString().replaceAll('\0', '')
      }
      await expect.poll(algorithm).toBe('reno')
      reader.resume()
      await received
    },
  )

  it('resets the connection if a region is truncated before it is sent', async () => {
    const { file, bytes, received } = await sendRegion()
    file.truncate(bytes.length - 100)
    file.append([Buffer.alloc(100)])
    expect((await received).length).toBeLessThan(bytes.length - 100)
  })

  it('coalesces the writes of one turn', async () => {
    const { listener, accepted } = await listenOn(harness)
    const pieces: string[] = []
    const socket = connect(listener.address)
    open.push(socket)
    socket.on('data', (bytes) => pieces.push(bytes.toString()))
    await until(() => accepted.length === 1)
    for (const text of ['a', 'b', 'c']) {
      accepted[0]!.connection!.write([Buffer.from(text), Buffer.from(text)])
    }
    await until(() => pieces.length > 0)
    expect(pieces).toEqual(['aabbcc'])
  })

  it('disconnects a peer that never closes its side', async () => {
    const { listener, accepted } = await listenOn(harness)
    const socket = connect({ ...listener.address, allowHalfOpen: true })
    open.push(socket)
    socket.resume()
    await until(() => accepted.length === 1)
    accepted[0]!.connection!.close()
    await until(() => accepted[0]!.closes.length === 1)
    expect(accepted[0]!.closes).toEqual([null])
  })

  it('closes a connection that is destroyed right after close', async () => {
    const { listener, accepted } = await listenOn(harness)
    const socket = connect({ ...listener.address, allowHalfOpen: true })
    open.push(socket)
    // The socket may be reset if the destroy overtakes the last write.
    socket.on('error', () => undefined)
    await until(() => accepted.length === 1)
    const connection = accepted[0]!.connection!
    connection.write([Buffer.from('last words')])
    connection.close()
    connection.destroy()
    await until(() => accepted[0]!.closes.length === 1)
    expect(accepted[0]!.closes).toEqual([null])
  })
})

describe('a network inside the process', () => {
  it('is reached by TCP from outside and without sockets from inside', async () => {
    const network = new LoopbackNetwork({ inner: tcp })
    const { listener, accepted } = await listenOn({ ...harness, server: network })
    const socket = connect(listener.address)
    open.push(socket)
    await until(() => accepted.length === 1)
    const inside = connectTo(network, { host: 'localhost', port: listener.address.port })
    await until(() => inside.opens === 1)
    socket.write('by tcp')
    inside.connection!.write([Buffer.from('inside')])
    await until(() => accepted[0]!.text() === 'by tcp' && accepted[1]!.text() === 'inside')
    expect(accepted[1]!.connection!.remote.port).toBeGreaterThan(65_535)
  })

  it('leaves foreign addresses to the inner network', async () => {
    const { listener, accepted } = await listenOn(harness)
    const client = connectTo(new LoopbackNetwork({ inner: tcp }), listener.address)
    client.connection!.write([Buffer.from('x')])
    await until(() => accepted[0]?.text() === 'x')
    expect(client.connection!.local.port).toBeLessThan(65_536)
  })

  it('uses TCP when shortcutsInner is false', async () => {
    const network = new LoopbackNetwork({ inner: tcp, shortcutsInner: false })
    const { listener } = await listenOn({ ...harness, server: network })
    const client = connectTo(network, listener.address)
    await until(() => client.opens === 1)
    expect(client.connection!.local.port).toBeLessThan(65_536)
  })

  it('rejects real addresses without an inner network', async () => {
    const network = new LoopbackNetwork()
    await expect(listenOn({ ...harness, server: network })).rejects.toThrow('EADDRNOTAVAIL')
    const client = connectTo(network, { host: '127.0.0.1', port: 9092 })
    await until(() => client.closes.length === 1)
    expect(client.closes[0]?.message).toContain('ECONNREFUSED')
  })

  it('delivers the writes of one turn as a single copy', async () => {
    const network = new LoopbackNetwork()
    const { listener, accepted } = await listenOn({
      ...harness,
      server: network,
      host: 'loopback',
    })
    const client = connectTo(network, listener.address)
    await until(() => accepted.length === 1)
    const pieces: Buffer[] = []
    accepted[0]!.onBytes = (bytes) => pieces.push(bytes)
    const sent = Buffer.from('abc')
    client.connection!.write([sent])
    client.connection!.write([sent, sent])
    await until(() => pieces.length > 0)
    pieces[0]!.fill(0)
    expect(pieces).toHaveLength(1)
    expect(sent.toString()).toBe('abc')
  })
})
