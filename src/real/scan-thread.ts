// The thread behind `ThreadScanner`. It scans the submitted batches in order, and sleeps otherwise.
import { workerData } from 'node:worker_threads'
import { copyInto } from '../base/buffer-pool.ts'
import { scanBatch } from '../wire/scan-batch.ts'
import { ScanMemory, SUBMITTED, WANTED } from './scan-memory.ts'
import { setImmediate } from './system-timers.ts'

const memory = new ScanMemory(workerData as SharedArrayBuffer)
/** The broker may overwrite a batch that it no longer wants, so the decoders get a copy. */
const copy = Buffer.allocUnsafeSlow(memory.arena.length)

scanFrom(0)

/**
 * Returns to the event loop after each batch. Only there does Node release a destroyed zlib stream
 * and run the finalizers of an addon's buffers.
 */
function scanFrom(first: number): void {
  const number = waitForBatch(first)
  const batch = memory.batchOf(number)
  copyInto(copy, 0, batch)

  const scan = scanBatch(copy.subarray(0, batch.length))
  if (scan !== null) memory.writeScan(number, scan)

  setImmediate(scanFrom, (number + 1) | 0)
}

/** Blocks until a batch from `first` on is submitted and still wanted, and returns its number. */
function waitForBatch(first: number): number {
  for (;;) {
    const wanted = Atomics.load(memory.words, WANTED)
    const number = ((wanted - first) | 0) > 0 ? wanted : first

    const submitted = Atomics.load(memory.words, SUBMITTED)
    if (((submitted - number) | 0) > 0) return number
    Atomics.wait(memory.words, SUBMITTED, submitted)
  }
}
