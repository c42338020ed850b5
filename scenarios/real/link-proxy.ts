import { once } from 'node:events'
import { createServer, type Server } from 'node:net'
import { ProxiedConnection, type ProxyTarget } from './proxied-connection.ts'

export interface LinkProxyOptions extends ProxyTarget {
  /** The proxy's port, which the node advertises. */
  readonly proxyPort: number
}

/** A TCP proxy in front of one listener. Clients and other nodes connect through it. */
export class LinkProxy {
  readonly #options: LinkProxyOptions
  readonly #server: Server
  readonly #connections = new Set<ProxiedConnection>()

  constructor(options: LinkProxyOptions) {
    this.#options = options
    this.#server = createServer({ allowHalfOpen: true }, (socket) => {
      const onClosed = (): void => void this.#connections.delete(connection)
      const connection: ProxiedConnection = new ProxiedConnection(options, socket, onClosed)
      this.#connections.add(connection)
    })
    options.table.onChange(() => {
      for (const connection of this.#connections) connection.pump()
    })
  }

  get connections(): Iterable<ProxiedConnection> {
    return this.#connections
  }

  async listen(): Promise<void> {
    const { host, proxyPort } = this.#options
    await once(this.#server.listen({ host, port: proxyPort }), 'listening')
  }

  close(): Promise<void> {
    for (const connection of [...this.#connections]) connection.reset()
    return new Promise((resolve) => {
      this.#server.close(() => resolve())
    })
  }
}
