import { assert } from '../base/assert.ts'
import { clonePlainData } from '../base/plain-value.ts'
import type { Store } from '../ports/store.ts'
import type { Lifetime } from '../base/lifetime.ts'
import type { Scheduler } from './scheduler.ts'
import type { SimCpu } from './sim-cpu.ts'
import { sampleLatencyUs, type Latency, type SimRandom } from './sim-random.ts'

/** A put, or a delete if `value` is undefined. */
interface Change {
  readonly key: string
  readonly value: unknown
}

export interface SimStoreOptions {
  readonly scheduler: Scheduler
  readonly random: SimRandom
  readonly syncLatency: Latency
  /** The underlying disk, whose fsync faults also apply to the store. */
  readonly disk: { readonly isLying: boolean; readonly extraFsyncUs: number }
}

export type StoreBackup = ReadonlyMap<string, unknown>

/** The store of a simulated node, which survives crashes. Changes are durable after a sync. */
export class SimStore {
  readonly #options: SimStoreOptions
  #cached = new Map<string, unknown>()
  #durable = new Map<string, unknown>()
  #pending: Change[] = []
  #settledCount = 0
  #injectedError: Error | null = null

  constructor(options: SimStoreOptions) {
    this.#options = options
  }

  mount(lifetime: Lifetime, cpu: SimCpu): Store {
    return new MountedStore(this, lifetime, cpu)
  }

  /** The next sync fails with `error`, and its changes stay pending. */
  failNextSync(error: Error): void {
    this.#injectedError = error
  }

  get values(): ReadonlyMap<string, unknown> {
    return this.#cached
  }

  /** The values as of the last successful sync. */
  get durableValues(): ReadonlyMap<string, unknown> {
    return this.#durable
  }

  change(change: Change): void {
    apply(this.#cached, change)
    this.#pending.push(change)
  }

  /** Calls `done` directly from the scheduler, not on the node's CPU. */
  sync(done: (error: Error | null) => void): void {
    const mark = this.#settledCount + this.#pending.length
    const error = this.#injectedError
    this.#injectedError = null
    const { scheduler, random, syncLatency, disk } = this.#options
    const delayUs = sampleLatencyUs(syncLatency, random) + disk.extraFsyncUs
    scheduler.after(delayUs, 'store.sync', () => {
      if (error === null && !disk.isLying) this.#settle(mark)
      done(error)
    })
  }

  wipe(): void {
    this.restoreBackup(new Map())
  }

  backup(): StoreBackup {
    return new Map(this.#cached)
  }

  /** Replaces the contents with a backup, all of it durable. */
  restoreBackup(backup: StoreBackup): void {
    this.#settledCount += this.#pending.length
    this.#pending = []
    this.#cached = new Map(backup)
    this.#durable = new Map(backup)
  }

  /** A power cut loses a random suffix of the unsynced changes. Returns the number lost. */
  crash(losesUnsynced: boolean): number {
    this.#injectedError = null
    if (!losesUnsynced || this.#pending.length === 0) return 0
    const kept = this.#options.random.below(this.#pending.length + 1)
    const lost = this.#pending.length - kept
    this.#settle(this.#settledCount + kept)
    this.#settledCount += lost
    this.#pending = []
    this.#cached = new Map(this.#durable)
    return lost
  }

  #settle(mark: number): void {
    const changes = this.#pending.splice(0, Math.max(0, mark - this.#settledCount))
    this.#settledCount += changes.length
    for (const change of changes) apply(this.#durable, change)
  }
}

class MountedStore implements Store {
  readonly #store: SimStore
  readonly #lifetime: Lifetime
  readonly #cpu: SimCpu
  #isClosed = false

  constructor(store: SimStore, lifetime: Lifetime, cpu: SimCpu) {
    this.#store = store
    this.#lifetime = lifetime
    this.#cpu = cpu
  }

  get(key: string): unknown {
    return this.#store.values.get(key)
  }

  put(key: string, value: unknown): void {
    this.#assertUsable(key)
    assert(value !== undefined, `cannot put ${key} without a value`)
    this.#store.change({ key, value: clonePlainData(value) })
  }

  delete(key: string): void {
    this.#assertUsable(key)
    this.#store.change({ key, value: undefined })
  }

  keys(prefix: string): readonly string[] {
    return [...this.#store.values.keys()].filter((key) => key.startsWith(prefix)).sort()
  }

  sync(done: (error: Error | null) => void): void {
    this.#store.sync((error) => {
      this.#cpu.deliver(this.#lifetime, 'completion', () => done(error))
    })
  }

  close(): void {
    this.#isClosed = true
  }

  #assertUsable(key: string): void {
    if (this.#isClosed || !this.#lifetime.isAlive)
      assert(false, `cannot change ${key} in a closed store`)
  }
}

function apply(values: Map<string, unknown>, { key, value }: Change): void {
  if (value === undefined) values.delete(key)
  else values.set(key, value)
}
