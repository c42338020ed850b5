import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { findRejectionReason, type RequestGuard } from '../../../src/base/request-guard.ts'
import { createHttpServer } from '../../../src/real/http-server.ts'
import type { HttpResponse } from '../../../src/real/http-exchange.ts'
import { REGISTRY_JSON, RegistryError } from '../client/registry-types.ts'
import type { BasicAuth } from './basic-auth.ts'
import { dispatch, errorResponse, noRouteError, type DispatchOptions } from './dispatch.ts'
import { CONTEXT_PREFIX } from './route.ts'
import { SCHEMA_ROUTES } from './routes/schemas.ts'
import { SERVER_ROUTES } from './routes/server.ts'
import { SETTING_ROUTES } from './routes/settings.ts'
import { SUBJECT_ROUTES } from './routes/subjects.ts'

/** Leaves room for the escapes in the largest schema. */
const MAX_BODY_BYTES = 4 * 1024 * 1024
/** Node limits the whole request head to this size. */
const MAX_PARAM_LENGTH = 16_384
/** In order of preference. */
const MEDIA_TYPES = [REGISTRY_JSON, 'application/vnd.schemaregistry+json', 'application/json']
const BODY_TYPES = new Set([...MEDIA_TYPES, 'application/octet-stream'])
const ROUTES = [...SERVER_ROUTES, ...SUBJECT_ROUTES, ...SCHEMA_ROUTES, ...SETTING_ROUTES]

/** Decides the response to a request; `serve` produces the normal one. Null closes the connection. */
export type Intercept = (
  request: Pick<FastifyRequest, 'method' | 'originalUrl' | 'headers'>,
  serve: () => Promise<HttpResponse>,
) => Promise<HttpResponse | null>

export interface RestAppOptions extends DispatchOptions {
  readonly guard: RequestGuard
  readonly auth: BasicAuth | null
  readonly intercept: Intercept
}

export async function createRestApp(options: RestAppOptions): Promise<FastifyInstance> {
  const { node, auth, intercept } = options
  const onError = (error: unknown, request: FastifyRequest, reply: FastifyReply): void =>
    send(request, reply, errorResponse(error))
  const app = await createHttpServer({
    bodyLimit: MAX_BODY_BYTES,
    rewriteUrl: ({ url = '/' }) => url.replace(CONTEXT_PREFIX, ''),
    exposeHeadRoutes: false,
    routerOptions: {
      ignoreTrailingSlash: true,
      ignoreDuplicateSlashes: true,
      maxParamLength: MAX_PARAM_LENGTH,
    },
    frameworkErrors: onError,
  })
  const { allowedOrigins, allowedMethods } = node.config
  if (allowedOrigins.length > 0) {
    const { default: cors } = await import('@fastify/cors')
    const origin = allowedOrigins.includes('*') ? '*' : [...allowedOrigins]
    await app.register(cors, { origin, methods: [...allowedMethods] })
  }
  app.setErrorHandler(onError)
  app.addHook('onRequest', async (request, reply) => {
    const rejection = findRejectionReason(options.guard, request.headers)
    if (rejection !== null) throw new RegistryError(403, rejection)
    if (auth !== null) void reply.header('www-authenticate', `Basic realm="${auth.realm}"`)
    auth?.check(request.headers.authorization)
    checkMediaTypes(request)
  })
  for (const route of ROUTES) {
    const [method = '', url = ''] = route.call.split(' ')
    const handler = async (request: FastifyRequest, reply: FastifyReply): Promise<unknown> => {
      const serve = (): Promise<HttpResponse> =>
        dispatch(route, request, options).catch(errorResponse)
      const response = await intercept(request, serve)
      if (response === null) reply.hijack().raw.destroy()
      else send(request, reply, response)
      return reply
    }
    app.route({ method: method === 'GET' ? ['GET', 'HEAD'] : method, url, handler })
  }
  app.setNotFoundHandler(({ url }) => {
    const isKnown = ['GET', 'POST', 'PUT', 'DELETE'].some((method) =>
      app.findRoute({ method, url }),
    )
    throw noRouteError(isKnown)
  })
  await app.ready()
  return app
}

function checkMediaTypes({ method, headers }: FastifyRequest): void {
  const type = headers['content-type']?.split(';')[0]?.trim().toLowerCase()
  if ((method === 'POST' || method === 'PUT') && type !== undefined && !BODY_TYPES.has(type)) {
    throw new RegistryError(415, `HTTP 415 Unsupported Media Type: send ${REGISTRY_JSON}`)
  }
  if (responseType(headers.accept) === undefined) {
    throw new RegistryError(406, `HTTP 406 Not Acceptable: accept ${REGISTRY_JSON}`)
  }
}

function responseType(accept: string | undefined): string | undefined {
  const ranges = new Set((accept?.trim() || '*/*').split(',').map((it) => it.split(';')[0]?.trim()))
  const hasWildcard = ranges.has('*/*') || ranges.has('application/*')
  return MEDIA_TYPES.find((type) => ranges.has(type)) ?? (hasWildcard ? REGISTRY_JSON : undefined)
}

function send(request: FastifyRequest, reply: FastifyReply, { status, text }: HttpResponse): void {
  if (status !== 401) void reply.removeHeader('www-authenticate')
  const type = responseType(request.headers.accept) ?? REGISTRY_JSON
  // Fastify would append a charset to the type of a string.
  void reply.code(status).header('content-type', type).send(Buffer.from(text))
}
