// Every connection of a program is opened here, at an address that `resolve` returned.
import { connect, isIP } from 'node:net'
import { unescape } from 'node:querystring'
import { Duplex } from 'node:stream'
import { connect as connectTls, type ConnectionOptions } from 'node:tls'
import {
  UnsupportedCall,
  type ProgramAddress,
  type Destination,
  type ProgramCall,
  type SuperUser,
} from '../model/program.ts'
import { withOwnApis } from '../../fixture/internal.ts'
import { ConnectionError } from '../../src/base/errors.ts'
import type { ClientPorts } from '../../src/client/index.ts'
import type {
  ConnectAddress,
  Connection,
  ConnectionHandler,
  Network,
} from '../../src/ports/network.ts'
import { NodeClock } from '../../src/real/node-clock.ts'
import { NodeNetwork } from '../../src/real/node-network.ts'
import { NodeRandom } from '../../src/real/node-random.ts'
import { PausableLifetime } from '../../src/real/pausable-lifetime.ts'
import { ScopedClock } from '../../src/real/scoped-clock.ts'
import { deadConnection, ScopedNetwork } from '../../src/real/scoped-network.ts'
import { findFile } from './files.ts'
import { ProgramExit, unsupported } from './outcome.ts'

/**
 * The servers are ready before a program reaches them, so a client that has lost this many
 * connections to one address would only retry until its timeout.
 */
const MAX_LOST_CONNECTIONS = 4

/** A Kafka client would have retried until its timeout. */
export class BrokerUnreachable extends ProgramExit {
  constructor(servers: string, suspect: string) {
    super(1, `Error: no broker responds at ${servers} in this container; check ${suspect}`)
  }
}

/** Parses `[scheme://]host[:port][/path]`. */
export function parseAddress(text: string, defaultPort: number): ProgramAddress {
  const [, host = '', port] = /^(?:\w+:\/\/)?(\[.*\]|[^:/]*)(?::([^/]*))?/.exec(text.trim()) ?? []
  return { host: host.replace(/^\[|\]$/g, ''), port: port ? Number(port) : defaultPort }
}

/** Returns an error if a real server may be at this destination, but we must not connect to it. */
export function outOfReach(
  { host, port }: ProgramAddress,
  destination: Destination,
): UnsupportedCall | null {
  if (destination.kind === 'external')
    return new UnsupportedCall(`${host}:${port} is outside the project`)
  if (destination.kind !== 'skipped') return null
  return new UnsupportedCall(
    `${host}:${port} belongs to ${destination.service}, which this command does not run`,
  )
}

export function assumeReady(call: ProgramCall, service: string): void {
  call.warn(`assuming that ${service}, which this command does not run, is ready`)
}

/** Whether a port accepts connections. Throws `UnsupportedCall` for a host outside the project. */
export function isListening(call: ProgramCall, address: ProgramAddress): boolean {
  const destination = call.resolve(address)
  if (destination.kind === 'external') throw outOfReach(address, destination)
  if (destination.kind === 'skipped') assumeReady(call, destination.service)
  return destination.kind !== 'closed'
}

/** Throws unless one of the bootstrap servers is a broker. */
export function requireBroker(call: ProgramCall, servers: string): void {
  const addresses = servers.split(',').map((text) => parseAddress(text, 9092))
  const destinations = addresses.map((address) => call.resolve(address))
  if (destinations.some(({ kind }) => kind === 'broker')) return

  const unknown = addresses.flatMap(
    (address) => outOfReach(address, call.resolve(address, { retries: true })) ?? [],
  )
  throw unknown[0] ?? new BrokerUnreachable(servers, 'the host and port')
}

/** Finds the cluster of the first address that is a ZooKeeper, or an admin API. */
export function findCluster(
  call: ProgramCall,
  kind: 'zookeeper' | 'redpanda-admin',
  addresses: readonly ProgramAddress[],
): Extract<Destination, { superUser: SuperUser }> {
  let unknown: UnsupportedCall | null = null
  for (const address of addresses) {
    const destination = call.resolve(address)
    if (destination.kind === kind) return destination
    unknown ??= outOfReach(address, destination)
  }

  const names = addresses.map(({ host, port }) => `${host}:${port}`).join(',')
  throw unknown ?? new ProgramExit(1, `Error: cannot connect to ${names}: connection refused`)
}

export function findZooKeeper(call: ProgramCall, servers: string): SuperUser {
  const addresses = servers.split(',').map((text) => parseAddress(text, 2181))
  return findCluster(call, 'zookeeper', addresses).superUser
}

/** TLS verifies the host name that the script used. Throws `UnsupportedCall`. */
export function openSocket(
  call: ProgramCall,
  address: ProgramAddress,
  tls: ConnectionOptions | null,
): Duplex {
  const destination = call.resolve(address)
  if ('address' in destination) {
    const { host, port } = destination.address
    const socket = connect({ host, port })
    const servername = isIP(address.host) === 0 ? address.host : undefined
    return tls === null ? socket : connectTls({ ...tls, socket, host: address.host, servername })
  }

  const unknown = outOfReach(address, destination)
  if (unknown !== null) throw unknown
  return new Duplex({ construct: (done) => setImmediate(done, refusal()) })
}

function refusal(): Error {
  return new ConnectionError('Connection refused', { socketCode: 'ECONNREFUSED' })
}

/**
 * Runs Kafka clients in the container's network, or in that of a super user. Their timers and
 * connections end with the call, as a process's do. `fail` ends the call early.
 */
export async function withClientPorts<T>(
  call: ProgramCall,
  superUser: SuperUser | null,
  run: (ports: ClientPorts, fail: (error: unknown) => void) => Promise<T>,
): Promise<T> {
  call.signal.throwIfAborted()
  const { promise: failed, reject: fail } = Promise.withResolvers<never>()
  const onAbort = (): void => fail(call.signal.reason)
  call.signal.addEventListener('abort', onAbort)

  const lifetime = new PausableLifetime()
  const clock = new ScopedClock(new NodeClock(), lifetime)
  const network = new ScopedNetwork(
    superUser?.network ?? new ContainerNetwork(call, fail),
    lifetime,
  )
  const ports = { clock, network, random: new NodeRandom() }

  try {
    return await Promise.race([failed, run(superUser === null ? ports : withOwnApis(ports), fail)])
  } finally {
    call.signal.removeEventListener('abort', onAbort)
    lifetime.end()
    clock.end()
    network.end()
  }
}

class ContainerNetwork implements Network {
  readonly #call: ProgramCall
  readonly #fail: (error: unknown) => void
  readonly #sockets = new NodeNetwork()
  readonly #lostByAddress = new Map<string, number>()
  /** Until then, the client is still trying its bootstrap servers in turn. */
  #hasFoundBroker = false

  constructor(call: ProgramCall, fail: (error: unknown) => void) {
    this.#call = call
    this.#fail = fail
  }

  /** No server of a project issues tokens, but a token can be in a file. */
  readonly tokenEndpoint: Network['tokenEndpoint'] = {
    request: ({ url }, done) => {
      if (!url.startsWith('file:')) return this.#fail(unsupported('an OAuth token endpoint'))

      const token = findFile(this.#call, unescape(new URL(url).pathname))?.toString()
      setImmediate(
        done,
        token === undefined ? new Error(`cannot read ${url}`) : { status: 200, body: token },
      )
    },
  }

  /** No server of a project is a KDC. */
  readonly gssapi: Network['gssapi'] = {
    checkAcceptor: () => this.#fail(unsupported('Kerberos')),
    establish: () => this.#fail(unsupported('Kerberos')),
  }

  listen(): never {
    throw unsupported('listening on a port')
  }

  connect({ host, port, tls }: ConnectAddress, handler: ConnectionHandler): Connection {
    const name = `${host}:${port}`
    const destination = this.#call.resolve({ host, port })
    const countLost = (): number => this.#lostByAddress.get(name) ?? 0
    if (countLost() >= MAX_LOST_CONNECTIONS) {
      const hint = destination.kind === 'broker' ? 'security.protocol' : 'advertised.listeners'
      this.#fail(outOfReach({ host, port }, destination) ?? new BrokerUnreachable(name, hint))
    }

    const onClose = (error: Error | null): void => {
      if (this.#hasFoundBroker) this.#lostByAddress.set(name, countLost() + 1)
      handler.onClose(error)
    }
    if (destination.kind !== 'broker') {
      setImmediate(onClose, refusal())
      return deadConnection({ host, port })
    }

    this.#hasFoundBroker = true
    const container = { serverName: host, readFile: this.#call.readFile }
    return this.#sockets.connect(
      { ...destination.address, tls, container },
      { ...handler, onClose },
    )
  }
}
