import { once } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createSocket, withDirectListen } from '../../../../src/real/direct-socket.ts'
import { RelayedConnection, TcpRelay } from '../../../../src/real/tcp-relay.ts'
import { eventually } from '../../../support/eventually.ts'
import { useBrokenNetwork } from '../../../support/ports/broken-network.ts'

const host = '127.0.0.1'

/** Connects a client to a relay that has not yet connected to its echo server. */
async function start(abortMode: 'reset' | 'close' = 'close') {
  const server = createServer({ allowHalfOpen: true }, (socket) => void socket.pipe(socket))
  await once(withDirectListen(server).listen(0, host), 'listening')
  const target = (server.address() as AddressInfo).port

  const relay = new TcpRelay((socket) => new RelayedConnection(socket, host, abortMode))
  onTestFinished(() => relay.close().then(() => void server.close()))
  const client = createSocket(host).connect({ host, port: await relay.listen({ host, port: 0 }) })
  await once(client, 'connect')
  await eventually(() => expect([...relay.connections]).toHaveLength(1))

  return { relay, client, target, connection: [...relay.connections][0]! }
}

describe.each(['real', 'replaced'])('a TCP relay with %s network clients', (clients) => {
  if (clients === 'replaced') useBrokenNetwork()

  it.each(['', 'early'])('keeps %j and a half-close until it connects', async (sent) => {
    const { relay, client, target, connection } = await start()
    await once(client.end(sent), 'finish')

    connection.connect(target)

    expect(String(await buffer(client))).toBe(sent)
    await eventually(() => expect([...relay.connections]).toEqual([]))
  })

  it.each([
    ['ab', '00026162'],
    ['', 'ffff'],
  ])('reads the client ID %j from a split header, and forwards it', async (expected, hex) => {
    const { client, target, connection } = await start()
    const request = Buffer.concat([Buffer.alloc(12), Buffer.from(hex, 'hex')])
    const clientIds: string[] = []
    connection.peekClientId((clientId) => {
      clientIds.push(clientId)
      connection.connect(target)
    })

    client.write(request.subarray(0, -1))
    await once(connection.client, 'data')
    client.end(request.subarray(-1))

    expect(await buffer(client)).toEqual(request)
    expect(clientIds).toEqual([expected])
  })

  it.each([
    ['reset', 'ECONNRESET'],
    ['close', ''],
  ] as const)('aborts with a %s, and does not connect afterwards', async (abortMode, expected) => {
    const { client, target, connection } = await start(abortMode)
    const outcome = buffer(client).then(String, (error: NodeJS.ErrnoException) => error.code)

    connection.abort()
    connection.connect(target)

    expect(connection.upstream.connecting).toBe(false)
    expect(await outcome).toBe(expected)
  })
})
