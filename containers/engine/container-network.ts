// Decides which containers can reach each other, and under which names.
import { join } from 'node:path'
import { KafketteError } from '../../src/base/errors.ts'
import { writeAtomically } from '../../src/real/detached-cluster.ts'
import { isLocalHost, LOCAL_HOSTS } from '../network/local-hosts.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import type { Routes } from '../network/routes.ts'
import { BRIDGE, type Container } from './container.ts'

/** RFC 5737 reserves these addresses, so a test that uses one from outside reaches no other server. */
const ADDRESSES = Array.from({ length: 253 }, (_, index) => `192.0.2.${index + 2}`)
/** No server can listen on this port. */
const CLOSED = { host: LOOPBACK, port: 0 }

export class ContainerNetwork {
  readonly containers = new Set<Container>()
  readonly #scratch: string

  constructor(scratch: string) {
    this.#scratch = scratch
  }

  /** Throws `KafketteError` UNSUPPORTED if there is none. */
  freeAddress(): string {
    const used = new Set([...this.containers].map(({ address }) => address))
    const address = ADDRESSES.find((each) => !used.has(each))
    if (address !== undefined) return address

    throw new KafketteError(
      'UNSUPPORTED',
      `At most ${ADDRESSES.length} containers can exist at once`,
    )
  }

  /** The container itself comes first, and a stopped one last, because another may have its name. */
  neighboursOf(own: Container): Container[] {
    const others = [...this.containers].filter(
      (each) => each !== own && sharedNetworks(own, each).length > 0,
    )
    return [own, ...others.sort((a, b) => Number(b.isRunning) - Number(a.isRunning))]
  }

  /** The container that `host` means inside `own`. */
  find(own: Container, host: string): Container | undefined {
    if (isLocalHost(host)) return own
    return this.neighboursOf(own).find((each) => namesFor(own, each).includes(host.toLowerCase()))
  }

  /** The container, and those that share its network namespace. */
  atAddressOf(own: Container): Container[] {
    const others = [...this.containers].filter(
      (each) => each !== own && each.address === own.address,
    )
    return [own, ...others]
  }

  /** The file from which the container's servers read their routes. */
  routesFileOf({ id }: Container): string {
    return join(this.#scratch, `${id}.routes.json`)
  }

  /** Call it before a server starts, and when one has stopped. */
  publishRoutes(): void {
    for (const container of this.containers) {
      if (container.project?.plan.network.routesFile === undefined) continue
      writeAtomically(this.routesFileOf(container), JSON.stringify(this.#routesOf(container)))
    }
  }

  #routesOf(own: Container): Routes {
    const routes = new Map<string, Routes[string]>(ADDRESSES.map((address) => [address, CLOSED]))

    for (const neighbour of this.neighboursOf(own).reverse()) {
      const names = namesFor(own, neighbour).filter((name) => !isLocalHost(name))
      for (const name of names) routes.set(name, CLOSED)

      const known = neighbour.project?.plan.network.routesOf({ service: neighbour.spec }) ?? {}
      const isLocal = neighbour !== own && neighbour.address === own.address
      const hosts = isLocal ? [...names, ...LOCAL_HOSTS] : names
      for (const [address, route] of Object.entries(known)) {
        const [, host = '', port = ''] = /^(.*?)(:\d+)?$/.exec(address) ?? []
        if (names.includes(host)) routes.set(address, route)
        // The neighbour's own plan knows neither its links nor who shares its network.
        if (host === neighbour.address) for (const each of hosts) routes.set(each + port, route)
      }
    }
    return Object.fromEntries(routes)
  }
}

function sharedNetworks(a: Container, b: Container): string[] {
  return [...a.networks].filter((name) => b.networks.has(name) && name !== 'none')
}

function namesFor(own: Container, other: Container): readonly string[] {
  const hasDns = own === other || sharedNetworks(own, other).some((name) => name !== BRIDGE)
  const aliases = [...own.links].flatMap(([alias, name]) =>
    [other.spec.name, other.id].includes(name) ? alias : [],
  )
  return [...(hasDns ? other.spec.names : [other.address]), ...aliases]
}
