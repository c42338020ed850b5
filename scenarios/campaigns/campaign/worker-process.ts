import { fork, type ChildProcess } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { KafketteError, messageOf } from '../../../src/base/errors.ts'
import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import { harnessError, type SeedOutcome } from './seed-outcome.ts'

const MAIN = fileURLToPath(new URL('worker-main.ts', import.meta.url))
const STDERR_KEPT_CHARS = 4000

/** A request to a worker process. Responses arrive in request order. */
export interface SeedRequest {
  readonly seed: number
  readonly swarm: Swarm
  /** Continues after a violation, to see which other invariants detect it. */
  readonly keepGoing: boolean
}

export interface RunnerModule {
  readonly runSeed: (request: SeedRequest) => Promise<SeedOutcome>
}

/** Runs seeds one at a time. */
export interface SeedWorker {
  /** Rejects if the worker dies or times out, after which it cannot be reused. */
  run(seed: number, swarm: Swarm): Promise<SeedOutcome>
  close(): void
}

export interface WorkerProcessOptions {
  /** The process is killed if a seed takes longer. */
  readonly wallLimitMs: number
  /** URL of the module whose `runSeed` is called. */
  readonly runner?: string
  /** Continues a run after an invariant is violated. */
  readonly keepGoing?: boolean
  readonly execArgv?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}

/** Runs seeds in a child process, so that a crash or leak cannot affect the campaign. */
export class WorkerProcess implements SeedWorker {
  readonly #child: ChildProcess
  readonly #wallLimitMs: number
  readonly #keepGoing: boolean
  #stderr = ''
  #waiting: PromiseWithResolvers<SeedOutcome> | null = null
  #ended: string | null = null

  constructor(options: WorkerProcessOptions) {
    this.#wallLimitMs = options.wallLimitMs
    this.#keepGoing = options.keepGoing ?? false
    this.#child = fork(MAIN, options.runner === undefined ? [] : [options.runner], {
      execArgv: ['--disable-warning=TimeoutNegativeWarning', ...(options.execArgv ?? [])],
      env: options.env ?? process.env,
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.#child.stderr?.on('data', (text: Buffer) => {
      this.#stderr = (this.#stderr + text.toString()).slice(-STDERR_KEPT_CHARS)
    })
    this.#child.on('message', (outcome) => this.#settle((it) => it.resolve(outcome as SeedOutcome)))
    this.#child.on('error', (error) => this.#end(error.message))
    this.#child.on('close', (code, signal) => this.#end(`exited with ${signal ?? `code ${code}`}`))
  }

  async run(seed: number, swarm: Swarm): Promise<SeedOutcome> {
    if (this.#ended !== null) throw new KafketteError('WORKER', this.#ended)
    const waiting = Promise.withResolvers<SeedOutcome>()
    this.#waiting = waiting
    const timer = setTimeout(() => {
      this.#end(`did not respond within ${this.#wallLimitMs} ms and was killed`)
      this.#child.kill('SIGKILL')
    }, this.#wallLimitMs)
    const request: SeedRequest = { seed, swarm, keepGoing: this.#keepGoing }
    this.#child.send(request, (error) => {
      if (error !== null) this.#end(error.message)
    })
    try {
      return await waiting.promise
    } finally {
      clearTimeout(timer)
    }
  }

  close(): void {
    this.#child.kill('SIGKILL')
  }

  #end(how: string): void {
    const text = this.#stderr.trim()
    this.#ended ??= `the worker process ${how}${text === '' ? '' : `: ${text}`}`
    const message = this.#ended
    this.#settle((it) => it.reject(new KafketteError('WORKER', message)))
  }

  #settle(how: (waiting: PromiseWithResolvers<SeedOutcome>) => void): void {
    const waiting = this.#waiting
    this.#waiting = null
    if (waiting !== null) how(waiting)
  }
}

/** Holds one worker, replaces it when it dies, and closes it when the signal aborts. */
export class WorkerSlot {
  readonly #createWorker: () => SeedWorker
  #worker: SeedWorker | null = null

  constructor(createWorker: () => SeedWorker, signal: AbortSignal) {
    this.#createWorker = createWorker
    signal.addEventListener('abort', () => this.close(), { once: true })
  }

  /** The outcome is a harness error if the worker dies or times out. */
  async run(seed: number, swarm: Swarm): Promise<SeedOutcome> {
    const fromMs = performance.now()
    this.#worker ??= this.#createWorker()
    try {
      return await this.#worker.run(seed, swarm)
    } catch (error) {
      this.close()
      return harnessError(seed, messageOf(error), performance.now() - fromMs)
    }
  }

  close(): void {
    this.#worker?.close()
    this.#worker = null
  }
}
