import type { Clock, Timer } from '../../../src/ports/clock.ts'
import type { Address, Connection, ConnectionHandler, Network } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { MemoryDisk } from '../../../src/real/memory-disk.ts'
import { MemoryStore } from '../../../src/real/memory-store.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { ScopedPorts } from '../../../src/real/scoped-ports.ts'
import type { Random } from '../../../src/ports/random.ts'

/**
 * The host of one workload client, with real time and sockets in this process. A crash drops all
 * pending callbacks. A pause queues them and runs them in a burst on resume.
 */
export class ClientHost {
  readonly name: string
  readonly #random: Random
  readonly #onEvent: (event: NodeEvent) => void
  readonly #disk = new MemoryDisk()
  readonly #store = new MemoryStore()
  readonly #gate = new Gate()
  #scope: ScopedPorts | null = null
  #incarnation = 0

  constructor(name: string, random: Random, onEvent: (event: NodeEvent) => void) {
    this.name = name
    this.#random = random
    this.#onEvent = onEvent
  }

  get isUp(): boolean {
    return this.#scope !== null
  }

  get isPaused(): boolean {
    return this.#gate.isClosed
  }

  /** Starts a new incarnation, crashing the previous one. */
  start(): NodePorts {
    this.crash()
    this.#incarnation += 1
    const clock = new GatedClock(new NodeClock(), this.#gate)
    this.#scope = new ScopedPorts({
      clock,
      network: new GatedNetwork(new NodeNetwork(), this.#gate),
      disk: this.#disk,
      store: this.#store,
      random: this.#random.fork(`incarnation ${this.#incarnation}`),
      events: {
        emit: (kind, fields) => {
          this.#onEvent({ atMs: clock.monoMs(), node: this.name, kind, fields })
        },
      },
    })
    return this.#scope.ports
  }

  crash(): void {
    this.#gate.drop()
    this.#scope?.kill()
    this.#scope = null
  }

  pause(): void {
    this.#gate.close()
  }

  resume(): void {
    this.#gate.open()
  }
}

/** Runs callbacks immediately while open, and queues them in order while closed. */
class Gate {
  isClosed = false
  #waiting: (() => void)[] = []

  run(fn: () => void): void {
    if (this.isClosed || this.#waiting.length > 0) this.#waiting.push(fn)
    else fn()
  }

  close(): void {
    this.isClosed = true
  }

  open(): void {
    this.isClosed = false
    while (!this.isClosed) {
      const fn = this.#waiting.shift()
      if (fn === undefined) return
      fn()
    }
  }

  drop(): void {
    this.isClosed = false
    this.#waiting = []
  }
}

class GatedClock implements Clock {
  readonly steady: Clock = this
  readonly #inner: Clock
  readonly #gate: Gate
  readonly #cancelled = new WeakSet<Timer>()

  constructor(inner: Clock, gate: Gate) {
    this.#inner = inner
    this.#gate = gate
  }

  monoMs(): number {
    return this.#inner.monoMs()
  }

  wallMs(): number {
    return this.#inner.wallMs()
  }

  after(delayMs: number, tag: string, fn: () => void): Timer {
    const timer: Timer = this.#inner.after(delayMs, tag, () => {
      this.#gate.run(() => {
        // An earlier queued callback may have cancelled this timer.
        if (!this.#cancelled.has(timer)) fn()
      })
    })
    return timer
  }

  cancel(timer: Timer): void {
    this.#cancelled.add(timer)
    this.#inner.cancel(timer)
  }
}

/** Gates outgoing connections only, because clients do not listen. */
class GatedNetwork implements Network {
  readonly #inner: Network
  readonly #gate: Gate

  constructor(inner: Network, gate: Gate) {
    this.#inner = inner
    this.#gate = gate
  }

  listen(...parameters: Parameters<Network['listen']>): void {
    this.#inner.listen(...parameters)
  }

  connect(address: Address, handler: ConnectionHandler): Connection {
    const gate = this.#gate
    return this.#inner.connect(address, {
      onOpen: () => gate.run(() => handler.onOpen?.()),
      onData: (bytes) => gate.run(() => handler.onData(bytes)),
      onDrain: () => gate.run(() => handler.onDrain?.()),
      onClose: (error) => gate.run(() => handler.onClose(error)),
    })
  }
}
