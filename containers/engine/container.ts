// A container while a command runs: its definition, files, log, network names and lifecycle.
import { randomBytes } from 'node:crypto'
import { KafketteError } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import type { ScramUser } from '../images/index.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { KILLED, TERMINATED } from '../model/docker-conventions.ts'
import type { Destination } from '../model/program.ts'
import type { RunningProject, ServerHandle } from '../servers/running-project.ts'
import type { Server } from '../servers/servers.ts'
import type { ScriptFiles } from '../shell/script-files.ts'
import { ContainerLog } from './container-log.ts'
import type { ZooKeeper } from './zookeeper.ts'

/** Docker's default network, in which containers have addresses but no names. */
export const BRIDGE = 'bridge'

export type ContainerStatus = 'created' | 'running' | 'paused' | 'exited'

/** Starts the processes of a container, until `signal` aborts. The result frees its ports. */
export type Starter = (container: Container, signal: AbortSignal) => Promise<() => Promise<void>>

export interface HealthCheck {
  readonly intervalMs: number
  readonly timeoutMs: number
  readonly startPeriodMs: number
  readonly retries: number
}

export interface RestartPolicy {
  readonly name: 'on-failure' | 'always' | 'unless-stopped'
  /** Zero means no limit. */
  readonly maxRetries: number
}

export interface ContainerOptions {
  /** Its `names` are its aliases. */
  readonly spec: ContainerSpec
  readonly networks: readonly string[]
  readonly labels: Readonly<Record<string, string>>
  /** Its name in the plan of a Compose project. */
  readonly serviceName?: string
  /** The servers of a container that has no plan, by port. */
  readonly destinations?: ReadonlyMap<number, Destination>
  /** Default: an empty log. */
  readonly log?: ContainerLog
  readonly hasTerminal?: boolean
  readonly removesOnExit?: boolean
  /** The containers that it reaches under another name, by that alias in lower case. */
  readonly links?: ReadonlyMap<string, string>
  /** Applies when its command or server exits by itself. Default: it stays exited. */
  readonly restartPolicy?: RestartPolicy
  /** The timing of `spec.healthCheck`. */
  readonly health?: HealthCheck
  /** The defaults of a stop through the Docker API. */
  readonly stopSignal?: string
  readonly stopSeconds?: number
  /** Each has the form `9092/tcp`. */
  readonly exposedPorts?: readonly string[]
}

export class Container {
  readonly id = randomBytes(32).toString('hex')
  readonly createdAt = new Date()
  readonly log: ContainerLog
  readonly options: ContainerOptions
  /** An IP address that only the other containers can use. */
  readonly address: string
  readonly networks: Set<string>
  /** The SCRAM users that its scripts have added for the first start of a node. */
  readonly users: ScramUser[] = []
  /** A start adds the host ports that the engine chooses, and a network adds its aliases. */
  spec: ContainerSpec
  status: ContainerStatus = 'created'
  health: 'starting' | 'healthy' | 'unhealthy' | null = null
  startedAt: Date | null = null
  finishedAt: Date | null = null
  exitCode = 0
  isRestarting = false
  /** How often its restart policy has started it again. */
  restartCount = 0
  /** Its servers belong to this project, which may have those of other containers too. */
  project: RunningProject | null = null
  /** The servers that start when a client first connects. */
  lazyServers: readonly Server[] = []
  /** Pending until the command has launched a server or has ended. It never rejects. */
  launching: Promise<void> | null = null
  /** Set while its server is starting. It never rejects. */
  serverStart: Promise<void> | null = null
  /** Set once its command has started ZooKeeper. */
  zookeeper: ZooKeeper | null = null
  /** Called with Docker's name for each change of its status or health. */
  onChange: (action: string) => void = () => undefined
  readonly #starter: Starter
  #files: Promise<ScriptFiles> | null = null
  #release: (() => Promise<void>) | null = null
  #running = new AbortController()
  #exit = Promise.withResolvers<number>()
  /** Lifecycle changes happen one at a time. */
  #lastChange: Promise<unknown> = Promise.resolve()

  constructor(options: ContainerOptions, address: string, starter: Starter) {
    const { spec } = options
    const shortId = this.id.slice(0, 12)
    const name = spec.name || `kafkette-${shortId}`
    const hostname = spec.hostname || shortId
    const names = [address, name, hostname, shortId, ...spec.names].map((each) =>
      each.toLowerCase(),
    )

    this.options = options
    this.log = options.log ?? new ContainerLog()
    this.address = address
    this.networks = new Set(options.networks)
    this.spec = { ...spec, name, hostname, names: [...new Set(names)] }
    this.#starter = starter
  }

  get isRunning(): boolean {
    return this.status === 'running' || this.status === 'paused'
  }

  /** Aborts when the container begins to stop. */
  get signal(): AbortSignal {
    return this.#running.signal
  }

  /** Resolves with the exit code when it next exits. */
  get nextExit(): Promise<number> {
    return this.#exit.promise
  }

  get servers(): readonly Server[] {
    const all = [...(this.project?.plan.servers ?? []), ...this.lazyServers]
    return all.filter(
      ({ service }) => service.name === (this.options.serviceName ?? this.spec.name),
    )
  }

  /** The files outlast a restart. Loads the shell. */
  files(): Promise<ScriptFiles> {
    return (this.#files ??= import('../shell/shell.ts').then(({ createFiles }) =>
      createFiles(this.spec.files, true),
    ))
  }

  /** Returns false if it is already running. Its servers become ready later. */
  start(): Promise<boolean> {
    return this.#change(async () => {
      if (this.isRunning) return false

      this.#running = new AbortController()
      this.#release = await this.#starter(this, this.signal)
      this.status = 'running'
      this.startedAt = new Date()
      this.exitCode = 0
      this.onChange('start')
      return true
    })
  }

  /** Kills the servers after `graceMs`. Returns false if it is not running. */
  stop(graceMs: number, exitCode = graceMs > 0 ? TERMINATED : KILLED): Promise<boolean> {
    return this.#change(async () => {
      if (!this.isRunning) return false

      const handles = this.#handles()
      this.#running.abort()
      if (this.options.serviceName === undefined) this.project?.endDiagnoses()
      if (graceMs > 0)
        await within({ timeoutMs: graceMs }, Promise.allSettled(handles.map(shutDown)))
      await Promise.all(handles.map((handle) => handle.kill()))
      await this.#release?.()

      this.status = 'exited'
      this.finishedAt = new Date()
      this.exitCode = exitCode
      this.onChange('die')
      this.#exit.resolve(exitCode)
      this.#exit = Promise.withResolvers()
      return true
    })
  }

  async restart(graceMs: number): Promise<void> {
    this.isRestarting = true
    try {
      await this.stop(graceMs)
      await this.start()
    } finally {
      this.isRestarting = false
    }
  }

  /** The aliases apply from its next start. */
  join(network: string, aliases: readonly string[]): void {
    const names = new Set([...this.spec.names, ...aliases.map((alias) => alias.toLowerCase())])
    this.networks.add(network)
    this.spec = { ...this.spec, names: [...names] }
  }

  /** Suspends its servers. Throws `KafketteError` CONTAINER_STATE unless it is running. */
  async pause(): Promise<void> {
    await this.serverStart
    await this.#change(async () => {
      this.expectStatus('running')
      for (const handle of this.#handles()) await handle.pause()
      this.status = 'paused'
      this.onChange('pause')
    })
  }

  /** Throws `KafketteError` CONTAINER_STATE unless it is paused. */
  resume(): Promise<void> {
    return this.#change(async () => {
      this.expectStatus('paused')
      for (const handle of this.#handles()) await handle.resume()
      this.status = 'running'
      this.onChange('unpause')
    })
  }

  /** Throws `KafketteError` CONTAINER_STATE. */
  expectStatus(status: ContainerStatus): void {
    if (this.status === status) return
    throw new KafketteError(
      'CONTAINER_STATE',
      `Container ${this.spec.name} is not ${status}; it is ${this.status}`,
    )
  }

  /** A Compose project has no process for ZooKeeper, so a test must not believe that it stopped one. */
  #handles(): ServerHandle[] {
    const isAdopted = this.options.serviceName !== undefined
    if (isAdopted && this.servers.length === 0) {
      const text = `${this.spec.name} has no server of its own in this project, so it cannot stop or pause`
      throw new KafketteError('UNSUPPORTED', text)
    }
    return this.servers.flatMap((server) => this.project?.handleOf(server) ?? [])
  }

  #change<T>(action: () => Promise<T>): Promise<T> {
    const result = this.#lastChange.then(action)
    this.#lastChange = result.catch(() => undefined)
    return result
  }
}

async function shutDown(handle: ServerHandle): Promise<void> {
  await handle.resume()
  await handle.stop()
}
