import { once } from 'node:events'
import { createServer, Server, type AddressInfo } from 'node:net'
import { expect, it, vi } from 'vitest'
import { findFreePort, isFree } from '../../../../src/real/free-port.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { RelayedConnection, TcpRelay } from '../../../../src/real/tcp-relay.ts'
import { override, systemError } from '../../../support/ports/windows-fs.ts'

it.each(['127.0.0.1', 'localhost', '0.0.0.0'])(
  'does not rely on a failure to bind %s on macOS',
  async (host) => {
    await using other = createServer((socket) => socket.destroy())
    await once(other.listen(0, '127.0.0.1'), 'listening')
    const { port } = other.address() as AddressInfo
    override(process, { platform: 'darwin' })
    using listen = vi.spyOn(Server.prototype, 'listen')

    const relay = new TcpRelay((client) => new RelayedConnection(client, host, 'close'))
    const error = await new Promise((resolve) =>
      new NodeNetwork().listen({ host, port }, () => expect.unreachable(), resolve),
    )

    expect(String(error)).toContain('is in use by another program')
    await expect(relay.listen({ host, port })).rejects.toMatchObject({ code: 'EADDRINUSE' })
    expect(await isFree(host, port)).toBe(false)
    expect(listen).not.toHaveBeenCalled()
    expect(await findFreePort()).not.toBe(port)
  },
)

it('tells a missing address from a port that is in use', async () => {
  using _listen = vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    this.emit('error', systemError('EADDRNOTAVAIL'))
    return this
  })

  await expect(findFreePort()).rejects.toThrow(/Cannot listen on 127.0.0.1.*EADDRNOTAVAIL/)
})
