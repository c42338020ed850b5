// Each container has its own network, but our servers share this machine's. Every container port
// therefore gets a free loopback port, and a route to it from each configured address.
import { present } from '../../src/base/assert.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Address } from '../../src/ports/network.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { controllerNames, parseListeners, protocolMap } from '../images/listeners.ts'
import { splitList } from '../images/variables.ts'
import { idOf, type KafkaCluster } from '../servers/kafka-clusters.ts'
import { DOCKER_HOSTS, isLocalHost, LOCAL_HOSTS, readLoopbackNames } from './local-hosts.ts'
import { findPublished } from '../model/ports.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { LOOPBACK, type Forward } from './port-forwarder.ts'
import { findRoute, type Routes } from './routes.ts'
import type { Server } from '../servers/servers.ts'
import type { ServiceErrors } from '../servers/service-errors.ts'

const LISTENER = /^([\w-]+):\/\/(.*):(\d+)\/?$/
const MAX_ROUTED_PORTS = 100

/** An address at which programs on this machine reach a server. */
export interface ReachableEndpoint {
  /** A broker's listener name, or the scheme of a REST server. */
  readonly name: string
  readonly protocol: string
  readonly host: string
  readonly port: number
  /** False if the file does not advertise this address to the host. */
  readonly isAsWritten: boolean
}

interface Binding {
  readonly name: string
  readonly host: string
  readonly containerPort: number
  readonly realPort: number
  readonly published: readonly Forward[]
}

/** Changes the servers' listeners in place. */
export class NetworkPlan {
  readonly forwards: Forward[] = []
  readonly endpoints = new Map<Server, ReachableEndpoint[]>()
  /** A file with the routes to other containers, which change while the servers run. */
  readonly routesFile: string | undefined
  readonly #bindings = new Map<Server, Binding[]>()
  readonly #ownPorts = new Map<Server, number>()
  readonly #routes = new Map<string, Routes[string]>()
  readonly #loopbackNames = readLoopbackNames()
  readonly #services: readonly ContainerSpec[]
  readonly #errors: ServiceErrors
  readonly #bindHost: string
  readonly #findPort: () => Promise<number>

  /** `bindHost` applies to ports that Docker would publish on every interface. */
  constructor(
    services: readonly ContainerSpec[],
    errors: ServiceErrors,
    bindHost: string,
    findPort: () => Promise<number> = findFreePort,
    routesFile?: string,
  ) {
    this.routesFile = routesFile
    this.#services = services
    this.#errors = errors
    this.#bindHost = bindHost
    this.#findPort = findPort
  }

  /** Throws `ConfigError` if no port is left. */
  async add(servers: readonly Server[], clusters: readonly KafkaCluster[]): Promise<void> {
    for (const server of servers) await this.#bind(server)
    for (const cluster of clusters) this.#advertiseCluster(cluster)
    for (const server of servers) if (server.kind !== 'broker') this.#advertiseRest(server)
    for (const service of this.#services) {
      if (!servers.some((server) => server.service === service)) this.#routeSkipped(service)
    }
    for (const host of DOCKER_HOSTS) this.#routes.set(host, { host: LOOPBACK })
    for (const server of servers) this.#checkBootstrapServers(server)
    for (const service of this.#services) {
      const server = servers.find((each) => each.service === service)
      if (server !== undefined) this.#noteUnusedPorts(server)
    }
  }

  /** A free port for the listener that only the fixture's own client uses. */
  ownPortOf(server: Server): number {
    return present(this.#ownPorts.get(server), 'the port of a planned server')
  }

  /** Where to listen for a port that the file publishes on `hostIp`. */
  bindAddressOf(hostIp: string | null): string {
    if (hostIp === null || hostIp === '0.0.0.0' || hostIp === '::') return this.#bindHost
    return hostIp === '::1' ? LOOPBACK : hostIp
  }

  /** The brokers that a Connect worker or a registry bootstraps from. */
  bootstrapBrokersOf(server: Server): Server[] {
    const routes = this.routesOf(server)
    return splitList(server.properties[bootstrapSetting(server)]).flatMap((entry) => {
      const route = findRoute(routes, parseBootstrapServer(entry))
      return (route && this.serverAt(route)) ?? []
    })
  }

  /** The server that listens at the destination of a route. */
  serverAt({ host, port }: Address): Server | undefined {
    if (host !== LOOPBACK) return undefined

    return [...this.#bindings].find(([, own]) => own.some(({ realPort }) => realPort === port))?.[0]
  }

  routesOf({ service }: Pick<Server, 'service'>): Routes {
    const routes = new Map(this.#routes)
    for (const [name, address] of Object.entries(service.extraHosts)) {
      const isHost = address === 'host-gateway' || DOCKER_HOSTS.includes(address ?? '')
      const host = isHost ? LOOPBACK : address
      if (host !== null) routes.set(name.toLowerCase(), { host })
      for (const { port, to } of host === LOOPBACK ? this.forwards : []) {
        routes.set(`${name.toLowerCase()}:${port}`, { host: LOOPBACK, port: to })
      }
    }
    // A REST server may advertise `localhost` with its container port.
    const [, bindings = []] =
      [...this.#bindings].find(([each]) => each.service === service && each.kind === 'connect') ??
      []
    for (const { containerPort, realPort } of bindings) {
      for (const host of LOCAL_HOSTS) {
        routes.set(`${host}:${containerPort}`, { host: LOOPBACK, port: realPort })
      }
    }
    return Object.fromEntries(routes)
  }

  async #bind(server: Server): Promise<void> {
    const bindings: Binding[] = []
    this.#bindings.set(server, bindings)
    this.endpoints.set(server, [])
    this.#ownPorts.set(server, await this.#freePort())
    for (const setting of ['listeners', 'admin.listeners']) {
      const text =
        server.properties[setting] ?? (setting === 'listeners' ? 'PLAINTEXT://:9092' : '')
      const entries: string[] = []
      for (const entry of splitList(text)) {
        const [, name, host = '', port] = LISTENER.exec(entry) ?? []
        if (name === undefined || Number(port) > 65_535) {
          const problem = `${setting}: expected NAME://host:port, found "${entry}"`
          this.#errors.add(server.service, problem)
          continue
        }
        const binding = {
          name,
          host,
          containerPort: Number(port),
          realPort: await this.#freePort(),
        }
        if (bindings.some(({ containerPort }) => containerPort === binding.containerPort)) {
          this.#errors.add(server.service, `two listeners have the port ${port}`)
          continue
        }
        bindings.push({ ...binding, published: this.#publish(server.service, binding) })
        entries.push(`${name}://${LOOPBACK}:${binding.realPort}`)
        for (const each of server.service.names) this.#route(each, Number(port), binding.realPort)
      }
      if (entries.length > 0) server.properties[setting] = entries.join(',')
    }
  }

  async #freePort(): Promise<number> {
    const isPublished = (port: number): boolean =>
      this.#services.some(({ ports }) =>
        ports.some(({ published: first, count }) => first && port >= first && port < first + count),
      )
    for (let attempt = 0; attempt < 1000; attempt += 1) {
      const port = await this.#findPort()
      if (!isPublished(port)) return port
    }
    throw new ConfigError('The project publishes so many ports that none is left for the servers')
  }

  #publish(
    service: ContainerSpec,
    { name, containerPort, realPort }: Omit<Binding, 'published'>,
  ): Forward[] {
    const addresses =
      service.usesHostNetwork && !name.startsWith('KAFKETTE_')
        ? [{ hostIp: null, port: containerPort }]
        : findPublished(service.ports, containerPort)
    const added: Forward[] = []
    for (const { hostIp, port } of addresses) {
      const host = this.bindAddressOf(hostIp)
      const other = this.forwards.find((each) => each.port === port && each.host === host)
      if (other?.to === realPort) continue
      if (other !== undefined)
        this.#errors.addConflict(`${other.service} and ${service.name} both publish port ${port}`)

      const forward = { service: service.name, host, port, to: realPort }
      this.forwards.push(forward)
      added.push(forward)
      // The servers need each other before the published ports open.
      for (const each of [host, ...LOCAL_HOSTS, ...DOCKER_HOSTS]) {
        this.#routes.set(`${each}:${port}`, { host: LOOPBACK, port: realPort })
      }
    }
    return added
  }

  #route(host: string, port: number, realPort: number): void {
    const key = `${host.toLowerCase()}:${port}`
    if (isLocalHost(host) || this.#routes.has(key)) return
    this.#routes.set(key, { host: LOOPBACK, port: realPort })
  }

  #advertiseCluster({ nodes, brokers }: KafkaCluster): void {
    const all = brokers.flatMap((broker) => this.#clientBindings(broker))
    // A client needs the same listener on every broker, and at least one listener.
    const exposed = new Set(all.filter((each) => each.published.length > 0).map(({ name }) => name))
    if (exposed.size === 0) exposed.add(all[0]?.name ?? '')
    for (const broker of brokers) {
      const given = parseListeners(broker.properties['advertised.listeners'])
      const bindings = this.#clientBindings(broker)
      const entries = bindings.map((binding) => {
        const { host, port } = given.find(({ name }) => name === binding.name) ?? {
          host: binding.host,
          port: binding.containerPort,
        }
        const name = host === '' || host === '0.0.0.0' ? broker.service.hostname : host
        const address = { host: name, port: Number(port) }
        return `${binding.name}://${this.#advertise(broker, binding, address, exposed)}`
      })
      // The broker rejects an advertised listener that it does not have.
      const known = new Set([
        ...bindings.map(({ name }) => name),
        ...controllerNames(broker.properties),
      ])
      const unknown = given.filter(({ name }) => !known.has(name))
      broker.properties['advertised.listeners'] = entries
        .concat(unknown.map(({ name, host, port }) => `${name}://${host}:${port}`))
        .join(',')
    }
    for (const node of nodes) this.#routeLocalVoters(node, nodes)
  }

  #clientBindings(broker: Server): Binding[] {
    return (this.#bindings.get(broker) ?? [])
      .map((binding) => ({ ...binding, name: binding.name.toUpperCase() }))
      .filter(({ name }) => !controllerNames(broker.properties).includes(name))
  }

  /** Returns the address to advertise, which differs from `given` if the host could not use that. */
  #advertise(
    broker: Server,
    { name, realPort, published }: Binding,
    given: { readonly host: string; readonly port: number },
    exposed: ReadonlySet<string>,
  ): string {
    const written = `${given.host}:${given.port}`
    const host = given.host.toLowerCase()
    this.#route(host, given.port, realPort)
    // Services that share the broker's network use its local address, even if it is not published.
    if (isLocalHost(host) && !this.#routes.has(`${host}:${given.port}`)) {
      this.#routes.set(`${host}:${given.port}`, { host: LOOPBACK, port: realPort })
    }
    if (!exposed.has(name) && !isLocalHost(host)) return written
    const protocol = protocolMap(broker.properties).get(name) ?? 'PLAINTEXT'
    const forward = published.find(({ port }) => port === given.port) ?? published[0]
    const isShared = forward !== undefined && forward.host !== LOOPBACK
    const isReachable =
      this.#loopbackNames.has(host) ||
      (isShared && !this.#services.some(({ names }) => names.includes(host)))
    // Another name would fail the host name verification of the brokers and their clients.
    const isVerified =
      protocol.endsWith('SSL') &&
      !isLocalHost(host) &&
      broker.properties['ssl.endpoint.identification.algorithm']?.trim() !== ''
    const endpoint = {
      host: isReachable || isVerified ? given.host : hostOf(forward),
      port: forward?.port ?? realPort,
    }
    this.#route(endpoint.host, endpoint.port, realPort)
    const address = `${endpoint.host}:${endpoint.port}`
    const isAsWritten = address === written && isReachable
    if (address !== written) {
      const reason = forward ? 'so that clients on this machine reach it' : 'which is not published'
      const text = `advertising ${name} as ${address} instead of ${written}, ${reason}`
      broker.notes.push({ level: 'info', text })
    }
    if (isVerified && !isReachable) {
      const text = `to use ${name} from this machine, add "127.0.0.1 ${host}" to the hosts file`
      broker.notes.push({ level: 'warning', text })
    }
    if (exposed.has(name))
      this.endpoints.get(broker)?.push({ name, protocol, ...endpoint, isAsWritten })
    return address
  }

  /** In `1@localhost:9093`, the port is the container's, not a published one. */
  #routeLocalVoters({ properties }: Server, nodes: readonly Server[]): void {
    const voters = properties['controller.quorum.voters']
    if (voters === undefined) return
    properties['controller.quorum.voters'] = splitList(voters)
      .map((voter) => {
        const [, id, host = '', port] = /^(\d+)@(.*):(\d+)$/.exec(voter) ?? []
        const node = nodes.find((each) => idOf(each) === id)
        if (node === undefined) return voter
        const names = controllerNames(node.properties)
        const own = this.#bindings
          .get(node)
          ?.filter(({ name }) => names.includes(name.toUpperCase()))
        const binding = own?.find(({ containerPort }) => containerPort === Number(port))
        if (binding === undefined && node.service.names.includes(host) && (own?.length ?? 0) > 0) {
          this.#errors.add(node.service, `the voter ${voter} is not a controller listener`)
        }
        const realPort = (binding ?? own?.[0])?.realPort ?? port
        return isLocalHost(host) ? `${id}@${host.replace('0.0.0.0', LOOPBACK)}:${realPort}` : voter
      })
      .join(',')
  }

  #advertiseRest(server: Server): void {
    const { properties, service, kind } = server
    const bindings = this.#bindings.get(server) ?? []
    const setting = kind === 'connect' ? 'rest.advertised.host.name' : 'host.name'
    const host = (properties[setting] ||= service.hostname)
    const scheme = properties['rest.advertised.listener']?.toLowerCase() ?? 'http'
    const main = bindings.find(({ name }) => name.toLowerCase() === scheme) ?? bindings[0]
    if (kind === 'connect' && main !== undefined) {
      properties['rest.advertised.port'] ||= String(main.containerPort)
      this.#route(host, Number(properties['rest.advertised.port']), main.realPort)
    }
    const hasPublished = bindings.some(({ published }) => published.length > 0)
    for (const { name, realPort, published } of bindings) {
      // The registry advertises the port that it listens on.
      this.#route(host, realPort, realPort)
      const [forward] = published
      if (forward === undefined && hasPublished) continue
      const protocol = name.toLowerCase()
      const address = { host: hostOf(forward), port: forward?.port ?? realPort }
      this.endpoints.get(server)?.push({ name, protocol, ...address, isAsWritten: hasPublished })
    }
  }

  /** A skipped service, such as a database, may be running in Docker on its published ports. */
  #routeSkipped({ names, ports, usesHostNetwork }: ContainerSpec): void {
    for (const name of names.filter((each) => !isLocalHost(each))) {
      if (usesHostNetwork) this.#routes.set(name, { host: LOOPBACK })
      for (const { target, published, count } of ports) {
        if (published === null) continue
        for (let step = 0; step < Math.min(count, MAX_ROUTED_PORTS); step += 1) {
          this.#route(name, target + step, published + step)
        }
      }
    }
  }

  #noteUnusedPorts({ service, notes }: Server): void {
    const served = this.forwards.filter((forward) => forward.service === service.name)
    const unused = service.ports.flatMap(({ published, count }) =>
      published === null || served.some(({ port }) => port >= published && port < published + count)
        ? []
        : [published],
    )
    const text = `no listener uses these published ports: ${[...new Set(unused)].join(', ')}`
    if (unused.length > 0) notes.push({ level: 'info', text })
  }

  /** Otherwise the server would retry until the timeout. */
  #checkBootstrapServers(server: Server): void {
    if (server.kind === 'broker') return
    const setting = bootstrapSetting(server)
    const entries = splitList(server.properties[setting])
    const routes = this.routesOf(server)
    const isDead = (entry: string): boolean => {
      const { host, port } = parseBootstrapServer(entry)
      const named = this.#services.find(({ names }) => names.includes(host.toLowerCase()))
      // A broker may have that listener once its own errors are corrected.
      const isKnown = named !== undefined && !this.#errors.has(named)
      return isKnown && findRoute(routes, { host, port }) === null
    }
    if (entries.length === 0 || !entries.every(isDead)) return
    this.#errors.add(
      server.service,
      `${setting} is ${entries.join(',')}, but no broker that would run listens there`,
    )
  }
}

function hostOf(forward: Forward | undefined): string {
  return forward === undefined || isLocalHost(forward.host) ? 'localhost' : forward.host
}

function bootstrapSetting({ kind }: Server): string {
  return kind === 'connect' ? 'bootstrap.servers' : 'kafkastore.bootstrap.servers'
}

function parseBootstrapServer(entry: string): Address {
  const [, host = '', port] = /^(?:\w+:\/\/)?(.*):(\d+)$/.exec(entry) ?? []
  return { host, port: Number(port) }
}
