// Runs the command of a container in the shell. Its launcher starts a server with the variables and
// files that the script has prepared, and the container exits when the command or the server does.
import { messageOf } from '../../src/base/errors.ts'
import { within } from '../../src/real/until.ts'
import { identifyCommand } from '../images/identify.ts'
import { zooKeeperLines } from '../images/startup-lines.ts'
import { zooKeeperPortOf } from '../images/zookeeper-mode.ts'
import { processWordsOf } from '../init/process-words.ts'
import { reachableText } from '../init/reachable-text.ts'
import { readLaunch } from '../init/read-launch.ts'
import { withLaunch } from '../init/with-launch.ts'
import { ContainerFiles } from '../model/container-files.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import { CANNOT_RUN } from '../model/docker-conventions.ts'
import { UnsupportedCall } from '../model/program.ts'
import type { FormClusters } from '../servers/servers.ts'
import type { CommandCall } from '../shell/command.ts'
import type { ProcessResult } from './container-shell.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'
import { watchHealth } from './exec.ts'
import { destinationOf, publishPorts } from './published-ports.ts'
import { launchServers } from './server-launch.ts'
import { logStartup } from './startup-log.ts'
import { ZooKeeper } from './zookeeper.ts'

/** A placeholder for the default command of an image. */
const DEFAULT_COMMAND = ['/entrypoint.sh']

export class MainProcess {
  readonly #container: Container
  readonly #context: EngineContext
  readonly #signal: AbortSignal
  /** Null until the command has launched a server. It never rejects. */
  #serverStart: Promise<void> | null = null

  constructor(container: Container, context: EngineContext, signal: AbortSignal) {
    this.#container = container
    this.#context = context
    this.#signal = signal
  }

  /** A `Starter`. Rejects if a published port is in use. */
  async start(): Promise<() => Promise<void>> {
    const container = this.#container
    const forwarder = await publishPorts(container, this.#context, (port) =>
      destinationOf(container, this.#context, port),
    )
    const { health } = container.options
    if (health !== undefined) void watchHealth(container, this.#context, health)

    // Once the command blocks or ends, the next container sees whether this one's server is starting.
    await new Promise<void>((onBlock) => {
      void this.#runCommand(onBlock)
        .catch((error: unknown) => this.#fail(messageOf(error)))
        .finally(onBlock)
    })

    return async () => {
      forwarder.close()
      await this.#serverStart
      await container.project?.stop()
      this.#context.network.publishRoutes()
    }
  }

  async #runCommand(onBlock: () => void): Promise<void> {
    const container = this.#container
    const words = processWordsOf(container.spec)

    const { runProcess } = await import('./container-shell.ts')
    const result = await runProcess(container, this.#context, {
      words: words.length === 0 || words.join(' ') === 'start' ? DEFAULT_COMMAND : words,
      signal: this.#signal,
      streamsScripts: true,
      write: ({ stdout = '', stderr = '' }) => {
        container.log.write('stdout', stdout)
        container.log.write('stderr', stderr)
      },
      onBlock,
      launch: (call, launcher) => this.#onLauncher(call, launcher),
    })
    if (result.kind === 'unsupported') await this.#continueWithout(result, words)

    // The shell has no jobs to wait for, so a script that ends in `wait` returns at once.
    const hasJobs = this.#serverStart !== null || container.forwards.size > 0
    if (result.kind === 'exited' && (result.exitCode !== 0 || !hasJobs))
      return this.#exit(result.exitCode)

    await container.lifecycle.leaves('paused')
    if (!this.#signal.aborted && container.lifecycle.state === 'launching')
      container.lifecycle.enter('running')
  }

  /** A server of a Compose file starts as under `kafkette compose`. Throws for any other container. */
  async #continueWithout(
    { reason, concernsSecurity }: Extract<ProcessResult, { kind: 'unsupported' }>,
    words: readonly string[],
  ): Promise<void> {
    const { isService, log } = this.#container
    const spec = await definitionOf(this.#container)
    const kind = identifyCommand(spec, [reachableText(spec, words).shell])
    if (!isService || kind === 'other' || concernsSecurity) throw new UnsupportedCall(reason)

    const line = `warning: the command did not run completely: ${reason}`
    log.write('stderr', `kafkette: ${line}\n`)
    this.#context.tell(this.#container, line)
    if (this.#serverStart !== null) return

    if (kind === 'zookeeper') this.#startZooKeeper(spec)
    else this.#startServer({ ...(await withLaunch(spec)), healthCheck: [] })
  }

  /** Throws `UnsupportedCall`. */
  #onLauncher(call: CommandCall, words: readonly string[]): void {
    const launch = readLaunch(call, words)
    const { environment, files } = launch
    const launched = { ...this.#container.spec, environment, files, launch }
    if (identifyCommand(launched, launch.words) === 'zookeeper')
      return this.#startZooKeeper(launched)

    if (this.#serverStart !== null) throw new UnsupportedCall('a container can run only one server')
    if (launch.gap !== null) throw new UnsupportedCall(`${launch.gap}; set variables instead`)
    this.#startServer(withoutScripts(launched))
  }

  #startZooKeeper(spec: ContainerSpec): void {
    const container = this.#container
    const port = zooKeeperPortOf(spec.environment)
    const zookeeper = (container.zookeeper ??= new ZooKeeper(port, {
      host: container.address,
      password: this.#context.password,
      users: container.users,
    }))
    container.log.writeLines(zooKeeperLines(spec.image, zookeeper.port, 'started'))

    within({ timeoutMs: Infinity, signal: this.#signal }, zookeeper.controller).then(
      (controller) => this.#startServer(withoutScripts(spec), () => [controller ?? []].flat()),
      () => undefined,
    )
  }

  #startServer(spec: ContainerSpec, form?: FormClusters): void {
    const container = this.#container
    const { lifecycle } = container
    const start = async (): Promise<void> => {
      // Unless the container is paused, it must enter the next state before its start returns.
      if (lifecycle.state === 'paused') await lifecycle.leaves('paused')
      this.#signal.throwIfAborted()
      lifecycle.enter('starting')

      // The controller in a ZooKeeper container has none of the published ports.
      const sharing = form === undefined ? this.#context.network.atAddressOf(container) : []
      const ports = sharing.flatMap((each) => each.spec.ports)
      const project = await launchServers(container, this.#context, { ...spec, ports }, form)
      this.#signal.throwIfAborted()
      lifecycle.enter('running')
      logStartup(container, this.#context.network)
      void project.failure.then(() => this.#exit(1))
    }

    this.#serverStart = start().catch((error: unknown) => this.#fail(messageOf(error)))
  }

  #fail(reason: string): void {
    if (this.#signal.aborted) return

    const { log, spec } = this.#container
    log.write('stderr', `kafkette: ${reason}\n`)
    this.#context.reject(spec.image ?? spec.name, reason)
    this.#exit(CANNOT_RUN)
  }

  #exit(exitCode: number): void {
    if (this.#signal.aborted) return

    const container = this.#container
    container.exit(exitCode).catch((error: unknown) => {
      this.#context.tell(container, `warning: ${messageOf(error)}`)
    })
  }
}

/** Docker Compose uploads inline configs before the start. Leaves out what the command has written. */
async function definitionOf(container: Container): Promise<ContainerSpec> {
  const files = await container.files()
  const { mounts, workingDirectory } = files.snapshot()
  const provided = [...mounts].filter(
    ([path]) => container.spec.files.mounts.has(path) || files.isProvided(path),
  )
  return { ...container.spec, files: new ContainerFiles(new Map(provided), workingDirectory) }
}

/** The engine itself runs the command and the health check, so the plan must not run them. */
function withoutScripts(spec: ContainerSpec): ContainerSpec {
  return { ...spec, startup: { entrypoint: null, command: null }, healthCheck: [] }
}
