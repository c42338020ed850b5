import { ConnectionError } from '../../src/base/errors.ts'
import { ClientConnection } from '../../src/client/network/connection.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Address, Network } from '../../src/ports/network.ts'
import type { Api, Input } from '../../src/wire/schema.ts'
import type { RaftTransport } from '../controller/quorum/raft.ts'

export interface QuorumTransportOptions {
  readonly network: Network
  readonly clock: Clock
  readonly clientId: string
}

/** Keeps one connection to each controller, opened on demand and reopened after a failure. */
export class QuorumTransport implements RaftTransport {
  readonly #options: QuorumTransportOptions
  readonly #connections = new Map<string, ClientConnection>()
  #isClosed = false

  constructor(options: QuorumTransportOptions) {
    this.#options = options
  }

  send<Req, Res>(
    to: Address,
    api: Api<Req, Res>,
    version: number,
    body: Input<Req>,
    timeoutMs: number,
    done: (error: Error | null, response: Res | null) => void,
  ): void {
    if (this.#isClosed) {
      this.#options.clock.after(0, 'quorum-transport.closed', () => {
        done(new ConnectionError('The node is shutting down'), null)
      })
      return
    }
    this.#connectionTo(to).request(api, version, body, timeoutMs, done)
  }

  close(): void {
    this.#isClosed = true
    const connections = [...this.#connections.values()]
    this.#connections.clear()
    for (const connection of connections) connection.close()
  }

  #connectionTo({ host, port }: Address): ClientConnection {
    const key = `${host}:${port}`
    const existing = this.#connections.get(key)
    if (existing !== undefined) return existing
    const { network, clock, clientId } = this.#options
    const connection = new ClientConnection({
      network,
      clock,
      address: { host, port },
      clientId,
      onClosed: () => {
        if (this.#connections.get(key) === connection) this.#connections.delete(key)
      },
    })
    this.#connections.set(key, connection)
    return connection
  }
}
