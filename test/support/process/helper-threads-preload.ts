// Preloaded into `kafkette server`. It makes both helper threads start and get work, whatever the
// machine's load, and responds to each message of the parent with a count of that work.
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import threads from 'node:worker_threads'
import type { WriteThreadData } from '../../../src/real/background-writer.ts'
import { ScanMemory, SUBMITTED } from '../../../src/real/scan-memory.ts'

export interface ServerReport {
  readonly threadWrites: number
  readonly threadScans: number
  readonly peakResidentMiB: number
}

/** A module that each helper thread imports first. It may break the scan thread. */
const THREAD_IMPORT = process.env['HELPER_THREAD_IMPORT']
const SCAN_TIMEOUT_MS = 30_000

let writeThread: WriteThreadData | null = null
let scanMemory: ScanMemory | null = null
let threadScans = 0
let nextBatch = 0

// The process seems busy, beside an idle core.
Object.assign(os, { availableParallelism: () => 2, cpus: () => [{ times: { idle: Date.now() } }] })
process.cpuUsage = () => ({ user: 1e12, system: 0 })

class ObservedWorker extends threads.Worker {
  constructor(file: string | URL, options: threads.WorkerOptions) {
    super(file, { ...options, ...(THREAD_IMPORT && { execArgv: ['--import', THREAD_IMPORT] }) })

    if (/write-thread/.test(String(file))) writeThread = options.workerData as WriteThreadData
    if (/scan-thread/.test(String(file)) && THREAD_IMPORT === undefined) {
      scanMemory = new ScanMemory(options.workerData as SharedArrayBuffer)
    }
  }
}
Object.assign(threads, { Worker: ObservedWorker })
syncBuiltinESMExports()

// The broker never waits for a scan, so on a busy machine the thread would skip most batches.
const { notify } = Atomics
Atomics.notify = (words: Int32Array | BigInt64Array, index: number, count?: number): number => {
  const woken = notify(words as Int32Array, index, count)
  if (words.buffer === scanMemory?.shared) waitForScans(scanMemory)
  return woken
}

process.on('message', () => {
  process.send!({
    threadWrites: writeThread === null ? 0 : Atomics.load(writeThread.completed, 0),
    threadScans,
    peakResidentMiB: Math.round(process.resourceUsage().maxRSS / 1024),
  } satisfies ServerReport)
})
process.channel!.unref()

/** The thread does not signal a scan, so this polls. Every batch must be valid. */
function waitForScans(memory: ScanMemory): void {
  const submitted = Atomics.load(memory.words, SUBMITTED)
  const deadlineMs = Date.now() + SCAN_TIMEOUT_MS

  for (; nextBatch < submitted; nextBatch += 1) {
    while (memory.readScan(nextBatch) === undefined) {
      if (Date.now() > deadlineMs) throw new Error(`The thread did not scan batch ${nextBatch}`)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
    }
    threadScans += 1
  }
}
