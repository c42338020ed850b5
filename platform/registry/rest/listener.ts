import { once } from 'node:events'
import type { RequestListener, Server } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import type { TlsOptions } from 'node:tls'
import type { FastifyInstance } from 'fastify'
import { markOwnServer } from '../../../src/real/http-direct.ts'
import { listenError } from '../../../src/real/http-server.ts'
import { acceptOnIpv6Loopback } from '../../../src/real/ipv6-loopback.ts'
import { errorResponse } from './dispatch.ts'
import { clientCertificateProblem } from '../../../src/real/tls-settings.ts'
import { rejectSharedPort } from '../../../src/real/shared-port.ts'

const SERVICE = { name: 'schema registry', code: 'REGISTRY_PORT' }
/** Fastify's default. It is longer than clients keep an idle connection. */
const KEEP_ALIVE_MS = 72_000

export interface ListenerOptions {
  readonly host: string
  readonly port: number
  readonly tls: TlsOptions | null
  /** Whether the process may exit while the listener is open. */
  readonly unref: boolean
  readonly createApp: () => Promise<FastifyInstance>
}

export interface OpenListener {
  readonly port: number
  /** Also closes the connections. */
  close(): Promise<void>
}

/** Loading fastify takes longer than the rest of the start, so it waits for the first request. */
export async function openListener(options: ListenerOptions): Promise<OpenListener> {
  const { host, port, tls, unref, createApp } = options
  let app: Promise<FastifyInstance> | null = null
  const onRequest: RequestListener = (request, response) => {
    if (clientCertificateProblem(request.socket) !== null) return void request.socket.destroy()
    app ??= createApp()
    app.then(
      (ready) => ready.routing(request, response),
      (error: unknown) => response.writeHead(500).end(errorResponse(error).text),
    )
  }
  const settings = { ...tls, keepAliveTimeout: KEEP_ALIVE_MS }
  const server: Server =
    tls === null
      ? process.getBuiltinModule('node:http').createServer(settings, onRequest)
      : process.getBuiltinModule('node:https').createServer(settings, onRequest)
  markOwnServer(server)

  // `closeAllConnections` would miss a connection in its TLS handshake.
  const sockets = new Set<Socket>()
  server.on('connection', (socket) => {
    sockets.add(socket.once('close', () => sockets.delete(socket)))
    if (unref) socket.unref()
  })
  try {
    await rejectSharedPort(options)
    await once(server.listen(port, host), 'listening')
  } catch (error) {
    throw listenError(SERVICE, options, error)
  }
  if (unref) server.unref()
  const closeSecond = acceptOnIpv6Loopback(server, options)
  return {
    port: (server.address() as AddressInfo).port,
    close: async () => {
      closeSecond()
      const closed = once(server.close(), 'close')
      for (const socket of sockets) socket.destroy()
      await closed

      // Returns the memory of the requests in progress to the budget.
      const created = await app?.catch(() => null)
      await created?.close()
    },
  }
}
