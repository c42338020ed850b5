// Runs the command of a container in the shell. Its launcher starts a server with the variables and
// files that the script has prepared, and the container exits when the command or the server does.
import { messageOf } from '../../src/base/errors.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { within } from '../../src/real/until.ts'
import { identifyCommand } from '../images/identify.ts'
import { ZOOKEEPER_PORT } from '../images/zookeeper-mode.ts'
import { defaultEntrypoint } from '../init/find-scripts.ts'
import { readLaunch } from '../init/read-launch.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { UnsupportedCall } from '../model/program.ts'
import { LOOPBACK, PortForwarder } from '../network/port-forwarder.ts'
import { findRoute } from '../network/routes.ts'
import type { FormClusters } from '../servers/servers.ts'
import type { CommandCall } from '../shell/command.ts'
import { CANNOT_RUN } from '../model/docker-conventions.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'
import { watchHealth } from './exec.ts'
import { launchServers, logReadyLines } from './server-launch.ts'
import { ZooKeeper } from './zookeeper.ts'

/** A placeholder for the default command of an image. */
const DEFAULT_COMMAND = ['/entrypoint.sh']

export class MainProcess {
  readonly #container: Container
  readonly #context: EngineContext
  readonly #signal: AbortSignal
  readonly #forwarder = new PortForwarder()
  /** Resolves when the published ports reach a server, or when it is certain that they never will. */
  readonly #serving = Promise.withResolvers<void>()
  /** Resolves when the command has launched its server, waits for something, or has ended. */
  readonly #blocked = Promise.withResolvers<void>()
  readonly #launched = Promise.withResolvers<void>()
  readonly #httpPorts = new Map<number, Promise<number>>()
  #hasServer = false

  constructor(container: Container, context: EngineContext, signal: AbortSignal) {
    this.#container = container
    this.#context = context
    this.#signal = signal
  }

  /** A `Starter`. Rejects if a published port is in use. */
  async start(): Promise<() => Promise<void>> {
    const container = this.#container
    await this.#publishPorts().catch((error: unknown) => {
      this.#forwarder.close()
      throw error
    })

    container.launching = this.#launched.promise
    const { health } = container.options
    if (health !== undefined) void watchHealth(container, this.#context, health)
    void this.#runCommand()
      .catch((error: unknown) => this.#fail(messageOf(error)))
      .finally(() => {
        this.#endLaunching()
        this.#blocked.resolve()
      })

    // The next container then sees that this one's server is starting, and waits for it.
    await this.#blocked.promise
    return () => this.#release()
  }

  async #release(): Promise<void> {
    const container = this.#container
    this.#forwarder.close()
    await container.serverStart
    await container.project?.stop()

    container.project = null
    container.lazyServers = []
    this.#context.network.publishRoutes()
  }

  /** A port keeps its number after a restart, because a broker has advertised it. */
  async #publishPorts(): Promise<void> {
    const container = this.#container
    const ports = []
    for (const port of container.spec.ports) {
      const published = port.published ?? (await findFreePort())
      const to = (): Promise<number> => this.#serverPortOf(port.target)
      await this.#forwarder.listen({
        service: container.spec.name,
        host: LOOPBACK,
        port: published,
        to,
      })
      ports.push({ ...port, published })
    }

    container.spec = { ...container.spec, ports }
    this.#forwarder.open()
  }

  async #serverPortOf(port: number): Promise<number> {
    await this.#serving.promise

    const { project, spec, address, lazyServers } = this.#container
    const route = findRoute(project?.plan.network.routesOf({ service: spec }) ?? {}, {
      host: address,
      port,
    })
    if (route === null) return this.#httpPortOf(port)

    const server = project?.plan.network.serverAt(route)
    if (server !== undefined && lazyServers.includes(server)) await project?.restart(server)
    return route.port
  }

  /** Rejects unless it is a port of Redpanda's own APIs. */
  async #httpPortOf(port: number): Promise<number> {
    const { project, spec, address } = this.#container
    const { findTarget } = await import('../init/targets.ts')
    const target = project && findTarget(project.plan, spec, { host: address, port })
    if (target?.kind.startsWith('redpanda') !== true)
      throw new Error(`No server listens on port ${port}`)

    const { serveRedpandaHttp } = await import('./redpanda-http.ts')
    const served =
      this.#httpPorts.get(port) ?? serveRedpandaHttp(this.#container, this.#context, port)
    this.#httpPorts.set(port, served)
    return served
  }

  async #runCommand(): Promise<void> {
    const container = this.#container
    const { entrypoint, command } = container.spec.startup
    const given = [
      ...(entrypoint ?? defaultEntrypoint(container.spec.image, command ?? [])),
      ...(command ?? []),
    ]

    const { runProcess } = await import('./container-shell.ts')
    const result = await runProcess(container, this.#context, {
      words: given.length === 0 || given.join(' ') === 'start' ? DEFAULT_COMMAND : given,
      signal: this.#signal,
      streamsScripts: true,
      write: ({ stdout = '', stderr = '' }) => {
        container.log.write('stdout', stdout)
        container.log.write('stderr', stderr)
      },
      onBlock: this.#blocked.resolve,
      launch: (call, words) => this.#onLauncher(call, words),
    })

    if (result.kind === 'unsupported') return this.#fail(result.reason)
    // The shell has no jobs to wait for, so a script that ends in `wait` returns at once.
    const keepsRunning = result.kind !== 'exited' || (result.exitCode === 0 && this.#hasServer)
    if (!keepsRunning) this.#exit(result.exitCode)
  }

  /** Throws `UnsupportedCall`. */
  #onLauncher(call: CommandCall, words: readonly string[]): void {
    const { spec, address } = this.#container
    const launch = readLaunch(call, words)
    const { environment: env, files } = launch
    // The command is already running, so the plan must not treat it as an init script.
    const startup = { entrypoint: null, command: null }
    const launched = { ...spec, environment: env, files, launch, startup, healthCheck: [] }

    if (identifyCommand(launched, launch.words) === 'zookeeper') {
      const port = Number(env['ZOOKEEPER_CLIENT_PORT'] ?? env['ZOO_PORT_NUMBER'] ?? ZOOKEEPER_PORT)
      const shared = {
        host: address,
        password: this.#context.password,
        users: this.#container.users,
      }
      return this.#startZooKeeper(
        launched,
        this.#container.zookeeper ?? new ZooKeeper(port, shared),
      )
    }

    if (this.#hasServer) throw new UnsupportedCall('a container can run only one server')
    if (launch.gap !== null) throw new UnsupportedCall(`${launch.gap}; set variables instead`)
    this.#startServer(launched)
  }

  #startZooKeeper(launched: ContainerSpec, zookeeper: ZooKeeper): void {
    const container = this.#container
    container.zookeeper = zookeeper
    container.log.write('stdout', `binding to port 0.0.0.0/0.0.0.0:${zookeeper.port}\n`)

    within({ timeoutMs: Infinity, signal: this.#signal }, zookeeper.controller).then(
      (controller) =>
        this.#startServer({ ...launched, ports: [] }, () => [controller ?? []].flat()),
      () => undefined,
    )
  }

  #startServer(launched: ContainerSpec, form?: FormClusters): void {
    const start = async (): Promise<void> => {
      const project = await launchServers(this.#container, this.#context, launched, form)
      this.#serving.resolve()
      logReadyLines(this.#container)
      void project.failure.then(() => this.#exit(1))
    }

    this.#hasServer = true
    this.#container.serverStart = start()
      .catch((error: unknown) => this.#fail(messageOf(error)))
      .finally(() => (this.#container.serverStart = null))
    this.#endLaunching()
  }

  /** After a restart, the container has another main process. */
  #endLaunching(): void {
    if (this.#container.launching === this.#launched.promise) this.#container.launching = null
    this.#launched.resolve()
  }

  #fail(reason: string): void {
    if (this.#signal.aborted) return

    const { log, spec } = this.#container
    log.write('stderr', `kafkette: ${reason}\n`)
    this.#context.reject(spec.image ?? spec.name, reason)
    this.#exit(CANNOT_RUN)
  }

  #exit(exitCode: number): void {
    if (!this.#signal.aborted) void this.#container.stop(0, exitCode)
  }
}
