import type { ObservedMessage } from '../../../failures/history/messages/index.ts'
import type { MessageEndpoint, MessageState } from '../../../failures/history/traffic.ts'
import { WireError } from '../../../src/base/errors.ts'
import type { Scheduler } from '../../../src/sim/scheduler.ts'
import type { PipeTap, SimPipe } from '../../../src/sim/sim-pipe.ts'
import { FrameDecoder } from '../../../src/wire/frame.ts'
import { unpadCell } from './unpadded-cells.ts'

/** Kafka's default `socket.request.max.bytes`. */
const MAX_FRAME_BYTES = 100 * 1024 * 1024
const SIZE_BYTES = 4

export interface MessageStreamOptions {
  readonly pipe: SimPipe
  readonly scheduler: Scheduler
  readonly from: MessageEndpoint
  readonly to: MessageEndpoint
  /** Returns null for a frame that is not a Kafka message. */
  readonly read: (frame: Buffer) => ObservedMessage | null
  readonly nextId: () => number
  readonly onSent: (flight: Flight) => void
  readonly onEnded: (flight: Flight, hasArrived: boolean) => void
}

/** Finds the messages in the bytes of one pipe. A message is sent, and arrives, with its last byte. */
export class MessageStream implements PipeTap {
  readonly options: MessageStreamOptions
  /** Null once the bytes have turned out not to be frames. */
  #decoder: FrameDecoder | null = new FrameDecoder(MAX_FRAME_BYTES, (frame) => this.#onFrame(frame))
  readonly #flights: Flight[] = []
  #framedBytes = 0
  #arrivedBytes = 0
  /** The position in the stream after which all bytes are lost. */
  #lostFrom = Infinity

  constructor(options: MessageStreamOptions) {
    this.options = options
  }

  onSent(bytes: Buffer): void {
    try {
      this.#decoder?.push(bytes)
    } catch (error) {
      if (!(error instanceof WireError)) throw error
      this.#decoder = null
    }
  }

  onArrived(sizeBytes: number, isDiscarded: boolean): void {
    this.#arrivedBytes += sizeBytes
    while ((this.#flights[0]?.endPosition ?? Infinity) <= this.#arrivedBytes) {
      this.#flights.shift()?.end(isDiscarded ? 'lost' : 'arrived')
    }
  }

  onDropped(keptBytes: number): void {
    this.#lostFrom = this.#arrivedBytes + keptBytes
    const first = this.#flights.findIndex(({ endPosition }) => endPosition > this.#lostFrom)
    if (first >= 0) for (const flight of this.#flights.splice(first)) flight.end('lost')
  }

  dueMs({ endPosition }: Flight): number {
    return this.options.pipe.dueUs(endPosition - this.#arrivedBytes) / 1000
  }

  #onFrame(frame: Buffer): void {
    this.#framedBytes += SIZE_BYTES + frame.length
    const message = this.options.read(frame)
    if (message === null) return
    const flight = new Flight(this, message, this.#framedBytes)
    this.options.onSent(flight)
    if (flight.endPosition > this.#lostFrom) flight.end('lost')
    else this.#flights.push(flight)
  }
}

/** A message in flight in a pipe. */
export class Flight {
  readonly id: number
  readonly message: ObservedMessage
  /** The position in the stream after its last byte. */
  readonly endPosition: number
  endedMs = Infinity
  readonly #stream: MessageStream
  readonly #sentMs: number
  #outcome: 'arrived' | 'lost' | null = null
  #finalState: MessageState | null = null

  constructor(stream: MessageStream, message: ObservedMessage, endPosition: number) {
    this.id = stream.options.nextId()
    this.message = message
    this.endPosition = endPosition
    this.#stream = stream
    this.#sentMs = stream.options.scheduler.nowMs
  }

  get ends(): Pick<MessageState, 'from' | 'to'> {
    return this.#stream.options
  }

  get isBetweenNodes(): boolean {
    const { from, to } = this.ends
    return typeof from === 'number' && typeof to === 'number'
  }

  end(outcome: 'arrived' | 'lost'): void {
    const { scheduler, onEnded } = this.#stream.options
    this.#outcome = outcome
    this.endedMs = scheduler.nowMs
    onEnded(this, outcome === 'arrived')
  }

  toState(): MessageState {
    if (this.#finalState !== null) return this.#finalState
    const { pipe, from, to } = this.#stream.options
    const status = this.#outcome ?? (pipe.isStopped ? 'blocked' : 'in-flight')
    const arrivalMs = this.#outcome === null ? this.#stream.dueMs(this) : this.endedMs
    const content = this.message.content()
    const partitions = content.partitions.map((each) => ({
      ...each,
      records: each.records.map(unpadCell),
    }))
    const state: MessageState = {
      id: this.id,
      from,
      to,
      sentMs: this.#sentMs,
      arrivalMs,
      status,
      ...content,
      partitions,
    }
    if (this.#outcome !== null) this.#finalState = state
    return state
  }
}
