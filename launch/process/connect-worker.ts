import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Distribution } from './distribution.ts'
import { LaunchedProcess } from './launched-process.ts'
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
}

/** A Connect worker process of Kafkette or Apache Kafka. */
export class ConnectWorker extends LaunchedProcess {
  readonly url: string

  private constructor(distribution: Distribution, options: ConnectWorkerOptions) {
    const { directory, kind, port, properties } = options
    const url = `http://${HOST}:${port}`
    const file = join(directory, `connect-${port}.properties`)
    mkdirSync(directory, { recursive: true })
    writeProperties(file, { ...properties, listeners: url })
    const name = `${distribution.name} Connect worker`
    super([...distribution.command(`connect-${kind}`), file], {
      name,
      cwd: directory,
      detached: true,
    })
    this.url = url
  }

  /** Resolves when `GET /health` succeeds. Rejects with the worker's output if it never does. */
  static async start(
    distribution: Distribution,
    options: ConnectWorkerOptions,
  ): Promise<ConnectWorker> {
    const worker = new ConnectWorker(distribution, options)
    const timing = { intervalMs: options.pollMs ?? 200, timeoutMs: START_TIMEOUT_MS }
    try {
      await worker.waitUntil('start', () => worker.#isHealthy(), timing)
      return worker
    } catch (error) {
      await worker.stop('SIGKILL')
      throw error
    }
  }

  async #isHealthy(): Promise<boolean> {
    const signal = AbortSignal.timeout(HEALTH_TIMEOUT_MS)
    const response = await fetch(`${this.url}/health`, { signal }).catch(() => null)
    return response?.ok ?? false
  }
}
