import { DiskFaultRegistry } from '../../../fixture/internal.ts'
import type { DiskFaultOptions } from '../../../fixture/index.ts'
import type { Undo } from './link-table.ts'

/** Injects disk faults into one node, and tracks whether they justify its shutdown. */
export class NodeDisks extends DiskFaultRegistry {
  readonly #once = new Set<number>()
  /** Faults on the first directory, which holds the metadata log that a node cannot run without. */
  readonly #fatal = new Set<number>()
  #hasFailed = false

  constructor(logDirs: number) {
    super(logDirs, () => [])
  }

  /** Whether the current incarnation has hit a fatal disk error. */
  get hasFailed(): boolean {
    return this.#hasFailed
  }

  beginIncarnation(): void {
    this.#hasFailed = false
  }

  break(options: DiskFaultOptions): Undo {
    return this.#break(options, false)
  }

  /** The fault is removed after its first hit. */
  breakOnce(options: DiskFaultOptions): Undo {
    return this.#break(options, true)
  }

  override onHit(id: number): void {
    super.onHit(id)
    if (this.#fatal.has(id)) this.#hasFailed = true
    if (this.#once.delete(id)) this.all.find((fault) => fault.id === id)?.remove()
  }

  #break(options: DiskFaultOptions, isOnce: boolean): Undo {
    const fault = this.add(options)
    const { delayMs, directory = 1 } = options
    if (delayMs === undefined && directory === 1) this.#fatal.add(fault.id)
    if (isOnce) this.#once.add(fault.id)
    return () => fault.remove()
  }
}
