import { assert } from '../base/assert.ts'
import { totalBytes } from '../base/chunked-bytes.ts'
import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import type { Directory, FileTree } from '../base/file-tree.ts'
import type { NodeEvent } from '../ports/events.ts'
import type { Corruption } from './corruption-overlay.ts'
import type { PowerCutMode } from './power-cut.ts'
import type { Scheduler } from './scheduler.ts'
import { SimFile } from './sim-file.ts'
import { SimNamespace } from './sim-namespace.ts'
import { sampleLatencyUs, type Latency, type SimRandom } from './sim-random.ts'

export type DiskOperation =
  | 'open'
  | 'append'
  | 'read'
  | 'truncate'
  | 'fsync'
  | 'rename'
  | 'remove'
  | 'make-directory'
  | 'sync-directory'

export interface SimDiskOptions {
  readonly scheduler: Scheduler
  readonly random: SimRandom
  readonly fsyncLatency: Latency
  /** Records each fault that is injected or cleared. */
  readonly trace: (kind: string, fields: NodeEvent['fields']) => void
  /** The effect of a power cut on unsynced data. Default: chosen at random for each power cut. */
  readonly powerCut?: PowerCutMode
}

/** A file whose size was changed by a power cut. */
export interface LostTail {
  readonly path: string
  readonly lostBytes: number
}

/** The data lost in a power cut. */
export interface DiskLoss {
  readonly files: readonly LostTail[]
  /** The number of creations, renames and removals that were undone. */
  readonly names: number
}

export interface DiskCorruption extends Corruption {
  readonly path: string
}

/** A snapshot of all files, which can be restored any number of times. */
export interface DiskBackup {
  readonly directories: readonly string[]
  readonly files: readonly { readonly path: string; readonly file: SimFile }[]
}

/**
 * The disk of a simulated node, which survives the node's crashes. Data is durable after an fsync,
 * and directory entries after a sync of their directory.
 */
export class SimDisk {
  readonly #options: SimDiskOptions
  readonly #names = new SimNamespace(() => new SimFile())
  readonly #faults = new Map<DiskOperation, DiskErrorCode[]>()
  readonly #appendFaults: ('lost' | 'misdirected')[] = []
  readonly #failedFolders = new Set<string>()
  #capacityBytes = Infinity
  #isLying = false
  #areFaultsSuspended = false
  #extraFsyncUs = 0
  #operationsRun = 0
  #powerCycle = 0
  #crashPoint: { readonly at: number; readonly fn: () => void } | null = null

  constructor(options: SimDiskOptions) {
    this.#options = options
  }

  get tree(): FileTree<SimFile> {
    return this.#names.tree
  }

  /** The limit for all files together; an append beyond it fails with ENOSPC. */
  get capacityBytes(): number {
    return this.#capacityBytes
  }

  set capacityBytes(bytes: number) {
    if (bytes !== this.#capacityBytes) this.#options.trace('disk.capacity-changed', { bytes })
    this.#capacityBytes = bytes
  }

  /** While set, syncs report success but make nothing durable. A later sync catches up. */
  get isLying(): boolean {
    return this.#isLying
  }

  set isLying(isLying: boolean) {
    if (isLying !== this.#isLying) this.#options.trace('disk.honesty-changed', { isLying })
    this.#isLying = isLying
  }

  /** Latency added to every sync. */
  get extraFsyncUs(): number {
    return this.#extraFsyncUs
  }

  set extraFsyncUs(extraUs: number) {
    if (extraUs !== this.#extraFsyncUs) this.#options.trace('disk.slowness-changed', { extraUs })
    this.#extraFsyncUs = extraUs
  }

  /** The number of appends, truncations, directory operations and completed syncs so far. */
  get operationsRun(): number {
    return this.#operationsRun
  }

  /** Calls `fn` once, as soon as `operationsRun` reaches `at`. */
  crashAfterOperation(at: number, fn: () => void): void {
    assert(
      at > this.#operationsRun,
      `cannot crash after operation ${at}: ${this.#operationsRun} have already run`,
    )
    this.#crashPoint = { at, fn }
  }

  /** The next operation of this kind fails with `code`; further calls queue up. */
  failNext(operation: DiskOperation, code: DiskErrorCode): void {
    this.#options.trace('disk.fault-planted', { operation, code })
    const codes = this.#faults.get(operation) ?? []
    codes.push(code)
    this.#faults.set(operation, codes)
  }

  /** Consumes the next fault that `failNext` has queued for this operation. */
  takeFault(operation: DiskOperation): DiskErrorCode | null {
    if (this.#faults.size === 0 || this.#areFaultsSuspended) return null
    return this.#faults.get(operation)?.shift() ?? null
  }

  /** Fails every operation in one log directory with EIO until it is repaired. */
  failFolder(folder: string): void {
    this.#options.trace('disk.folder-failed', { folder })
    this.#failedFolders.add(folder)
  }

  repairFolder(folder: string): void {
    if (this.#failedFolders.delete(folder)) this.#options.trace('disk.folder-mended', { folder })
  }

  isFailed(path: string): boolean {
    if (this.#failedFolders.size === 0 || this.#areFaultsSuspended) return false
    for (const folder of this.#failedFolders) {
      if (path === folder || path.startsWith(`${folder}/`)) return true
    }
    return false
  }

  /** Lets an observer read through the node's code. Injected errors remain for the node itself. */
  withoutFaults<T>(read: () => T): T {
    this.#areFaultsSuspended = true
    try {
      return read()
    } finally {
      this.#areFaultsSuspended = false
    }
  }

  /** Discards the one-off faults that have not fired yet. */
  clearFaults(): void {
    this.#faults.clear()
    this.#appendFaults.length = 0
  }

  /** The next append reports success but is not written, so its range reads as zeros. */
  loseNextAppend(): void {
    this.#options.trace('disk.fault-planted', { operation: 'append', code: 'lost' })
    this.#appendFaults.push('lost')
  }

  /** The next append overwrites earlier bytes of its file, and its own range reads as zeros. */
  misdirectNextAppend(): void {
    this.#options.trace('disk.fault-planted', { operation: 'append', code: 'misdirected' })
    this.#appendFaults.push('misdirected')
  }

  /** Flips bit 0 to 7 of a byte. Returns false if the byte does not exist. */
  flipBit(path: string, byte: number, bit: number): boolean {
    if (!this.tree.exists(path) || this.tree.isDirectory(path)) return false
    const file = this.tree.open(path)
    if (byte < 0 || byte >= file.size) return false
    file.flipBit(byte, bit & 7)
    this.#options.trace('disk.bit-flipped', { path, byte, bit: bit & 7 })
    return true
  }

  corruptions(): readonly DiskCorruption[] {
    return [...this.tree.files()].flatMap(([path, file]) =>
      file.corruptions.map((corruption) => ({ path, ...corruption })),
    )
  }

  /** Removes all corruption. */
  repairAll(): void {
    const corruptions = this.corruptions().length
    if (corruptions === 0) return
    for (const [, file] of this.tree.files()) file.repair()
    this.#options.trace('disk.repaired', { damages: corruptions })
  }

  /** Reads bytes as they were written, bypassing corruption and faults. A missing file is empty. */
  written(path: string, position: number, length: number): Buffer {
    return this.tree.file(path)?.written(position, length) ?? Buffer.alloc(0)
  }

  /** Paths of all files, sorted. */
  paths(): readonly string[] {
    return [...this.tree.files()].map(([path]) => path)
  }

  /** A process crash keeps all written data. A power cut may lose unsynced data. */
  crash(losesUnsynced: boolean, tear?: PowerCutMode): DiskLoss {
    this.clearFaults()
    if (!losesUnsynced) return { files: [], names: 0 }
    this.#powerCycle += 1
    const { random, powerCut } = this.#options
    const mode = tear ?? powerCut ?? (random.chance(500) ? 'any' : 'ordered')
    const names = this.#names.cutPower(random)
    const files: LostTail[] = []
    for (const [path, file] of this.tree.files()) {
      const lostBytes = file.cutPower(random, mode)
      if (lostBytes !== 0) files.push({ path, lostBytes })
    }
    return { files, names }
  }

  wipe(): void {
    this.#powerCycle += 1
    this.#names.clear()
  }

  backup(): DiskBackup {
    return {
      directories: [...directoriesIn(this.tree.root, '')],
      files: [...this.tree.files()].map(([path, file]) => ({ path, file: file.image() })),
    }
  }

  /** Replaces the contents with a backup, all of it durable. */
  restoreBackup(backup: DiskBackup): void {
    this.wipe()
    for (const path of backup.directories) this.tree.makeDirectory(path)
    for (const { path, file } of backup.files) this.#names.adopt(path, file.image())
    this.#names.settleAll()
  }

  usedBytes(): number {
    let used = 0
    for (const [, file] of this.tree.files()) used += file.size
    return used
  }

  append(path: string, file: SimFile, chunks: readonly Uint8Array[]): number {
    const capacityBytes = this.#capacityBytes
    if (capacityBytes !== Infinity && this.usedBytes() + totalBytes(chunks) > capacityBytes) {
      throw new DiskError('ENOSPC', `${path}: the simulated disk is full`)
    }
    const fault = totalBytes(chunks) === 0 ? undefined : this.#appendFaults.shift()
    if (fault === undefined) return file.append(chunks)
    if (fault === 'lost') return file.appendLost(chunks)
    return file.appendMisdirected(chunks, this.#options.random)
  }

  /** Runs `change`, and counts it as an operation if it changed a directory entry. */
  changeEntries<T>(change: () => T): T {
    const before = this.#names.operationCount
    const result = change()
    if (this.#names.operationCount > before) this.countOperation()
    return result
  }

  /** Makes the current entries of `directory` durable after the fsync latency. */
  syncEntries(directory: string, tag: string, done: (error: DiskErrorCode | null) => void): void {
    const found: Directory<SimFile> | null = this.tree.directory(directory)
    const fault = this.isFailed(directory) ? 'EIO' : this.takeFault('sync-directory')
    const error = fault ?? (found === null ? 'ENOENT' : null)
    const mark = this.#names.operationCount
    this.afterFsyncLatency(tag, () => {
      if (error === null && found !== null && !this.isLying) this.#names.settle(found, mark)
      this.countOperation()
      done(error)
    })
  }

  /** Must be called after each operation that changes the disk. */
  countOperation(): void {
    this.#operationsRun += 1
    const point = this.#crashPoint
    if (point === null || point.at !== this.#operationsRun) return
    this.#crashPoint = null
    point.fn()
  }

  /** Runs `fn` after the fsync latency, unless a power cut comes first. */
  afterFsyncLatency(tag: string, fn: () => void): void {
    const { scheduler, random, fsyncLatency } = this.#options
    const powerCycle = this.#powerCycle
    scheduler.after(sampleLatencyUs(fsyncLatency, random) + this.extraFsyncUs, tag, () => {
      if (powerCycle === this.#powerCycle) fn()
    })
  }
}

function* directoriesIn(directory: Directory<SimFile>, prefix: string): Generator<string> {
  for (const [name, entry] of [...directory.entries].sort(([left], [right]) =>
    left < right ? -1 : 1,
  )) {
    if (entry.kind !== 'directory') continue
    yield prefix + name
    yield* directoriesIn(entry, `${prefix}${name}/`)
  }
}
