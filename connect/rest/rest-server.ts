import dns from 'node:dns'
import type { Socket } from 'node:net'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { parseListener, type RestListener } from '../config/listener-settings.ts'
import type { WorkerConfig } from '../config/worker-config.ts'
import { ConnectError } from '../api/errors.ts'
import type { Herder } from '../herder/herder.ts'
import type { RestAddress, RestApi } from '../herder/rest-api.ts'
import {
  createWorkerLogger,
  type WorkerEventListener,
  type WorkerLogger,
} from '../common/worker-event.ts'
import { BasicAuth } from './basic-auth.ts'
import { createRestApp, type RestApp, type RestAppOptions } from './rest-app.ts'
import type { RestRoute } from './rest-route.ts'
import { connectorConfigRoutes } from './routes/connector-config.ts'
import { connectorOffsetRoutes } from './routes/connector-offsets.ts'
import { connectorStateRoutes } from './routes/connector-state.ts'
import { connectorTaskRoutes } from './routes/connector-tasks.ts'
import { connectorTopicRoutes } from './routes/connector-topics.ts'
import { connectorRoutes } from './routes/connectors.ts'
import { internalRoutes } from './routes/internal.ts'
import { loggerRoutes } from './routes/loggers.ts'
import { pluginRoutes } from './routes/plugins.ts'
import { rootRoutes } from './routes/root.ts'
import { clientTls, serverTls } from '../../src/real/tls-settings.ts'
import { serveBothLoopbacks } from '../../src/real/http-server.ts'
import { Redactor } from '../../src/base/redaction.ts'
import { networkInterfaces } from 'node:os'
import type { Config } from '../../src/base/config-def.ts'
import { rejectSharedPort } from '../../src/real/shared-port.ts'

const REQUEST_TIMEOUT_MS = 90_000
const LOGGER = 'org.apache.kafka.connect.runtime.rest.RestServer'

export interface RestServerOptions {
  /** The environment in which `KAFKA_OPTS` is looked up. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** Default: 90 s, as in Kafka Connect. */
  readonly requestTimeoutMs?: number
  /** Whether the process may exit while listeners and connections are open. Default: false. */
  readonly unref?: boolean
  /** Enables the Host check, with these extra names. Default: any Host is served, as in Kafka. */
  readonly allowedHosts?: readonly string[]
  /** Serves only the requests between workers, for several herders, instead of the public API. */
  readonly internal?: {
    /** Precedes every path, such as `/:source/:target`. */
    readonly prefix: string
    readonly herder: RestAppOptions['herder']
  }
}

/** Kafka Connect's REST API on the `listeners` of a worker, and on its `admin.listeners`. */
export class RestServer implements RestApi {
  readonly #options: RestServerOptions
  readonly #apps: RestApp[] = []
  /** `closeAllConnections` would miss a connection in its TLS handshake. */
  readonly #sockets = new Set<Socket>()
  readonly #killed = new AbortController()
  #herder: Herder | null = null
  #redactor = new Redactor()
  #log: WorkerLogger | null = null
  /** The requests that arrived during a pause; null unless the server is paused. */
  #held: { readonly socket: Socket; readonly proceed: () => void }[] | null = null

  constructor(options: RestServerOptions = {}) {
    this.#options = options
  }

  async listen(
    worker: WorkerConfig,
    emit?: WorkerEventListener,
    redactor?: Redactor,
  ): Promise<RestAddress> {
    if (redactor !== undefined) this.#redactor = redactor
    if (emit !== undefined) this.#log = createWorkerLogger(emit, null, null, LOGGER)
    const { config } = worker
    const hasAdmin = config.value('admin.listeners') !== null
    const { internal } = this.#options
    const main =
      internal === undefined
        ? [...mainRoutes(worker), ...(hasAdmin ? [] : loggerRoutes)]
        : internalRoutes.map((route) => ({ ...route, path: internal.prefix + route.path }))
    try {
      const listeners: RestListener[] = []
      for (const text of config.list('listeners')) {
        listeners.push(await this.#open(worker, 'listeners', text, main))
      }
      for (const text of config.list('admin.listeners')) {
        await this.#open(worker, 'admin.listeners', text, loggerRoutes)
      }
      return advertisedAddress(config, listeners)
    } catch (error) {
      await this.close()
      throw error
    }
  }

  /** Throws the `ConfigError` with which `listen` would reject. */
  check(worker: WorkerConfig): void {
    for (const setting of ['listeners', 'admin.listeners'] as const) {
      for (const text of worker.config.list(setting)) {
        this.#appOptions(worker, setting, parseListener(text), [])
      }
    }
    advertisedAddress(worker.config, [])
  }

  /** The address that the first listener is bound to; empty when the server is closed. */
  get bindAddress(): string {
    const address = this.#apps[0]?.server.address()
    return typeof address === 'object' ? (address?.address ?? '') : ''
  }

  serve(herder: Herder): void {
    this.#herder = herder
  }

  /** Holds new requests until `resume`, as a suspended process would. */
  pause(): void {
    this.#held ??= []
  }

  resume(): void {
    const held = this.#held ?? []
    this.#held = null
    for (const { proceed } of held) proceed()
  }

  /** Waits for in-flight requests to complete, and drops those that a pause holds. */
  async close(): Promise<void> {
    for (const { socket } of this.#held?.splice(0) ?? []) socket.destroy()
    await Promise.all(this.#apps.splice(0).map((app) => app.close()))
  }

  /** Closes all connections without waiting for in-flight requests. */
  async kill(): Promise<void> {
    this.#killed.abort()
    for (const socket of this.#sockets) socket.destroy()
    await this.close()
  }

  #track(socket: Socket): void {
    if (this.#killed.signal.aborted) socket.destroy()
    else this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)))
  }

  async #open(
    worker: WorkerConfig,
    setting: 'listeners' | 'admin.listeners',
    text: string,
    routes: readonly RestRoute[],
  ): Promise<RestListener> {
    const listener = parseListener(text)
    const options = this.#appOptions(worker, setting, listener, routes)
    const app = await this.#createApp(options)
    const { protocol, host, port } = listener
    const [first = host, ...others] = await bindAddresses(host)
    const all = [...worker.config.list('listeners'), ...worker.config.list('admin.listeners')]
    // An IPv6 listener of its own may use the same port.
    if (!all.some((each) => each.includes('['))) serveBothLoopbacks(app, listener)
    try {
      await listenOn(app, first, port)
    } catch (error) {
      const isTaken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE'
      const reason = isTaken ? `port ${port} is in use` : messageOf(error)
      const hint = isTaken ? `; set ${setting}=${protocol}://${host}:0 to use any free port` : ''
      throw new ConnectError(`${setting}: cannot listen on ${text}: ${reason}${hint}`, {
        cause: error,
      })
    }
    const address = app.server.address()
    const bound = typeof address === 'object' ? (address?.port ?? port) : port
    for (const other of others) {
      // A hosts file may list ::1 although IPv6 is disabled.
      await listenOn(await this.#createApp(options), other, bound).catch(() => undefined)
    }
    return { ...listener, port: bound }
  }

  async #createApp(options: RestAppOptions): Promise<RestApp> {
    const app = await createRestApp(options)
    this.#apps.push(app)
    app.server.on('connection', (socket) => this.#track(socket))
    if (this.#options.unref === true) {
      app.server.unref().on('connection', (socket) => socket.unref())
    }
    return app
  }

  #appOptions(
    { config, properties }: WorkerConfig,
    setting: 'listeners' | 'admin.listeners',
    { protocol, host }: RestListener,
    routes: readonly RestRoute[],
  ): RestAppOptions {
    const isMain = setting === 'listeners'
    const { env = process.env, requestTimeoutMs = REQUEST_TIMEOUT_MS } = this.#options
    const hasUsers = isMain && config.list('rest.extension.classes').length > 0
    const advertisedHost = config.nullableString('rest.advertised.host.name')
    const allowedHosts = this.#options.allowedHosts?.concat(advertisedHost ?? []) ?? null
    return {
      routes,
      hosts: { bindHost: host, allowedHosts },
      herder: this.#options.internal?.herder ?? (() => this.#herder),
      admit: (socket, proceed) => {
        if (this.#held === null) proceed()
        else this.#held.push({ socket, proceed })
      },
      requestTimeoutMs,
      tls: protocol === 'https' ? serverTls(properties, `${setting}.https.`) : null,
      clientTls: () => clientTls(properties),
      signal: this.#killed.signal,
      auth: hasUsers ? BasicAuth.fromEnvironment(env) : null,
      // As in Kafka Connect, CORS and custom headers do not apply to admin listeners.
      allowedOrigins: isMain ? config.string('access.control.allow.origin') : '',
      allowedMethods: config.string('access.control.allow.methods'),
      redactor: this.#redactor,
      headerRules: isMain ? config.string('response.http.headers.config') : '',
      onResponse: (line) => this.#log?.emit('rest.answered', 'info', line),
      onRejected: (message) => this.#log?.emit('rest.rejected', 'warn', message),
    }
  }
}

/** Fastify would bind the second address of localhost with a server that it does not expose. */
function bindAddresses(host: string): Promise<readonly string[]> {
  return new Promise((resolve) => {
    if (host !== 'localhost') return resolve([host])
    dns.lookup(host, { all: true }, (error, found) =>
      resolve(error === null ? [...new Set(found.map(({ address }) => address))] : [host]),
    )
  })
}

/** An empty host binds all interfaces, falling back to IPv4 if IPv6 is unavailable. */
async function listenOn(app: RestApp, host: string, port: number): Promise<void> {
  await rejectSharedPort({ host, port })
  if (host !== '') {
    await app.listen({ port, host })
    return
  }
  try {
    await app.listen({ port, host: '::' })
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code !== 'EAFNOSUPPORT' && code !== 'EADDRNOTAVAIL') throw error
    await app.listen({ port, host: '0.0.0.0' })
  }
}

function mainRoutes(worker: WorkerConfig): readonly RestRoute[] {
  return [
    ...rootRoutes,
    ...connectorRoutes,
    ...connectorConfigRoutes,
    ...connectorStateRoutes,
    ...connectorTaskRoutes,
    ...connectorTopicRoutes(worker),
    ...connectorOffsetRoutes,
    ...pluginRoutes,
    ...internalRoutes,
  ]
}

/**
 * Returns the advertised address. It uses the listener for `rest.advertised.listener`, or else
 * prefers HTTP; `rest.advertised.*` overrides the host and port. `listeners` must have their bound
 * ports. Throws `ConfigError`.
 */
function advertisedAddress(config: Config, listeners: readonly RestListener[]): RestAddress {
  const wanted = config.nullableString('rest.advertised.listener')?.toLowerCase() ?? null
  if (wanted !== null && wanted !== 'http' && wanted !== 'https') {
    throw new ConfigError(`rest.advertised.listener is "${wanted}", expected http or https`)
  }
  const hasHttp = listeners.some(({ protocol }) => protocol === 'http')
  const protocol = wanted ?? (hasHttp ? 'http' : 'https')
  const listener = listeners.find((each) => each.protocol === protocol) ?? listeners[0]
  const named = config.nullableString('rest.advertised.host.name') ?? ''
  const host = named || hostOf(listener?.host ?? '')
  const port = config.nullableNumber('rest.advertised.port') ?? listener?.port ?? 0
  const shown = host.includes(':') ? `[${host}]` : host
  return { advertisedUrl: `${protocol}://${shown}:${port}/`, workerId: `${host}:${port}` }
}

/** Replaces a wildcard host with one of this machine's addresses. */
function hostOf(host: string): string {
  if (host !== '' && host !== '0.0.0.0' && host !== '::') return host
  const outside = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .find(({ family, internal }) => family === 'IPv4' && !internal)
  return outside?.address ?? '127.0.0.1'
}
