import { present } from '../base/assert.ts'
import type { ScheduledEvent, Scheduler } from './scheduler.ts'
import type { SimRandom } from './sim-random.ts'

export type PipeItem =
  | { readonly kind: 'open' | 'accepted' | 'refused' | 'end' | 'reset' }
  | DataItem

/** The data of one write, or part of it. */
export interface DataItem {
  readonly kind: 'data'
  readonly bytes: Buffer
  /**
   * The second part of a split write, if it arrives at the same time. It is delivered separately.
   */
  readonly rest: Buffer | null
}

/** Observes the data of one pipe. It must not modify the bytes. */
export interface PipeTap {
  onSent(bytes: Buffer): void
  /** The oldest bytes in flight have reached the host, where a closed end discards them. */
  onArrived(sizeBytes: number, isDiscarded: boolean): void
  /** All but the oldest `keptBytes` in flight are lost. Any data that is sent later is lost too. */
  onDropped(keptBytes: number): void
}

export interface SimPipeOptions {
  readonly scheduler: Scheduler
  readonly link: SimLink
  readonly latencyUs: (link: SimLink) => number
  /** Called once when items begin to wait for `resume`. */
  readonly onStalled: (pipe: SimPipe) => void
  readonly onArrived: (item: PipeItem) => void
  /** Called when data is dropped; see `lose`. */
  readonly onLost: () => void
}

interface InFlightItem {
  item: PipeItem
  atUs: number
}

const RESET: PipeItem = { kind: 'reset' }

export interface SimHost {
  readonly name: string
  /** A host without power does not respond at all, not even with a reset. */
  isPoweredOff: boolean
  latencyFactor: number
}

/** One direction between two hosts. */
export interface SimLink {
  readonly from: SimHost
  readonly to: SimHost
  /** Whether a network partition blocks this link. */
  isCut: boolean
}

/** One direction of a simulated connection. Items arrive in order, unless the link is blocked. */
export class SimPipe {
  readonly link: SimLink
  /** Bytes sent but not yet delivered to the receiver's handler. */
  bufferedBytes = 0
  tap: PipeTap | null = null
  readonly #options: SimPipeOptions
  readonly #items: InFlightItem[] = []
  #lastArrivalUs = 0
  /** The arrival of the first item. Only one arrival is scheduled at a time. */
  #arrival: ScheduledEvent | null = null
  #isStalled = false
  #isHeld = false
  #isLosing = false
  #isBroken = false

  constructor(options: SimPipeOptions) {
    this.#options = options
    this.link = options.link
  }

  get isEmpty(): boolean {
    return this.#items.length === 0
  }

  /** Whether a network partition, a host without power or `hold` keeps items from arriving. */
  get isStopped(): boolean {
    return this.#isHeld || isBlocked(this.link)
  }

  send(item: PipeItem): void {
    if (item.kind === 'data') this.tap?.onSent(item.bytes)
    this.#enqueue(item)
  }

  #enqueue(item: PipeItem): void {
    if (this.#isBroken) return
    if (item.kind === 'data') {
      if (this.#isLosing) {
        this.#options.onLost()
        return
      }
      this.bufferedBytes += sizeOf(item)
    }
    this.#items.push({ item, atUs: this.#nextArrivalUs() })
    if (this.#arrival === null && !this.#isStalled) this.#scheduleArrival()
  }

  /** Sends the second part of a split write. Parts with equal arrival times share one event. */
  sendRest(rest: Buffer): void {
    const first = this.#items.at(-1)
    if (this.#isBroken || this.#isLosing || first?.item.kind !== 'data') {
      this.send({ kind: 'data', bytes: rest, rest: null })
      return
    }
    this.tap?.onSent(rest)
    this.bufferedBytes += rest.length
    const atUs = this.#nextArrivalUs()
    if (atUs === first.atUs) first.item = { kind: 'data', bytes: first.item.bytes, rest }
    else this.#items.push({ item: { kind: 'data', bytes: rest, rest: null }, atUs })
  }

  /** The time until everything sent so far has arrived, assuming that the link stays up. */
  untilLastArrivalUs(): number {
    return Math.max(0, this.#lastArrivalUs - this.#options.scheduler.nowUs)
  }

  /** When the oldest `sizeBytes` in flight are due to have arrived. */
  dueUs(sizeBytes: number): number {
    let remaining = sizeBytes
    for (const { item, atUs } of this.#items) {
      if (item.kind === 'data') remaining -= sizeOf(item)
      if (remaining <= 0) return atUs
    }
    return this.#lastArrivalUs
  }

  /** Delays all items until `release`. */
  hold(): void {
    this.#isHeld = true
  }

  release(): void {
    this.#isHeld = false
    this.resume()
  }

  /** Resends the stalled items if the link is open again. Returns false if they must still wait. */
  resume(): boolean {
    if (!this.#isStalled) return true
    if (this.isStopped) return false
    this.#isStalled = false
    this.#lastArrivalUs = 0
    for (const inFlight of this.#items) inFlight.atUs = this.#nextArrivalUs()
    this.#scheduleArrival()
    return true
  }

  /** Drops in-flight and future data, and calls `onLost` for each loss. */
  lose(): void {
    this.#isLosing = true
    if (this.#items.some(({ item }) => item.kind === 'data')) this.#options.onLost()
  }

  /** Cancels `lose` on a pipe that has not dropped any data yet. */
  stopLosing(): void {
    this.#isLosing = false
  }

  /**
   * Replaces the in-flight items with a final reset. With `random`, a prefix of the next data may
   * arrive before it.
   */
  reset(random: SimRandom | null): void {
    if (this.#isBroken) return
    const first = this.#items[0]?.item
    for (const { item } of this.#items.splice(0)) {
      if (item.kind === 'data') this.bufferedBytes -= sizeOf(item)
    }
    if (this.#arrival !== null) this.#options.scheduler.cancel(this.#arrival)
    this.#arrival = null
    this.#isLosing = false
    let keptBytes = 0
    if (random !== null && first?.kind === 'data' && random.chance(500)) {
      keptBytes = random.below(first.bytes.length)
      const bytes = first.bytes.subarray(0, keptBytes)
      if (keptBytes > 0) this.#enqueue({ kind: 'data', bytes, rest: null })
    }
    this.tap?.onDropped(keptBytes)
    this.send(RESET)
    this.#isBroken = true
  }

  #nextArrivalUs(): number {
    const { scheduler, latencyUs } = this.#options
    const atUs = Math.max(scheduler.nowUs + latencyUs(this.link), this.#lastArrivalUs)
    this.#lastArrivalUs = atUs
    return atUs
  }

  #scheduleArrival(): void {
    const first = this.#items[0]
    if (first === undefined) return
    const { scheduler } = this.#options
    const delayUs = Math.max(0, first.atUs - scheduler.nowUs)
    this.#arrival = scheduler.after(delayUs, 'network.arrival', this.#arrive)
  }

  readonly #arrive = (): void => {
    this.#arrival = null
    if (this.isStopped) {
      this.#isStalled = true
      this.#options.onStalled(this)
      return
    }
    const items = this.#items
    // There is nearly always just one item, and `pop` is faster than `shift`.
    const { item } = present(items.length === 1 ? items.pop() : items.shift(), 'item of an arrival')
    this.#scheduleArrival()
    this.#options.onArrived(item)
  }
}

export function sizeOf({ bytes, rest }: DataItem): number {
  return rest === null ? bytes.length : bytes.length + rest.length
}

function isBlocked(link: SimLink): boolean {
  return link.isCut || link.to.isPoweredOff
}

/** The latency multiplier of a link. A host's traffic to itself is not slowed down. */
export function latencyFactor({ from, to }: SimLink): number {
  return from === to ? 1 : from.latencyFactor * to.latencyFactor
}
