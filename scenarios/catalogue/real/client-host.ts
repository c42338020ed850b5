import type { NodePorts } from '../../../src/ports/ports.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import { MemoryDisk } from '../../../src/real/memory-disk.ts'
import { MemoryStore } from '../../../src/real/memory-store.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { ScopedPorts } from '../../../src/real/scoped-ports.ts'
import type { Random } from '../../../src/ports/random.ts'
import { SandboxProcess, type Boundary } from '../../sandbox/sandbox-process.ts'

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
    const clock = new NodeClock()
    this.#scope = new ScopedPorts({
      clock,
      network: new NodeNetwork(),
      disk: this.#disk,
      store: this.#store,
      random: this.#random.fork(`incarnation ${this.#incarnation}`),
      events: {
        emit: (kind, fields) => {
          this.#onEvent({ atMs: clock.monoMs(), node: this.name, kind, fields })
        },
      },
    })
    return new SandboxProcess(this.#scope.ports, this.#gate).ports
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
class Gate implements Boundary {
  isClosed = false
  #waiting: (() => void)[] = []

  enter(fn: () => void): void {
    if (this.isClosed || this.#waiting.length > 0) this.#waiting.push(fn)
    else fn()
  }

  leave<T>(fn: () => T): T {
    return fn()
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
