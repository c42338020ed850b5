// The process of a Connect worker or a schema registry.
import { randomBytes } from 'node:crypto'
import type { WorkerEvent } from '../../connect/index.ts'
import type { Intercept } from '../../platform/registry/index.ts'
import type { LogLevel } from '../../src/base/log-options.ts'
import { ChildCalls, type ChildOptions } from '../../src/real/child-calls.ts'
import type { HttpResponse } from '../../src/real/http-exchange.ts'
import { programUrl } from '../../src/real/program-url.ts'
import { INTERNAL_USER, OWN_CLIENT_ID, ProcessPause } from '../../fixture/internal.ts'
import type { NetworkPlan } from '../network/network-plan.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { ROUTES_FILE_VARIABLE, ROUTES_VARIABLE } from '../network/routes.ts'
import type { Server } from './servers.ts'

const STOP_TIMEOUT_MS = 10_000
const PASSWORD_BYTES = 24
const PRELOAD = programUrl('../network/routes-preload', import.meta.url).href
/** Like a container, a server gets none of the shell's variables, except those that Node needs. */
const INHERITED =
  /^(NODE_|KAFKETTE_(?!CONTROL_TOKEN$)|LD_|DYLD_|(PATH|HOME|TMPDIR|TE?MP|TZ|SYSTEMROOT)$)/i

/** The configuration of a server process. It is sent over IPC, because it may contain passwords. */
export interface ServerSpec extends Pick<Server, 'kind' | 'properties' | 'environment'> {
  readonly logLevel: LogLevel
  /** A registry's listener for the fixture's own client. */
  readonly own: Record<'host' | 'user' | 'password', string> & { readonly port: number }
}

export type ServerCalls = {
  /** Resolves when the server is ready. */
  readonly start: (spec: ServerSpec) => Promise<void>
  /** Turns on notifications. From then on, each request to a registry waits for `respond`. */
  readonly watch: () => void
  /** Returns the normal response to a registry request. */
  readonly serve: (id: number) => Promise<HttpResponse>
  /** Null closes the connection. */
  readonly respond: (id: number, response: HttpResponse | null) => void
  readonly stop: () => Promise<void>
}

export type ServerNotice =
  | { readonly kind: 'event'; readonly event: WorkerEvent }
  | { readonly kind: 'leader'; readonly isLeader: boolean }
  | { readonly kind: 'request'; readonly id: number; readonly request: Parameters<Intercept>[0] }

interface Watcher {
  readonly onEvent?: (event: WorkerEvent) => void
  readonly intercept?: Intercept
}

export interface RestProcessOptions {
  readonly network: NetworkPlan
  readonly password: string
  readonly logLevel: LogLevel
  readonly onLine: (line: string) => void
  /** Called if a server that was ready exits by itself. */
  readonly onDied: (reason: string) => void
}

export function newPassword(): string {
  return randomBytes(PASSWORD_BYTES).toString('hex')
}

/** The variables and the network of a server's process. */
export function processOptionsOf(
  network: NetworkPlan,
  server: Server,
): Pick<ChildOptions, 'execArgv' | 'env'> {
  const inherited = Object.entries(process.env).filter(([name]) => INHERITED.test(name))
  return {
    execArgv: ['--import', PRELOAD],
    env: {
      ...Object.fromEntries(inherited),
      [ROUTES_VARIABLE]: JSON.stringify(network.routesOf(server)),
      [ROUTES_FILE_VARIABLE]: network.routesFile ?? '',
    },
  }
}

/** One incarnation of a server. Node starts at once, and the server at `start`. */
export class RestProcess {
  readonly pid: number
  /** Why the process exited, unless it was stopped or killed. */
  crash: string | null = null
  /** Whether a watched registry is the leader. */
  isLeader = false
  readonly #spec: ServerSpec
  readonly #calls: ChildCalls<ServerCalls>
  readonly #killer = new AbortController()
  #started: Promise<void> | null = null
  #isReady = false
  #pause: ProcessPause | null = null
  #watcher: Watcher = {}

  constructor(server: Server, { network, password, logLevel, onLine, onDied }: RestProcessOptions) {
    const { kind, properties, environment, service } = server
    this.#spec = {
      kind,
      // Request faults, checks and diagnoses ignore this client ID.
      properties: {
        ...(kind === 'registry' && { 'kafkastore.client.id': OWN_CLIENT_ID }),
        ...properties,
      },
      environment,
      logLevel,
      own: { host: LOOPBACK, port: network.ownPortOf(server), user: INTERNAL_USER, password },
    }

    this.#calls = new ChildCalls<ServerCalls>(
      '../../cli/compose/server-process',
      import.meta.url,
      this.#killer.signal,
      {
        ...processOptionsOf(network, server),
        onLine,
        onNotice: (notice: ServerNotice) => this.#onNotice(notice),
      },
    )
    this.pid = this.#calls.pid ?? -1

    void this.#calls.ended.then((reason) => {
      this.#pause?.stopGuard()
      if (this.#killer.signal.aborted) return

      this.crash = `The process of ${service.name} has ended (${reason})`
      if (this.#isReady) onDied(reason)
    })
  }

  get hasEnded(): boolean {
    return this.crash !== null || this.#killer.signal.aborted
  }

  get isReady(): boolean {
    return this.#isReady && !this.hasEnded
  }

  /** Safe to call twice. */
  async start(): Promise<void> {
    await (this.#started ??= this.#calls.call('start', this.#spec))
    this.#isReady = true
  }

  async watch(watcher: Watcher): Promise<void> {
    this.#watcher = watcher
    await this.#calls.call('watch')
  }

  pause(): void {
    this.#pause ??= new ProcessPause(this.#calls)
  }

  async resume(): Promise<void> {
    this.#pause?.end()
    this.#pause = null
  }

  async stop(): Promise<void> {
    const timer = setTimeout(() => this.#killer.abort(), STOP_TIMEOUT_MS)
    await this.#calls.call('stop').catch(() => undefined)
    clearTimeout(timer)

    await this.kill()
  }

  async kill(): Promise<void> {
    this.#killer.abort()
    await this.#calls.ended
  }

  #onNotice(notice: ServerNotice): void {
    if (notice.kind === 'event') this.#watcher.onEvent?.(notice.event)
    else if (notice.kind === 'leader') this.isLeader = notice.isLeader
    // The calls fail if the process has ended, which also ends the request.
    else this.#intercept(notice.id, notice.request).catch(() => undefined)
  }

  async #intercept(id: number, request: Parameters<Intercept>[0]): Promise<void> {
    const serve = (): Promise<HttpResponse> => this.#calls.call('serve', id)
    const response = await (this.#watcher.intercept?.(request, serve) ?? serve())
    await this.#calls.call('respond', id, response)
  }
}
