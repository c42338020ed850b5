import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'

interface Exchange {
  /** Sends the request to the server, optionally with another statement, and returns the response. */
  readonly forward: (sqlText?: string) => Promise<string>
}

/** Returns the response body, or null to close the connection. */
type Fault = (exchange: Exchange) => Promise<string | null>

/** An HTTP proxy on loopback that applies each fault to the next statement with a given prefix. */
export async function startFaultyProxy(target: string) {
  const faults: { prefix: string; fault: Fault }[] = []
  const server = createServer((request, response) => {
    const handle = async () => {
      const raw = await buffer(request)
      const body = String(request.headers['content-encoding'] === 'gzip' ? gunzipSync(raw) : raw)
      const headers = { authorization: request.headers.authorization ?? '' }
      const forward = async (sqlText?: string) => {
        const sent = sqlText === undefined ? body : JSON.stringify({ sqlText })
        return (
          await fetch(`${target}${request.url}`, { method: 'POST', headers, body: sent })
        ).text()
      }
      const isNext = faults[0] !== undefined && body.includes(`"sqlText":"${faults[0].prefix}`)
      const text = await (isNext ? faults.shift()!.fault({ forward }) : forward())
      if (request.url?.startsWith('/session?delete')) server.emit('logout')
      if (text === null) response.destroy()
      else response.setHeader('content-type', 'application/json').end(text)
    }
    handle().catch(() => response.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    /** Resolves when the fault has begun. */
    inject: (prefix: string, fault: Fault) =>
      new Promise<void>((resolve) => {
        faults.push({ prefix, fault: (exchange) => (resolve(), fault(exchange)) })
      }),
    nextLogout: () => once(server, 'logout'),
    connections: () => new Promise((resolve) => server.getConnections((_, n) => resolve(n))),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
}
