import { getOrInsert } from '../../src/base/get-or-insert.ts'
import { SwitchableConnection, type ClientConnection } from '../../src/client/network/connection.ts'
import type { Address } from '../../src/ports/network.ts'

type Options = ConstructorParameters<typeof SwitchableConnection>[0]

/** One connection to each broker, which is opened on first use and again after a failure. */
export class BrokerConnections {
  readonly #options: Options
  readonly #connections = new Map<string, SwitchableConnection>()

  constructor(options: Options) {
    this.#options = options
  }

  to(address: Address): ClientConnection | null {
    const name = `${address.host}:${address.port}`
    const create = (): SwitchableConnection => new SwitchableConnection(this.#options)
    return getOrInsert(this.#connections, name, create).to(address)
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close()
  }
}
