import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { describe, expect, it } from 'vitest'
import { httpOn } from '../../../../../scenarios/sandbox/network/network-modules.ts'
import { HOST, listen, simulatedHost } from '../../../../support/sandbox-network.ts'

describe('simulated net', () => {
  it('measures the idle timeout from the last write', async () => {
    const { run, clock } = simulatedHost()
    await run(async ({ net }) => {
      const socket = net.connect({ port: await listen(net.createServer()), timeout: 5000 })
      clock.after(3000, 'write', () => socket.write('a'))
      await once(socket, 'timeout')
    })
    expect(clock.monoMs()).toBeCloseTo(8000, 0)
  })

  it('keeps the process running only for referenced or connecting sockets', async () => {
    const { run, handles } = simulatedHost()
    await run(async ({ net }) => {
      const server = net.createServer((socket) => socket.unref()).listen(0)
      const { port } = server.address() as AddressInfo
      await once(server.unref(), 'listening')
      expect(handles.size).toBe(0)

      const socket = net.connect(port, HOST).unref()
      expect(handles.size).toBe(1)
      await once(socket, 'connect')
      expect(handles.size).toBe(0)

      socket.ref()
      expect(handles.size).toBe(1)
      await once(socket.destroy(), 'close')
      expect(handles.size).toBe(0)
    })
  })

  it('connects to a host by the address that a lookup returned', async () => {
    const { run, world } = simulatedHost()
    await run(async ({ dns, fetch }) => {
      const http = httpOn(world.node('peer').ports)
      const port = await listen(http.createServer((_, response) => response.end('peer')))

      const { address } = await dns.promises.lookup('peer')
      expect(await (await fetch(`http://${address}:${port}`)).text()).toBe('peer')
    })
  })

  it('does not carry a patched prototype into the next process', () => {
    Object.assign(simulatedHost().net.Socket.prototype, { isPatched: true })
    expect(new (simulatedHost().net.Socket)()).not.toHaveProperty('isPatched')
  })

  it('escapes for an unnamed host and a Unix socket', async () => {
    const { net, http, dns, fetch } = simulatedHost()
    const need = 'needs a connection to db.invalid:80, which no --proxy names'

    expect(() => net.connect(80, 'db.invalid')).toThrow(need)
    expect(() => http.get('http://db.invalid')).toThrow(need)
    await expect(fetch('http://db.invalid')).rejects.toThrow(need)
    await expect(dns.promises.lookup('db.invalid')).rejects.toThrow(
      'needs the address of db.invalid',
    )
    expect(() => net.connect('missing.sock')).toThrow('needs a Unix socket')
  })

  it.each([
    ['tls', 'connect', 'TLS'],
    ['tls', 'TLSSocket', 'TLS'],
    ['https', 'createServer', 'TLS'],
    ['http2', 'connect', 'HTTP/2'],
    ['dgram', 'createSocket', 'a UDP socket'],
    ['dns', 'resolveSrv', 'a name server'],
  ])('escapes when %s.%s is called', (name, method, need) => {
    const exports = simulatedHost().load<Record<string, () => void>>(name)
    expect(exports[method]).toThrow(`needs ${need}`)
  })
})
