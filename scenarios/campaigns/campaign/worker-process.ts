import { ConnectionError, KafketteError, messageOf } from '../../../src/base/errors.ts'
import { ChildCalls } from '../../../src/real/child-calls.ts'
import { within } from '../../../src/real/until.ts'
import type { Swarm } from '../../simulator/swarm/swarm-profile.ts'
import { harnessError, type SeedOutcome } from './seed-outcome.ts'
import type { WorkerCalls } from './worker-main.ts'

const OUTPUT_KEPT_CHARS = 4000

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
  readonly #options: WorkerProcessOptions
  readonly #closed = new AbortController()
  readonly #child: ChildCalls<WorkerCalls>
  #output = ''

  constructor(options: WorkerProcessOptions) {
    this.#options = options
    this.#child = new ChildCalls('worker-main.ts', import.meta.url, this.#closed.signal, {
      execArgv: ['--disable-warning=TimeoutNegativeWarning', ...(options.execArgv ?? [])],
      env: options.env,
      onLine: (line) => (this.#output = `${this.#output}${line}\n`.slice(-OUTPUT_KEPT_CHARS)),
    })
  }

  async run(seed: number, swarm: Swarm): Promise<SeedOutcome> {
    const { wallLimitMs, runner, keepGoing = false } = this.#options
    const running = this.#child.call('run', { seed, swarm, keepGoing }, runner)
    try {
      const outcome = await within({ timeoutMs: wallLimitMs }, running)
      if (outcome !== undefined) return outcome
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error
      throw this.#failure(`ended with ${await this.#child.ended}`)
    }

    this.close()
    throw this.#failure(`did not respond within ${wallLimitMs} ms and was killed`)
  }

  close(): void {
    this.#closed.abort()
  }

  #failure(how: string): KafketteError {
    const text = this.#output.trim()
    return new KafketteError('WORKER', `the worker process ${how}${text === '' ? '' : `: ${text}`}`)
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
