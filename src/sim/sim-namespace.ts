import { type Directory, type TreeEntry, FileTree, type EntryChange } from '../base/file-tree.ts'
import type { SimFile } from './sim-file.ts'
import type { SimRandom } from './sim-random.ts'

type SimDirectory = Directory<SimFile>

/** A directory operation that is not yet durable. A power cut keeps or undoes it atomically. */
interface DirectoryOperation {
  readonly seq: number
  readonly changes: readonly EntryChange<SimFile>[]
}

/**
 * The directory entries of a simulated disk, both cached and durable. As on a journaling file
 * system, the operations in one directory become durable in order, different directories are
 * independent, and a rename is atomic. Syncing a directory makes the operations that touch it
 * durable. Removing a tree takes one operation per entry.
 */
export class SimNamespace {
  readonly tree: FileTree<SimFile>
  /** Durable entries of each directory; a directory that is missing here has none. */
  readonly #durable = new Map<SimDirectory, Map<string, TreeEntry<SimFile>>>()
  #pending: DirectoryOperation[] = []
  #operationCount = 0
  #adopted: SimFile | null = null

  constructor(createFile: () => SimFile) {
    this.tree = new FileTree(
      () => this.#adopted ?? createFile(),
      (changes) => this.#record(changes),
    )
  }

  /** Serves as the `mark` for `settle`. */
  get operationCount(): number {
    return this.#operationCount
  }

  /** Makes the operations on `directory` before `mark` durable, along with their prerequisites. */
  settle(directory: SimDirectory, mark: number): void {
    const touched = new Set([directory])
    const settled = new Set<DirectoryOperation>()
    for (const operation of this.#pending.toReversed()) {
      if (operation.seq >= mark) continue
      if (!operation.changes.some((change) => isPrerequisite(change, touched))) continue
      settled.add(operation)
      for (const change of operation.changes) touched.add(change.directory)
    }
    for (const operation of this.#pending) if (settled.has(operation)) this.#makeDurable(operation)
    this.#pending = this.#pending.filter((operation) => !settled.has(operation))
  }

  /** Links an existing file at `path`. */
  adopt(path: string, file: SimFile): void {
    this.#adopted = file
    this.tree.open(path)
    this.#adopted = null
  }

  settleAll(): void {
    for (const operation of this.#pending) this.#makeDurable(operation)
    this.#pending = []
  }

  /** Keeps a random prefix of each directory's pending operations. Returns the number lost. */
  cutPower(random: SimRandom): number {
    const kept = this.#sampleSurvivors(random)
    let lost = 0
    for (const operation of this.#pending) {
      const directories = operation.changes.map(({ directory }) => directory)
      const survives = directories.every((directory) => (kept.get(directory) ?? 0) > 0)
      for (const directory of new Set(directories)) {
        kept.set(directory, survives ? (kept.get(directory) ?? 0) - 1 : 0)
      }
      if (survives) this.#makeDurable(operation)
      else lost += 1
    }
    this.#pending = []
    this.#restoreDurable(this.tree.root)
    return lost
  }

  clear(): void {
    this.tree.root.entries.clear()
    this.#durable.clear()
    this.#pending = []
  }

  #sampleSurvivors(random: SimRandom): Map<SimDirectory, number> {
    const counts = new Map<SimDirectory, number>()
    for (const { changes } of this.#pending) {
      for (const directory of new Set(changes.map((change) => change.directory))) {
        counts.set(directory, (counts.get(directory) ?? 0) + 1)
      }
    }
    for (const [directory, count] of counts) counts.set(directory, random.below(count + 1))
    return counts
  }

  #record(changes: readonly EntryChange<SimFile>[]): void {
    const [change] = changes
    if (changes.length === 1 && change?.entry === null) this.#recordChildRemovals(change)
    this.#pending.push({ seq: this.#operationCount, changes })
    this.#operationCount += 1
  }

  // `FileTree` removes a directory in one step, but a file system removes each entry separately.
  #recordChildRemovals({ directory, name }: EntryChange<SimFile>): void {
    const removed = this.#lastKnown(directory, name)
    if (removed?.kind !== 'directory') return
    for (const below of [...removed.entries.keys()].sort()) {
      const change = { directory: removed, name: below, entry: null }
      this.#recordChildRemovals(change)
      this.#pending.push({ seq: this.#operationCount, changes: [change] })
      this.#operationCount += 1
    }
  }

  /** The entry that a name had before `FileTree` removed it. */
  #lastKnown(directory: SimDirectory, name: string): TreeEntry<SimFile> | undefined {
    const present = directory.entries.get(name)
    if (present !== undefined) return present
    for (const { changes } of this.#pending.toReversed()) {
      const change = changes.findLast((c) => c.directory === directory && c.name === name)
      if (change !== undefined) return change.entry ?? undefined
    }
    return this.#durable.get(directory)?.get(name)
  }

  #makeDurable({ changes }: DirectoryOperation): void {
    for (const { directory, name, entry } of changes) {
      let entries = this.#durable.get(directory)
      if (entries === undefined) {
        entries = new Map()
        this.#durable.set(directory, entries)
      }
      if (entry === null) entries.delete(name)
      else entries.set(name, entry)
    }
  }

  #restoreDurable(directory: SimDirectory): void {
    directory.entries.clear()
    for (const [name, entry] of this.#durable.get(directory) ?? []) {
      directory.entries.set(name, entry)
      if (entry.kind === 'directory') this.#restoreDurable(entry)
    }
  }
}

/**
 * An operation depends on earlier ones in its directory and on the directory's creation or move.
 */
function isPrerequisite(
  { directory, entry }: EntryChange<SimFile>,
  touched: ReadonlySet<SimDirectory>,
): boolean {
  return touched.has(directory) || (entry?.kind === 'directory' && touched.has(entry))
}
