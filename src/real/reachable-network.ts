import { ConnectionError } from '../base/errors.ts'
import type {
  ConnectAddress,
  Connection,
  ConnectionHandler,
  ListenAddress,
  Listener,
  Network,
} from '../ports/network.ts'

/**
 * Fails connections to ports that are known to be unresponsive, such as those of a paused broker,
 * instead of letting their requests time out.
 */
export class ReachableNetwork implements Network {
  readonly #inner: Network
  readonly #connections = new Set<Connection>()
  readonly #isReachable: (port: number) => boolean

  constructor(inner: Network, isReachable: (port: number) => boolean) {
    this.#inner = inner
    this.#isReachable = isReachable
  }

  get tokenEndpoint(): Network['tokenEndpoint'] {
    return this.#inner.tokenEndpoint
  }

  get gssapi(): Network['gssapi'] {
    return this.#inner.gssapi
  }

  get clientLogin(): Network['clientLogin'] {
    return this.#inner.clientLogin
  }

  listen(
    address: ListenAddress,
    accept: (connection: Connection) => ConnectionHandler,
    done: (error: Error | null, listener: Listener | null) => void,
  ): void {
    this.#inner.listen(address, accept, done)
  }

  connect(address: ConnectAddress, handler: ConnectionHandler): Connection {
    const forget = (error: Error | null): void => {
      this.#connections.delete(connection)
      const { port } = address
      const isReachable = this.#isReachable(port)
      handler.onClose(
        isReachable
          ? error
          : new ConnectionError(`the broker on port ${port} is currently unreachable`),
      )
    }
    const connection = this.#inner.connect(address, {
      onOpen: () => handler.onOpen?.(),
      onData: (bytes) => handler.onData(bytes),
      onDrain: () => handler.onDrain?.(),
      onClose: forget,
    })
    this.#connections.add(connection)
    if (!this.#isReachable(address.port)) connection.destroy()
    return connection
  }

  /** Destroys the connections to ports that have become unresponsive. */
  dropUnreachable(): void {
    for (const connection of this.#connections) {
      if (!this.#isReachable(connection.remote.port)) connection.destroy()
    }
  }
}
