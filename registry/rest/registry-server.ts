import type { Socket } from 'node:net'
import type { TlsOptions } from 'node:tls'
import type { FastifyInstance } from 'fastify'
import { ConfigError } from '../../src/base/errors.ts'
import { reachableHost } from '../../src/base/http-url.ts'
import type { ClientPorts, Properties } from '../../src/client/index.ts'
import { steadyPorts } from '../../src/client/client-ports.ts'
import { listenHttp } from '../../src/real/http-server.ts'
import { clientTls, serverTls } from '../../src/real/tls-settings.ts'
import { urlOf } from '../leader-election.ts'
import type { Listener, RegistryConfig } from '../registry-config.ts'
import { RegistryNode, type RegistryLog } from '../registry-node.ts'
import type { BasicAuth } from './basic-auth.ts'
import { createRestApp, type Intercept } from './rest-app.ts'

const SERVICE = { name: 'schema registry', code: 'REGISTRY_PORT' }
/** No setting has this prefix: the registry's `ssl.*` settings are only for HTTPS. */
const NO_OVERRIDES = 'listeners.https.'

export interface RegistryServerOptions {
  readonly config: RegistryConfig
  readonly ports: ClientPorts
  readonly auth: BasicAuth | null
  readonly log: RegistryLog
  /** Enables the Host check, with these extra names. Default: any Host is served. */
  readonly allowedHosts?: readonly string[]
  /** Whether the process may exit while the server is open. Default: false. */
  readonly unref?: boolean
  readonly intercept?: Intercept
}

/** One schema registry instance. */
export class RegistryServer {
  readonly node: RegistryNode
  readonly #options: RegistryServerOptions
  readonly #apps: FastifyInstance[] = []
  readonly #closing = new AbortController()
  #bound: readonly Listener[] = []

  constructor(options: RegistryServerOptions) {
    this.#options = options
    this.node = new RegistryNode(options.config, steadyPorts(options.ports), options.log)
  }

  /** The URLs at which this machine reaches the listeners. */
  get urls(): readonly string[] {
    return this.#bound.map((each) => urlOf({ ...each, host: reachableHost(each.host) }))
  }

  /** Loads the schemas, listens and joins the election. If it fails, call `stop`. */
  async start(): Promise<void> {
    const { listeners, hostName, isEligible } = this.#options.config
    // Both must have ended before a failure is reported, so that `stop` finds everything.
    const creating = this.#createApps()
    await Promise.all([creating, this.node.store.start()]).finally(() => creating.catch(() => null))
    for (const [index, app] of this.#apps.entries()) {
      const listener = listeners[index] ?? listeners[0]
      const { port } = await listenHttp(app, listener, SERVICE)
      this.#bound = [...this.#bound, { ...listener, port }]
    }
    const { scheme, port } = this.#bound[0] ?? listeners[0]
    await this.node.join({
      version: 1,
      host: hostName,
      port,
      master_eligibility: isEligible,
      scheme,
    })
  }

  /** Closes the listeners and their connections, without leaving the group. */
  async closeListeners(): Promise<void> {
    this.#closing.abort()
    await Promise.all(this.#apps.splice(0).map((app) => app.close()))
  }

  async stop(): Promise<void> {
    await this.closeListeners()
    await this.node.stop()
  }

  async #createApps(): Promise<void> {
    const { config, auth, allowedHosts, unref, intercept } = this.#options
    const { properties, allowedOrigins, hostName } = config
    for (const { scheme, host } of config.listeners) {
      const app = await createRestApp({
        node: this.node,
        clientTls: () => clientTls(properties, NO_OVERRIDES),
        signal: this.#closing.signal,
        guard: {
          bindHost: host,
          allowedHosts: allowedHosts?.concat(hostName) ?? null,
          allowedOrigins,
        },
        tls: scheme === 'https' ? listenerTls(properties) : null,
        auth,
        intercept: intercept ?? ((_request, serve) => serve()),
      })
      this.#apps.push(app)
      if (unref === true) app.server.unref().on('connection', (socket: Socket) => socket.unref())
    }
  }
}

/** Confluent's `ssl.client.auth` is a boolean, which `ssl.client.authentication` replaces. */
function listenerTls(properties: Properties): TlsOptions {
  const old = properties['ssl.client.auth']?.trim().toLowerCase() || 'false'
  if (old !== 'true' && old !== 'false') {
    throw new ConfigError(`ssl.client.auth is "${old}"; expected true or false`)
  }
  const mode = properties['ssl.client.authentication'] ?? (old === 'true' ? 'required' : 'none')
  return serverTls({ ...properties, 'ssl.client.auth': mode }, NO_OVERRIDES)
}
