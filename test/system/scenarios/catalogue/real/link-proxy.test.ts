// Runs the proxy on loopback sockets, in front of a server that responds to each frame.
import { createServer, Socket, type Server } from 'node:net'
import { afterEach, describe, expect, it } from 'vitest'
import { LinkProxy } from '../../../../../scenarios/catalogue/real/link-proxy.ts'
import { LinkTable } from '../../../../../scenarios/catalogue/real/link-table.ts'
import { hostOf } from '../../../../../scenarios/catalogue/real/node-layout.ts'
import { findFreePort } from '../../../../../src/real/free-port.ts'
import { eventually } from '../../../../support/eventually.ts'

const HOST = '127.0.0.1'

/** A request with only the header fields that the proxy reads. */
function request(clientId: string, body = ''): Buffer {
  const id = Buffer.from(clientId)
  const bytes = Buffer.alloc(14 + id.length + body.length)
  bytes.writeInt32BE(bytes.length - 4, 0)
  bytes.writeInt16BE(id.length, 12)
  id.copy(bytes, 14)
  bytes.write(body, 14 + id.length)
  return bytes
}

class ProxySetup {
  readonly table = new LinkTable()
  readonly received: string[] = []
  server: Server | null = null
  proxy: LinkProxy | null = null
  readonly clients: Socket[] = []
  proxyPort = 0

  async start(): Promise<void> {
    const port = await findFreePort(HOST)
    this.proxyPort = await findFreePort(HOST)
    const server = createServer((socket) => {
      socket.on('error', () => undefined)
      socket.on('data', (bytes) => {
        this.received.push(bytes.toString().slice(-4))
        socket.write(`echo ${bytes.toString().slice(-4)}`)
      })
    })
    this.server = server
    await new Promise<void>((resolve) => {
      server.listen({ host: HOST, port }, resolve)
    })
    this.proxy = new LinkProxy({
      table: this.table,
      role: 'client',
      node: 'n1',
      host: HOST,
      proxyPort: this.proxyPort,
      port,
      hostOf,
    })
    await this.proxy.listen()
  }

  connect(): { readonly socket: Socket; readonly responses: string[]; readonly ends: string[] } {
    const socket = new Socket()
    const responses: string[] = []
    const ends: string[] = []
    socket.on('data', (bytes) => responses.push(bytes.toString()))
    socket.on('error', (error) => ends.push((error as NodeJS.ErrnoException).code ?? ''))
    socket.on('close', () => ends.push('close'))
    socket.connect({ host: HOST, port: this.proxyPort })
    this.clients.push(socket)
    return { socket, responses, ends }
  }

  async stop(): Promise<void> {
    for (const socket of this.clients) socket.destroy()
    await this.proxy?.close()
    this.server?.close()
  }
}

describe('a link proxy', () => {
  const context: { now: ProxySetup } = { now: new ProxySetup() }
  afterEach(() => context.now.stop())

  async function started(): Promise<ProxySetup> {
    context.now = new ProxySetup()
    await context.now.start()
    return context.now
  }

  it('forwards both directions, even if the header arrives in chunks', async () => {
    const { connect, received } = await bound()
    const { socket, responses } = connect()
    const bytes = request('client-1', 'ping')
    socket.write(bytes.subarray(0, 6))
    await eventually(() => expect(socket.bytesWritten).toBe(6))
    socket.write(bytes.subarray(6))
    await eventually(() => expect(responses).toEqual(['echo ping']))
    expect(received).toEqual(['ping'])
  })

  it('stalls the links of one host only, and delivers the data when the partition heals', async () => {
    const { connect, table } = await bound()
    const undo = table.cut({ from: 'n2', to: 'n1' })
    const cut = connect()
    const free = connect()
    cut.socket.write(request('broker-2-fetcher-0', 'late'))
    free.socket.write(request('raft-client-3', 'soon'))
    await eventually(() => expect(free.responses).toEqual(['echo soon']))
    expect(cut.responses).toEqual([])
    undo()
    await eventually(() => expect(cut.responses).toEqual(['echo late']))
    expect(cut.ends).toEqual([])
  })

  it('delivers the request but holds the response in a one-way partition', async () => {
    const { connect, table, received } = await bound()
    table.cut({ from: 'n1', to: 'client-1' })
    const { socket, responses } = connect()
    socket.write(request('client-1/2', 'ping'))
    await eventually(() => expect(received).toEqual(['ping']))
    expect(responses).toEqual([])
    table.clear()
    await eventually(() => expect(responses).toEqual(['echo ping']))
  })

  it('partitions only the selected listener', async () => {
    const { connect, table } = await bound()
    table.cut({ to: 'n1', role: 'controller' })
    const { socket, responses } = connect()
    socket.write(request('client-1', 'ping'))
    await eventually(() => expect(responses).toEqual(['echo ping']))
  })

  it('drops a response and resets the connection after delivering the request', async () => {
    const { connect, proxy, received } = await bound()
    const { socket, responses, ends } = connect()
    socket.write(request('client-1', 'one.'))
    await eventually(() => expect(responses).toHaveLength(1))
    for (const connection of proxy.connections) connection.loseFrom('n1')
    socket.write('two.')
    await eventually(() => expect(ends).toEqual(['ECONNRESET', 'close']))
    expect(received).toEqual(['one.', 'two.'])
    expect(responses).toHaveLength(1)
  })

  it('holds the bytes of open connections, not those of new ones', async () => {
    const { connect, proxy } = await bound()
    const old = connect()
    old.socket.write(request('client-1', 'one.'))
    await eventually(() => expect(old.responses).toHaveLength(1))
    const held = [...proxy.connections]
    for (const connection of held) connection.hold()
    old.socket.write('two.')
    const fresh = connect()
    fresh.socket.write(request('client-1', 'new.'))
    await eventually(() => expect(fresh.responses).toEqual(['echo new.']))
    expect(old.responses).toHaveLength(1)
    for (const connection of held) connection.release()
    await eventually(() => expect(old.responses).toEqual(['echo one.', 'echo two.']))
  })

  it('resets both ends', async () => {
    const { connect, proxy } = await bound()
    const { socket, responses, ends } = connect()
    socket.write(request('client-1', 'ping'))
    await eventually(() => expect(responses).toHaveLength(1))
    for (const connection of proxy.connections) connection.abort()
    await eventually(() => expect(ends).toEqual(['ECONNRESET', 'close']))
    expect([...proxy.connections]).toEqual([])
  })

  async function bound(): Promise<{
    readonly connect: ProxySetup['connect']
    readonly table: LinkTable
    readonly proxy: LinkProxy
    readonly received: readonly string[]
  }> {
    const setup = await started()
    return {
      connect: () => setup.connect(),
      table: setup.table,
      proxy: setup.proxy!,
      received: setup.received,
    }
  }
})
