import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import { ConnectError } from '../../connect/api/index.ts'
import { clearTimeout, setTimeout } from '../../src/real/system-timers.ts'
import { requireDrivers } from '../common/drivers.ts'
import type { AccountUrl } from './login.ts'

/** Without these variables, the driver contacts cloud metadata services and loads native code. */
const DRIVER_VARIABLES = {
  SNOWFLAKE_DISABLE_PLATFORM_DETECTION: 'true',
  SNOWFLAKE_DISABLE_MINICORE: 'true',
  SF_TELEMETRY_DISABLE_CONNECTION_SHAPE: 'true',
  SF_OCSP_RESPONSE_CACHE_SERVER_ENABLED: 'false',
}
/** By default, V8 lets the garbage of each thread's requests grow to several times its live heap. */
const RESOURCE_LIMITS = { maxYoungGenerationSizeMb: 8 }
const LOGOUT_TIMEOUT_MS = 1000
const STOPPING: Failure = { code: '', message: 'The task is stopping', isTransient: true }

export interface Login extends AccountUrl {
  readonly username: string
  readonly privateKey: string
  readonly database: string
  readonly schema: string
  readonly role?: string
  readonly warehouse?: string
}

export type Bind = string | number
export type SnowflakeRow = readonly unknown[]

type Command =
  | { readonly kind: 'execute'; readonly sqlText: string; readonly binds: readonly Bind[] }
  | { readonly kind: 'logout' }
export type ThreadRequest = Command & { readonly id: number }

interface Failure {
  /** Snowflake's or the driver's error number. */
  readonly code: string
  readonly message: string
  /** Whether the statement may succeed in a new session. */
  readonly isTransient: boolean
}

export interface ThreadResponse {
  readonly id: number
  readonly rows?: readonly SnowflakeRow[]
  readonly failure?: Failure
}

export class SnowflakeError extends ConnectError {
  readonly failure: Failure

  constructor(failure: Failure) {
    super(failure.message)
    this.failure = failure
  }
}

/** The environment of the driver's thread. Variables that the user has set take precedence. */
export function driverEnvironment(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const missing = Object.entries(DRIVER_VARIABLES).filter(([name]) => (env[name] ?? '') === '')
  return { ...env, ...Object.fromEntries(missing) }
}

/**
 * A Snowflake session that logs in on demand. The driver runs in a thread of its own, because it
 * cannot cancel its requests and retry timers, and because its logger and environment variables
 * would otherwise be shared with an application that also uses the driver.
 */
export class SnowflakeSession {
  readonly #thread: Worker
  readonly #pending = new Map<number, (response: ThreadResponse) => void>()
  #nextId = 0
  /** Set once the session accepts no more statements. */
  #ended: Failure | null = null

  constructor(login: Login) {
    requireDrivers('The Snowflake connector', ['snowflake-sdk'])
    const entry = new URL(`driver-thread${extname(import.meta.url)}`, import.meta.url)
    const env = driverEnvironment(process.env)
    this.#thread = new Worker(entry, {
      workerData: login,
      env,
      execArgv: [],
      resourceLimits: RESOURCE_LIMITS,
    })
    this.#thread.on('message', (response: ThreadResponse) => this.#settle(response))
    this.#thread.on('error', (error: Error) => this.#end(crash(error.message)))
    this.#thread.on('exit', () => this.#end(crash('its thread has exited')))
  }

  /** Rejects with `SnowflakeError`. */
  execute(sqlText: string, binds: readonly Bind[] = []): Promise<readonly SnowflakeRow[]> {
    return this.#send({ kind: 'execute', sqlText, binds })
  }

  /** Abandons the session and its transaction. The next statement logs in again. */
  async logOut(): Promise<void> {
    let timer: ReturnType<typeof setTimeout> | undefined
    const timeout = new Promise((resolve) => (timer = setTimeout(resolve, LOGOUT_TIMEOUT_MS)))
    await Promise.race([this.#send({ kind: 'logout' }).catch(() => undefined), timeout])
    clearTimeout(timer)
  }

  /** Logs out and ends the thread. */
  async close(): Promise<void> {
    const loggedOut = this.logOut()
    // The rest of an interrupted transaction must not run in a new session, which would autocommit.
    this.#ended ??= STOPPING
    await loggedOut
    await this.destroy()
  }

  /** Closes the sockets without logging out. Pending and later statements fail as transient. */
  async destroy(): Promise<void> {
    this.#end(STOPPING)
    await this.#thread.terminate()
  }

  #send(command: Command): Promise<readonly SnowflakeRow[]> {
    if (this.#ended !== null) return Promise.reject(new SnowflakeError(this.#ended))
    const id = this.#nextId++
    return new Promise((resolve, reject) => {
      this.#pending.set(id, ({ rows = [], failure }) =>
        failure === undefined ? resolve(rows) : reject(new SnowflakeError(failure)),
      )
      this.#thread.postMessage({ ...command, id } satisfies ThreadRequest)
    })
  }

  #settle(response: ThreadResponse): void {
    this.#pending.get(response.id)?.(response)
    this.#pending.delete(response.id)
  }

  #end(reason: Failure): void {
    const failure = (this.#ended ??= reason)
    for (const id of this.#pending.keys()) this.#settle({ id, failure })
  }
}

function crash(reason: string): Failure {
  return { code: '', message: `The Snowflake driver failed: ${reason}`, isTransient: false }
}
