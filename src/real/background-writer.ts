import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import type { MessagePort } from 'node:worker_threads'
import { totalBytes } from '../base/chunked-bytes.ts'

/** Bounds the bytes that are waiting to be written. */
const RING_BYTES = 8 * 1024 * 1024
/** For a smaller write, the copy and the handover cost as much as the thread saves. */
const WRITE_BYTES_MIN = 512 * 1024

export type WriteCommand = readonly [fd: number, position: number, from: number, length: number]
export type WriteResult = { readonly code: string; readonly message: string } | null

export interface WriteThreadData {
  readonly port: MessagePort
  readonly ring: Uint8Array
  /** Counts finished writes, so that the main thread can block until the next one. */
  readonly completed: Int32Array
}

interface PendingWrite {
  readonly from: number
  readonly length: number
  readonly done: (error: Error | null) => void
}

/**
 * Writes to files on a thread of its own, which starts with the first large write. Node's thread
 * pool is unsuitable: slow fsyncs can occupy all of it, and a caller cannot block on its results.
 */
class BackgroundWriter {
  readonly #pending: PendingWrite[] = []
  #thread: WriteThreadData | null = null
  #isStarted = false

  /**
   * Copies the chunks and queues their write. Returns false if the caller must write them itself.
   * `done` runs in order of the writes, from the event loop or from `waitForNext`.
   */
  write(
    fd: number,
    position: number,
    chunks: readonly Uint8Array[],
    done: PendingWrite['done'],
  ): boolean {
    const length = totalBytes(chunks)
    if (length < WRITE_BYTES_MIN) return false
    if (!this.#isStarted) this.#start()
    const from = this.#findRoom(length)
    if (this.#thread === null || from < 0) return false
    const { port, ring } = this.#thread
    let at = from
    for (const chunk of chunks) {
      // `set` copies into shared memory one word at a time, and `fill` uses memcpy.
      ;(ring as Buffer).fill(chunk, at, at + chunk.length)
      at += chunk.length
    }
    if (this.#pending.push({ from, length, done }) === 1) port.ref()
    port.postMessage([fd, position, from, length] satisfies WriteCommand)
    return true
  }

  /** Blocks until the oldest pending write has finished, and calls its `done`. */
  waitForNext(): void {
    if (this.#thread === null || this.#pending.length === 0) return
    const { port, completed } = this.#thread
    const { receiveMessageOnPort } = process.getBuiltinModule('node:worker_threads')
    for (;;) {
      const count = Atomics.load(completed, 0)
      const received = receiveMessageOnPort(port)
      if (received !== undefined) return this.#complete(port, received.message as WriteResult)
      Atomics.wait(completed, 0, count)
    }
  }

  #start(): void {
    this.#isStarted = true
    // Node's permission model may forbid threads.
    if (
      availableParallelism() < 2 ||
      ('permission' in process && !process.permission.has('worker'))
    )
      return
    const { MessageChannel, Worker } = process.getBuiltinModule('node:worker_threads')
    const { port1: port, port2 } = new MessageChannel()
    const ring = Buffer.from(new SharedArrayBuffer(RING_BYTES))
    const completed = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
    const workerData: WriteThreadData = { port: port2, ring, completed }
    const file = new URL(`write-thread${extname(import.meta.url)}`, import.meta.url)
    const worker = new Worker(file, {
      workerData,
      transferList: [port2],
      execArgv: [],
      resourceLimits: { maxYoungGenerationSizeMb: 2 },
    })
    // If the thread cannot start, all writes stay synchronous.
    worker.on('error', (error) => {
      if (this.#thread !== null) throw error
    })
    worker.unref()
    port.on('message', (result: WriteResult) => {
      // The first message says that the thread is ready.
      if (this.#thread === null) this.#thread = { port, ring, completed }
      else this.#complete(port, result)
    })
    port.unref()
  }

  /** The start of a free range of the ring, or -1. */
  #findRoom(length: number): number {
    const oldest = this.#pending[0]
    const newest = this.#pending.at(-1)
    if (oldest === undefined || newest === undefined) return length <= RING_BYTES ? 0 : -1
    const end = newest.from + newest.length
    if (newest.from < oldest.from) return end + length <= oldest.from ? end : -1
    // Prefer the start, which is more likely to be in the CPU's cache.
    if (length <= oldest.from) return 0
    return end + length <= RING_BYTES ? end : -1
  }

  #complete(port: MessagePort, result: WriteResult): void {
    const write = this.#pending.shift()
    if (this.#pending.length === 0) port.unref()
    write?.done(result === null ? null : Object.assign(new Error(result.message), result))
  }
}

/** All disks of a process share one thread. */
export const backgroundWriter = new BackgroundWriter()
