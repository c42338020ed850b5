import { WireError, messageOf } from '../../src/base/errors.ts'
import type { Clock, Timer } from '../../src/ports/clock.ts'
import type { EventSink } from '../../src/ports/events.ts'
import type { Connection, ConnectionHandler } from '../../src/ports/network.ts'
import { FrameDecoder } from '../../src/wire/frame.ts'
import type { FrameRoute, RouteOutcome } from './frame-route.ts'
import { FREE_BYTES, type BudgetUser, type RequestBudget } from './request-budget.ts'

export interface ServerConnectionOptions {
  readonly connection: Connection
  readonly listenerName: string
  readonly route: FrameRoute
  readonly clock: Clock
  readonly events: EventSink
  /** socket.request.max.bytes */
  readonly maxFrameBytes: number
  readonly budget: RequestBudget
  /** connections.max.idle.ms */
  readonly maxIdleMs: number
  readonly onClosed: () => void
  /** Whether requests wait until `serve` is called. */
  readonly isHeld: boolean
}

/** Reading pauses when more than this many requests or bytes are queued. */
const MAX_QUEUED_FRAMES = 16
const MAX_QUEUED_BYTES = 1024 * 1024
const MIN_IDLE_CHECK_MS = 1000

/**
 * A client connection. Like Kafka, it processes requests strictly one at a time, which pipelined
 * idempotent producers rely on. A malformed frame closes the connection and emits one event.
 */
export class ServerConnection implements ConnectionHandler, BudgetUser {
  readonly #options: ServerConnectionOptions
  readonly #decoder: FrameDecoder
  readonly #queue: Buffer[] = []
  #queuedBytes = 0
  #isHeld: boolean
  /** Whether a request is being handled. */
  #isBusy = false
  /** Prevents a synchronous response from re-entering `#next`. */
  #isDispatching = false
  #isWriteBlocked = false
  #isPaused = false
  /** Whether the budget tracks this connection. Small requests bypass the budget. */
  #isCounted = false
  #isClosed = false
  #lastActivityMs: number
  #idleTimer: Timer | null = null
  /** The most recently registered disconnect callback. */
  #onDisconnect: (() => void) | null = null
  readonly #whenDisconnected = (end: () => void): void => {
    this.#onDisconnect = end
  }

  constructor(options: ServerConnectionOptions) {
    this.#options = options
    this.#isHeld = options.isHeld
    this.#decoder = new FrameDecoder(options.maxFrameBytes, (frame) => {
      this.#queue.push(frame)
      this.#queuedBytes += frame.length
    })
    this.#lastActivityMs = options.clock.monoMs()
    this.#watchIdle(options.maxIdleMs)
  }

  onData(bytes: Buffer): void {
    if (this.#isClosed) return
    this.#lastActivityMs = this.#options.clock.monoMs()
    try {
      this.#decoder.push(bytes)
    } catch (error) {
      this.fail(error)
      return
    }
    this.#next()
  }

  onDrain(): void {
    this.#isWriteBlocked = false
    this.#lastActivityMs = this.#options.clock.monoMs()
    this.#next()
  }

  onClose(): void {
    this.#end()
  }

  onRoom(): void {
    this.#next()
  }

  /** Starts processing requests, beginning with those already queued. */
  serve(): void {
    this.#isHeld = false
    this.#next()
  }

  /** Closes the connection after flushing pending writes. */
  close(): void {
    this.#options.connection.close()
    this.#end()
  }

  /** Rejects the connection and emits the reason. As in Kafka, the client sees a normal close. */
  fail(error: unknown): void {
    if (this.#isClosed) return
    const { connection, events, listenerName } = this.#options
    events.emit('connection.refused', {
      client: `${connection.remote.host}:${connection.remote.port}`,
      listener: listenerName,
      reason: messageOf(error),
    })
    // A normal close would wait forever for a client that has stopped reading.
    if (this.#isWriteBlocked) connection.destroy()
    else connection.close()
    this.#end()
  }

  #next(): void {
    if (this.#isDispatching) return
    if (this.#isHeld) return this.#throttleReading()
    this.#isDispatching = true
    while (!this.#isBusy && !this.#isWriteBlocked && !this.#isClosed) {
      const frame = this.#queue.shift()
      if (frame === undefined) break
      this.#queuedBytes -= frame.length
      if (this.#isCounted) this.#options.budget.release(this)
      this.#dispatch(frame)
    }
    this.#isDispatching = false
    this.#throttleReading()
  }

  #dispatch(frame: Buffer): void {
    const { connection, route, listenerName } = this.#options
    this.#isBusy = true
    let hasResponded = false
    try {
      const whenDisconnected = this.#whenDisconnected
      const origin = {
        listenerName,
        client: connection.remote,
        whenDisconnected,
        queuedFrames: this.#queue,
      }
      route.route(frame, origin, (outcome) => {
        if (hasResponded) return
        hasResponded = true
        this.#finish(outcome)
      })
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      this.fail(error)
    }
  }

  #finish(outcome: RouteOutcome): void {
    if (this.#isClosed) {
      const { events, listenerName } = this.#options
      events.emit('connection.answer-dropped', { listener: listenerName })
      return
    }
    this.#isBusy = false
    this.#lastActivityMs = this.#options.clock.monoMs()
    if (outcome === 'close' || (typeof outcome === 'object' && 'last' in outcome)) {
      if (outcome !== 'close') this.#options.connection.write(outcome.last)
      this.close()
      return
    }
    if (outcome !== 'none') this.#isWriteBlocked = !this.#options.connection.write(outcome)
    this.#next()
  }

  #throttleReading(): void {
    if (this.#isClosed) return
    const { budget } = this.#options
    const wasCounted = this.#isCounted
    const heldBytes = this.#queuedBytes + this.#decoder.heldBytes
    this.#isCounted = heldBytes > FREE_BYTES
    const isReady = !this.#isBusy && !this.#isWriteBlocked && !this.#isHeld
    const hasRoom =
      !this.#isCounted || budget.hold(this, heldBytes, isReady ? this.#decoder.frameBytes : null)
    this.#setPaused(
      !hasRoom || this.#queue.length > MAX_QUEUED_FRAMES || this.#queuedBytes > MAX_QUEUED_BYTES,
    )
    if (wasCounted) budget.wake()
  }

  #setPaused(shouldPause: boolean): void {
    if (shouldPause === this.#isPaused) return
    this.#isPaused = shouldPause
    if (shouldPause) this.#options.connection.pauseReading()
    else this.#options.connection.resumeReading()
  }

  /** A negative connections.max.idle.ms disables the idle timeout. */
  #watchIdle(delayMs: number): void {
    const { clock, maxIdleMs } = this.#options
    if (maxIdleMs < 0) return
    this.#idleTimer = clock.after(Math.max(delayMs, MIN_IDLE_CHECK_MS), 'connection.idle', () => {
      const restMs = this.#lastActivityMs + maxIdleMs - clock.monoMs()
      if (restMs > 0 || this.#isBusy) return this.#watchIdle(restMs)
      // A normal close would wait forever for a client that has stopped reading.
      if (this.#isWriteBlocked) this.fail(new Error(`The client read nothing for ${maxIdleMs} ms`))
      else this.close()
    })
  }

  #end(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    this.#queue.length = 0
    this.#queuedBytes = 0
    if (this.#idleTimer !== null) this.#options.clock.cancel(this.#idleTimer)
    this.#decoder.discard()
    this.#options.budget.release(this)
    this.#options.budget.wake()
    this.#options.onClosed()
    this.#onDisconnect?.()
  }
}
