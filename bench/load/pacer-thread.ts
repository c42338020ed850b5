// The thread of a Pacer. It reports that it is ready, and then ticks until it is terminated.
import { parentPort } from 'node:worker_threads'
import type { PacerSchedule } from './pacer.ts'

const NANOS_PER_MS = 1e6
const port = parentPort!
const neverNotified = new Int32Array(new SharedArrayBuffer(4))

port.once('message', ({ startNs, tickMs }: PacerSchedule) => {
  for (;;) {
    const elapsedMs = Number(process.hrtime.bigint() - startNs) / NANOS_PER_MS
    Atomics.wait(neverNotified, 0, 0, tickMs - (elapsedMs % tickMs))
    port.postMessage(null)
  }
})
port.postMessage(null)
