// The sockets of a TCP proxy. A proxy adds its policy by extending `RelayPipe`.
import {
  createServer,
  type AddressInfo,
  type ListenOptions,
  type Server,
  type Socket,
} from 'node:net'
import { createSocket, withDirectListen } from './direct-socket.ts'
import { resetSocket } from './reset-socket.ts'
import { rejectSharedPort } from './shared-port.ts'

/** The size, API key, version, correlation ID and the length of the client ID come first. */
const CLIENT_ID_AT = 14
/** The first byte of a TLS connection. A request that started with it would exceed 350 MiB. */
const TLS_HANDSHAKE = 0x16

/** Listens on one port, and tracks the connections that `accept` creates. */
export class TcpRelay<Connection extends RelayedConnection = RelayedConnection> {
  readonly #server: Server
  readonly #connections = new Set<Connection>()

  constructor(accept: (client: Socket) => Connection) {
    const options = { allowHalfOpen: true, noDelay: true, pauseOnConnect: true }
    this.#server = createServer(options, (client) => {
      const connection = accept(client)
      this.#connections.add(connection)
      connection.onClose(() => this.#connections.delete(connection))
    })
  }

  get connections(): Iterable<Connection> {
    return this.#connections
  }

  /** Resolves with the bound port, or rejects with Node's error. */
  async listen(options: ListenOptions): Promise<number> {
    await rejectSharedPort(options)

    const server = withDirectListen(this.#server)
    return new Promise((resolve, reject) => {
      server.on('error', reject)
      server.listen(options, () => resolve((server.address() as AddressInfo).port))
    })
  }

  /** Aborts every connection. Safe to call twice. */
  async close(): Promise<void> {
    for (const connection of this.#connections) connection.abort()
    await new Promise((resolve) => this.#server.close(resolve))
  }
}

/** A client's socket and the socket to its server. An error on either aborts both. */
export class RelayedConnection {
  readonly client: Socket
  readonly upstream: Socket
  readonly #host: string
  readonly #abortMode: 'reset' | 'close'
  readonly #closeListeners: (() => void)[] = []
  #isClosed = false

  constructor(client: Socket, serverHost: string, abortMode: 'reset' | 'close') {
    this.client = client
    this.upstream = createSocket(serverHost, { allowHalfOpen: true }).setNoDelay()
    this.#host = serverHost
    this.#abortMode = abortMode

    for (const socket of [client, this.upstream]) {
      socket.on('error', () => this.abort())
      // After a clean close of one socket, the other stays open until its queued bytes are sent.
      socket.on('close', () => {
        if (client.destroyed && this.upstream.destroyed) this.#markClosed()
      })
    }
  }

  /** Waits for the header of the first Kafka request. `listener` must call `connect`. */
  peekClientId(listener: (clientId: string) => void): void {
    let head = Buffer.alloc(0)
    const onData = (bytes: Buffer): void => {
      head = Buffer.concat([head, bytes])
      const clientId = readClientId(head)
      if (clientId === null) return

      this.client.off('data', onData)
      listener(clientId)
      this.client.unshift(head)
    }
    this.client.on('data', onData).resume()
  }

  /** Connects to the server and starts to relay, unless the connection has closed. */
  connect(
    port: number,
    requests: RelayPipe = new RelayPipe(this.client, this.upstream),
    responses: RelayPipe = new RelayPipe(this.upstream, this.client),
  ): void {
    if (this.#isClosed) return

    this.upstream.connect({ host: this.#host, port })
    requests.start()
    responses.start()
  }

  /** Calls `listener` at once if the connection has already closed. */
  onClose(listener: () => void): void {
    if (this.#isClosed) listener()
    else this.#closeListeners.push(listener)
  }

  /** Destroys both sockets without sending queued bytes. */
  abort(): void {
    this.#markClosed()

    for (const socket of [this.client, this.upstream]) {
      if (this.#abortMode === 'reset' && !socket.destroyed) resetSocket(socket)
      else socket.destroy()
    }
  }

  #markClosed(): void {
    this.#isClosed = true
    for (const listener of this.#closeListeners.splice(0)) listener()
  }
}

/** One direction of a connection, with backpressure. Null bytes mark the end of the stream. */
export class RelayPipe {
  protected readonly source: Socket
  protected readonly target: Socket
  /** Whether the target's buffer is full. */
  protected isBlocked = false

  constructor(source: Socket, target: Socket) {
    this.source = source
    this.target = target
  }

  start(): void {
    const onInput = (bytes: Buffer | null = null): void => {
      if (this.source.destroyed && this.target.destroyed) return

      this.receive(bytes)
      this.pump()
    }
    this.source.on('data', onInput).on('end', onInput).resume()

    this.target.on('drain', () => {
      this.isBlocked = false
      this.pump()
    })
  }

  /** Pauses or resumes the source. Runs after each input, and when the target drains. */
  pump(): void {
    if (this.isFull()) this.source.pause()
    else this.source.resume()
  }

  /** A policy overrides this method to delay or drop bytes. */
  protected receive(bytes: Buffer | null): void {
    this.deliver(bytes)
  }

  /** A policy that queues bytes overrides this method to limit its queue. */
  protected isFull(): boolean {
    return this.isBlocked
  }

  protected deliver(bytes: Buffer | null): void {
    if (bytes === null) this.target.end()
    else this.isBlocked = !this.target.write(bytes)
  }
}

/** Returns null if the request header is incomplete. A null or encrypted client ID is read as empty. */
function readClientId(head: Buffer): string | null {
  if (head[0] === TLS_HANDSHAKE) return ''
  if (head.length < CLIENT_ID_AT) return null

  const end = CLIENT_ID_AT + head.readInt16BE(CLIENT_ID_AT - 2)
  return head.length < end ? null : head.toString('utf8', CLIENT_ID_AT, end)
}
