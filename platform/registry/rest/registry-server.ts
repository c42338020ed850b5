import type { TlsOptions } from 'node:tls'
import type { FastifyInstance } from 'fastify'
import { ConfigError } from '../../../src/base/errors.ts'
import { reachableHost } from '../../../src/base/http-url.ts'
import type { ClientPorts, Properties } from '../../../src/client/index.ts'
import { steadyPorts } from '../../../src/client/client-ports.ts'
import {
  LOCAL_SOURCES,
  resolveSettings,
  type ProviderSources,
} from '../../../src/real/config-providers.ts'
import { clientTls, serverTls } from '../../../src/real/tls-settings.ts'
import { urlOf } from '../leader-election.ts'
import {
  parseRegistryConfig,
  type RegistryListener,
  type RegistryConfig,
} from '../registry-config.ts'
import { RegistryNode, type RegistryLog } from '../registry-node.ts'
import { BasicAuth } from './basic-auth.ts'
import { openListener, type OpenListener } from './listener.ts'
import { createRestApp, type Intercept } from './rest-app.ts'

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
  readonly #listeners: OpenListener[] = []
  readonly #closing = new AbortController()
  #bound: readonly RegistryListener[] = []

  constructor(options: RegistryServerOptions) {
    this.#options = options
    this.node = new RegistryNode(options.config, steadyPorts(options.ports), options.log)
  }

  /** Resolves and parses the settings. Throws `ConfigError`. */
  static of(
    given: Properties,
    options: Omit<RegistryServerOptions, 'config' | 'auth'>,
    sources: ProviderSources = LOCAL_SOURCES,
  ): RegistryServer {
    const warn = (message: string): void => options.log('warn', message)
    const { properties, warnings } = resolveSettings(given, sources)
    for (const message of warnings) warn(message)

    const config = parseRegistryConfig(properties, warn)
    const auth = config.login === null ? null : BasicAuth.ofLoginConfig(config.login, sources.env)
    return new RegistryServer({ ...options, config, auth })
  }

  /** Null without an HTTPS listener. Throws `ConfigError`. */
  listenerTls(): TlsOptions | null {
    const { listeners, properties } = this.#options.config
    return listeners.some(({ scheme }) => scheme === 'https') ? listenerTls(properties) : null
  }

  /** The URLs at which this machine reaches the listeners. */
  get urls(): readonly string[] {
    return this.#bound.map((each) => urlOf({ ...each, host: reachableHost(each.host) }))
  }

  /** Loads the schemas, listens and joins the election. If it fails, call `stop`. */
  async start(): Promise<void> {
    const { listeners, hostName, isEligible } = this.#options.config
    // An invalid key store should be reported before the wait for the brokers.
    const tls = this.listenerTls()
    await this.node.store.start()
    for (const listener of listeners) {
      const open = await openListener({
        ...listener,
        tls: listener.scheme === 'https' ? tls : null,
        unref: this.#options.unref === true,
        createApp: () => this.#createApp(listener.host, this.#options.auth),
      })
      this.#listeners.push(open)
      if (this.#closing.signal.aborted) return this.closeListeners()
      this.#bound = [...this.#bound, { ...listener, port: open.port }]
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

  /** Adds an HTTP listener that has its own users and is not advertised. */
  async listenPrivately(host: string, port: number, passwords: Properties): Promise<void> {
    const auth = BasicAuth.ofPasswords(passwords)
    const createApp = (): Promise<FastifyInstance> => this.#createApp(host, auth)
    this.#listeners.push(await openListener({ host, port, tls: null, unref: true, createApp }))
  }

  /** Closes the listeners and their connections, without leaving the group. */
  async closeListeners(): Promise<void> {
    this.#closing.abort()
    await Promise.all(this.#listeners.splice(0).map((listener) => listener.close()))
  }

  async stop(): Promise<void> {
    await this.closeListeners()
    await this.node.stop()
  }

  #createApp(host: string, auth: BasicAuth | null): Promise<FastifyInstance> {
    const { config, allowedHosts, intercept } = this.#options
    const { properties, allowedOrigins, hostName } = config
    let tls: ReturnType<typeof clientTls> | undefined
    return createRestApp({
      node: this.node,
      clientTls: () => (tls ??= clientTls(properties, NO_OVERRIDES)),
      signal: this.#closing.signal,
      guard: {
        bindHost: host,
        allowedHosts: allowedHosts?.concat(hostName) ?? null,
        allowedOrigins,
      },
      auth,
      intercept: intercept ?? ((_request, serve) => serve()),
    })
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
