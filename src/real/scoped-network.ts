import type {
  Address,
  ConnectAddress,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../ports/network.ts'
import type { PausableLifetime } from './pausable-lifetime.ts'

/** The network of `ScopedPorts`. */
export class ScopedNetwork implements Network {
  readonly #inner: Network
  readonly #lifetime: PausableLifetime
  readonly #connections = new Set<Connection>()
  readonly #listeners = new Set<Listener>()

  constructor(inner: Network, lifetime: PausableLifetime) {
    this.#inner = inner
    this.#lifetime = lifetime
  }

  get tokenEndpoint(): Network['tokenEndpoint'] {
    const inner = this.#inner.tokenEndpoint
    if (inner === undefined) return undefined
    return {
      request: (request, done) =>
        inner.request(request, (result) => this.#lifetime.run(() => done(result))),
    }
  }

  get gssapi(): Network['gssapi'] {
    const inner = this.#inner.gssapi
    if (inner === undefined) return undefined
    const scoped =
      <T>(done: (result: T) => void) =>
      (result: T): void =>
        this.#lifetime.run(() => done(result))
    return {
      checkAcceptor: (login, done) => inner.checkAcceptor(login, scoped(done)),
      establish: (request, done) =>
        inner.establish(request, (result) => {
          if (!('unwrap' in result)) return scoped(done)(result)
          scoped(done)({ ...result, unwrap: (token, next) => result.unwrap(token, scoped(next)) })
        }),
    }
  }

  get clientLogin(): Network['clientLogin'] {
    return this.#inner.clientLogin
  }

  listen(
    address: ListenAddress,
    accept: (connection: Connection) => ConnectionHandler,
    done: (error: Error | null, listener: Listener | null) => void,
  ): void {
    if (!this.#lifetime.isAlive) return
    this.#inner.listen(
      address,
      (connection) => this.#accept(connection, accept),
      (error, listener) => {
        if (listener !== null && !this.#lifetime.isAlive) listener.close(ignore)
        else this.#lifetime.run(() => done(error, listener && this.#trackListener(listener)))
      },
    )
  }

  connect(address: ConnectAddress, handler: ConnectionHandler): Connection {
    if (!this.#lifetime.isAlive) return deadConnection(address)
    const connection = this.#inner.connect(address, {
      onOpen: () => this.#lifetime.run(() => handler.onOpen?.()),
      ...this.#guard(
        () => handler,
        () => connection,
      ),
    })
    this.#connections.add(connection)
    return connection
  }

  end(): void {
    for (const listener of this.#listeners) listener.close(ignore)
    this.#listeners.clear()
    for (const connection of this.#connections) connection.destroy()
    this.#connections.clear()
  }

  #accept(
    connection: Connection,
    accept: (connection: Connection) => ConnectionHandler,
  ): ConnectionHandler {
    let handler: ConnectionHandler | null = null
    this.#connections.add(connection)
    this.#lifetime.run(() => {
      handler = accept(connection)
    })
    // A paused node gets its handler when it resumes.
    if (handler === null && !this.#lifetime.isPaused) {
      connection.destroy()
      this.#connections.delete(connection)
      return { onData: ignore, onClose: ignore }
    }

    const guarded = this.#guard(
      () => handler,
      () => connection,
    )
    return {
      ...guarded,
      onBorrowedData: (bytes) => {
        const mustCopy = this.#lifetime.isPaused || handler?.onBorrowedData === undefined
        if (mustCopy) guarded.onData(Buffer.from(bytes))
        else this.#lifetime.run(() => handler?.onBorrowedData?.(bytes))
      },
    }
  }

  #guard(handler: () => ConnectionHandler | null, connection: () => Connection): ConnectionHandler {
    return {
      onData: (bytes) => {
        if (this.#lifetime.isPaused) this.#applyBackpressure(connection())
        this.#lifetime.run(() => handler()?.onData(bytes))
      },
      onDrain: () => this.#lifetime.run(() => handler()?.onDrain?.()),
      onClose: (error) => {
        this.#connections.delete(connection())
        this.#lifetime.run(() => handler()?.onClose(error))
      },
    }
  }

  /** Applies backpressure to the sender until the paused node resumes. */
  #applyBackpressure(connection: Connection): void {
    connection.pauseReading()
    this.#lifetime.run(() => connection.resumeReading())
  }

  #trackListener(listener: Listener): Listener {
    this.#listeners.add(listener)
    return {
      address: listener.address,
      close: (done) => {
        this.#listeners.delete(listener)
        listener.close(() => this.#lifetime.run(done))
      },
    }
  }
}

/** A connection that never opens, as for a killed node. */
export function deadConnection(remote: Address): Connection {
  return {
    local: { host: '', port: 0 },
    remote,
    write: () => false,
    pauseReading: ignore,
    resumeReading: ignore,
    close: ignore,
    destroy: ignore,
  }
}

function ignore(): void {}
