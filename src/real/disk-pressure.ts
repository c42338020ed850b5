import { readFileSync } from 'node:fs'
import { monotonicMs } from './system-timers.ts'

/** A write to the page cache that takes this long has waited for the disk. */
const SLOW_WRITE_MS = 30
/** Writeback comes in bursts, so the disk counts as busy for this long after the last sign. */
const BUSY_MS = 10_000
/** A process that writes less, such as a typical test, never starts the write thread. */
const CHECK_EVERY_BYTES = 32 * 1024 * 1024
/** Fewer pages under writeback make too short a queue to matter. */
const WRITEBACK_PAGES_MIN = 8192
/** Starts early enough for the write thread to be running when writeback begins. */
const DIRTY_SHARE_MAX = 0.9

/**
 * Predicts whether a write to the page cache may wait for the disk. During writeback, ext4 locks a
 * file while it allocates blocks, and that may need a read that queues behind all pending writes.
 * The kernel also throttles writers when too many pages are dirty.
 */
export class DiskPressure {
  readonly #readVmstat: () => string
  readonly #nowMs: () => number
  #busyUntilMs = -Infinity
  #uncheckedBytes = 0
  #hadSlowWrite = false

  constructor(readVmstat = readLinuxVmstat, nowMs = monotonicMs) {
    this.#readVmstat = readVmstat
    this.#nowMs = nowMs
  }

  get isBusy(): boolean {
    return this.#nowMs() < this.#busyUntilMs
  }

  /** `blockedMs` is the time for which the write blocked the event loop. */
  onWrite(bytes: number, blockedMs: number): void {
    this.#hadSlowWrite ||= blockedMs >= SLOW_WRITE_MS
    this.#uncheckedBytes += bytes
    if (this.#uncheckedBytes < CHECK_EVERY_BYTES) return
    if (this.#hadSlowWrite || this.#isWritingBack()) this.#busyUntilMs = this.#nowMs() + BUSY_MS
    this.#uncheckedBytes = 0
    this.#hadSlowWrite = false
  }

  #isWritingBack(): boolean {
    const text = this.#readVmstat()
    const pages = (name: string): number =>
      Number(new RegExp(`^${name} (\\d+)`, 'm').exec(text)?.[1])
    return (
      pages('nr_writeback') >= WRITEBACK_PAGES_MIN ||
      pages('nr_dirty') >= DIRTY_SHARE_MAX * pages('nr_dirty_background_threshold')
    )
  }
}

/** The page cache is shared, so all disks of a process share one estimate. */
export const diskPressure = new DiskPressure()

function readLinuxVmstat(): string {
  try {
    return readFileSync('/proc/vmstat', 'latin1')
  } catch {
    return ''
  }
}
