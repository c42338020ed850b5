import type { ServerOptions } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { TlsOptions } from 'node:tls'
import type { FastifyInstance, FastifyServerOptions } from 'fastify'
import { KafketteError, messageOf } from '../base/errors.ts'
import { formatHttpUrl, reachableHost } from '../base/http-url.ts'
import type { Address } from '../ports/network.ts'
import { markOwnServer } from './http-direct.ts'
import { addLimits } from './http-limits.ts'
import { acceptOnIpv6Loopback } from './ipv6-loopback.ts'
import { clientCertificateProblem } from './tls-settings.ts'
import { rejectSharedPort } from './shared-port.ts'

/** Saves loading ajv and fast-json-stringify at start-up. */
const NO_SCHEMA_COMPILERS = {
  compilersFactory: {
    buildValidator: () => () => undefined,
    buildSerializer: () => () => undefined,
  },
}

/** Loads fastify and creates a server with request limits. Its routes receive a body as a Buffer. */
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
  if (options.https?.requestCert === true) {
    // Unlike a listener on `app.server`, a hook also covers the second address of localhost.
    app.addHook('onRequest', ({ socket }, _, done) => {
      if (clientCertificateProblem(socket) === null) done()
      else socket.destroy()
    })
  }
  markOwnServer(app.server)
  addLimits(app)
  return app
}

/** Call it before `listen`. See `acceptOnIpv6Loopback`. */
export function serveBothLoopbacks(app: FastifyInstance, address: Address): void {
  let close: (() => void) | undefined
  app.server.once('listening', () => (close = acceptOnIpv6Loopback(app.server, address)))
  app.addHook('preClose', (done) => {
    close?.()
    done()
  })
}

export interface ListeningServer {
  /** The base URL at which this machine reaches the server. */
  readonly url: string
  readonly port: number
}

/** If it cannot listen, closes the server and throws `KafketteError` with the service's `code`. */
export async function listenHttp(
  app: FastifyInstance,
  { host, port }: { readonly host: string; readonly port: number },
  service: { readonly name: string; readonly code: string },
): Promise<ListeningServer> {
  serveBothLoopbacks(app, { host, port })
  try {
    await rejectSharedPort({ host, port })
    await app.listen({ port, host })
  } catch (error) {
    await app.close()
    throw listenError(service, { host, port }, error)
  }
  const bound = (app.server.address() as AddressInfo).port
  return { url: formatHttpUrl(reachableHost(host), bound), port: bound }
}

export function listenError(
  service: { readonly name: string; readonly code: string },
  { host, port }: { readonly host: string; readonly port: number },
  cause: unknown,
): KafketteError {
  const text = `The ${service.name} cannot listen on port ${port} of ${host}: ${messageOf(cause)}`
  return new KafketteError(
    service.code,
    `${text}\n  hint: choose another port, or 0 for any free port`,
  )
}
