import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Distribution } from './distribution.ts'
import { LaunchedProcess, type LaunchOptions } from './launched-process.ts'
import { HOST, writeProperties, type Properties } from './properties.ts'

const START_TIMEOUT_MS = 120_000
const HEALTH_TIMEOUT_MS = 10_000

export interface ConnectWorkerOptions {
  /** The working directory, which is created if necessary. */
  readonly directory: string
  readonly kind: 'distributed' | 'standalone'
  /** The worker configuration, without `listeners`. */
  readonly properties: Properties
  /** The port of the REST API. */
  readonly port: number
  /** The interval between readiness checks. Defaults to 200. */
  readonly pollMs?: number
  /** Replaces the default listener on the loopback interface. `url` reaches it. */
  readonly rest?: { readonly listeners: string; readonly url: string }
  /** Defaults to `health`, which Kafka has had since 3.9. */
  readonly healthPath?: string
  readonly launch?: LaunchOptions
}

/** A Connect worker process of Kafkette or Apache Kafka. */
export class ConnectWorker extends LaunchedProcess {
  readonly url: string
  readonly #options: ConnectWorkerOptions

  /** Returns before the worker is ready; see `ready`. */
  constructor(distribution: Distribution, options: ConnectWorkerOptions) {
    const { directory, kind, port, properties, rest } = options
    const url = rest?.url ?? `http://${HOST}:${port}`
    const file = join(directory, `connect-${port}.properties`)
    mkdirSync(directory, { recursive: true })
    writeProperties(file, { ...properties, listeners: rest?.listeners ?? url })
    const name = `${distribution.name} Connect worker`
    super([...distribution.command(`connect-${kind}`), file], {
      name,
      cwd: directory,
      detached: true,
      ...options.launch,
    })
    this.url = url
    this.#options = options
  }

  /** Resolves when the worker is ready. Rejects like `ready`. */
  static async start(
    distribution: Distribution,
    options: ConnectWorkerOptions,
  ): Promise<ConnectWorker> {
    const worker = new ConnectWorker(distribution, options)
    await worker.ready()
    return worker
  }

  /** Resolves when `GET /health` succeeds. Otherwise kills the worker and rejects with its output. */
  async ready(): Promise<void> {
    const timing = { intervalMs: this.#options.pollMs ?? 200, timeoutMs: START_TIMEOUT_MS }
    try {
      await this.waitUntil('start', () => this.#isHealthy(), timing)
    } catch (error) {
      await this.stop('SIGKILL')
      throw error
    }
  }

  async #isHealthy(): Promise<boolean> {
    const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS)
    const url = `${this.url}/${this.#options.healthPath ?? 'health'}`
    const response = await fetch(url, { signal, headers: { connection: 'close' } }).catch(
      () => null,
    )
    await response?.body?.cancel()
    // A REST extension that requires a login is installed just before the worker joins its group.
    return response !== null && (response.ok || response.status === 401)
  }
}
