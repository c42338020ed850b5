import type { ServerOptions } from 'node:http'
import type { TlsOptions } from 'node:tls'
import type { FastifyInstance, FastifyServerOptions } from 'fastify'

/** Saves loading ajv and fast-json-stringify at start-up. A server with schemas sets a compiler. */
const NO_SCHEMA_COMPILERS = {
  compilersFactory: {
    buildValidator: () => () => undefined,
    buildSerializer: () => () => undefined,
  },
}

/** Loads fastify and creates a server whose routes receive every request body as a Buffer. */
export async function createHttpServer(
  options: FastifyServerOptions & {
    readonly http?: ServerOptions
    readonly https?: TlsOptions | null
  },
): Promise<FastifyInstance> {
  const { fastify } = await import('fastify')
  const app = fastify({
    ...options,
    schemaController: NO_SCHEMA_COMPILERS,
  } as object) as unknown as FastifyInstance
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'buffer' }, (_, body, done) => done(null, body))
  return app
}
