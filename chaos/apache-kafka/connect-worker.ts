import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { KafketteError } from '../../src/base/errors.ts'
import { JavaProcess } from './java-process.ts'

const ASK_EVERY_MS = 200
const START_MS = 120_000
const STOP_MS = 20_000

export interface ConnectWorkerOptions {
  readonly java: string
  /** Directory of the jars. */
  readonly jars: string
  /** For its files; made when it is missing. */
  readonly directory: string
  readonly kind: 'distributed' | 'standalone'
  /** Of the worker, without `listeners`. */
  readonly properties: Readonly<Record<string, string>>
  /** Of its REST server, on 127.0.0.1. */
  readonly port: number
}

const MAIN_CLASSES = {
  distributed: 'org.apache.kafka.connect.cli.ConnectDistributed',
  standalone: 'org.apache.kafka.connect.cli.ConnectStandalone',
} as const

/** A Connect worker of Apache Kafka, for those who compare ours with it. */
export class ConnectWorker {
  readonly url: string
  readonly #process: JavaProcess

  private constructor(options: ConnectWorkerOptions) {
    const { java, jars, directory, kind, port, properties } = options
    this.url = `http://127.0.0.1:${port}`
    mkdirSync(directory, { recursive: true })
    const file = join(directory, `connect-${port}.properties`)
    const settings = { ...properties, listeners: this.url }
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(file, lines.join(''))
    this.#process = new JavaProcess({
      java,
      jars,
      mainClass: MAIN_CLASSES[kind],
      parameters: [file],
      directory,
    })
  }

  /** Resolves when it answers questions about connectors. Rejects with `KafketteError` when it ends before that. */
  static async start(options: ConnectWorkerOptions): Promise<ConnectWorker> {
    const worker = new ConnectWorker(options)
    const deadlineMs = performance.now() + START_MS
    while (!(await worker.#isReady())) {
      if (worker.#process.isRunning && performance.now() < deadlineMs) await pause(ASK_EVERY_MS)
      else {
        await worker.kill()
        throw new KafketteError('CONNECT_START', `the worker did not start: ${worker.output}`)
      }
    }
    return worker
  }

  /** The end of what it has printed. */
  get output(): string {
    return this.#process.output
  }

  /** Lets it leave its group in order. */
  async stop(): Promise<void> {
    this.#process.signal('SIGTERM')
    const timer = setTimeout(() => this.#process.signal('SIGKILL'), STOP_MS)
    await this.#process.ended
    clearTimeout(timer)
  }

  async kill(): Promise<void> {
    this.#process.signal('SIGKILL')
    await this.#process.ended
  }

  async #isReady(): Promise<boolean> {
    try {
      const answer = await fetch(`${this.url}/health`, { signal: AbortSignal.timeout(10_000) })
      return answer.ok
    } catch {
      return false
    }
  }
}
