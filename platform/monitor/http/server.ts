import { hostname } from 'node:os'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { findRejectionReason } from '../../../src/base/request-guard.ts'
import { admitResponse } from '../../../src/real/http-limits.ts'
import { createHttpServer, listenHttp } from '../../../src/real/http-server.ts'
import type { LagMonitor } from '../lag-monitor.ts'
import { failure, ROUTES, type ApiResponse, type RouteParams } from './routes.ts'

/** Fits the longest group ID, 32,767 bytes, with every byte percent-encoded. */
const MAX_HEADER_BYTES = 128 * 1024

export interface ListenOptions {
  readonly host: string
  /** 0 picks a free port. */
  readonly port: number
  /** Host names to accept in addition to localhost and IP addresses. */
  readonly allowedHosts: readonly string[]
}

export interface MonitorServer {
  readonly url: string
  close(): Promise<void>
}

/** Serves Burrow's HTTP API and metrics. Throws `KafketteError` if it cannot listen. */
export async function serveMonitor(
  monitor: LagMonitor,
  { host, port, allowedHosts }: ListenOptions,
): Promise<MonitorServer> {
  const app = await createHttpServer({
    http: { maxHeaderSize: MAX_HEADER_BYTES },
    routerOptions: { maxParamLength: MAX_HEADER_BYTES },
    forceCloseConnections: true,
    frameworkErrors: sendError,
  })
  const guard = { bindHost: host, allowedHosts, allowedOrigins: [] }
  app.addHook('onRequest', (request, reply, done) => {
    const reason = findRejectionReason(guard, request.headers)
    if (reason === null) done()
    else send(reply, failure(403, reason))
  })
  addRoutes(app, monitor)
  const { url } = await listenHttp(app, { host, port }, { name: 'lag monitor', code: 'LISTEN' })
  return { url, close: () => app.close() }
}

function addRoutes(app: FastifyInstance, monitor: LagMonitor): void {
  app.setErrorHandler(sendError)
  app.setNotFoundHandler((_, reply) => send(reply, failure(404, 'invalid request type')))
  app.get('/burrow/admin', () => 'GOOD')
  app.get('/burrow/admin/ready', (_, reply) => {
    void reply.code(monitor.isReady ? 200 : 503).send(monitor.isReady ? 'READY' : 'STARTING')
  })
  app.get('/metrics', async (_, reply) =>
    (await import('./metrics.ts')).sendMetrics(reply, monitor),
  )
  for (const { method, url, handle } of ROUTES) {
    app.route<{ Params: RouteParams }>({
      method,
      url,
      handler: async (request, reply) => {
        const response = handle(monitor, request.params)
        await admitResponse(request, response)
        send(reply, response)
        return reply
      },
    })
  }
}

function sendError(error: FastifyError, _: FastifyRequest, reply: FastifyReply): void {
  send(reply, failure(error.statusCode ?? 500, error.message))
}

function send(reply: FastifyReply, { statusCode, error, message, fields }: ApiResponse): void {
  const [url] = reply.request.url.split('?')
  void reply
    .code(statusCode)
    // Group IDs may contain HTML.
    .header('x-content-type-options', 'nosniff')
    .send({ error, message, ...fields, request: { url, host: hostname() } })
}
