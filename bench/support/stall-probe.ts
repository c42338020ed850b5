import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { rounded } from './figures.ts'

/**
 * Measures the delay that a heartbeat would see, as the longest response time of ApiVersions
 * requests. They are sent from a thread, so that the benchmark's own work does not count.
 */
export class StallProbe implements AsyncDisposable {
  readonly #worker = new Worker(new URL('./stall-probe-thread.ts', import.meta.url))

  /**
   * Probes the listeners (`host:port`) while `action` runs. Returns the longest response time in
   * milliseconds, or NaN if no request got a response.
   */
  async during(listeners: readonly string[], action: () => Promise<unknown>): Promise<number> {
    await this.#switchTo(listeners)
    await action()
    return rounded(await this.#switchTo([]))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#worker.terminate()
  }

  async #switchTo(listeners: readonly string[]): Promise<number> {
    this.#worker.postMessage(listeners, [])
    const [longestMs] = (await once(this.#worker, 'message')) as [number]
    return longestMs
  }
}
