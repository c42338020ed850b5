import type { Operation } from './operation.ts'

/**
 * `ok`: the operation took effect. `fail`: it did not and never will. `info`: the outcome is
 * unknown, and it may still take effect.
 */
export type EntryKind = 'invoke' | 'ok' | 'fail' | 'info'

export interface HistoryEntry {
  readonly index: number
  /** Milliseconds since the run began: virtual in simulation, monotonic in real mode. */
  readonly atMs: number
  /** The client incarnation. A restarted client has a new process name. */
  readonly process: string
  readonly kind: EntryKind
  /** Index of the `invoke` entry that this entry completes, or its own index for an `invoke`. */
  readonly of: number
  readonly operation: Operation
}

/** The operations of all clients in time order, in the style of a Jepsen history. */
export class OperationHistory {
  readonly entries: HistoryEntry[] = []
  readonly #nowMs: () => number
  readonly #listeners: ((entry: HistoryEntry) => void)[] = []
  /** Pending invocations by index. */
  readonly #open = new Map<number, HistoryEntry>()

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  onEntry(listener: (entry: HistoryEntry) => void): void {
    this.#listeners.push(listener)
  }

  /** Returns the index to pass to `end`. */
  invoke(process: string, operation: Operation): number {
    return this.#add(process, 'invoke', this.entries.length, operation)
  }

  end(of: number, process: string, kind: 'ok' | 'fail' | 'info', operation: Operation): void {
    this.#add(process, kind, of, operation)
  }

  /** Completes the pending operations of a crashed process with an unknown outcome. */
  abandon(process: string): void {
    for (const { of, process: owner, operation } of [...this.#open.values()]) {
      if (owner === process) this.end(of, process, 'info', operation)
    }
  }

  /** Records an observation that has no invocation. */
  note(process: string, operation: Operation): void {
    this.#add(process, 'ok', this.entries.length, operation)
  }

  #add(process: string, kind: EntryKind, of: number, operation: Operation): number {
    const index = this.entries.length
    const entry: HistoryEntry = { index, atMs: this.#nowMs(), process, kind, of, operation }
    this.entries.push(entry)
    if (kind === 'invoke') this.#open.set(index, entry)
    else this.#open.delete(of)
    for (const listener of this.#listeners) listener(entry)
    return index
  }
}
