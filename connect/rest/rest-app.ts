import type { Socket } from 'node:net'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import type { SecureContextOptions, TlsOptions } from 'node:tls'
import { messageOf } from '../../src/base/errors.ts'
import { jsonText, type Json } from '../../src/base/exact-json.ts'
import { findRejectionReason, type RequestGuard } from '../../src/base/request-guard.ts'
import { splitList } from '../../src/base/split-list.ts'
import { admitResponse, memoryOf } from '../../src/real/http-limits.ts'
import { createHttpServer } from '../../src/real/http-server.ts'
import { clearTimeout, setTimeout, wallClockMs } from '../../src/real/system-timers.ts'
import { parseHeaderRules, type HeaderRule } from '../config/listener-settings.ts'
import { ForwardError, RequestError } from '../api/errors.ts'
import type { Herder } from '../herder/herder.ts'
import { stageText } from '../herder/stage.ts'
import type { BasicAuth } from './basic-auth.ts'
import { forward } from './forwarding.ts'
import { JsonBody } from './json-body.ts'
import type { Method, RestRequest, RestResponse, RestRoute } from './rest-route.ts'
import type { Redactor } from '../../src/base/redaction.ts'

const JSON_TYPE = 'application/json'
/** A placeholder that stops Fastify from adding a content type. It is removed before sending. */
const NO_TYPE = 'none/none'
const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'] as const satisfies readonly Method[]
/** Far above any realistic config, but stops one request from exhausting the worker's memory. */
const BODY_LIMIT = 32 * 1024 * 1024
/** The defaults of Jetty's CORS filter, which Kafka Connect uses. */
const CORS_METHODS = ['GET', 'POST', 'HEAD']
const CORS_HEADERS = ['X-Requested-With', 'Content-Type', 'Accept', 'Origin']
const CORS_MAX_AGE_S = 1800
const MONTHS = 'Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec'.split(' ')

export type RestApp = FastifyInstance

export interface RestAppOptions {
  readonly routes: readonly RestRoute[]
  /** The herder for a request's path parameters. Null, which gives a 404, until it is ready. */
  readonly herder: (params: RestRequest['params']) => Herder | null
  /** Calls `proceed` when the server may handle a request that arrived on `socket`. */
  readonly admit: (socket: Socket, proceed: () => void) => void
  readonly requestTimeoutMs: number
  readonly tls: TlsOptions | null
  /** The TLS options for requests forwarded over HTTPS. */
  readonly clientTls: () => SecureContextOptions
  /** Cancels forwarded requests. */
  readonly signal?: AbortSignal
  readonly auth: BasicAuth | null
  readonly hosts: Pick<RequestGuard, 'bindHost' | 'allowedHosts'>
  readonly allowedOrigins: string
  readonly allowedMethods: string
  readonly headerRules: string
  readonly redactor: Redactor
  /** Receives the access log line of each response. */
  readonly onResponse: (line: string) => void
  /** Called when the Origin and Host guard rejects a request. */
  readonly onRejected: (message: string) => void
}

/** Creates the HTTP application, with Kafka Connect's routes, error format and headers. */
export async function createRestApp(options: RestAppOptions): Promise<RestApp> {
  const { tls, auth, herder } = options
  const app = await createHttpServer({
    https: tls,
    bodyLimit: BODY_LIMIT,
    forceCloseConnections: 'idle',
    routerOptions: { ignoreTrailingSlash: true, maxParamLength: 1000 },
  })
  app.setNotFoundHandler((_, reply) => sendBare(reply, 404))
  app.setErrorHandler((error, _, reply) => sendError(reply, options.redactor.redactError(error)))
  addGuard(app, options)
  await allowOrigins(app, options)
  addHeaders(app, parseHeaderRules(options.headerRules))
  app.addHook('onRequest', (request, _, done) => options.admit(request.raw.socket, done))
  app.addHook('onRequest', async (request, reply) => {
    const path = pathOf(request)
    if (auth !== null && !auth.allows(request.method, path, headerOf(request, 'authorization'))) {
      return await reply.code(401).type('text/plain').send('User cannot access the resource.')
    }
    if (herder(paramsOf(request)) === null) return sendBare(reply, 404)
    return undefined
  })
  app.addHook('onSend', (_, reply, payload, done) => {
    if (reply.getHeader('content-type') === NO_TYPE) reply.removeHeader('content-type')
    done(null, payload)
  })
  app.addHook('onResponse', (request, reply, done) => {
    options.onResponse(accessLine(request, reply, wallClockMs()))
    // The server closes only the connections that are idle when it starts to stop.
    if (!app.server.listening) app.server.closeIdleConnections()
    done()
  })
  for (const path of new Set(options.routes.map((route) => route.path))) addPath(app, path, options)
  return app
}

function addGuard(app: RestApp, { hosts, allowedOrigins, onRejected }: RestAppOptions): void {
  const guard = { ...hosts, allowedOrigins: splitList(allowedOrigins) }
  app.addHook('onRequest', (request, _, done) => {
    const reason = findRejectionReason(guard, request.headers)
    if (reason === null) return done()
    onRejected(`Rejected ${request.method} ${pathOf(request)}: ${reason}`)
    return done(new RequestError(403, reason))
  })
}

/** Registers the routes of a path, plus OPTIONS and a 405 for the other methods. */
function addPath(app: RestApp, path: string, options: RestAppOptions): void {
  const routes = options.routes.filter((route) => route.path === path)
  for (const route of routes) {
    app.route({
      method: route.method,
      url: path,
      handler: (request, reply) => handleRequest(route, options, request, reply),
    })
  }
  const has = (method: Method): boolean => routes.some((route) => route.method === method)
  const others = METHODS.filter((method) => !has(method))
  app.route({
    method: [...others, 'TRACE'],
    url: path,
    handler: (_, reply) => sendBare(reply, 405),
  })
  const allowed = [...(has('GET') ? ['HEAD'] : []), ...METHODS.filter(has), 'OPTIONS'].join(', ')
  app.route({
    method: 'OPTIONS',
    url: path,
    handler: (_, reply) => reply.header('allow', allowed).type('text/plain').send(allowed),
  })
}

async function handleRequest(
  route: RestRoute,
  options: RestAppOptions,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<unknown> {
  const type = headerOf(request, 'content-type')
  if (route.consumesJson !== false && type !== null && !isJson(type)) return sendBare(reply, 415)
  if (!acceptsJson(headerOf(request, 'accept'))) return sendBare(reply, 406)
  const params = paramsOf(request)
  const herder = options.herder(params)
  if (herder === null) return sendBare(reply, 404)
  const rawBody = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0)
  const query = queryOf(request)
  const dispatch = async (): Promise<RestResponse> => {
    try {
      return await route.handle({
        herder,
        params,
        query,
        body: new JsonBody(rawBody.toString()),
        rawBody,
        header: (name) => headerOf(request, name),
      })
    } catch (error) {
      if (!(error instanceof ForwardError)) throw error
      const authorization = headerOf(request, 'authorization')
      const path = pathOf(request)
      const forwarded = { method: route.method, path, query, body: rawBody, authorization }
      const tls = error.url?.startsWith('https:') === true ? options.clientTls() : null
      return await forward(error, forwarded, tls, options.signal)
    }
  }
  const { status, body, json, location } = await memoryOf(request).during(() =>
    withTimeout(dispatch(), herder, options.requestTimeoutMs),
  )
  await admitResponse(request, json ?? body)
  reply.code(status)
  if (location !== undefined) {
    reply.header('location', `${request.protocol}://${request.host}${location}`)
  }
  if (json !== undefined) return sendJson(reply, json)
  return body === undefined ? reply.send() : sendJson(reply, jsonText(body as Json))
}

/** On timeout, rejects with a 500 `RequestError` that describes the herder's current stage. */
async function withTimeout<T>(work: Promise<T>, herder: Herder, timeoutMs: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const stage = herder.stage()
      const text = stage === null ? 'Request timed out' : `Request timed out. ${stageText(stage)}`
      reject(new RequestError(500, text))
    }, timeoutMs)
    // The work of a killed worker never settles.
    timer.unref()
  })
  try {
    return await Promise.race([work, late])
  } finally {
    clearTimeout(timer)
  }
}

function sendError(reply: FastifyReply, error: unknown): FastifyReply {
  // Fastify's own errors, such as for an oversized body, carry their status code.
  const statusCode =
    error instanceof RequestError ? error.status : (error as { statusCode?: number }).statusCode
  const status = statusCode ?? 500
  return sendJson(
    reply.code(status),
    JSON.stringify({ error_code: status, message: messageOf(error) }),
  )
}

/** Sends a buffer, because Fastify adds a charset for strings and Kafka Connect sends none. */
function sendJson(reply: FastifyReply, json: string | Buffer): FastifyReply {
  return reply.type(JSON_TYPE).send(Buffer.from(json))
}

const REASONS: Readonly<Record<number, string>> = {
  404: 'Not Found',
  405: 'Method Not Allowed',
  406: 'Not Acceptable',
  415: 'Unsupported Media Type',
}

/** Sends an error from the HTTP layer itself, for which Kafka Connect sets no content type. */
function sendBare(reply: FastifyReply, status: number): FastifyReply {
  const message = `HTTP ${status} ${REASONS[status] ?? ''}`
  const bytes = Buffer.from(JSON.stringify({ error_code: status, message }))
  return reply.code(status).type(NO_TYPE).send(bytes)
}

function isJson(type: string): boolean {
  return type.split(';')[0]?.trim().toLowerCase() === JSON_TYPE
}

function acceptsJson(accept: string | null): boolean {
  if (accept === null || accept.trim() === '') return true
  return accept.split(',').some((part) => {
    const type = part.split(';')[0]?.trim().toLowerCase()
    return type === '*/*' || type === 'application/*' || type === JSON_TYPE
  })
}

function headerOf(request: FastifyRequest, name: string): string | null {
  const value = request.headers[name]
  return Array.isArray(value) ? (value[0] ?? null) : (value ?? null)
}

function paramsOf(request: FastifyRequest): RestRequest['params'] {
  return request.params as RestRequest['params']
}

function pathOf(request: FastifyRequest): string {
  return request.url.split('?')[0] ?? ''
}

function queryOf(request: FastifyRequest): URLSearchParams {
  const at = request.url.indexOf('?')
  return new URLSearchParams(at < 0 ? '' : request.url.slice(at + 1))
}

async function allowOrigins(
  app: RestApp,
  { allowedOrigins, allowedMethods }: RestAppOptions,
): Promise<void> {
  if (allowedOrigins.trim() === '') return
  const origins = splitList(allowedOrigins)
  const methods = allowedMethods.trim() === '' ? CORS_METHODS : splitList(allowedMethods)
  const { default: cors } = await import('@fastify/cors')
  await app.register(cors, {
    origin: (origin, done) => {
      done(null, origin !== undefined && (origins.includes('*') || origins.includes(origin)))
    },
    methods: [...methods],
    allowedHeaders: CORS_HEADERS,
    credentials: true,
    maxAge: CORS_MAX_AGE_S,
    strictPreflight: false,
  })
}

function addHeaders(app: RestApp, rules: readonly HeaderRule[]): void {
  if (rules.length === 0) return
  app.addHook('onRequest', (_, reply, done) => {
    for (const { action, name, value } of rules) {
      const isDate = action.endsWith('Date')
      const text = isDate ? new Date(Number(value)).toUTCString() : value
      const before = action.startsWith('add') ? reply.getHeader(name) : undefined
      const all = before === undefined ? text : [before, text].flat().map(String)
      reply.removeHeader(name).header(name, all)
    }
    done()
  })
}

/** Formats a request as Kafka Connect logs it: extended NCSA format plus the latency in ms. */
function accessLine(request: FastifyRequest, reply: FastifyReply, nowMs: number): string {
  const { method, url, ip, headers, raw } = request
  const requestLine = `"${method} ${url} HTTP/${raw.httpVersion}"`
  const bytes = String(reply.getHeader('content-length') ?? 0)
  const tookMs = Math.round(reply.elapsedTime)
  const from = `"${headers.referer ?? '-'}" "${headers['user-agent'] ?? '-'}"`
  return `${ip} - - [${timeText(nowMs)}] ${requestLine} ${reply.statusCode} ${bytes} ${from} ${tookMs}`
}

/** `23/Dec/2026:14:05:06 +0000` */
function timeText(ms: number): string {
  const [date = '', time = ''] = new Date(ms).toISOString().split(/[T.]/)
  const [year, month, day] = date.split('-')
  return `${day}/${MONTHS[Number(month) - 1]}/${year}:${time} +0000`
}
