import { once } from 'node:events'
import { createServer as createHttpServer } from 'node:http'
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { OutsideWorld } from '../../../../support/sim/outside-world.ts'

async function listen(server: Server) {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return (server.address() as AddressInfo).port
}

const head = (start: string, ...headers: string[]) =>
  [`${start} HTTP/1.1`, 'Host: shop', ...headers, '\r\n'].join('\r\n')

describe('OutsideServer', () => {
  it('sends requests one at a time, also those that precede a close', async () => {
    const events: string[] = []
    const port = await listen(
      createHttpServer((request, response) => {
        events.push(`start ${request.url}`)
        response.write('slow', () =>
          setImmediate(() => {
            events.push(`end ${request.url}`)
            response.end()
          }),
        )
      }),
    )
    await using world = new OutsideWorld(port, null)
    const first = world.stream()
    const second = world.stream()

    second.write(head('GET /1'))
    second.destroy()
    first.write(head('GET /2'))
    expect(String(await world.run(once(first, 'data')))).toMatch(/^HTTP.*slow\r\n0\r\n\r\n$/s)
    expect(events).toEqual(['start /1', 'end /1', 'start /2', 'end /2'])
    expect(world.nowMs).toBe(1)
    expect(world.server.activity).toBe(5)
  })

  it('finds the end of responses without a body', async () => {
    const port = await listen(
      createHttpServer((request, response) =>
        request.pipe(response.setHeader('Content-Length', 2)),
      ),
    )
    await using world = new OutsideWorld(port, 'http')
    const stream = world.stream()
    const send = async (bytes: string) => {
      stream.write(bytes)
      return String(await world.run(once(stream, 'data')))
    }

    expect(await send(head('HEAD /'))).toContain('200 OK')
    expect(await send(head('PUT /', 'Expect: 100-continue', 'Content-Length: 2'))).toContain('100')
    expect(await send('hi')).toMatch(/200 OK.*hi$/s)
  })

  it.each(['HTTP/1.1 200 OK\r\n\r\nall', 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\npart'])(
    'delivers %j before the close',
    async (response) => {
      const port = await listen(
        createServer((socket) => socket.on('data', () => socket.end(response))),
      )
      await using world = new OutsideWorld(port, 'http')
      const stream = world.stream()

      stream.write(head('GET /'))
      expect(await world.run(text(stream))).toBe(response)
      expect(world.inexact).toEqual([])
    },
  )

  it('reports the close of an idle connection as inexact', async () => {
    const server = createServer()
    await using world = new OutsideWorld(await listen(server), 'http')
    const accepted = once(server, 'connection')
    const stream = world.stream()
    await world.advance(1)

    const [socket] = (await accepted) as [Socket]
    socket.end()
    await expect.poll(() => world.inexact).toEqual([expect.stringContaining('closed a connection')])
    expect(await world.run(text(stream))).toBe('')
  })

  it.each([
    ['a TLS handshake', '1603010200010001', /TLS.*real time/],
    ["PostgreSQL's TLS upgrade", '0000000804d2162f', /TLS.*real time/],
    ['AMQP', '414d515000000901', /expected the PostgreSQL.*real time/],
  ])('rejects %s', async (_name, hex, message) => {
    const port = await listen(createServer((socket) => socket.on('data', () => socket.write('S'))))
    await using world = new OutsideWorld(port, null)

    world.stream().write(Buffer.from(hex, 'hex'))
    await expect(world.advance(1)).rejects.toThrow(message)
  })

  it('names an unreachable server', async () => {
    const server = createServer()
    const port = await listen(server)
    await once(server.close(), 'close')
    await using world = new OutsideWorld(port, 'redis')

    world.stream()
    await expect(world.advance(1)).rejects.toThrow(
      `DB (127.0.0.1:${port}): cannot connect (ECONNREFUSED)`,
    )
  })
})
