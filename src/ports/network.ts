import type { FileRegion } from './disk.ts'
import type { Gssapi } from './gssapi.ts'
import type { TokenEndpoint } from './token-endpoint.ts'

export interface Address {
  readonly host: string
  readonly port: number
}

export interface ConnectAddress extends Address {
  /** Kafka's `ssl.*` properties, which enable TLS. In-process networks ignore them. */
  readonly tls?: Readonly<Record<string, string>>
  /** For a TLS client in a container: its name for the server, and the source of its stores. */
  readonly container?: { readonly serverName: string; readonly readFile: (path: string) => Buffer }
}

export interface ListenAddress extends ConnectAddress {
  /** Called for a client whose TLS handshake failed. Its connection is never accepted. */
  readonly onHandshakeFailure?: (client: Address, reason: string) => void
}

/** The callbacks of a connection. None is called synchronously from `connect` or `write`. */
export interface ConnectionHandler {
  /** The connection is established (called for outgoing connections only). */
  onOpen?(): void
  /** Delivers bytes in order, split at arbitrary points. The receiver owns the buffer. */
  onData(bytes: Buffer): void
  /**
   * A network may call this instead of `onData` to avoid allocating a buffer. The receiver may
   * modify `bytes`, but must copy whatever it needs after the call.
   */
  onBorrowedData?(bytes: Buffer): void
  /**
   * A network may call this after `onBorrowedData`, and deliver the next bytes at the start of the
   * returned buffer. Null means no preference.
   */
  readTarget?(): Buffer | null
  /** The write buffer has emptied after `write` returned false. */
  onDrain?(): void
  /**
   * Called exactly once. `error` is null if either side closed the connection cleanly, or if this
   * side destroyed it.
   */
  onClose(error: Error | null): void
}

/** An ordered byte stream. There is no ordering guarantee between connections. */
export interface Connection {
  readonly local: Address
  readonly remote: Address
  /** The verified certificate of a TLS client in DER form, if the client sent one. */
  readonly peerCertificate?: Buffer
  /** Absent if the connection can never send a file without copying it. */
  readonly files?: FileSender
  /**
   * Queues the chunks, which must not be modified afterwards. Returns false if the caller should
   * wait for `onDrain`, or if the connection is closed. A network that is finished with the chunks
   * may call `onSent` later, after which their memory can be reused. It is not required to.
   */
  write(chunks: readonly Uint8Array[], onSent?: () => void): boolean
  /** Suspends `onData`, which eventually applies backpressure to the sender. */
  pauseReading(): void
  resumeReading(): void
  /** Flushes queued data and ends the stream. This side then receives only `onClose`. */
  close(): void
  /** Resets the connection. Queued data may be lost, and the peer sees an error. */
  destroy(): void
}

export interface FileSender {
  /** Whether `send` avoids a copy. If not, reading the file and writing the bytes is faster. */
  readonly isAvailable: boolean
  /** Like `Connection.write`. Destroys the connection if the region becomes invalid before it is sent. */
  send(region: FileRegion): boolean
}

export interface Listener {
  /** The address actually bound (the port is never 0). */
  readonly address: Address
  /** Stops accepting; connections stay open. */
  close(done: () => void): void
}

export interface Network {
  /** Absent if the network cannot reach an OAuth identity provider. */
  readonly tokenEndpoint?: TokenEndpoint | undefined
  /** Absent if the network cannot reach a KDC. */
  readonly gssapi?: Gssapi | undefined
  /**
   * Returns the `sasl.jaas.config` for a client that has none, from the process's JAAS file. Returns
   * null if there is no such file. Throws `ConfigError`.
   */
  readonly clientLogin?: ((mechanism: string) => string | null) | undefined
  /**
   * Port 0 selects a free port. `accept` returns the handler for each new connection. `done` is
   * called asynchronously; if the address is taken, its error message contains EADDRINUSE.
   */
  listen(
    address: ListenAddress,
    accept: (connection: Connection) => ConnectionHandler,
    done: (error: Error | null, listener: Listener | null) => void,
  ): void
  /**
   * A failure to connect arrives as `onClose(error)` without `onOpen`. The error is a `TlsError`
   * for a rejected TLS handshake, and a `ConfigError` for invalid TLS properties.
   */
  connect(address: ConnectAddress, handler: ConnectionHandler): Connection
}
