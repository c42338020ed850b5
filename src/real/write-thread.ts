// The thread behind `BackgroundWriter`. It performs writes in order and reports each result.
import { writeSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import type { WriteCommand, WriteResult, WriteThreadData } from './background-writer.ts'

const { port, ring, completed } = workerData as WriteThreadData

port.on('message', (command: WriteCommand) => {
  port.postMessage(write(command))
  Atomics.add(completed, 0, 1)
  Atomics.notify(completed, 0)
})
port.postMessage(null)

function write([fd, position, from, length]: WriteCommand): WriteResult {
  try {
    for (let done = 0; done < length;) {
      const count = writeSync(fd, ring, from + done, length - done, position + done)
      if (count <= 0) return { code: 'EIO', message: 'a write made no progress' }
      done += count
    }
    return null
  } catch (error) {
    const { code = 'EIO', message } = error as NodeJS.ErrnoException
    return { code, message }
  }
}
