import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import type { FastifyInstance, FastifyReply } from 'fastify'
import { ConfigError, hasErrorCode, KafketteError } from '../../src/base/errors.ts'
import type { ControlServer } from '../../fixture/base/control-server.ts'
import { createRouteServer, listen } from '../../fixture/control/route-server.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { FrameStream, type FrameSource } from './frame-stream.ts'
import { addLoginRoutes, sendLoginPage } from './login-page.ts'
import { PLAYGROUND_PATH, type PageData } from '../model/page-data.ts'
import { renderPage } from './page.ts'

/** Bounds the memory that stalled browsers can hold. */
const MAX_STREAMS = 64

export interface DashboardContent {
  readonly page: PageData
  /** Null for a page that holds its own data. */
  readonly source: FrameSource | null
  /** Served without a token, because it runs its own cluster and has no access to this one. */
  readonly playgroundHtml?: string
  /** Adds the routes of `page.features`. */
  readonly addRoutes?: (app: FastifyInstance) => void
}

/** Throws `KafketteError` DASHBOARD_PORT if it cannot listen on the address. */
export async function serveDashboard(
  { page, source, playgroundHtml, addRoutes }: DashboardContent,
  options: HttpOptions,
): Promise<ControlServer> {
  const html = renderPage(page)
  const openRoutes = ['GET /login', `GET ${PLAYGROUND_PATH}`]
  const app = await createRouteServer(options, { openRoutes, acceptsCookie: true })
  app.addHook('onRequest', (_, reply, done) => {
    addPageHeaders(reply)
    done()
  })
  app.get('/', { errorHandler: offerLogin }, (_, reply) =>
    reply.type('text/html; charset=utf-8').send(html),
  )
  if (playgroundHtml !== undefined) addPlayground(app, playgroundHtml)
  if (options.token !== undefined) addLoginRoutes(app, options.token)
  if (source !== null) {
    addStream(app, new FrameStream(source))
    addMessageRoute(app, source)
  }
  addRoutes?.(app)
  return listen(app, options, { name: 'dashboard', code: 'DASHBOARD_PORT' })
}

/** A whole class loads the page at once, so all responses share one buffer. */
function addPlayground(app: FastifyInstance, html: string): void {
  const plain = Buffer.from(html)
  let compressed: Promise<Buffer> | undefined
  app.get(PLAYGROUND_PATH, ({ headers }, reply) => {
    void reply.type('text/html; charset=utf-8').header('vary', 'accept-encoding')
    if (!/\bgzip\b(?!;)/.test(headers['accept-encoding'] ?? '')) return plain
    void reply.header('content-encoding', 'gzip')
    return (compressed ??= promisify(gzip)(plain))
  })
}

function offerLogin(error: Error, _: unknown, reply: FastifyReply): void {
  if (!hasErrorCode(error, 'UNAUTHORIZED')) throw error
  sendLoginPage(addPageHeaders(reply).code(401))
}

function addPageHeaders(reply: FastifyReply): FastifyReply {
  reply.raw.setHeader('cache-control', 'no-store')
  reply.raw.setHeader('x-content-type-options', 'nosniff')
  // In a frame, another site could trick the viewer into clicking the fault buttons.
  reply.raw.setHeader('content-security-policy', "frame-ancestors 'none'")
  return reply
}

function addStream(app: FastifyInstance, stream: FrameStream): void {
  app.get('/api/stream', { exposeHeadRoute: false }, ({ query }, reply) => {
    if (stream.size >= MAX_STREAMS) {
      throw new KafketteError(
        'TOO_MANY_VIEWERS',
        `The dashboard already has ${MAX_STREAMS} viewers`,
      )
    }
    reply.hijack()
    reply.raw.writeHead(200, { 'content-type': 'text/event-stream' })
    stream.subscribe(reply.raw, 'overview' in (query as object))
  })
}

function addMessageRoute(app: FastifyInstance, source: FrameSource): void {
  app.get<{ Querystring: { readonly id?: unknown } }>('/api/message', ({ query: { id } }) => {
    if (typeof id !== 'string' || !/^\d{1,15}$/.test(id)) {
      throw new ConfigError('"id" must be the number of a message')
    }
    return { detail: source.inspect?.(Number(id)) ?? null }
  })
}
