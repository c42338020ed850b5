import { createConnection, type Socket } from 'node:net'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'

/** Only names a request that hangs, before its test times out. A busy machine may need many seconds. */
const TIMEOUT_MS = 50_000

/** Sends one request over a new TCP connection. */
export function ask<Req, Res>(
  address: Address & { readonly ports?: NodePorts },
  api: Api<Req, Res>,
  version: number,
  body: Input<Req>,
): Promise<Res> {
  const connection = new ClientConnection({
    network: address.ports?.network ?? new NodeNetwork(),
    clock: address.ports?.clock ?? new NodeClock(),
    address: { host: address.host, port: address.port },
    clientId: 'test',
  })
  return new Promise<Res>((resolve, reject) => {
    connection.request(api, version, body, TIMEOUT_MS, (error, response) => {
      connection.close()
      if (error !== null) reject(error)
      else resolve(response!)
    })
  })
}

/** Sends raw bytes, then reads until the broker closes the connection or `wantedBytes` arrive. */
export function sendBytes(
  address: Address,
  bytes: Buffer,
  options: { readonly wantedBytes?: number; readonly endsAfter?: boolean } = {},
): Promise<{ readonly received: Buffer; readonly isClosed: boolean }> {
  return new Promise((resolve, reject) => {
    const received: Buffer[] = []
    const socket: Socket = createConnection(address.port, address.host, () => {
      socket.write(bytes)
      if (options.endsAfter === true) socket.end()
    })
    const finish = (isClosed: boolean): void => {
      socket.destroy()
      resolve({ received: Buffer.concat(received), isClosed })
    }
    socket.setTimeout(TIMEOUT_MS, () => {
      socket.destroy()
      reject(new Error(`no answer and no close within ${TIMEOUT_MS} ms`))
    })
    socket.on('data', (data: Buffer) => {
      received.push(data)
      const size = received.reduce((sum, part) => sum + part.length, 0)
      if (options.wantedBytes !== undefined && size >= options.wantedBytes) finish(false)
    })
    socket.on('error', () => finish(true))
    socket.on('close', () => finish(true))
  })
}
