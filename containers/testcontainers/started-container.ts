import { once } from 'node:events'
import { join } from 'node:path'
import { PassThrough, type Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { DiagnoseOptions, Diagnosis } from '../../fixture/index.ts'
import {
  findOrigin,
  traceDirectory,
  type DiagnosisSource,
  type TestOrigin,
} from '../../fixture/internal.ts'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { ConfigError, KafketteError } from '../../src/base/errors.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { programUrl } from '../../src/real/program-url.ts'
import { assertRuntimeSupports } from '../../src/real/runtime-limits.ts'
import { SOCKET_VARIABLE } from '../compose/project-socket.ts'
import { copyFrames, followLog } from '../docker/exec-client.ts'
import { CANNOT_RUN } from '../model/docker-conventions.ts'
import {
  BROKER_PORT,
  COMPOSE_FILE,
  containerPort,
  SERVICE,
  writeComposeFile,
  type ContainerDefinition,
  type SaslSslListenerOptions,
} from './container-definition.ts'
import { findHostTool } from './host-tool.ts'

const MAIN = fileURLToPath(programUrl('../../cli/main', import.meta.url))
/** These variables would pass the test's configuration to the child, or point it at another cluster. */
const TEST_VARIABLE = /^(KAFKA_|KAFKETTE_|COMPOSE_|NODE_OPTIONS$|FORCE_COLOR$)/
const EXIT_TIMEOUT_MS = 15_000
const READY_POLL_MS = 10

/** A suite may start the same image for every test, and needs each line only once. */
const printedReleases = new Set<string>()

/** The part of the output of `kafkette compose --json` that is used here. */
interface ReadyInfo {
  readonly containerSocket: string
  readonly services: readonly [{ readonly release: string; readonly releaseReason: string }]
}

type Call =
  | { readonly kind: 'diagnose'; readonly options: DiagnoseOptions }
  /** Stops the broker. The process keeps its history until standard input closes. */
  | { readonly kind: 'stop' }

/** @internal */
export type ContainerRequest = Call & { readonly id: number }

/** @internal */
export interface StartOptions extends ContainerDefinition {
  readonly id: string
  readonly name: string
  readonly labels: Readonly<Record<string, string>>
  readonly login: SaslSslListenerOptions['sasl'] | undefined
  readonly startupTimeoutMs: number
  readonly logConsumer: ((stream: Readable) => unknown) | undefined
}

export interface ExecOptions {
  readonly env?: Readonly<Record<string, string>>
  readonly workingDir?: string
  /** Ignored with a warning. */
  readonly user?: string
}

export interface ExecResult {
  /** Both streams, in order of arrival. */
  readonly output: string
  readonly stdout: string
  readonly stderr: string
  readonly exitCode: number
}

export interface StoppedKafkaContainer {
  getId(): string
  copyArchiveFromContainer(path: string): Promise<NodeJS.ReadableStream>
}

/** A method that needs a container. It throws `KafketteError` UNSUPPORTED. */
type Unsupported = (...args: unknown[]) => never

/** A running broker. It does not keep the test's process alive, and ends with that process. */
export class StartedKafkaContainer implements AsyncDisposable {
  readonly #options: StartOptions
  readonly #directory = temporaryDirectory()
  /** The streams of `logs`. Each promise resolves when the current process has ended its log. */
  readonly #followers = new Map<PassThrough, Promise<void>>()
  #ports: ReadonlyMap<number, number> = new Map()
  #origin: TestOrigin | null = null
  #isWatched = false
  #requests = 0
  #socketPath = ''
  #process: LaunchedProcess | null = null
  #stopped: Promise<StoppedKafkaContainer> | null = null

  /** @internal */
  constructor(options: StartOptions) {
    this.#options = options
  }

  /** @internal */
  static async start(options: StartOptions): Promise<StartedKafkaContainer> {
    assertRuntimeSupports('compose')

    const container = new StartedKafkaContainer(options)
    try {
      container.#origin = await findOrigin()
      container.#ports = await writeComposeFile(container.#directory, options)
      await container.#launch()
      options.logConsumer?.(await container.logs())
      if (options.login !== undefined) await container.#addUser(options.login)

      if (container.#origin !== null) container.#watch(container.#origin)
      return container
    } catch (error) {
      await container.stop()
      throw error
    }
  }

  /** @internal */
  get isStopped(): boolean {
    return this.#stopped !== null
  }

  getHost(): string {
    return 'localhost'
  }

  /** Clients connect to `getMappedPort(9093)`. Throws `ConfigError` for a port that is not exposed. */
  getMappedPort(port: number | `${number}/${'tcp' | 'udp'}`, protocol?: string): number {
    const mapped = this.#ports.get(containerPort(port, protocol))
    if (mapped !== undefined) return mapped
    const known = [...this.#ports.keys()].join(', ')
    throw new ConfigError(`No port binding found for :${port}; the exposed ports are ${known}`)
  }

  getFirstMappedPort(): number {
    return this.getMappedPort([...this.#ports.keys()][0] ?? 0)
  }

  getHostname(): string {
    return this.#options.hostname
  }

  getId(): string {
    return this.#options.id
  }

  /** With a leading slash, as Docker reports it. */
  getName(): string {
    return `/${this.#options.name}`
  }

  getLabels(): Record<string, string> {
    return { ...this.#options.labels }
  }

  getNetworkNames(): string[] {
    return []
  }

  /** The container's log since its last start, and then its new output until it stops. */
  async logs(options: object = {}): Promise<Readable> {
    warnOfIgnored(Object.keys(options).map((name) => `the option ${name} of logs`))
    const stream = new PassThrough({ encoding: 'utf8' })
    if (this.#stopped === null) await this.#follow(stream)
    else stream.end(this.#process?.stderr)
    return stream
  }

  /**
   * Runs a command as an init script does, with Kafka's tools and a shell. Throws `KafketteError`
   * UNSUPPORTED if it needs another program.
   */
  async exec(command: string | readonly string[], options: ExecOptions = {}): Promise<ExecResult> {
    const { env = {}, workingDir = '/', ...ignored } = options
    warnOfIgnored(Object.keys(ignored).map((name) => `the option ${name} of exec`))

    const words = typeof command === 'string' ? command.trim().split(/\s+/) : command
    const flags = [
      `--workdir=${workingDir}`,
      ...Object.entries(env).map((entry) => `--env=${entry.join('=')}`),
    ]
    const hostTool = findHostTool(words, this.#options, (port) =>
      [...this.#ports.values()].includes(port) ? port : this.getMappedPort(port),
    )
    if (hostTool !== null) {
      process.emitWarning(
        'exec names a file of this machine, which Docker would not find; use withCopyFilesToContainer',
        'DeprecationWarning',
      )
    }

    const inContainer = ['compose', 'exec', '--no-input', ...flags, SERVICE, ...words]
    const child = this.#spawn(hostTool ?? inContainer, this.#socketPath)
    child.child.stdin.end()

    const { code, stdout, stderr } = await child.exited
    if (code === CANNOT_RUN) throw new KafketteError('UNSUPPORTED', stderr.trim())
    return { output: child.output, stdout, stderr, exitCode: code ?? 1 }
  }

  /** Restarts the broker with its data and ports. */
  async restart(_options?: object): Promise<void> {
    await this.#exit()
    await this.#launch()
    for (const stream of this.#followers.keys()) await this.#follow(stream)
  }

  /** Stops the broker and deletes its data. Safe to call twice. */
  stop(_options?: object): Promise<StoppedKafkaContainer> {
    return (this.#stopped ??= this.#stop())
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }

  readonly commit: Unsupported = unsupported('commit')
  readonly copyArchiveFromContainer: Unsupported = unsupported('copyArchiveFromContainer')
  readonly copyArchiveToContainer: Unsupported = unsupported('copyArchiveToContainer')
  readonly copyContentToContainer: Unsupported = unsupported('copyContentToContainer')
  readonly copyDirectoriesToContainer: Unsupported = unsupported('copyDirectoriesToContainer')
  readonly copyFilesToContainer: Unsupported = unsupported('copyFilesToContainer')
  readonly getIpAddress: Unsupported = unsupported('getIpAddress')
  readonly getNetworkId: Unsupported = unsupported('getNetworkId')

  async #stop(): Promise<StoppedKafkaContainer> {
    // The test that started the container may be failing, which its runner does not know yet.
    if (this.#isWatched && this.#origin?.isTestRunning() === true) {
      await this.#request({ kind: 'stop' }).catch(() => this.#exit())
    } else await this.#exit()

    for (const [stream, copied] of this.#followers) void copied.then(() => stream.end())
    removeDirectory(this.#directory)
    return { getId: () => this.getId(), copyArchiveFromContainer: this.copyArchiveFromContainer }
  }

  async #follow(stream: PassThrough): Promise<void> {
    const log = await followLog(this.#socketPath, SERVICE)
    // The start-up lines are always there, and later output must not keep this process alive.
    await once(log, 'readable')
    log.socket.unref()

    const copied = copyFrames(log, Buffer.of(), { stdout: stream, stderr: stream })
    // The process closes the connection when it stops.
    this.#followers.set(
      stream,
      copied.catch(() => undefined),
    )
  }

  #watch(origin: TestOrigin): void {
    const source: DiagnosisSource = {
      bootstrapServers: `${this.getHost()}:${this.getFirstMappedPort()}`,
      isStopped: () => this.isStopped,
      diagnose: (options) => this.#request({ kind: 'diagnose', options }) as Promise<Diagnosis>,
      release: () => this.#process?.child.stdin.end(),
    }
    origin.clusters.add(source, origin)
    this.#isWatched = true
  }

  async #request(call: Call): Promise<unknown> {
    const launched = this.#process
    if (launched?.child.stdin.writable !== true) {
      throw new KafketteError('STOPPED', 'The container has stopped')
    }

    this.#requests += 1
    const request: ContainerRequest = { id: this.#requests, ...call }
    launched.child.stdin.write(`${JSON.stringify(request)}\n`)

    const pattern = new RegExp(`^\\{"id":${request.id}\\b[^\\n]*\\n`, 'm')
    const [line] = await launched.waitForOutput(pattern, 'stdout', EXIT_TIMEOUT_MS)
    const { result, error } = JSON.parse(line) as { result?: unknown; error?: string }
    if (error !== undefined) throw new Error(error)
    return result
  }

  async #launch(): Promise<void> {
    const timeoutMs = this.#options.startupTimeoutMs
    const flags = ['--json', '--file', COMPOSE_FILE, '--data-dir', join(this.#directory, 'data')]
    if (this.#origin !== null) flags.push('--diagnosis-requests')
    const launched = this.#spawn(['compose', ...flags, '--timeout', `${timeoutMs}ms`])
    this.#process = launched
    const isReady = (): boolean => launched.stdout.includes('\n')
    await launched.waitUntil('start its broker', isReady, { intervalMs: READY_POLL_MS, timeoutMs })
    launched.unref()

    const ready = JSON.parse(launched.stdout) as ReadyInfo
    this.#socketPath = ready.containerSocket
    printRelease(ready)
    for (const [, text = ''] of launched.stderr.matchAll(/^.*?\bwarning: (.*)$/gm)) {
      process.emitWarning(text, { type: 'KafketteWarning', code: 'KAFKETTE_IGNORED_SETTING' })
    }
  }

  /** `kafkette compose --json` stops when its standard input closes. */
  async #exit(): Promise<void> {
    if (this.#process === null) return
    this.#process.ref()
    this.#process.child.stdin.end()
    await this.#process.wait(EXIT_TIMEOUT_MS)
  }

  async #addUser({ user }: SaslSslListenerOptions['sasl']): Promise<void> {
    const { addScramUser } = await import('./scram-user.ts')
    await addScramUser(`127.0.0.1:${this.getMappedPort(BROKER_PORT)}`, user)
  }

  #spawn(args: readonly string[], socketPath = ''): LaunchedProcess {
    if (this.#stopped !== null) throw new KafketteError('STOPPED', 'The container has stopped')
    const inherited = Object.entries(process.env).filter(([name]) => !TEST_VARIABLE.test(name))
    const traces = traceDirectory(undefined, process.env['KAFKETTE_TRACE'])
    return new LaunchedProcess([process.execPath, MAIN, ...args], {
      name: 'KafkaContainer',
      cwd: this.#directory,
      env: {
        ...Object.fromEntries(inherited),
        NO_COLOR: '1',
        KAFKETTE_TRACE: traces ?? '',
        [SOCKET_VARIABLE]: socketPath,
      },
    })
  }
}

/** @internal */
export function warnOfIgnored(names: readonly string[], hint = ''): void {
  if (names.length === 0) return
  process.emitWarning(
    `KafkaContainer runs without Docker, and ignores ${names.join(', ')}${hint}`,
    {
      type: 'KafketteWarning',
      code: 'KAFKETTE_IGNORED_OPTION',
    },
  )
}

function printRelease({ services: [{ release, releaseReason }] }: ReadyInfo): void {
  const line = `KafkaContainer is running as Kafka ${release}, because ${releaseReason}\n`
  if (!printedReleases.has(line)) process.stderr.write(line)
  printedReleases.add(line)
}

function unsupported(method: string): Unsupported {
  return () => {
    throw new KafketteError('UNSUPPORTED', `${method} needs a container, and the broker has none`)
  }
}
