import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createTlsServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'

export interface Reply {
  readonly status: number
  readonly text: string
  readonly headers?: Readonly<Record<string, string>>
}

export interface ProxiedRequest {
  readonly method?: string
  readonly path: string
  readonly headers: IncomingMessage['headers']
  /** Decompressed. */
  readonly body: string
  readonly isBulk: boolean
  /** Sends the request to the server, optionally with another body. */
  forward(this: void, body?: string): Promise<Reply>
}

export type Intercept = (request: ProxiedRequest) => Reply | Promise<Reply>

/** A proxy for `upstream` on loopback. It drops the connection if `intercept` rejects. */
export async function startProxy(upstream: string, intercept: Intercept, tls?: ServerOptions) {
  const handle = async (incoming: IncomingMessage, response: ServerResponse) => {
    const { url: path = '', method, headers } = incoming
    const bytes = await buffer(incoming)
    const encoding = headers['content-encoding']
    const forward = async (body?: string) => {
      const forwarded = await fetch(upstream + path, {
        method,
        body: body ?? (bytes.length > 0 ? new Uint8Array(bytes) : null),
        headers: {
          'content-type': headers['content-type'] ?? 'application/json',
          ...(encoding !== undefined && { 'content-encoding': encoding }),
        },
      })
      return { status: forwarded.status, text: await forwarded.text() }
    }
    const body = String(encoding === 'gzip' ? gunzipSync(bytes) : bytes)
    const isBulk = path.startsWith('/_bulk')
    const reply = await intercept({ method, path, headers, body, isBulk, forward })
    const length = Buffer.byteLength(reply.text)
    response.writeHead(reply.status, { ...reply.headers, 'content-length': length }).end(reply.text)
  }
  const server = tls === undefined ? createServer() : createTlsServer(tls)
  server.on('request', (incoming: IncomingMessage, response: ServerResponse) => {
    handle(incoming, response).catch(() => response.destroy())
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return {
    url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`,
    connections: () =>
      new Promise((resolve) => server.getConnections((_, count) => resolve(count))),
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  }
}
