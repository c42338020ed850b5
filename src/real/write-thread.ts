// The thread behind `BackgroundWriter`. It performs writes in order and reports each result.
import { writeSync, writevSync } from 'node:fs'
import { workerData } from 'node:worker_threads'
import type { WriteCommand, WriteResult, WriteThreadData } from './background-writer.ts'

const { port, completed } = workerData as WriteThreadData

port.on('message', (command: WriteCommand) => {
  port.postMessage(write(command))
  Atomics.add(completed, 0, 1)
  Atomics.notify(completed, 0)
})
port.postMessage(null)

function write([fd, position, chunks]: WriteCommand): WriteResult {
  try {
    let done = writevSync(fd, chunks, position)
    let at = position
    // After a short write, another attempt either continues or reports the reason.
    for (const chunk of chunks) {
      while (done < chunk.length) {
        const count = writeSync(fd, chunk, done, chunk.length - done, at + done)
        if (count <= 0) return { code: 'EIO', message: 'a write made no progress' }
        done += count
      }
      done -= chunk.length
      at += chunk.length
    }
    return null
  } catch (error) {
    const { code = 'EIO', message } = error as NodeJS.ErrnoException
    return { code, message }
  }
}
