import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { LaunchedProcess, type Command } from '../process/launched-process.ts'

/** The login that every server accepts. */
export const USER = 'app'
export const PASSWORD = 'dummy-secret'

const START_TIMING = { intervalMs: 50, timeoutMs: 180_000 }
const PROBE_TIMEOUT_MS = 5000

export interface ServerSpec {
  readonly name: string
  readonly port: number
  /** Removed when the server stops. */
  readonly directory: string
  readonly command: Command
  readonly env?: NodeJS.ProcessEnv
  /** A signal that ends the server and its children without a clean shutdown. Default: SIGKILL. */
  readonly crashSignal?: NodeJS.Signals
  isReady(process: LaunchedProcess): boolean | Promise<boolean>
}

/** A database or storage server on loopback, which can be killed and restarted on the same port. */
export class ExternalServer implements AsyncDisposable {
  readonly port: number
  readonly directory: string
  readonly #spec: ServerSpec
  #process: LaunchedProcess | null = null

  private constructor(spec: ServerSpec) {
    this.port = spec.port
    this.directory = spec.directory
    this.#spec = spec
  }

  /** Rejects with the server's output if it does not become ready. */
  static async start(spec: ServerSpec): Promise<ExternalServer> {
    const server = new ExternalServer(spec)
    try {
      await server.restart()
      return server
    } catch (error) {
      await server.stop()
      throw error
    }
  }

  /** For the servers that speak HTTP. */
  get url(): string {
    return `http://127.0.0.1:${this.port}`
  }

  /** Crashes the server and keeps its data. */
  async kill(): Promise<void> {
    await this.#process?.stop(this.#spec.crashSignal ?? 'SIGKILL', PROBE_TIMEOUT_MS)
    this.#process = null
  }

  /** Kills the server if it is running, starts it and waits until it is ready. */
  async restart(): Promise<void> {
    await this.kill()
    const { name, command, directory, env } = this.#spec
    const started = new LaunchedProcess(command, {
      name,
      cwd: directory,
      env: { ...process.env, ...env },
    })
    this.#process = started
    await started.waitUntil('start', () => this.#spec.isReady(started), START_TIMING)
  }

  async stop(): Promise<void> {
    await this.kill()
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
  }
}

export function createServerDirectory(name: string): string {
  return mkdtempSync(join(tmpdir(), `kafkette-${name}-`))
}

export async function respondsOk(url: string): Promise<boolean> {
  const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS)
  const response = await fetch(url, { signal }).catch(() => null)
  await response?.body?.cancel()
  return response?.ok ?? false
}
