// Tracks which simulated process the running code belongs to, through promises and next ticks.
import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import type { Clock } from '../../../src/ports/clock.ts'
import type { Randomness } from '../randomness.ts'
import type { Runtime } from '../runtime.ts'
import type { TimerFunctions } from '../timers.ts'

/** The callbacks and the time of one process. `EventLoop` describes each member. */
export interface ProcessLoop extends Pick<Clock, 'after' | 'cancel' | 'monoMs' | 'wallMs'> {
  readonly bind: (fn: () => void) => () => void
  leave<T>(fn: () => T): T
  guard(fn: () => void): void
  nextTick(fn: () => void): void
  uptimeMs(): number
  block(durationMs: number): void
}

export type WaitResult = 'ok' | 'timed-out'

/** The state that the threads of one process share. `ThreadGroup` describes each member. */
export interface Threads {
  lastId: number
  wait(context: ProcessContext, cell: Uint8Array, timeoutMs: number): WaitResult
  waitAsync(context: ProcessContext, cell: Uint8Array, timeoutMs: number): Promise<WaitResult>
  notify(cell: Uint8Array, count: number): number
}

export interface ThreadOptions {
  readonly entry: string
  readonly args: readonly string[]
  /** By default, the thread has the flags of its parent. */
  readonly execArgv: readonly string[] | undefined
  readonly env: Readonly<Record<string, string>>
  /** Returns the thread's `node:worker_threads`. */
  createModule(thread: ProcessContext): unknown
  onError(error: unknown): void
  /** The code is null if the thread was terminated. */
  readonly onExit: (code: number | null) => void
}

/** A simulated process or one of its worker threads, as its own built-in modules and the patched host see it. */
export interface ProcessContext extends Runtime {
  readonly hostname: string
  readonly loop: ProcessLoop
  readonly timers: TimerFunctions
  readonly randomness: Randomness
  readonly process: NodeJS.Process
  /** The globals that differ from the host's. */
  readonly globals: Record<PropertyKey, unknown>
  readonly threads: Threads
  readonly isWorker: boolean
  startThread(options: ThreadOptions): ProcessContext
  /** Called when `Atomics.wait` has timed out. Throws to end the running `exit` listener, if any. */
  onWaitTimeout(): void
  builtin(name: string): unknown
  signal(name: string): void
  /** Emits `exit` and ends the process with `process.exitCode`. */
  exit(): void
  /** Ends the process as a signal without a listener does. */
  kill(signal: string): void
  checkAlive(): void
  /** Called when no referenced handle remains after `beforeExit`. */
  onIdle(): void
  onUncaught(error: unknown, origin?: NodeJS.UncaughtExceptionOrigin): void
  onUnhandledRejection(reason: unknown, promise: Promise<unknown>): void
}

const storage = new AsyncLocalStorage<ProcessContext | undefined>()

export function currentProcess(): ProcessContext | undefined {
  return storage.getStore()
}

/** The new scope keeps a service's own `enterWith` from reaching the runner. */
export function runInside(context: ProcessContext, fn: () => void): void {
  new AsyncResource('SimulatedEvent').runInAsyncScope(() => {
    storage.enterWith(context)
    fn()
  })
}

/** Runs `fn` with the host's real globals, even if a simulated process is the caller. */
export function runOutside<T>(fn: () => T): T {
  return storage.run(undefined, fn)
}

/** Like `AsyncResource.bind`, which is many times slower. */
export function bindContext(fn: () => void): () => void {
  const resource = new AsyncResource('SimulatedCallback')
  return () => resource.runInAsyncScope(fn)
}
