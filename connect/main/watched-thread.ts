import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import { messageOf } from '../../src/base/errors.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'

/** The interval at which a thread sends heartbeats and the worker checks for them. */
export const HEARTBEAT_MS = 500
/** The time allowed for a thread to load its modules. */
const START_MS = 60_000
/** A semi-space of 8 MiB. By default, the young generation of each busy thread grows much larger. */
const LIMITS = { maxYoungGenerationSizeMb: 24 }

export interface WatchedThreadOptions<Received> {
  /** The thread's entry point in this folder, without the extension. */
  readonly entry: 'task-thread' | 'connector-thread'
  readonly data: unknown
  readonly clock: Clock
  /** The longest allowed gap between messages, after the first one. */
  readonly blockTimeoutMs: number
  readonly onMessage: (message: Received) => void
  /** Called when the thread exits unexpectedly, or is about to be terminated for blocking. */
  readonly onLost: (error: Error) => void
}

/** A thread that runs plugin code and is terminated if it blocks. */
export class WatchedThread<Sent, Received> {
  readonly #options: WatchedThreadOptions<Received>
  readonly #thread: Worker
  #timer: Timer | null = null
  /** Counting checks instead of elapsed time avoids a false alarm when the machine is suspended. */
  #missedHeartbeats = 0
  #limitMs = START_MS
  #isTerminated = false

  constructor(options: WatchedThreadOptions<Received>) {
    this.#options = options
    const { entry, data, onMessage, blockTimeoutMs } = options
    this.#thread = new Worker(fileOf(entry), {
      workerData: data,
      name: 'connect',
      resourceLimits: LIMITS,
    })
    this.#thread.on('message', (message: Received) => {
      this.#missedHeartbeats = 0
      this.#limitMs = blockTimeoutMs
      if (!this.#isTerminated) onMessage(message)
    })
    this.#thread.on('error', (error) =>
      this.#fail(`The plugin thread crashed: ${messageOf(error)}`, error),
    )
    this.#thread.on('exit', () => this.#fail('The plugin thread exited unexpectedly'))
    // Only the heartbeat timer decides whether the process stays alive.
    this.#thread.unref()
    this.#scheduleCheck()
  }

  post(message: Sent): void {
    this.#thread.postMessage(message)
  }

  /** Terminates the thread. Safe to call twice. */
  async terminate(): Promise<void> {
    this.#isTerminated = true
    if (this.#timer !== null) this.#options.clock.cancel(this.#timer)
    await this.#thread.terminate()
  }

  #scheduleCheck(): void {
    this.#timer = this.#options.clock.after(HEARTBEAT_MS, 'connect.thread.pulse', () => {
      this.#missedHeartbeats += 1
      if (this.#missedHeartbeats * HEARTBEAT_MS <= this.#limitMs) return this.#scheduleCheck()
      this.#fail(
        `The plugin thread was terminated after blocking for more than ${this.#limitMs} ms; a plugin must return to the event loop within that time`,
      )
    })
  }

  #fail(text: string, cause?: unknown): void {
    if (this.#isTerminated) return
    this.#options.onLost(new ConnectError(text, cause === undefined ? {} : { cause }))
    void this.terminate()
  }
}

/** `.ts` in development, `.js` in dist. */
function fileOf(entry: string): string {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js'
  return fileURLToPath(new URL(`./${entry}.${extension}`, import.meta.url))
}
