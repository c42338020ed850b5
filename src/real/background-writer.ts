import type { MessagePort } from 'node:worker_threads'
import { copyInto, POOLED_BYTES_MIN, requestPool } from '../base/buffer-pool.ts'
import { totalBytes } from '../base/chunked-bytes.ts'
import { messageOf } from '../base/errors.ts'
import { startHelperThread } from './helper-thread.ts'

const MIB = 1024 * 1024
/** Bounds the bytes that are waiting to be written. */
const PENDING_BYTES_MAX = 8 * MIB
/** For a smaller write, the handover costs as much as the thread saves. */
const WRITE_BYTES_MIN = 512 * 1024
/** V8 ignores shared memory when it decides to collect garbage, so its total needs a limit. */
const SHARED_BYTES_MAX = 64 * MIB
const EXIT_CHECK_MS = 100

export type WriteCommand = readonly [fd: number, position: number, chunks: readonly Uint8Array[]]

export interface WriteThreadData {
  /** The thread's first message is `ready`. Each later one says whether a write was complete. */
  readonly port: MessagePort
  /** Counts finished writes, so that the main thread can poll for them or block until the next. */
  readonly completed: Int32Array
  /** Becomes 1 once the thread can write no more. */
  readonly hasExited: Int32Array
}

interface PendingWrite {
  readonly chunks: readonly Uint8Array[]
  readonly length: number
  /** `unwritten` is a copy of all the bytes if the thread failed. The caller must write them. */
  readonly done: (unwritten: Buffer | null) => void
}

/**
 * Writes to files on a thread of its own, which starts with the first large write. Node's thread
 * pool is unsuitable: slow fsyncs can occupy all of it, and a caller cannot block on its results.
 */
class BackgroundWriter {
  readonly #pending: PendingWrite[] = []
  #pendingBytes = 0
  /** Follows `completed`, and overflows as it does. */
  #reported = 0
  #thread: WriteThreadData | null = null
  #isStarted = false
  #isDisabled = false

  /**
   * Queues a write, or returns false if the caller must write the chunks itself. `wouldBlock` means
   * that the caller's own write would wait for a queued write or a busy disk. Chunks in a buffer of
   * `requestPool` are retained, and others are copied. `done` runs in order of the writes, from the
   * event loop or from a method of this class.
   */
  write(
    [fd, position, chunks]: WriteCommand,
    wouldBlock: boolean,
    done: PendingWrite['done'],
  ): boolean {
    const length = totalBytes(chunks)
    if (length < WRITE_BYTES_MIN && !wouldBlock) return false
    if (!this.#isStarted) this.#start()
    if (this.#thread === null || this.#isDisabled) return false
    const { port, completed } = this.#thread
    // A busy event loop would report these only after it has read every other socket.
    while (((Atomics.load(completed, 0) - this.#reported) | 0) > 0) this.waitForNext()
    while (this.#pending.length > 0 && this.#pendingBytes + length > PENDING_BYTES_MAX) {
      if (!wouldBlock) return false
      this.waitForNext()
    }
    const held = chunks.map(hold)
    if (!held.every(isShared)) {
      for (const chunk of held) requestPool.release(chunk)
      return false
    }
    this.#pendingBytes += length
    if (this.#pending.push({ chunks: held, length, done }) === 1) port.ref()
    port.postMessage([fd, position, held] satisfies WriteCommand)
    return true
  }

  /** Blocks until the oldest pending write has finished, and calls its `done`. */
  waitForNext(): void {
    if (this.#thread === null || this.#pending.length === 0) return
    const { port, completed, hasExited } = this.#thread
    const { receiveMessageOnPort } = process.getBuiltinModule('node:worker_threads')
    for (;;) {
      // Both are read first, so that no result can arrive unnoticed.
      const count = Atomics.load(completed, 0)
      const isOver = Atomics.load(hasExited, 0) === 1

      const received = receiveMessageOnPort(port)
      if (received !== undefined || isOver) return this.#complete(port, received?.message === true)
      Atomics.wait(completed, 0, count, EXIT_CHECK_MS)
    }
  }

  /** Leaves all further writes to the callers. */
  disable(reason: string): void {
    if (this.#isDisabled) return
    this.#isDisabled = true
    requestPool.allocateWith((bytes) => Buffer.allocUnsafeSlow(bytes))
    process.emitWarning(`Logs are written on the main thread: ${reason}`)
  }

  #start(): void {
    this.#isStarted = true
    try {
      this.#startThread()
    } catch (error) {
      this.disable(messageOf(error))
    }
  }

  #startThread(): void {
    const { MessageChannel } = process.getBuiltinModule('node:worker_threads')
    const { port1: port, port2 } = new MessageChannel()
    const words = { completed: sharedWord(), hasExited: sharedWord() }
    const workerData: WriteThreadData = { ...words, port: port2 }
    const worker = startHelperThread('write-thread', { workerData, transferList: [port2] })
    if (worker === null) return port.close()

    worker.on('error', (error) => this.disable(messageOf(error)))
    worker.on('exit', () => {
      Atomics.store(words.hasExited, 0, 1)
      this.disable('the write thread has exited')
      while (this.#pending.length > 0) this.waitForNext()
    })

    port.on('message', (message: 'ready' | boolean) => {
      if (typeof message === 'boolean') return this.#complete(port, message)
      if (this.#isDisabled) return

      this.#thread = { ...words, port }
      requestPool.allocateWith(sharedAllocator())
    })
    port.unref()
  }

  #complete(port: MessagePort, isWritten: boolean): void {
    const { chunks, length, done } = this.#pending.shift() as PendingWrite
    const unwritten = isWritten ? null : Buffer.concat(chunks, length)
    this.#reported = (this.#reported + 1) | 0
    this.#pendingBytes -= length
    for (const chunk of chunks) requestPool.release(chunk)
    if (this.#pending.length === 0) port.unref()
    done(unwritten)
  }
}

/** All disks of a process share one thread. */
export const backgroundWriter = new BackgroundWriter()

/** Returns the chunk or a copy, which stays unchanged until it is released. */
function hold(chunk: Uint8Array): Uint8Array {
  if (isShared(chunk) && requestPool.retain(chunk)) return chunk
  const block = requestPool.take(Math.max(chunk.length, POOLED_BYTES_MIN))
  copyInto(block, 0, chunk)
  return block.subarray(0, chunk.length)
}

function sharedWord(): Int32Array {
  return new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
}

function isShared({ buffer }: Uint8Array): boolean {
  return buffer instanceof SharedArrayBuffer
}

/** Beyond its limit, it allocates ordinary memory, which the main thread then writes. */
function sharedAllocator(): (bytes: number) => Buffer {
  let room = SHARED_BYTES_MAX
  const collected = new FinalizationRegistry<number>((bytes) => {
    room += bytes
  })
  return (bytes) => {
    if (bytes > room) return Buffer.allocUnsafeSlow(bytes)
    const memory = new SharedArrayBuffer(bytes)
    room -= bytes
    collected.register(memory, bytes)
    return Buffer.from(memory)
  }
}
