import { DiskBook, type DiskFaultOptions } from '../../fixture/faults/disk-fault.ts'
import type { Undo } from './link-table.ts'

/** The fixture's disk faults for one node of a stage, and whether they are a reason for it to end. */
export class NodeDisks extends DiskBook {
  readonly #once = new Set<number>()
  /** Faults that take the first directory, without which a node cannot go on. */
  readonly #deadly = new Set<number>()
  #hasFailed = false

  constructor(logDirs: number) {
    super(logDirs, () => [])
  }

  /** In this life the node was given an error after which it should stop. */
  get hasFailed(): boolean {
    return this.#hasFailed
  }

  beginLife(): void {
    this.#hasFailed = false
  }

  break(options: DiskFaultOptions): Undo {
    return this.#break(options, false)
  }

  /** Ends as soon as the node has told that it was felt. */
  breakOnce(options: DiskFaultOptions): Undo {
    return this.#break(options, true)
  }

  override onHit(id: number): void {
    super.onHit(id)
    if (this.#deadly.has(id)) this.#hasFailed = true
    if (this.#once.delete(id)) this.all.find((fault) => fault.id === id)?.remove()
  }

  #break(options: DiskFaultOptions, isOnce: boolean): Undo {
    const fault = this.add(options)
    const { delayMs, directory = 1 } = options
    if (delayMs === undefined && directory === 1) this.#deadly.add(fault.id)
    if (isOnce) this.#once.add(fault.id)
    return () => fault.remove()
  }
}
