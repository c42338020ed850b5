// The threads of one process, and their waits on shared memory. They all run on the host's thread.
import process from 'node:process'
import type { ProcessContext, Threads, WaitResult } from '../process/context.ts'
import { earliest, type ThreadClock } from './thread-clock.ts'

/** Bounds the events that workers run for one wait, because a chain of immediates takes no time. */
const MAX_EVENTS = 1000
/** How long workers may continue after an exit that could not wait for them. */
const EXIT_WAIT_MS = 1000

interface Waiter {
  readonly cell: Uint8Array
  readonly wake: () => void
}

export class ThreadGroup implements Threads {
  /** The clocks of the running workers. */
  readonly workers = new Map<ProcessContext, ThreadClock>()
  lastId = 0
  readonly #waiters = new Set<Waiter>()

  /** Runs the callbacks of the other workers until one notifies. Their promises cannot run meanwhile. */
  wait(context: ProcessContext, cell: Uint8Array, timeoutMs: number): WaitResult {
    const { loop } = context
    const deadlineMs = loop.monoMs() + timeoutMs
    const waiter = { cell, wake: () => {} }
    this.#waiters.add(waiter)

    let reachedMs = 0
    for (let count = 0; count < MAX_EVENTS && this.#waiters.has(waiter); count++) {
      const next = context.isWorker ? undefined : this.#nextEvent(deadlineMs)
      if (next === undefined) break
      reachedMs = next.dueMs
      loop.leave(next.run)
    }

    const hasTimedOut = this.#waiters.delete(waiter)
    context.checkAlive()
    if (hasTimedOut && timeoutMs === Infinity) {
      context.escape('another thread to run its promises or its I/O during Atomics.wait()')
    }
    if (hasTimedOut && this.workers.size > 0) context.onWaitTimeout()

    loop.block(hasTimedOut ? timeoutMs : Math.max(0, reachedMs - loop.monoMs()))
    return hasTimedOut ? 'timed-out' : 'ok'
  }

  /** A callback of `then` runs in the event that ends the wait, so that it can run during `wait`. */
  waitAsync({ loop }: ProcessContext, cell: Uint8Array, timeoutMs: number): Promise<WaitResult> {
    const { promise, resolve } = Promise.withResolvers<WaitResult>()
    const reactions: ((result: WaitResult) => void)[] = [resolve]
    const then = (react = (result: WaitResult): unknown => result): Promise<unknown> =>
      new Promise((settle) => {
        reactions.push((result) => settle((async () => react(result))()))
      })

    const finish = (result: WaitResult): (() => void) =>
      loop.bind(() => {
        this.#waiters.delete(waiter)
        Reflect.deleteProperty(promise, 'then')
        for (const react of reactions) react(result)
      })
    const onNotified = finish('ok')
    const timer = loop.after(timeoutMs, 'sandbox.wait', finish('timed-out'))
    const wake = (): void => {
      loop.cancel(timer)
      loop.after(0, 'sandbox.notify', onNotified)
    }

    const waiter = { cell, wake }
    this.#waiters.add(waiter)
    // oxlint-disable-next-line no-thenable
    return Object.assign(promise, { then })
  }

  notify(cell: Uint8Array, count: number): number {
    const woken = [...this.#waiters].filter((each) => isSameCell(each.cell, cell)).slice(0, count)
    for (const waiter of woken) {
      this.#waiters.delete(waiter)
      waiter.wake()
    }
    return woken.length
  }

  /** Lets the workers run, with their promises, before the simulation's next event. */
  async finishWork(nowMs: number): Promise<void> {
    for (let count = 0; count < MAX_EVENTS; count++) {
      await new Promise((resolve) => process.nextTick(resolve))
      this.#nextEvent(nowMs + EXIT_WAIT_MS)?.run()
    }
  }

  #nextEvent(deadlineMs: number): ThreadClock['next'] {
    const next = earliest([...this.workers.values()].map((clock) => clock.next))
    return next !== undefined && next.dueMs <= deadlineMs ? next : undefined
  }
}

/**
 * Ends an `exit` listener that waits for a worker's promises, as a logger does for its last lines. The
 * listener would report a timeout, so the worker finishes after the exit instead.
 */
export class UnfinishedWait extends Error {}

export function tolerateUnfinishedWaits(process: NodeJS.EventEmitter): void {
  const listeners = process.rawListeners('exit')
  process.removeAllListeners('exit')

  for (const listener of listeners) {
    process.on('exit', (code: number) => {
      try {
        Reflect.apply(listener, process, [code])
      } catch (error) {
        if (!(error instanceof UnfinishedWait)) throw error
      }
    })
  }
}

export function cellOf(array: unknown, index: unknown): Uint8Array {
  const { buffer, byteOffset, BYTES_PER_ELEMENT } = array as Int32Array
  return new Uint8Array(buffer, byteOffset + Number(index ?? 0) * BYTES_PER_ELEMENT, 1)
}

/** Each thread has its own SharedArrayBuffer object, so only a write shows that two share memory. */
function isSameCell(left: Uint8Array, right: Uint8Array): boolean {
  const before = right[0]
  Atomics.xor(left, 0, 1)
  const hasChanged = right[0] !== before
  Atomics.xor(left, 0, 1)
  return hasChanged
}
