// Orders a project's init scripts and servers. A server starts when a script first connects to it,
// or else after the scripts. A script can therefore add the users that a broker needs to start.
import type { KafkaCluster } from '../servers/kafka-clusters.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import type { Server } from '../servers/servers.ts'
import type { InitScript } from './find-scripts.ts'
import type { ContainerProgram, SuperUser } from '../model/program.ts'
import { Turns } from './turns.ts'

/** The start order, because each kind of server may depend on the earlier ones. */
const KINDS: readonly Server['kind'][] = ['broker', 'registry', 'connect']
/** In simulated time. Files without `depends_on` rely on a JVM starting more slowly than a script. */
const SERVER_START_MS = 30_000

export interface StartOptions {
  /** Starts a server, or the whole cluster of a node. A second call has no effect. */
  readonly start: (server: Server) => Promise<void>
  readonly superUser: (cluster: KafkaCluster) => Promise<SuperUser>
  readonly setSuperUsers: (cluster: KafkaCluster, names: readonly string[]) => Promise<void>
  /** Resolves when every running broker has the latest metadata. */
  readonly awaitMetadata: () => Promise<unknown>
  readonly programs: () => Promise<Readonly<Record<string, ContainerProgram>>>
  readonly log: (service: string, line: string) => void
  readonly signal: AbortSignal
  /** The limit for each script, without its waits for servers and other scripts. */
  readonly timeoutMs: number
}

/** A script that `failed` would fail in Docker too. One that Kafkette `stopped` might not. */
export type ScriptStatus = 'finished' | 'failed' | 'stopped'

export class InitSchedule {
  readonly plan: ProjectPlan
  readonly options: StartOptions
  readonly turns = new Turns()
  /** The scripts that have ended. */
  readonly statuses = new Map<ContainerSpec, ScriptStatus>()
  readonly started = new Set<Server>()

  constructor(plan: ProjectPlan, options: StartOptions) {
    this.plan = plan
    this.options = options
  }

  /** Resolves at the script's first turn, when the scripts that it depends on have ended. */
  enqueue(script: InitScript): Promise<void> {
    const earlier = this.scriptsBefore([script.service], script)
    return this.turns.join(0, () => this.#haveEnded(earlier), KINDS.length)
  }

  /** Starts a server for a script, after the other scripts that the server depends on. */
  async startFor(script: InitScript, server: Server): Promise<void> {
    const rank = KINDS.indexOf(server.kind)
    const nodes = this.clusterOf(server)?.nodes ?? [server]
    const needed = [...this.plan.servers.filter(({ kind }) => KINDS.indexOf(kind) < rank), ...nodes]
    const earlier = this.scriptsBefore(
      needed.map(({ service }) => service),
      script,
    )

    const isReady = (): boolean => this.started.has(server) || this.#haveEnded(earlier)
    await this.turns.wait(SERVER_START_MS, isReady, rank)
    await this.start(needed)
  }

  async start(servers: readonly Server[]): Promise<void> {
    for (const kind of KINDS) {
      this.options.signal.throwIfAborted()
      const members = servers.filter((each) => each.kind === kind && !this.started.has(each))
      await Promise.all(members.map((each) => this.options.start(each)))
      for (const member of members) this.started.add(member)
    }
  }

  clusterOf(server: Server): KafkaCluster | undefined {
    return this.plan.clusters.find(({ nodes }) => nodes.includes(server))
  }

  /** The scripts of these services and of all that they depend on, apart from `own`. */
  scriptsBefore(services: readonly ContainerSpec[], own: InitScript): InitScript[] {
    const found = new Set(services)
    for (const { dependencies } of found) {
      for (const other of this.plan.project.services) {
        if (dependencies.has(other.name)) found.add(other)
      }
    }
    return this.plan.scripts.filter((script) => script !== own && found.has(script.service))
  }

  #haveEnded(scripts: readonly InitScript[]): boolean {
    return scripts.every(({ service }) => this.statuses.has(service))
  }
}
