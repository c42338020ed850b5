// The subset of the Docker Engine API that Testcontainers and the docker command need. Serving the
// API lets the real libraries run unchanged. Other images are not forwarded to a real engine: they
// could not reach the brokers by name, and a test would get that engine's privileges.
import { ServerResponse, type IncomingMessage } from 'node:http'
import type { Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import type { FastifyInstance } from 'fastify'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import { createHttpServer } from '../../src/real/http-server.ts'
import type { Engine } from '../engine/engine.ts'
import { addArchiveRoutes } from './archive-routes.ts'
import { addContainerRoutes } from './container-routes.ts'
import { addEventRoutes } from './event-routes.ts'
import { addNetworkRoutes, Networks } from './network-routes.ts'
import { checkParameters } from './parameters.ts'
import { addProcessRoutes } from './process-routes.ts'
import { parameter, upgrades } from './requests.ts'
import { addSystemRoutes, API_VERSION } from './system-routes.ts'
import { addVolumeRoutes } from './volume-routes.ts'

const MAX_BODY_BYTES = 2 ** 20
const STATUS_BY_CODE: Readonly<Record<string, number>> = {
  CONFIG: 400,
  NOT_FOUND: 404,
  CONTAINER_STATE: 409,
  UNSUPPORTED: 501,
}

/** Returns the function that serves a paused connection. */
export async function serveEngine(engine: Engine): Promise<(socket: Socket) => void> {
  const app = await createEngineApi(engine)
  await app.ready()

  return (socket) => {
    app.server.emit('connection', socket)
    socket.resume()
  }
}

export async function createEngineApi(engine: Engine): Promise<FastifyInstance> {
  const app = await createHttpServer({
    bodyLimit: MAX_BODY_BYTES,
    // Docker serves HEAD on only two routes.
    exposeHeadRoutes: false,
    rewriteUrl: ({ url = '/' }) => url.replace(/^\/+(v\d[\d.]*\/)?/, '/'),
  })
  // Java's client fails a request on a connection that the server has closed as idle.
  // Fastify's option would replace 0 with its default.
  app.server.keepAliveTimeout = 0
  app.server.on('upgrade', (request: IncomingMessage, socket: Socket, head: Buffer) => {
    routeUpgrade(app, request, socket, head).catch(() => socket.destroy())
  })

  app.addHook('onRequest', async (request, reply) => {
    reply.headers({ 'api-version': API_VERSION, ostype: 'linux' })
    // The route decides how a body is read. Fastify would reject an empty type, and Java's "tar".
    delete request.headers['content-type']

    if (/^\/build(\?|$)/.test(request.url))
      throw engine.rejectImage(parameter(request, 't') || 'a Dockerfile')
    if (request.is404) throw rejectRoute(request.method, request.url)
  })
  app.addHook('preHandler', async (request) => checkParameters(request, engine))
  // Docker's own client recognizes an error's message only under this exact type.
  app.addHook('onSend', async (_, reply) => {
    if (String(reply.getHeader('content-type')).includes('json'))
      reply.header('content-type', 'application/json')
  })
  app.setNotFoundHandler(({ method, url }) => {
    throw rejectRoute(method, url)
  })
  app.setErrorHandler((error: Error & { readonly statusCode?: number }, _, reply) => {
    const status = error instanceof KafketteError ? STATUS_BY_CODE[error.code] : undefined
    if (status === STATUS_BY_CODE['UNSUPPORTED'])
      engine.tell('Docker API', `warning: ${error.message}`)
    return reply.code(status ?? error.statusCode ?? 500).send({ message: messageOf(error) })
  })

  const networks = new Networks(engine)
  addSystemRoutes(app, engine)
  addNetworkRoutes(app, engine, networks)
  addVolumeRoutes(app, engine)
  addEventRoutes(app, engine)
  addContainerRoutes(app, engine, networks)
  addProcessRoutes(app, engine)
  addArchiveRoutes(app, engine)
  return app
}

function rejectRoute(method: string, url: string): KafketteError {
  const path = url.replace(/\?.*/s, '').replace(/\b[0-9a-f]{64}\b/, '{id}')
  return new KafketteError(
    'UNSUPPORTED',
    `Kafkette does not serve ${method} ${path} of the Docker API`,
  )
}

/** The body precedes the client's standard input. Up to version 25, Node leaves it in the socket. */
async function routeUpgrade(
  app: FastifyInstance,
  request: IncomingMessage,
  socket: Socket,
  head: Buffer,
): Promise<void> {
  const length = Math.min(Number(request.headers['content-length'] ?? 0), MAX_BODY_BYTES)
  let received = Buffer.concat([await buffer(request), head])
  if (received.length < length) {
    for await (const chunk of socket.iterator({
      destroyOnReturn: false,
    }) as AsyncIterable<Buffer>) {
      received = Buffer.concat([received, chunk])
      if (received.length >= length) break
    }
  }

  if (received.length > length) socket.unshift(received.subarray(length))
  upgrades.set(request, { socket, body: received.subarray(0, length) })
  delete request.headers['content-length']

  const response = new ServerResponse(request)
  response.assignSocket(socket)
  response.once('finish', () => socket.end())
  app.routing(request, response)
}
