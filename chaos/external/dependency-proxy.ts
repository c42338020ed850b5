import { once } from 'node:events'
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net'
import { Writable } from 'node:stream'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { listenError } from '../../src/real/http-server.ts'
import { resetSocket } from '../../src/real/reset-socket.ts'
import { clearTimeout, monotonicMs, setTimeout } from '../../src/real/system-timers.ts'
import { within } from '../../src/real/until.ts'
import { formatMs } from '../run-clock.ts'
import { ActiveEffects, type ActiveEffect } from './active-effects.ts'
import { splitAddress } from './dependency-address.ts'
import { findSocketInodes } from '../../src/real/linux-processes.ts'

export type { ActiveEffect }

const HOST = '127.0.0.1'
const CONNECT_TIMEOUT_MS = 5000
const DEFAULT_DELAY_MS = 1500
/** The proxy keeps reading while it holds data, so that it notices when the client goes away. */
const MAX_HELD_CHUNKS = 128
const SOCKET_OPTIONS = { allowHalfOpen: true, noDelay: true }

type Effect = 'refuse' | 'reset-before' | 'reset-after' | 'delay'

interface Target {
  readonly host: string
  readonly port: number
}

interface Chunk {
  readonly bytes: Buffer
  /** Null if the chunk is not delayed. */
  readonly dueMs: number | null
}

/** Takes `host:port`, a URL or a JDBC URL. Throws `ConfigError`. */
export function parseDependency(address: string): Target {
  const { host, port } = splitAddress(address)
  return { host, port }
}

/** A TCP proxy between the application and a database or an API. */
export class DependencyProxy {
  /** The dependency's address, with the proxy's host and port. */
  readonly address: string
  readonly #server: Server
  readonly #effects = new ActiveEffects<Effect>()
  readonly #open = new Set<ProxiedConnection>()

  /** Rejects if the dependency does not accept a connection, or if `port` is in use. */
  static async start(address: string, port = 0): Promise<DependencyProxy> {
    await checkReachable(parseDependency(address))
    const server = createServer(SOCKET_OPTIONS)
    await once(server.listen(port, HOST), 'listening').catch((error: unknown) => {
      throw listenError({ name: 'dependency proxy', code: 'CONFIG' }, { host: HOST, port }, error)
    })
    return new DependencyProxy(server, address)
  }

  private constructor(server: Server, address: string) {
    const { prefix, suffix, ...target } = splitAddress(address)
    this.address = `${prefix}${HOST}:${(server.address() as AddressInfo).port}${suffix}`
    this.#server = server.on('connection', (client) => this.#accept(client, target))
  }

  apply(effect: Effect, delayMs = DEFAULT_DELAY_MS): ActiveEffect {
    const active = this.#effects.add(effect, delayMs)
    if (effect === 'refuse') {
      // Retries of a request that has already had its effect would hide that the client gives up.
      for (const connection of this.#open)
        if (!connection.awaitsResponse && connection.reset()) this.#effects.hit(effect)
    }
    return active
  }

  async close(): Promise<void> {
    for (const connection of this.#open) connection.reset()
    await new Promise((resolve) => this.#server.close(resolve))
  }

  #accept(client: Socket, target: Target): void {
    if (this.#effects.hit('refuse') !== null) {
      resetSocket(client.on('error', () => undefined))
      return
    }
    const server = connect({ ...target, ...SOCKET_OPTIONS })
    const connection = new ProxiedConnection(client, server, this.#effects)
    this.#open.add(connection)
    const forget = (): void => {
      if (client.destroyed && server.destroyed) this.#open.delete(connection)
    }
    client.on('close', forget)
    server.on('close', forget)
  }
}

class ProxiedConnection {
  readonly #client: Socket
  readonly #clientPort: number
  readonly #server: Socket
  readonly #toServer: Writable
  #timer: ReturnType<typeof setTimeout> | undefined
  /** A greeting, such as MySQL's, is not a response. */
  awaitsResponse = false

  constructor(client: Socket, server: Socket, effects: ActiveEffects<Effect>) {
    this.#client = client
    this.#clientPort = client.remotePort ?? 0
    this.#server = server
    this.#toServer = new Writable({
      objectMode: true,
      highWaterMark: MAX_HELD_CHUNKS,
      write: (chunk: Chunk, _, done) => this.#forwardWhenDue(chunk, () => done()),
      final: (done) => server.end(done),
    })
    client.on('data', (bytes: Buffer) => {
      if ((effects.hit('refuse') ?? effects.hit('reset-before')) !== null) return void this.reset()
      const delayMs = effects.hit('delay')
      const dueMs = delayMs === null ? null : monotonicMs() + delayMs
      if (!this.#toServer.write({ bytes, dueMs })) client.pause()
    })
    server.on('data', (bytes: Buffer) => {
      if (this.awaitsResponse && effects.hit('reset-after') !== null) return void this.reset()
      this.awaitsResponse = false
      if (!client.write(bytes)) server.pause()
    })
    this.#toServer.on('drain', () => client.resume())
    client.on('drain', () => server.resume())
    client.on('end', () => this.#toServer.end())
    server.on('end', () => client.end())
    for (const stream of [client, server, this.#toServer]) stream.on('error', () => this.reset())
  }

  /** Discards any data that is held. Returns whether the client was still connected. */
  reset(): boolean {
    const wasOpen = !this.#client.destroyed
    clearTimeout(this.#timer)
    this.#toServer.destroy()
    for (const socket of [this.#client, this.#server]) if (!socket.destroyed) resetSocket(socket)
    return wasOpen
  }

  #forwardWhenDue({ bytes, dueMs }: Chunk, done: () => void): void {
    const forward = (): void => {
      this.awaitsResponse = true
      this.#server.write(bytes, done)
    }
    if (dueMs === null) return forward()
    const release = async (): Promise<void> => {
      if (await this.#isClientGone()) this.reset()
      else forward()
    }
    this.#timer = setTimeout(() => void release(), Math.max(0, dueMs - monotonicMs()))
  }

  /**
   * A killed client sends the same FIN as one that half-closes. Linux shows whether a process still
   * has the socket. Elsewhere the client counts as gone, because few protocols half-close.
   */
  async #isClientGone(): Promise<boolean> {
    return this.#client.readableEnded && (await findSocketInodes(this.#clientPort)).length === 0
  }
}

async function checkReachable({ host, port }: Target): Promise<void> {
  const socket = connect({ host, port })
  const connecting = once(socket, 'connect').then(() => null, messageOf)
  const problem = await within({ timeoutMs: CONNECT_TIMEOUT_MS }, connecting)
  socket.destroy()
  if (problem === null) return
  const reason = problem ?? `no response within ${formatMs(CONNECT_TIMEOUT_MS)}`
  throw new ConfigError(
    `cannot connect to the dependency on port ${port} of ${host} (${reason}); start it before the run`,
  )
}
