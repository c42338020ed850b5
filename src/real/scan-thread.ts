// The thread behind `ThreadScanner`. It scans the submitted batches in order, and sleeps otherwise.
import { workerData } from 'node:worker_threads'
import { copyInto } from '../base/buffer-pool.ts'
import { scanBatch } from '../wire/scan-batch.ts'
import { ScanMemory, SUBMITTED, WANTED } from './scan-memory.ts'

const memory = new ScanMemory(workerData as SharedArrayBuffer)
/** The broker may overwrite a batch that it no longer wants, so the decoders get a copy. */
const copy = Buffer.allocUnsafeSlow(memory.arena.length)

let next = 0
for (;;) {
  const wanted = Atomics.load(memory.words, WANTED)
  if (((wanted - next) | 0) > 0) next = wanted

  const submitted = Atomics.load(memory.words, SUBMITTED)
  if (((submitted - next) | 0) <= 0) {
    Atomics.wait(memory.words, SUBMITTED, submitted)
    continue
  }

  const batch = memory.batchOf(next)
  copyInto(copy, 0, batch)
  const scan = scanBatch(copy.subarray(0, batch.length))
  if (scan !== null) memory.writeScan(next, scan)
  next = (next + 1) | 0
}
