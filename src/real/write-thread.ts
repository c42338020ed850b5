// The thread behind `BackgroundWriter`. It performs writes in order and reports each result.
import { writevSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import { totalBytes } from '../base/chunked-bytes.ts'
import type { WriteCommand, WriteThreadData } from './background-writer.ts'

const { port, completed, hasExited } = workerData as WriteThreadData

// The main thread gets no `exit` event while it is blocked on a write.
process.on('exit', () => Atomics.store(hasExited, 0, 1))

port.on('message', (command: WriteCommand) => {
  port.postMessage(write(command))
  Atomics.add(completed, 0, 1)
  Atomics.notify(completed, 0)
})

port.postMessage('ready')

/** After a failed or short write, the main thread repeats it, and so learns the reason. */
function write([fd, position, chunks]: WriteCommand): boolean {
  try {
    return writevSync(fd, chunks, position) === totalBytes(chunks)
  } catch {
    return false
  }
}
