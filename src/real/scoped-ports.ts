import { KafketteError } from '../base/errors.ts'
import type { Lifetime } from '../base/lifetime.ts'
import type { NodePorts } from '../ports/ports.ts'
import type { Store } from '../ports/store.ts'
import { PausableLifetime } from './pausable-lifetime.ts'
import { ScopedClock } from './scoped-clock.ts'
import { ScopedDisk } from './scoped-disk.ts'
import { ScopedNetwork } from './scoped-network.ts'
import { setImmediate } from './system-timers.ts'

/**
 * The ports of one incarnation of a node that shares its process. `kill` emulates SIGKILL: timers
 * and callbacks stop, connections are reset, listeners and files are closed, and further disk and
 * store writes throw `KILLED`. The caller owns the underlying disk and store, which stay open even
 * if the node closes its store.
 */
export class ScopedPorts {
  readonly ports: NodePorts
  readonly #lifetime = new PausableLifetime()
  readonly #clock: ScopedClock
  readonly #network: ScopedNetwork
  readonly #disks: ScopedDisk[]

  constructor(ports: NodePorts) {
    this.#clock = new ScopedClock(ports.clock, this.#lifetime)
    this.#network = new ScopedNetwork(ports.network, this.#lifetime)
    const disk = new ScopedDisk(ports.disk, this.#lifetime)
    this.#disks = [disk]
    const { logDisk } = ports
    this.ports = {
      clock: this.#clock,
      network: this.#network,
      disk,
      ...(logDisk !== undefined && {
        logDisk: (path: string) => {
          const scoped = new ScopedDisk(logDisk(path), this.#lifetime)
          this.#disks.push(scoped)
          return scoped
        },
      }),
      store: new ScopedStore(ports.store, this.#lifetime),
      random: ports.random,
      jwks: ports.jwks,
      events: {
        emit: (kind, fields) => {
          if (this.#lifetime.isAlive) ports.events.emit(kind, fields)
        },
      },
    }
  }

  get isAlive(): boolean {
    return this.#lifetime.isAlive
  }

  /** Emulates SIGSTOP: timers and callbacks wait, but connections stay open and time passes. */
  pause(): void {
    this.#lifetime.pause()
  }

  /** Resolves when the callbacks queued during the pause have run. */
  resume(): Promise<void> {
    return new Promise((resolve) => {
      setImmediate(() => {
        this.#lifetime.resume()
        resolve()
      })
    })
  }

  /** Safe to call twice. After a clean shutdown, it releases any remaining resources. */
  kill(): void {
    this.#lifetime.end()
    this.#clock.end()
    this.#network.end()
    for (const disk of this.#disks) disk.end()
  }
}

class ScopedStore implements Store {
  readonly #inner: Store
  readonly #lifetime: Lifetime

  constructor(inner: Store, lifetime: Lifetime) {
    this.#inner = inner
    this.#lifetime = lifetime
  }

  get(key: string): unknown {
    return this.#inner.get(key)
  }

  put(key: string, value: unknown): void {
    assertAlive(this.#lifetime, key)
    this.#inner.put(key, value)
  }

  delete(key: string): void {
    assertAlive(this.#lifetime, key)
    this.#inner.delete(key)
  }

  keys(prefix: string): readonly string[] {
    return this.#inner.keys(prefix)
  }

  sync(done: (error: Error | null) => void): void {
    if (!this.#lifetime.isAlive) return
    this.#inner.sync((error) => this.#lifetime.run(() => done(error)))
  }

  close(): void {}
}

function assertAlive(lifetime: Lifetime, key: string): void {
  if (!lifetime.isAlive) throw new KafketteError('KILLED', `a killed node cannot change ${key}`)
}
