// Partial and queued requests must use bounded memory across any number of connections, without
// starving well-behaved clients.
import { describe, expect, it } from 'vitest'
import { FREE_BYTES } from '../../../../broker/server/request-budget.ts'
import {
  heartbeatFrame,
  ServerWorld,
  type RawSimClient,
} from '../../../support/broker/server-world.ts'

const MIB = 1024 * 1024
const PIECE_BYTES = 64 * 1024
const CLIENTS = 6
const LIMITS = { maxFrameBytes: 8 * MIB, maxQueuedBytes: MIB }
/** The bytes that connections may read before they are paused. */
const SLACK_BYTES = CLIENTS * (FREE_BYTES + PIECE_BYTES)

/** A heartbeat request padded with zeros. */
function frameOf(sizeBytes: number): Buffer {
  const frame = Buffer.concat(heartbeatFrame(1), sizeBytes)
  frame.writeInt32BE(sizeBytes - 4)
  return frame
}

/** Sends the same bytes from all clients concurrently. */
function send(server: ServerWorld, clients: readonly RawSimClient[], bytes: Buffer): void {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    for (const client of clients) client.send(bytes.subarray(at, at + PIECE_BYTES))
    server.run(1)
  }
  server.run()
}

function connect(server: ServerWorld, count = CLIENTS): RawSimClient[] {
  return Array.from({ length: count }, () => server.client())
}

function withStalledClients(count = CLIENTS): { server: ServerWorld; stalled: RawSimClient[] } {
  const server = new ServerWorld({ ...LIMITS, respondsImmediately: true })
  const stalled = connect(server, count)
  send(server, stalled, frameOf(3 * MIB).subarray(0, 2 * MIB))
  return { server, stalled }
}

describe('the budget of requests', () => {
  it('reads no more of unfinished frames than the limit and one of them', () => {
    const { server } = withStalledClients()
    expect(server.budget.heldBytes).toBeGreaterThan(2 * MIB)
    expect(server.budget.heldBytes).toBeLessThan(3 * MIB + SLACK_BYTES)
  })

  it.each([100, MIB])('serves a request of %i bytes immediately meanwhile', (sizeBytes) => {
    const { server } = withStalledClients()
    const honest = server.client()
    send(server, [honest], frameOf(sizeBytes))
    expect(honest.responded).toEqual([1])
  })

  it('drops stalled clients while a large request waits behind them', () => {
    const { server, stalled } = withStalledClients(2)
    const honest = server.client()
    send(server, [honest], frameOf(3 * MIB))
    expect(honest.responded).toEqual([])
    server.run(20_000)
    expect(honest.responded).toEqual([1])
    expect(stalled.map(({ isClosed }) => isClosed)).toEqual([true, true])
    expect(server.eventsOf('connection.refused')[0]?.fields['reason']).toContain('queued.max')
    expect(server.budget.heldBytes).toBe(0)
  })

  it('tolerates a slow client when no other is waiting', () => {
    const { server, stalled } = withStalledClients(1)
    server.run(60_000)
    send(server, stalled, Buffer.alloc(MIB))
    expect(stalled[0]?.responded).toEqual([1])
  })

  it('completes concurrent frames that each exceed the limit', () => {
    const server = new ServerWorld({ ...LIMITS, respondsImmediately: true })
    const clients = connect(server)
    send(server, clients, Buffer.concat([frameOf(3 * MIB + 7), frameOf(MIB + 7)]))
    expect(clients.map(({ responded }) => responded)).toEqual(clients.map(() => [1, 1]))
    expect(server.budget.heldBytes).toBe(0)
  })

  it('counts requests queued behind a slow one without dropping any client', () => {
    const server = new ServerWorld(LIMITS)
    const clients = connect(server)
    for (const client of clients) send(server, [client], Buffer.concat([100, MIB].map(frameOf)))
    server.run(60_000)
    expect(server.budget.heldBytes).toBeGreaterThan(MIB)
    expect(server.budget.heldBytes).toBeLessThan(MIB + SLACK_BYTES)
    for (const { respond } of server.held.splice(0)) respond({})
    server.run()
    expect(server.held).toHaveLength(CLIENTS)
    expect(server.budget.heldBytes).toBe(0)
  })
})
