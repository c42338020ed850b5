import { fileURLToPath } from 'node:url'
import { Worker } from 'node:worker_threads'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'

/** The interval at which a thread sends heartbeats and the worker checks for them. */
export const PULSE_MS = 500
/** The time allowed for a thread to load its modules. */
const START_MS = 60_000

export interface WatchedThreadOptions<Received> {
  /** The thread's entry point in this folder, without the extension. */
  readonly entry: 'task-thread' | 'connector-thread'
  readonly data: unknown
  readonly clock: Clock
  /** The longest allowed gap between messages, after the first one. */
  readonly silenceMs: number
  readonly onMessage: (message: Received) => void
  /** Called when the thread exits unexpectedly, or is about to be terminated for blocking. */
  readonly onLost: (error: Error) => void
}

/** A thread that runs plugin code and is terminated if it blocks. */
export class WatchedThread<Sent, Received> {
  readonly #options: WatchedThreadOptions<Received>
  readonly #thread: Worker
  #pulse: Timer | null = null
  /** Counting checks instead of elapsed time avoids a false alarm when the machine is suspended. */
  #silentLooks = 0
  #limitMs = START_MS
  #isOver = false

  constructor(options: WatchedThreadOptions<Received>) {
    this.#options = options
    const { entry, data, onMessage, silenceMs } = options
    this.#thread = new Worker(fileOf(entry), { workerData: data, name: 'connect' })
    this.#thread.on('message', (message: Received) => {
      this.#silentLooks = 0
      this.#limitMs = silenceMs
      if (!this.#isOver) onMessage(message)
    })
    this.#thread.on('error', (error) => this.#lose(`its thread died: ${error.message}`, error))
    this.#thread.on('exit', () => this.#lose('it ended its thread'))
    // Only the heartbeat timer decides whether the process stays alive.
    this.#thread.unref()
    this.#look()
  }

  post(message: Sent): void {
    this.#thread.postMessage(message)
  }

  /** Terminates the thread. Safe to call twice. */
  async end(): Promise<void> {
    this.#isOver = true
    if (this.#pulse !== null) this.#options.clock.cancel(this.#pulse)
    await this.#thread.terminate()
  }

  #look(): void {
    this.#pulse = this.#options.clock.after(PULSE_MS, 'connect.thread.pulse', () => {
      this.#silentLooks += 1
      if (this.#silentLooks * PULSE_MS <= this.#limitMs) return this.#look()
      this.#lose(
        `it blocked its thread for more than ${this.#limitMs} ms, and the thread was ended; a plugin must not compute or wait for so long without returning to the event loop`,
      )
    })
  }

  #lose(text: string, cause?: unknown): void {
    if (this.#isOver) return
    this.#options.onLost(new ConnectError(text, cause === undefined ? {} : { cause }))
    void this.end()
  }
}

/** `.ts` in development, `.js` in dist. */
function fileOf(entry: string): string {
  const ending = import.meta.url.endsWith('.ts') ? 'ts' : 'js'
  return fileURLToPath(new URL(`./${entry}.${ending}`, import.meta.url))
}
