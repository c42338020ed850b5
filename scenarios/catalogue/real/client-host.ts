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
  #isPaused = false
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
    return this.#isPaused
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
    return this.#scope.ports
  }

  crash(): void {
    this.#isPaused = false
    this.#scope?.kill()
    this.#scope = null
  }

  pause(): void {
    this.#isPaused = true
    this.#scope?.pause()
  }

  async resume(): Promise<void> {
    this.#isPaused = false
    await this.#scope?.resume()
    // Another pause may have begun in the meantime.
    if (this.#isPaused) this.pause()
  }
}
