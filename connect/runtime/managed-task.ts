import type { Clock } from '../../src/ports/clock.ts'
import type { RunState, TargetState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'
import { createWorkerLogger, type WorkerEventListener } from '../common/worker-event.ts'
import { describeFailure, type TraceOf } from './errors/failure-trace.ts'
import type { Metric } from '../api/metric.ts'
import { TaskLifecycle } from './task-lifecycle.ts'
import { settlesWithin } from './waiting.ts'
import type { CreatedTask } from './task-options.ts'

export interface ManagedTaskOptions {
  readonly id: TaskId
  readonly target: TargetState
  /** Rejects with `ConfigError` or `ConnectError`. */
  readonly create: (task: ManagedTask) => Promise<CreatedTask>
  readonly clock: Clock
  readonly emit: WorkerEventListener
  readonly traceOf: TraceOf
  readonly onState: (state: RunState, trace: string | null) => void
}

/** Tracks a task from creation to shutdown. A cancelled task emits no events or state changes. */
export class ManagedTask {
  readonly id: TaskId
  readonly lifecycle: TaskLifecycle
  readonly #options: ManagedTaskOptions
  readonly #finished: Promise<void>
  #isStopRequested = false
  #state: RunState = 'UNASSIGNED'
  #created: CreatedTask | null = null

  constructor(options: ManagedTaskOptions) {
    this.id = options.id
    this.#options = options
    this.lifecycle = new TaskLifecycle(options.target)
    this.#finished = this.#run()
  }

  get state(): RunState {
    return this.#state
  }

  metrics(): readonly Metric[] {
    return this.#created?.metrics.all() ?? []
  }

  /** Forwards events until the task is cancelled. */
  readonly emit: WorkerEventListener = (event) => {
    if (!this.lifecycle.isCancelled) this.#options.emit(event)
  }

  enter(state: RunState, trace: string | null = null): void {
    if (this.lifecycle.isCancelled) return
    this.#state = state
    this.#created?.metrics.enter(state)
    this.#options.onState(state, trace)
  }

  /** Signals the task to stop, without waiting. */
  stop(): void {
    this.#isStopRequested = true
    this.lifecycle.stop()
  }

  /** Waits for the task to stop, and cancels it after `timeoutMs`. */
  async stopped(timeoutMs: number): Promise<void> {
    const { clock, emit } = this.#options
    if (await settlesWithin(clock, timeoutMs, this.#finished)) return
    this.lifecycle.cancel()
    const text = `The task did not stop within ${timeoutMs} ms and was cancelled`
    createWorkerLogger(emit, this.id.connector, this.id.task).emit('task.abandoned', 'error', text)
  }

  async #run(): Promise<void> {
    const { create, traceOf } = this.#options
    const log = createWorkerLogger(this.emit, this.id.connector, this.id.task)
    try {
      this.#created = await create(this)
      await this.#created.running.run()
    } catch (error) {
      const text = describeFailure(error)
      if (!this.#isStopRequested) {
        log.emit('task.failed', 'error', `Task failed: ${text}`)
        return this.enter('FAILED', traceOf(error))
      }
      log.emit('warning', 'warn', `Task failed during shutdown: ${text}`)
    }
    this.enter('UNASSIGNED')
  }
}
