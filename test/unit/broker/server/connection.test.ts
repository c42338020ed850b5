// A connection handles requests in order, one at a time. A misbehaving client must affect only its
// own connection.
import { describe, expect, it } from 'vitest'
import { ServerConnection } from '../../../../broker/server/connection.ts'
import { RequestBudget } from '../../../../broker/server/request-budget.ts'
import { WireError } from '../../../../src/base/errors.ts'
import type { Connection } from '../../../../src/ports/network.ts'
import { heartbeatFrame, ServerWorld } from '../../../support/broker/server-world.ts'

const heldGroups = (server: ServerWorld): string[] => server.held.map(({ groupId }) => groupId)

describe('ServerConnection, combined Produce requests', () => {
  it('closes only after the combined appends, because closing wakes other connections', () => {
    const steps: string[] = []
    const { clock, events } = new ServerWorld().world.node('server').ports
    const connection = new ServerConnection({
      connection: { remote: { host: 'client', port: 1 }, close: () => {} } as Connection,
      listenerName: 'PLAINTEXT',
      route: {
        route: () => {
          throw new WireError('malformed')
        },
        produces: {
          accepts: () => true,
          combine: (dispatch) => {
            dispatch()
            steps.push('appended')
          },
        },
      },
      clock,
      events,
      maxFrameBytes: 1000,
      budget: new RequestBudget(clock, -1),
      maxIdleMs: -1,
      onClosed: () => steps.push('closed'),
      isHeld: false,
    })
    connection.onData(Buffer.concat([...heartbeatFrame(1), ...heartbeatFrame(2)]))
    expect(steps).toEqual(['appended', 'closed'])
  })
})

describe('ServerConnection, requests', () => {
  it('dispatches one request at a time and responds in request order', () => {
    const server = new ServerWorld()
    const client = server.client()
    for (const id of [1, 2, 3]) client.heartbeat(id)
    server.run()
    expect(heldGroups(server)).toEqual(['g1'])
    server.held[0]!.respond({})
    server.run()
    expect(heldGroups(server)).toEqual(['g1', 'g2'])
    expect(client.responded).toEqual([1])
    server.held[1]!.respond({})
    server.held[2]!.respond({})
    server.run()
    expect(client.responded).toEqual([1, 2, 3])
  })

  it('holds requests until the node is serving', () => {
    const server = new ServerWorld({ respondsImmediately: true, isHeld: true })
    const early = server.client()
    early.heartbeat(1)
    early.heartbeat(2)
    server.run()
    expect(early.responded).toEqual([])
    server.acceptor.serve()
    const late = server.client()
    late.heartbeat(3)
    server.run()
    expect([early.responded, late.responded]).toEqual([[1, 2], [3]])
  })

  it('serves other connections while a request of one is waiting', () => {
    const server = new ServerWorld()
    const [slow, quick] = [server.client(), server.client()]
    slow.heartbeat(1, 'slow')
    server.run()
    quick.heartbeat(2, 'quick')
    server.run()
    server.held.find(({ groupId }) => groupId === 'quick')!.respond({})
    server.run()
    expect([slow.responded, quick.responded]).toEqual([[], [2]])
  })

  it('reassembles a request from single bytes', () => {
    const server = new ServerWorld({ respondsImmediately: true })
    const client = server.client()
    for (const byte of Buffer.concat(heartbeatFrame(7))) client.send(Buffer.from([byte]))
    server.run()
    expect(client.responded).toEqual([7])
  })

  it('handles ten thousand requests from one chunk without overflowing the stack', () => {
    const server = new ServerWorld({ respondsImmediately: true })
    const client = server.client()
    const ids = Array.from({ length: 10_000 }, (_, i) => i)
    client.send(Buffer.concat(ids.flatMap((id) => heartbeatFrame(id))))
    server.run(1000)
    expect(client.responded).toEqual(ids)
  })

  it('continues with the next request after one that needs no response', () => {
    const server = new ServerWorld()
    const client = server.client()
    client.heartbeat(1)
    client.heartbeat(2)
    server.run()
    server.held[0]!.respond(null)
    server.held[1]!.respond({})
    server.run()
    expect(client.responded).toEqual([2])
  })

  it("closes the connection cleanly at the handler's request, and drops queued requests", () => {
    const server = new ServerWorld()
    const client = server.client()
    client.heartbeat(1)
    client.heartbeat(2)
    server.run()
    server.held[0]!.respond('close')
    server.run()
    expect(client.closes).toEqual([null])
    expect(heldGroups(server)).toEqual(['g1'])
    expect(server.eventsOf('connection.refused')).toEqual([])
  })

  it('ignores a second response, and a response after the connection has closed', () => {
    const server = new ServerWorld()
    const client = server.client()
    client.heartbeat(1)
    client.heartbeat(2)
    server.run()
    server.held[0]!.respond({})
    server.held[0]!.respond({})
    server.run()
    expect(client.responded).toEqual([1])
    client.connection.destroy()
    server.run()
    server.held[1]!.respond({})
    server.run()
    expect(server.client().isClosed).toBe(false)
  })
})

describe('ServerConnection, bounds', () => {
  it('stops reading while requests are queued, and resumes when they are served', () => {
    const server = new ServerWorld({ highWaterBytes: 100 })
    const client = server.client()
    // Sends one frame per turn, so that the server can stop reading in between.
    for (let id = 1; id <= 40; id += 1) {
      client.heartbeat(id)
      server.run(50)
    }
    const drained = client.connection.write(heartbeatFrame(41))
    expect(drained).toBe(false)
    for (let i = 0; i < 41; i += 1) {
      server.held[i]!.respond({})
      server.run()
    }
    expect(client.responded).toEqual(Array.from({ length: 41 }, (_, i) => i + 1))
  })

  it('dispatches no more requests from a client that does not read its responses', () => {
    const server = new ServerWorld({ highWaterBytes: 10 })
    const client = server.client()
    client.connection.pauseReading()
    for (const id of [1, 2, 3, 4]) client.heartbeat(id)
    server.run()
    for (let i = 0; i < server.held.length; i += 1) server.held[i]!.respond({})
    server.run()
    expect(server.held.length).toBeLessThan(4)
    client.connection.resumeReading()
    for (let i = 1; i < 4; i += 1) {
      server.run()
      server.held[i]?.respond({})
    }
    server.run()
    expect(client.responded).toEqual([1, 2, 3, 4])
  })

  it('drops a client that has read nothing for connections.max.idle.ms', () => {
    const server = new ServerWorld({
      highWaterBytes: 10,
      maxIdleMs: 5000,
      respondsImmediately: true,
    })
    const client = server.client()
    client.connection.pauseReading()
    for (const id of [1, 2, 3, 4]) client.heartbeat(id)
    server.run(4000)
    expect(server.eventsOf('connection.refused')).toEqual([])
    server.run(3000)
    expect(server.eventsOf('connection.refused')[0]!.fields['reason']).toMatch(/read nothing for/)
  })

  it('stops reading when few but large requests wait', () => {
    const server = new ServerWorld({ highWaterBytes: 1_500_000 })
    const client = server.client()
    let frames = 0
    while (frames < 10 && client.connection.write([largeHeartbeat(frames)])) {
      frames += 1
      server.run(50)
    }
    expect(frames).toBeLessThan(10)
  })

  it.each([
    ['is longer than the maximum', Buffer.from('000f424100000000', 'hex'), /1000001/],
    ['has a negative size', Buffer.from('ffffffff00000000', 'hex'), /-1/],
    ['is HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n'), /./],
    ['is shorter than a header', Buffer.from('00000002000c', 'hex'), /./],
    [
      'is of an API that is not served',
      Buffer.from('0000000a7fff0000000000010000', 'hex'),
      /API key 32767/,
    ],
    ['is of a version that is not served', Buffer.from('0000000a000c00630000000100ff', 'hex'), /./],
  ])('drops a connection whose frame %s, with one event, and serves others', (_, bytes, reason) => {
    const server = new ServerWorld({ respondsImmediately: true })
    const client = server.client()
    client.send(bytes)
    server.run()
    expect(client.isClosed).toBe(true)
    expect(client.frames).toEqual([])
    const rejected = server.eventsOf('connection.refused')
    expect(rejected).toHaveLength(1)
    expect(rejected[0]!.fields).toMatchObject({
      listener: 'PLAINTEXT',
      client: expect.stringMatching(/^client:\d+$/),
      reason: expect.stringMatching(reason),
    })
    const other = server.client()
    other.heartbeat(9)
    server.run()
    expect(other.responded).toEqual([9])
  })

  it('closes a connection connections.max.idle.ms after its last response', () => {
    const server = new ServerWorld({ maxIdleMs: 5000, respondsImmediately: true })
    const client = server.client()
    server.run(4000)
    client.heartbeat(1)
    server.run(4500)
    expect(client.isClosed).toBe(false)
    server.run(1500)
    expect(client.closes).toEqual([null])
  })

  it('does not count the wait for a response as idle', () => {
    const server = new ServerWorld({ maxIdleMs: 5000 })
    const client = server.client()
    client.heartbeat(1)
    server.run(60_000)
    expect(client.isClosed).toBe(false)
    server.held[0]!.respond({})
    server.run(4000)
    expect(client.responded).toEqual([1])
    server.run(3000)
    expect(client.isClosed).toBe(true)
  })

  it.each([-1, 0, 1])('takes a connection with connections.max.idle.ms=%i', (maxIdleMs) => {
    const server = new ServerWorld({ maxIdleMs, respondsImmediately: true })
    const client = server.client()
    client.heartbeat(1)
    server.run(100)
    expect(client.responded).toEqual([1])
    server.run(3_600_000)
    expect(client.isClosed).toBe(maxIdleMs >= 0)
  })
})

describe('Acceptor', () => {
  it('ends every connection and the listener when it closes', () => {
    const server = new ServerWorld()
    const client = server.client()
    client.heartbeat(1)
    server.run()
    server.acceptor.close()
    server.run()
    expect(client.isClosed).toBe(true)
    expect(server.client().isClosed).toBe(true)
    server.held[0]!.respond({})
    server.run()
    expect(client.responded).toEqual([])
  })

  it('does not serve a connection that raced with the close', () => {
    const server = new ServerWorld()
    const node = server.world.node('server')
    node.pause()
    const client = server.client()
    client.heartbeat(1)
    server.run()
    server.acceptor.close()
    node.resume()
    server.run()
    expect(server.held).toEqual([])
    expect(client.isClosed).toBe(true)
  })

  it('does not stay open when it is closed before the listener is there', () => {
    const server = new ServerWorld()
    server.acceptor.close()
    server.run()
    server.acceptor.listen(() => undefined)
    server.acceptor.close()
    server.run()
    expect(server.client().isClosed).toBe(true)
  })
})

/** Trailing bytes after the body are ignored, so a request can be padded to any size. */
function largeHeartbeat(correlationId: number): Buffer {
  const frame = Buffer.concat([...heartbeatFrame(correlationId), Buffer.alloc(500_000)])
  frame.writeInt32BE(frame.length - 4)
  return frame
}
