import { ConnectionError } from '../src/base/errors.ts'
import type { Address } from '../src/ports/network.ts'
import { RelayedConnection, TcpRelay } from '../src/real/tcp-relay.ts'

export const LOOPBACK = '127.0.0.1'

/** A published port of a service. */
export interface Forward extends Address {
  readonly service: string
  /** The loopback port that the service listens on. */
  readonly to: number
}

/**
 * Serves the published ports, as Docker's proxy does. Connections wait until `open`, so that a
 * client never sees a cluster without its topics.
 */
export class PortForwarder {
  readonly #relays: TcpRelay[] = []
  readonly #opened = Promise.withResolvers<void>()

  /** Rejects with `ConnectionError` if a port is in use. */
  async listen(forward: Forward): Promise<void> {
    await this.#listen(forward, forward.host)
    // Clients resolve `localhost` to either address. Not every machine has IPv6.
    const ipv6 = { [LOOPBACK]: '::1', '0.0.0.0': '::' }[forward.host]
    if (ipv6 === undefined) return
    await this.#listen(forward, ipv6).catch((error: Error) => {
      if ((error.cause as NodeJS.ErrnoException).code === 'EADDRINUSE') throw error
    })
  }

  open(): void {
    this.#opened.resolve()
  }

  close(): void {
    for (const relay of this.#relays) void relay.close()
  }

  async #listen({ service, port, to }: Forward, host: string): Promise<void> {
    const relay = new TcpRelay((client) => {
      const connection = new RelayedConnection(client, 'close')
      void this.#opened.promise.then(() => connection.connect({ host: LOOPBACK, port: to }))
      return connection
    })
    this.#relays.push(relay)

    await relay.listen({ host, port, ipv6Only: true }).catch((cause: NodeJS.ErrnoException) => {
      const reason = cause.code === 'EADDRINUSE' ? 'another program is using it' : cause.message
      const text = `${service}: cannot publish port ${port} on ${host}: ${reason}`
      throw new ConnectionError(text, { cause })
    })
  }
}
