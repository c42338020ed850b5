// Runs the callbacks of asynchronous operators within their limits. A finished call only stores its
// outcome and wakes the task's owner, so a promise never touches a store or a producer.
import { inspect } from 'node:util'
import { TimeoutError } from '../../../src/base/errors.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import {
  clearTimeout,
  monotonicMs,
  queueMicrotask,
  setTimeout,
} from '../../../src/real/system-timers.ts'
import { StreamsError } from '../api/errors.ts'
import { positionOf, type RecordOrigin, type StreamsRecord } from '../api/record.ts'
import type { AsyncCallSpec } from '../topology/topology-graph.ts'
import { Fifo } from './fifo.ts'
import { estimateBytes } from './value-size.ts'

export const DEFAULT_ASYNC_TIMEOUT_MS = 30_000
/** How many records may wait behind a slow call, as a multiple of the concurrency. */
const RECORDS_PER_SLOT = 10
/** The values and results that an operator may hold. The tasks of an instance get equal shares. */
const MAX_HELD_BYTES = 64 * 1024 * 1024
/** A commit waits for the queued calls of a key, which run one after another. */
const MAX_KEY_BACKLOG_MS = 1000
const INITIAL_CALL_MS = 100
const NEW_SAMPLE_WEIGHT = 0.1

export interface AsyncCall {
  readonly operator: OperatorCalls
  readonly record: StreamsRecord<unknown, unknown>
  readonly origin: RecordOrigin | null
  /** Null if the call need not wait for others. */
  readonly keyQueue: KeyQueue | null
  nextOfKey: AsyncCall | null
  state: 'pending' | 'fulfilled' | 'rejected'
  outcome: unknown
  /** The estimated size of the record's value and of the outcome. */
  heldBytes: number
}

/** The unfinished calls of one key, as a linked list. */
interface KeyQueue {
  readonly id: unknown
  size: number
  last: AsyncCall | null
}

/** The concurrency of one operator, which all tasks of an instance share. */
interface Slots {
  free: number
  meanCallMs: number
  readonly waiting: Fifo<AsyncCall>
}

/** The state that the asynchronous work of an instance shares. */
export class AsyncScheduler {
  readonly defaultTimeoutMs: number
  /** Called when a call or an exception handler has finished. */
  readonly wake: () => void
  readonly slots = new Map<AsyncCallSpec, Slots>()
  /** The open tasks that have an asynchronous operator. */
  readonly tasks = new Set<object>()

  constructor(defaultTimeoutMs: number, wake: () => void) {
    this.defaultTimeoutMs = defaultTimeoutMs
    this.wake = wake
  }
}

/** The calls of one operator in one task. */
export class OperatorCalls {
  readonly #spec: AsyncCallSpec
  readonly #scheduler: AsyncScheduler
  readonly #slots: Slots
  readonly #keyQueues = new Map<unknown, KeyQueue>()
  /** The function that aborts each running call. */
  readonly #running = new Set<(reason: Error) => void>()
  #hottest: KeyQueue | null = null
  #waitingForSlot = 0
  #unreleased = 0
  #heldBytes = 0
  #isClosed = false

  constructor(spec: AsyncCallSpec, scheduler: AsyncScheduler) {
    this.#spec = spec
    this.#scheduler = scheduler
    this.#slots = getOrInsert(scheduler.slots, spec, () => ({
      free: spec.concurrency,
      meanCallMs: INITIAL_CALL_MS,
      waiting: new Fifo(),
    }))
  }

  /** Whether upstream nodes should wait. `add` still accepts the rest of a record's fan-out. */
  get isFull(): boolean {
    return (
      this.#waitingForSlot > 0 ||
      this.#unreleased >= RECORDS_PER_SLOT * this.#spec.concurrency ||
      this.#heldBytes * this.#scheduler.tasks.size >= MAX_HELD_BYTES ||
      ((this.#hottest?.size ?? 0) - 1) * this.#slots.meanCallMs >= MAX_KEY_BACKLOG_MS
    )
  }

  add(record: AsyncCall['record'], origin: RecordOrigin | null, valueBytes: number): AsyncCall {
    const keyQueue = this.#queueOf(record.key)
    const call: AsyncCall = {
      operator: this,
      record,
      origin,
      keyQueue,
      nextOfKey: null,
      state: 'pending',
      outcome: null,
      heldBytes: valueBytes,
    }
    const previous = keyQueue?.last ?? null
    this.#unreleased += 1
    this.#heldBytes += valueBytes
    if (keyQueue !== null) {
      keyQueue.last = call
      keyQueue.size += 1
      if (keyQueue.size > (this.#hottest?.size ?? 0)) this.#hottest = keyQueue
    }
    if (previous === null) this.#requestSlot(call)
    else previous.nextOfKey = call
    return call
  }

  /** Call it once the outcome is forwarded or skipped. A failed call holds back its key until then. */
  release(call: AsyncCall): void {
    this.#unreleased -= 1
    this.#heldBytes -= call.heldBytes
    if (call.state === 'rejected') this.#startNextOfKey(call)
  }

  close(): void {
    this.#isClosed = true
    const reason = new StreamsError('CLOSED', 'The task was closed before the call finished')
    for (const abort of this.#running) abort(reason)
    // The other tasks may be about to close too, and must not start calls first.
    queueMicrotask(() => this.#fillSlots())
  }

  #queueOf(key: unknown): KeyQueue | null {
    if (!this.#spec.orderByKey || key === null || key === undefined) return null
    const id = identityOf(key)
    return getOrInsert(this.#keyQueues, id, () => ({ id, size: 0, last: null }))
  }

  #startNextOfKey({ keyQueue, nextOfKey }: AsyncCall): void {
    if (keyQueue === null) return
    keyQueue.size -= 1
    if (nextOfKey === null) this.#keyQueues.delete(keyQueue.id)
    else this.#requestSlot(nextOfKey)
  }

  #requestSlot(call: AsyncCall): void {
    this.#waitingForSlot += 1
    this.#slots.waiting.push(call)
    this.#fillSlots()
  }

  #fillSlots(): void {
    const slots = this.#slots
    while (slots.free > 0) {
      const call = slots.waiting.shift()
      if (call === undefined) return
      if (!call.operator.#isClosed) call.operator.#start(call)
    }
  }

  #start(call: AsyncCall): void {
    const { timeoutMs = this.#scheduler.defaultTimeoutMs } = this.#spec
    const controller = new AbortController()
    const startedAtMs = monotonicMs()
    const finish = (state: AsyncCall['state'], outcome: unknown): void => {
      if (!this.#running.delete(abort)) return
      clearTimeout(timer)
      call.state = state
      call.outcome = outcome
      this.#onFinished(call, monotonicMs() - startedAtMs)
    }
    const abort = (reason: Error): void => {
      controller.abort(reason)
      finish('rejected', reason)
    }
    const timer = setTimeout(() => {
      abort(new TimeoutError(`The call timed out after ${timeoutMs} ms (option "timeoutMs")`))
    }, timeoutMs)
    this.#waitingForSlot -= 1
    this.#slots.free -= 1
    this.#running.add(abort)
    this.#invoke(call, controller).then(
      (result) => finish('fulfilled', result),
      (error: unknown) => finish('rejected', error),
    )
  }

  async #invoke({ record, origin }: AsyncCall, controller: AbortController): Promise<unknown> {
    return await this.#spec.call(record.key, record.value, {
      // Node creates the signal on first use, which costs more than the rest of a call.
      get signal() {
        return controller.signal
      },
      timestampMs: record.timestampMs,
      headers: record.headers,
      recordMetadata: positionOf(origin),
    })
  }

  #onFinished(call: AsyncCall, elapsedMs: number): void {
    const slots = this.#slots
    slots.free += 1
    if (this.#isClosed) return
    const outcomeBytes = estimateBytes(call.outcome)
    call.heldBytes += outcomeBytes
    this.#heldBytes += outcomeBytes
    slots.meanCallMs += NEW_SAMPLE_WEIGHT * (elapsedMs - slots.meanCallMs)
    if (call.state === 'fulfilled') this.#startNextOfKey(call)
    this.#fillSlots()
    this.#scheduler.wake()
  }
}

/** Equal keys have equal identities. A collision between other keys only costs concurrency. */
function identityOf(key: unknown): unknown {
  if (typeof key !== 'object') return key
  return Buffer.isBuffer(key) ? key.toString('latin1') : inspect(key, { depth: null, sorted: true })
}
