import type { Address } from '../../../src/ports/network.ts'
import { CLIENT_PORT, CONTROLLER_PORT } from '../plan/cluster-nodes.ts'

/** An address that reaches any running broker. No broker advertises it. */
export const STABLE_BOOTSTRAP: Address = { host: 'bootstrap', port: CLIENT_PORT }

const FIRST_NEW_PORT = 9200
/** The ports from here on all reach a host's controller listener. */
const FIRST_CONTROLLER_ALIAS = 30_000
/** No node listens on it. */
const CLOSED_PORT = 1

/** The `host:port` that each broker advertises. It always listens at its first one, as behind NAT. */
export class SimAddresses {
  /** The broker behind each address that a move has affected; null if it is vacant. */
  readonly #owners = new Map<string, string | null>()
  readonly #moved = new Map<string, string>()
  readonly #findRunning: () => string
  #controllerAliases = 0

  constructor(findRunning: () => string) {
    this.#findRunning = findRunning
  }

  hasMoved(broker: string): boolean {
    return this.#moved.has(broker)
  }

  of(broker: string): string {
    return this.#moved.get(broker) ?? `${broker}:${CLIENT_PORT}`
  }

  move(broker: string, address = `${broker}:${FIRST_NEW_PORT + this.#owners.size}`): void {
    this.#owners.set(this.of(broker), null)
    this.#owners.set(address, broker)
    this.#moved.set(broker, address)
  }

  /** Returns an address of a controller that has not been advertised before. */
  newControllerAlias(controller: string): string {
    this.#controllerAliases += 1
    return `${controller}:${FIRST_CONTROLLER_ALIAS + this.#controllerAliases}`
  }

  /** Where a connection to this address arrives. */
  route(address: Address): Address {
    const { host, port } = address
    if (host === STABLE_BOOTSTRAP.host) return { host: this.#findRunning(), port }
    if (port > FIRST_CONTROLLER_ALIAS) return { host, port: CONTROLLER_PORT }

    const owner = this.#owners.get(`${host}:${port}`)
    if (owner === undefined) return address
    return owner === null ? { host, port: CLOSED_PORT } : { host: owner, port: CLIENT_PORT }
  }
}
