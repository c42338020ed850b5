// A container while a command runs: its definition, files, log, network names and lifecycle.
import { randomBytes } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { KafketteError } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import type { ScramUser } from '../images/index.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { CANNOT_RUN, KILLED, SERVICE_LABEL, TERMINATED } from '../model/docker-conventions.ts'
import type { ProgramAddress } from '../model/program.ts'
import type { RunningProject, ServerHandle } from '../servers/running-project.ts'
import type { Server } from '../servers/servers.ts'
import type { ScriptFiles } from '../shell/script-files.ts'
import { ContainerLog } from './container-log.ts'
import { ContainerLifecycle, type ContainerState, type ContainerStatus } from './container-state.ts'
import type { ZooKeeper } from './zookeeper.ts'

/** Docker's default network, in which containers have addresses but no names. */
export const BRIDGE = 'bridge'
/** As in Docker, the delay of a restart policy doubles up to a limit. */
const FIRST_RESTART_DELAY_MS = 100
const MAX_RESTART_DELAY_MS = 60_000

/**
 * Starts the processes of a container, until `signal` aborts, and takes it from the state `launching`
 * to `running`, perhaps later. The result frees its ports.
 */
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
  /** Default: an empty log. */
  readonly log?: ContainerLog
  readonly hasTerminal?: boolean
  readonly removesOnExit?: boolean
  /** The name or ID of each container that it reaches under an alias, by that alias in lower case. */
  readonly links?: ReadonlyMap<string, string>
  /** The container whose address, names and ports it shares. */
  readonly networkOwner?: string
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

interface Attached {
  readonly project: RunningProject
  readonly lazyServers: readonly Server[]
}

export class Container {
  readonly id = randomBytes(32).toString('hex')
  readonly createdAt = new Date()
  readonly lifecycle = new ContainerLifecycle()
  readonly log: ContainerLog
  readonly options: ContainerOptions
  /** An IP address that only the other containers can use. */
  readonly address: string
  readonly networks: Set<string>
  readonly links: Map<string, string>
  /** The SCRAM users that its scripts have added for the first start of a node. */
  readonly users: ScramUser[] = []
  /** The address to which socat forwards each of its ports. */
  readonly forwards = new Map<number, ProgramAddress>()
  /** A start adds the host ports that the engine chooses, and a network adds its aliases. */
  spec: ContainerSpec
  health: 'starting' | 'healthy' | 'unhealthy' | null = null
  startedAt: Date | null = null
  finishedAt: Date | null = null
  exitCode = 0
  /** How often its restart policy has started it again. */
  restartCount = 0
  /** Set once its command has started ZooKeeper. */
  zookeeper: ZooKeeper | null = null
  /** Called with Docker's name for each change of its status or health. */
  onChange: (action: string) => void = () => undefined
  readonly #starter: Starter
  #files: Promise<ScriptFiles> | null = null
  #release: (() => Promise<void>) | null = null
  #attached: Attached | null = null
  #stateBeforePause: ContainerState = 'running'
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
    this.links = new Map(options.links)
    this.spec = { ...spec, name, hostname, names: [...new Set(names)] }
    this.#starter = starter
  }

  get status(): ContainerStatus {
    return this.lifecycle.status
  }

  /** Whether Docker Compose has created it. */
  get isService(): boolean {
    return SERVICE_LABEL in this.options.labels
  }

  /** Its servers belong to this project, which may have those of other containers too. */
  get project(): RunningProject | null {
    return this.#attached?.project ?? null
  }

  /** The servers that start when a client first connects. */
  get lazyServers(): readonly Server[] {
    return this.#attached?.lazyServers ?? []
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

  /** Gives it servers, until it exits. */
  attach(project: RunningProject, lazyServers: readonly Server[] = []): void {
    this.#attached = { project, lazyServers }
  }

  /** Returns false if it is already running. Its servers become ready later. */
  start(): Promise<boolean> {
    return this.#change(() => this.#start())
  }

  /** Kills the servers after `graceMs`. Returns false if it is not running. */
  stop(graceMs: number, exitCode = exitCodeOf(graceMs)): Promise<boolean> {
    return this.#change(async () => {
      if (this.isRunning) await this.#stop(graceMs, exitCode, 'exited')
      else if (this.status === 'restarting') this.lifecycle.enter('exited')
      else return false
      return true
    })
  }

  restart(graceMs: number, exitCode = exitCodeOf(graceMs)): Promise<void> {
    return this.#change(async () => {
      if (this.isRunning) await this.#stop(graceMs, exitCode, 'restarting')
      await this.#start()
    })
  }

  /** Its command or its server has ended by itself, so its restart policy applies. */
  async exit(exitCode: number): Promise<void> {
    const { signal } = this
    const restarts = this.#restartsAfter(exitCode)
    await this.#change(async () => {
      if (!signal.aborted) await this.#stop(0, exitCode, restarts ? 'restarting' : 'exited')
    })
    if (!restarts) return

    const delayMs = Math.min(FIRST_RESTART_DELAY_MS * 2 ** this.restartCount, MAX_RESTART_DELAY_MS)
    await delay(delayMs, undefined, { ref: false })
    await this.#change(async () => {
      if (this.status !== 'restarting' || this.signal !== signal) return
      this.restartCount += 1
      await this.#start()
    })
  }

  /** The aliases apply from its next start. */
  join(
    network: string,
    aliases: readonly string[],
    links: ContainerOptions['links'] = new Map(),
  ): void {
    const names = new Set([...this.spec.names, ...aliases.map((alias) => alias.toLowerCase())])
    this.networks.add(network)
    for (const [alias, name] of links) this.links.set(alias, name)
    this.spec = { ...this.spec, names: [...names] }
  }

  /** Suspends its servers. Throws `KafketteError` CONTAINER_STATE unless it is running. */
  async pause(): Promise<void> {
    const { lifecycle } = this
    const isPaused = await this.#change(async () => {
      this.expectStatus('running')
      if (lifecycle.state === 'starting') return false

      const handles = this.#handles()
      this.#stateBeforePause = lifecycle.state
      lifecycle.enter('paused')
      for (const handle of handles) await handle.pause()
      this.onChange('pause')
      return true
    })
    if (isPaused) return

    // A stop must not wait for this start.
    await lifecycle.leaves('starting')
    await this.pause()
  }

  /** Throws `KafketteError` CONTAINER_STATE unless it is paused. */
  resume(): Promise<void> {
    return this.#change(async () => {
      this.expectStatus('paused')
      for (const handle of this.#handles()) await handle.resume()
      this.lifecycle.enter(this.#stateBeforePause)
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

  async #start(): Promise<boolean> {
    if (this.isRunning) return false

    const stateAfterFailure = this.status === 'created' ? 'created' : 'exited'
    this.#running = new AbortController()
    this.lifecycle.enter('launching')
    try {
      this.#release = await this.#starter(this, this.signal)
    } catch (error) {
      this.#attached = null
      this.lifecycle.enter(stateAfterFailure)
      throw error
    }

    this.startedAt = new Date()
    this.exitCode = 0
    this.onChange('start')
    return true
  }

  async #stop(graceMs: number, exitCode: number, next: 'restarting' | 'exited'): Promise<void> {
    const handles = this.#handles()
    this.lifecycle.enter('stopping')
    this.#running.abort()
    if (this.options.serviceName === undefined) this.project?.endDiagnoses()

    try {
      if (graceMs > 0)
        await within({ timeoutMs: graceMs }, Promise.allSettled(handles.map(shutDown)))
      await Promise.all(handles.map((handle) => handle.kill()))
      await this.#release?.()
    } finally {
      this.#attached = null
      this.forwards.clear()
      this.finishedAt = new Date()
      this.exitCode = exitCode
      this.lifecycle.enter(next)
      this.onChange('die')
      this.#exit.resolve(exitCode)
      this.#exit = Promise.withResolvers()
    }
  }

  /** A command that Kafkette cannot run would fail in the same way again. */
  #restartsAfter(exitCode: number): boolean {
    const policy = this.options.restartPolicy
    if (policy === undefined || exitCode === CANNOT_RUN) return false

    const hasRetries = policy.maxRetries === 0 || this.restartCount < policy.maxRetries
    return policy.name !== 'on-failure' || (exitCode !== 0 && hasRetries)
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

function exitCodeOf(graceMs: number): number {
  return graceMs > 0 ? TERMINATED : KILLED
}

async function shutDown(handle: ServerHandle): Promise<void> {
  await handle.resume()
  await handle.stop()
}
