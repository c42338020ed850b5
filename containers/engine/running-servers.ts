// The servers that the programs of a running container reach: its own, and those of its neighbours.
import { within } from '../../src/real/until.ts'
import { hasVariablesOf } from '../images/identify.ts'
import { listenerDestination } from '../init/listener-destination.ts'
import type { InitialUsers, ProgramLookup, ServerAccess } from '../init/program-calls.ts'
import { findTarget, type InitTarget } from '../init/targets.ts'
import {
  UnsupportedCall,
  type ProgramAddress,
  type Destination,
  type SuperUser,
} from '../model/program.ts'
import { isLocalHost } from '../network/local-hosts.ts'
import type { RunningProject } from '../servers/running-project.ts'
import type { ContainerNetwork } from './container-network.ts'
import type { ContainerState } from './container-state.ts'
import type { Container } from './container.ts'

/** Kafka's default for default.api.timeout.ms. */
const RETRY_TIMEOUT_MS = 60_000
/** Docker Compose creates all containers first, and starts those without `depends_on` at once. */
const BEFORE_LAUNCH: readonly ContainerState[] = ['created', 'launching', 'restarting']

const EMPTY_ZOOKEEPER = { kind: 'empty-zookeeper' } as const

type Reached = Destination | typeof EMPTY_ZOOKEEPER
type ServerTarget = Extract<InitTarget, { server: unknown }>

interface Process {
  readonly signal: AbortSignal
  /** Whether it is the container's own command. */
  readonly isMain: boolean
  readonly onLookup: (() => void) | undefined
}

export class RunningServers implements ServerAccess {
  readonly mayStartLater = true
  readonly #own: Container
  readonly #network: ContainerNetwork
  readonly #process: Process
  /** The containers for whose launch a client of this process has already waited. */
  readonly #awaited = new Set<Container>()

  constructor(own: Container, network: ContainerNetwork, process: Process) {
    this.#process = process
    this.#own = own
    this.#network = network
  }

  /** As in an init script, a program waits for a server that is starting. */
  resolve(address: ProgramAddress, lookup: ProgramLookup): Destination {
    const destination = this.#destinationOf(address, lookup.warn)
    this.#process.onLookup?.()

    if (destination.kind === 'empty-zookeeper') return this.#zookeeperWithoutBrokers(lookup)
    if (destination.kind !== 'closed') return destination

    const named = this.#containersAt(address)
    const found = this.#findServer(address)
    const isLazy =
      found !== null && named.some((each) => each.lazyServers.includes(found.target.server))
    if (!this.#repeatAfterStart(named, lookup) && isLazy)
      lookup.repeatAfter(() => found.project.restart(found.target.server))
    return destination
  }

  /** A script that only waits for ZooKeeper must not wait for the brokers. */
  #zookeeperWithoutBrokers(lookup: ProgramLookup): Destination {
    const awaitBroker = (): void => {
      const brokers = this.#network
        .neighboursOf(this.#own)
        .filter(({ spec }) => hasVariablesOf('broker', spec.environment))
      this.#repeatAfterStart(brokers, { ...lookup, retries: true })
    }

    return {
      kind: 'zookeeper',
      setSuperUsers: () => Promise.reject(noBroker()),
      get superUser(): SuperUser {
        awaitBroker()
        throw noBroker()
      },
    }
  }

  /** Returns false if no server of these containers is about to become ready. */
  #repeatAfterStart(containers: readonly Container[], lookup: ProgramLookup): boolean {
    const { signal, isMain } = this.#process
    const starting = containers.find(({ lifecycle }) => lifecycle.state === 'starting')
    if (starting !== undefined) {
      const start = starting.lifecycle.leaves('starting')
      lookup.repeatAfter(() => within({ timeoutMs: Infinity, signal }, start))
      return true
    }

    // A container's command cannot launch its server while it waits for it.
    const late = containers
      .filter((each) => !this.#awaited.has(each) && !(isMain && each === this.#own))
      .find(({ lifecycle }) => BEFORE_LAUNCH.includes(lifecycle.state))
    if (late === undefined || !lookup.retries) return false

    const launch = late.lifecycle.leaves(...BEFORE_LAUNCH)
    this.#awaited.add(late)
    lookup.repeatAfter(() => within({ timeoutMs: RETRY_TIMEOUT_MS, signal }, launch))
    return true
  }

  /** Whether a connection would succeed. It starts no server. */
  isOpen(address: ProgramAddress): boolean {
    if (this.#own.forwards.has(address.port)) return true

    const server = this.#findServer(address)?.target.server
    const isLazy = server !== undefined && this.#own.lazyServers.includes(server)
    return isLazy
      ? this.#own.lifecycle.state !== 'starting'
      : this.#destinationOf(address, () => undefined).kind !== 'closed'
  }

  #destinationOf(address: ProgramAddress, warn: ProgramLookup['warn']): Reached {
    const found = this.#findServer(address)
    if (found !== null) return serverDestination(found.project, found.target, warn)

    const named = this.#network.find(this.#own, address.host)
    if (named?.isRunning === true && named.zookeeper?.port === address.port) return EMPTY_ZOOKEEPER
    if (named !== undefined) return { kind: 'closed' }

    const plan = this.#own.project?.plan
    const other = plan && findTarget(plan, this.#own.spec, address)
    return other?.kind === 'skipped' ? other : { kind: 'external' }
  }

  isWrongLocalhost(address: ProgramAddress): boolean {
    const { target } = (isLocalHost(address.host) && this.#findServer(address)) || {}
    return (
      target?.kind === 'listener' &&
      !this.#own.spec.usesHostNetwork &&
      !this.#containersAt(address).some(({ servers }) => servers.includes(target.server))
    )
  }

  initialUsers(zookeeper: ProgramAddress | null): InitialUsers | null {
    const owner = zookeeper === null ? this.#own : this.#network.find(this.#own, zookeeper.host)
    if (owner === undefined || (zookeeper !== null && owner.zookeeper?.port !== zookeeper.port))
      return null

    const hasStarted = owner.project !== null || owner.zookeeper?.hasBrokers === true
    return { users: owner.users, hasStarted }
  }

  ownSuperUser(): SuperUser | null {
    const {
      project,
      servers: [server],
    } = this.#own
    return server === undefined ? null : (project?.superUserOf(server) ?? null)
  }

  awaitMetadata(): Promise<unknown> {
    return Promise.all(this.#projects().map((project) => project.awaitMetadata()))
  }

  #containersAt({ host }: ProgramAddress): Container[] {
    const named = this.#network.find(this.#own, host)
    return named === undefined ? [] : this.#network.atAddressOf(named)
  }

  #projects(): RunningProject[] {
    const neighbours = this.#network.neighboursOf(this.#own)
    return [...new Set(neighbours.flatMap(({ project }) => project ?? []))]
  }

  /** Prefers a running server, because any broker of a cluster can serve its ZooKeeper address. */
  #findServer(address: ProgramAddress): { project: RunningProject; target: ServerTarget } | null {
    const named = this.#network.find(this.#own, address.host)
    const isReachable = named !== undefined
    // No plan knows the alias of a link.
    const isLink = isReachable && this.#own.links.has(address.host.toLowerCase())
    const known = isLink ? { ...address, host: named.address } : address
    const found = this.#projects().flatMap((project) => {
      if (!isReachable && project !== this.#own.project) return []

      const target = findTarget(project.plan, this.#own.spec, known)
      return 'server' in target ? [{ project, target }] : []
    })

    const [first] = found
    if (first?.target.kind !== 'zookeeper') return first ?? null
    return found.find(({ project, target }) => project.isRunning(target.server)) ?? first
  }
}

function serverDestination(
  project: RunningProject,
  target: ServerTarget,
  warn: ProgramLookup['warn'],
): Reached {
  const { server } = target
  if (!project.isRunning(server))
    return target.kind === 'zookeeper' ? EMPTY_ZOOKEEPER : { kind: 'closed' }
  if (target.kind === 'listener') return listenerDestination(project.plan, target, warn)

  const superUser = project.superUserOf(server)
  if (superUser === null) return target.kind === 'zookeeper' ? EMPTY_ZOOKEEPER : { kind: 'closed' }
  return {
    kind: target.kind,
    superUser,
    setSuperUsers: (names) => project.setSuperUsers(server, names),
  }
}

function noBroker(): UnsupportedCall {
  return new UnsupportedCall(
    'ZooKeeper can only add SCRAM users until one of its brokers is running',
  )
}
