import { present } from '../../../../src/base/assert.ts'
import { ConnectionError, KafketteError } from '../../../../src/base/errors.ts'
import { ChildCalls } from '../../../../src/real/child-calls.ts'
import { removeDirectory, temporaryDirectory } from '../../../../src/real/data-directory.ts'
import type { RunPlan } from '../run-plan.ts'
import type { Trial } from './session.ts'
import { FATAL_PREFIX, type WorkerCalls } from './worker-calls.ts'
import { monotonicMs } from '../../../../src/real/system-timers.ts'

const KEPT_LINES = 30
/** A run's objects die together, so a young generation that holds several runs saves most copying. */
const EXEC_ARGV = ['--min-semi-space-size=32', '--max-semi-space-size=32']

export interface PoolOptions {
  readonly jobs: number
  readonly signal?: AbortSignal | undefined
  readonly onOutput?: ((text: string) => void) | undefined
}

/** A worker has died, as it does in an endless loop. */
export class WorkerEndedError extends KafketteError {
  /** Null during the baseline. */
  readonly plan: RunPlan | null

  constructor(message: string, plan: RunPlan | null) {
    super('APPLICATION', message)
    this.plan = plan
  }
}

export class SearchWorker {
  readonly ended: Promise<string>
  readonly #child: ChildCalls<WorkerCalls>
  readonly #lines: string[] = []

  constructor(directory: string, signal: AbortSignal, onOutput: PoolOptions['onOutput']) {
    const onLine = (line: string): void => {
      if (this.#lines.push(line) > KEPT_LINES) this.#lines.shift()
      if (!line.startsWith(FATAL_PREFIX)) onOutput?.(`${line}\n`)
    }

    // The loader applies NODE_OPTIONS to the service.
    const env = { ...process.env, NODE_OPTIONS: '', TMPDIR: directory, TEMP: directory }
    this.#child = new ChildCalls('worker-process', import.meta.url, signal, {
      execArgv: EXEC_ARGV,
      env,
      onLine,
    })
    this.ended = this.#child.ended
  }

  /** Rejects with `WorkerEndedError` if the process has ended. */
  async call<Name extends keyof WorkerCalls>(
    method: Name,
    ...args: Parameters<WorkerCalls[Name]>
  ): Promise<Awaited<ReturnType<WorkerCalls[Name]>>> {
    try {
      return await this.#child.call(method, ...args)
    } catch (error) {
      if (!(error instanceof ConnectionError)) throw error

      const how = await this.ended
      const reason = this.#lines
        .find((line) => line.startsWith(FATAL_PREFIX))
        ?.slice(FATAL_PREFIX.length)
      const message =
        reason ?? [`a simulation process ended with ${how}`, ...this.#lines].join('\n')
      throw new WorkerEndedError(message, method === 'run' ? (args[0] as RunPlan) : null)
    }
  }
}

export class WorkerPool {
  readonly workers: readonly SearchWorker[]
  readonly #closed = new AbortController()
  readonly #directory = temporaryDirectory()

  /** The caller must call `close`. */
  constructor({ jobs, signal, onOutput }: PoolOptions) {
    const ended = AbortSignal.any([this.#closed.signal, ...(signal ? [signal] : [])])
    this.workers = Array.from(
      { length: jobs },
      () => new SearchWorker(this.#directory, ended, onOutput),
    )
  }

  get first(): SearchWorker {
    return present(this.workers[0], 'the first worker')
  }

  /**
   * Runs plans until a trial matches. Returns the match that is earliest in the sequence, so that the
   * result does not depend on the number of workers. `matches` may use its worker, which is idle until it returns.
   */
  async find(
    plans: Iterable<RunPlan>,
    matches: (trial: Trial, index: number, worker: SearchWorker) => boolean | Promise<boolean>,
  ): Promise<Trial | undefined> {
    const queue = plans[Symbol.iterator]()
    const found = new Map<number, Trial>()
    let started = 0

    const work = async (worker: SearchWorker): Promise<void> => {
      while (found.size === 0) {
        const next = queue.next()
        if (next.done === true) return

        const index = started
        started += 1
        const trial = await worker.call('run', next.value)
        if (await matches(trial, index, worker)) found.set(index, trial)
      }
    }

    await Promise.all(this.workers.map(work))
    return found.get(Math.min(...found.keys()))
  }

  async close(): Promise<void> {
    this.#closed.abort()
    await Promise.all(this.workers.map(({ ended }) => ended))
    removeDirectory(this.#directory)
  }
}

/** Ends a sequence of plans at a deadline, or after `limit` of them. */
export function* until(
  deadlineMs: number,
  plans: Iterable<RunPlan>,
  limit = Infinity,
): Iterable<RunPlan> {
  let count = 0

  for (const plan of plans) {
    if (count === limit || monotonicMs() >= deadlineMs) return

    count += 1
    yield plan
  }
}
