import { once } from 'node:events'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'

const THREAD = new URL(`pacer-thread${extname(import.meta.url)}`, import.meta.url)
/** At higher rates, one tick covers several sends. */
const MIN_TICK_MS = 0.1

export interface PacerSchedule {
  readonly startNs: bigint
  readonly tickMs: number
}

/**
 * Ticks on a fixed schedule. Node's timers fire up to a millisecond late, which is longer than a
 * request takes, and spinning would take a core from the broker. A sleeping thread does neither.
 */
export class Pacer {
  readonly #worker = new Worker(THREAD)

  static async create(): Promise<Pacer> {
    const pacer = new Pacer()
    await once(pacer.#worker, 'message')
    return pacer
  }

  /** Calls `onTick` just after each multiple of `intervalMs`, counted from now. */
  start(intervalMs: number, onTick: () => void): void {
    const tickMs = intervalMs * Math.ceil(MIN_TICK_MS / intervalMs)
    const schedule: PacerSchedule = { startNs: process.hrtime.bigint(), tickMs }
    this.#worker.on('message', onTick).postMessage(schedule)
  }

  async close(): Promise<void> {
    await this.#worker.terminate()
  }
}
