import { cpus } from 'node:os'
import { copyInto } from '../base/buffer-pool.ts'
import { messageOf } from '../base/errors.ts'
import type { BatchScanner, RecordScan, SubmittedBatch } from '../ports/batch-scanner.ts'
import { startHelperThread } from './helper-thread.ts'
import { ScanMemory, SLOTS, SUBMITTED, WANTED } from './scan-memory.ts'
import { monotonicMs } from './system-timers.ts'

const LOAD_WINDOW_MS = 200
/** Below this share of a core, the event loop is not the limit, and a handover only adds work. */
const BUSY_SHARE = 0.75
const SPARE_SHARE = 0.4
/** A copy within one cache line of another would be shared between the cores. */
const ALIGNMENT_BYTES = 64

/** Scans batches on a thread of its own, which starts once the process is busy. */
export class ThreadScanner implements BatchScanner {
  readonly #isBusy: () => boolean
  /** Null if the thread is unavailable. */
  #memory: ScanMemory | null | undefined
  #usedBytes = 0
  #usedSlots = 0
  #submitted = 0

  constructor(isBusy = watchLoad()) {
    this.#isBusy = isBusy
  }

  submit(batches: readonly Buffer[]): readonly SubmittedBatch[] | null {
    if (!this.#isBusy()) return null
    if (this.#memory === undefined) this.#start()
    const memory = this.#memory
    if (!memory) return null

    let end = this.#usedBytes
    for (const batch of batches) end += aligned(batch.length)
    if (end > memory.arena.length || this.#usedSlots + batches.length > SLOTS) return null

    const submitted = batches.map((batch) => this.#add(memory, batch))
    Atomics.store(memory.words, SUBMITTED, this.#submitted)
    Atomics.notify(memory.words, SUBMITTED)
    return submitted
  }

  releaseAll(): void {
    this.#usedBytes = 0
    this.#usedSlots = 0
  }

  #add(memory: ScanMemory, batch: Buffer): SubmittedBatch {
    const number = this.#submitted
    const start = this.#usedBytes
    const end = start + batch.length
    this.#submitted = (number + 1) | 0
    this.#usedBytes += aligned(batch.length)
    this.#usedSlots += 1

    copyInto(memory.arena, start, batch)
    memory.place(number, start, end)
    return new SharedBatch(memory, number, memory.arena.subarray(start, end))
  }

  #start(): void {
    try {
      const memory = new ScanMemory()
      const thread = startHelperThread('scan-thread', { workerData: memory.shared })
      this.#memory = thread === null ? null : memory

      thread?.on('error', (error) => this.#disable(messageOf(error)))
      thread?.on('exit', () => this.#disable('the scan thread has exited'))
    } catch (error) {
      this.#disable(messageOf(error))
    }
  }

  #disable(reason: string): void {
    if (this.#memory === null) return
    this.#memory = null
    process.emitWarning(`Compressed batches are validated on one thread: ${reason}`)
  }
}

class SharedBatch implements SubmittedBatch {
  readonly batch: Buffer
  readonly #memory: ScanMemory
  readonly #number: number

  constructor(memory: ScanMemory, number: number, batch: Buffer) {
    this.batch = batch
    this.#memory = memory
    this.#number = number
  }

  take(): RecordScan | undefined {
    const scan = this.#memory.readScan(this.#number)
    if (scan === undefined) Atomics.store(this.#memory.words, WANTED, this.#number + 1)
    return scan
  }
}

function aligned(bytes: number): number {
  return Math.ceil(bytes / ALIGNMENT_BYTES) * ALIGNMENT_BYTES
}

/**
 * Returns a function that tells whether the process used most of a core in the last window. It stays
 * false until another core was partly idle at such a time, because the thread also costs memory.
 */
function watchLoad(): () => boolean {
  let startMs = monotonicMs()
  let startUsage = process.cpuUsage()
  let startIdleMs = Infinity
  let isBusy = false
  let hasSpareCore = false

  return () => {
    const elapsedMs = monotonicMs() - startMs
    if (elapsedMs < LOAD_WINDOW_MS) return isBusy && hasSpareCore

    const { user, system } = process.cpuUsage(startUsage)
    isBusy = (user + system) / 1000 >= BUSY_SHARE * elapsedMs
    startMs += elapsedMs
    startUsage = process.cpuUsage()

    if (!hasSpareCore) {
      const idleMs = isBusy ? cpus().reduce((sum, { times }) => sum + times.idle, 0) : Infinity
      hasSpareCore = isBusy && idleMs - startIdleMs >= SPARE_SHARE * elapsedMs
      startIdleMs = idleMs
    }
    return isBusy && hasSpareCore
  }
}
