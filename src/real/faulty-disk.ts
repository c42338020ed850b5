import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import type { Clock } from '../ports/clock.ts'
import type { Disk, DiskFile, DiskSpace } from '../ports/disk.ts'
import type { NodePorts } from '../ports/ports.ts'
import { batchesIn } from './stored-batches.ts'

/** What goes wrong with the disks of one node. Plain data. */
export interface DiskFaultRule {
  readonly id: number
  /**
   * `full`: nothing can be written; `write`, `read`, `sync`: that fails; `slow`: syncs take longer; `corrupt`: a bit of a record is read
   * wrong; `torn`: a log that is opened ends within its last batch.
   */
  readonly kind: 'full' | 'write' | 'read' | 'sync' | 'slow' | 'corrupt' | 'torn'
  /** Which log directory, from 1; null: all. */
  readonly directory: number | null
  /** The topic whose logs are meant, and which partition of it; null: everything. */
  readonly topic: string | null
  readonly partition: number | null
  /** Of `slow`. */
  readonly delayMs: number
  /** Of `corrupt`: in the batch that holds it; null: in the last one. */
  readonly offset: number | null
}

type Done = (error: DiskErrorCode | null) => void
type Kind = DiskFaultRule['kind']

/** The faults of one node, in all its lives. */
export class DiskFaults {
  readonly #onHit: (id: number) => void
  #rules: readonly DiskFaultRule[] = []
  /** Where a record is damaged, by fault and file: the same place each time, whatever is written behind it. */
  readonly #damage = new Map<string, number>()
  readonly #torn = new Set<string>()

  constructor(onHit: (id: number) => void) {
    this.#onHit = onHit
  }

  /** From now on these, and no others. */
  set(rules: readonly DiskFaultRule[]): void {
    this.#rules = rules
  }

  /** The ports with these faults on all their disks. */
  over(ports: NodePorts): NodePorts {
    const { disk, logDisk, clock } = ports
    let directory = 1
    return {
      ...ports,
      disk: new FaultyDisk(disk, directory, this, clock),
      ...(logDisk !== undefined && {
        logDisk: (path: string) => {
          directory += 1
          return new FaultyDisk(logDisk(path), directory, this, clock)
        },
      }),
    }
  }

  /** The first of these kinds that is for the path; it counts as felt. */
  find(kinds: readonly Kind[], directory: number, path: string): DiskFaultRule | null {
    if (this.#rules.length === 0) return null
    const rule = this.#rules.find(
      (each) =>
        kinds.includes(each.kind) &&
        (each.directory ?? directory) === directory &&
        isOf(each, path),
    )
    if (rule !== undefined && rule.kind !== 'corrupt' && rule.kind !== 'torn') this.hit(rule)
    return rule ?? null
  }

  hit({ id }: DiskFaultRule): void {
    this.#onHit(id)
  }

  /** The position of the byte that is wrong; null as long as there is no such record. */
  damageIn(rule: DiskFaultRule, file: DiskFile): number | null {
    const key = `${rule.id} ${file.path}`
    const known = this.#damage.get(key)
    if (known !== undefined) return known
    const { offset } = rule
    const batches = batchesIn(file)
    const batch =
      offset === null
        ? batches.at(-1)
        : batches.find((each) => each.offset <= offset && offset <= each.lastOffset)
    if (batch === undefined) return null
    // Its last bytes are of its last record.
    const position = batch.position + batch.sizeBytes - 2
    this.#damage.set(key, position)
    return position
  }

  /** Cuts the last batch in two, once for each fault and log. */
  tear(rule: DiskFaultRule, file: DiskFile): void {
    const key = `${rule.id} ${folderOf(file.path)}`
    const last = batchesIn(file).at(-1)
    if (last === undefined || this.#torn.has(key)) return
    this.#torn.add(key)
    file.truncate(last.position + Math.floor(last.sizeBytes / 2))
    this.hit(rule)
  }
}

function isOf({ topic, partition }: DiskFaultRule, path: string): boolean {
  if (topic === null) return true
  const [, name, number] = /^(.+)-(\d+)\//.exec(path) ?? []
  return name === topic && (partition ?? Number(number)) === Number(number)
}

function folderOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'))
}

/** Whether no later segment of the same log has anything in it. */
function isLastWritten(disk: Disk, path: string): boolean {
  const folder = folderOf(path)
  return disk.list(folder).every((name) => {
    const other = `${folder}/${name}`
    if (!name.endsWith('.log') || other <= path) return true
    const file = disk.open(other)
    const isEmpty = file.size() === 0
    file.close()
    return isEmpty
  })
}

/** A disk on which things go wrong. */
class FaultyDisk implements Disk {
  readonly #inner: Disk
  readonly #directory: number
  readonly #faults: DiskFaults
  readonly #clock: Clock

  constructor(inner: Disk, directory: number, faults: DiskFaults, clock: Clock) {
    this.#inner = inner
    this.#directory = directory
    this.#faults = faults
    this.#clock = clock
  }

  open(path: string): DiskFile {
    const file = this.#inner.open(path)
    if (path.endsWith('.log')) {
      const rule = this.#faults.find(['torn'], this.#directory, path)
      if (rule !== null && isLastWritten(this.#inner, path)) this.#faults.tear(rule, file)
    }
    return new FaultyFile(file, this)
  }

  exists(path: string): boolean {
    return this.#inner.exists(path)
  }

  list(directory: string): readonly string[] {
    return this.#inner.list(directory)
  }

  makeDirectory(path: string): void {
    this.#inner.makeDirectory(path)
  }

  rename(from: string, to: string): void {
    this.#inner.rename(from, to)
  }

  remove(path: string): void {
    this.#inner.remove(path)
  }

  syncDirectory(directory: string, done: Done): void {
    this.#inner.syncDirectory(directory, this.synced(`${directory}/`, done))
  }

  space(): DiskSpace | null {
    return this.#inner.space()
  }

  /** Throws `DiskError` where this cannot be done now. */
  check(kinds: readonly Kind[], path: string): void {
    const rule = this.#faults.find(kinds, this.#directory, path)
    if (rule === null) return
    if (rule.kind === 'full') throw new DiskError('ENOSPC', `${path}: no space left on device`)
    throw new DiskError('EIO', `${path}: the disk fails to ${rule.kind}`)
  }

  synced(path: string, done: Done): Done {
    const rule = this.#faults.find(['sync', 'slow'], this.#directory, path)
    if (rule === null) return done
    if (rule.kind === 'sync') return () => done('EIO')
    return (error) => {
      this.#clock.after(rule.delayMs, 'disk.slow', () => done(error))
    }
  }

  /** What is read, with a wrong bit where there is one. */
  damaged(bytes: Buffer, position: number, file: DiskFile): Buffer {
    if (!file.path.endsWith('.log')) return bytes
    const rule = this.#faults.find(['corrupt'], this.#directory, file.path)
    const at = rule === null ? null : this.#faults.damageIn(rule, file)
    if (rule === null || at === null || at < position || at >= position + bytes.length) return bytes
    this.#faults.hit(rule)
    const copy = Buffer.from(bytes)
    copy.writeUInt8(copy.readUInt8(at - position) ^ 1, at - position)
    return copy
  }
}

class FaultyFile implements DiskFile {
  readonly path: string
  readonly #inner: DiskFile
  readonly #disk: FaultyDisk

  constructor(inner: DiskFile, disk: FaultyDisk) {
    this.path = inner.path
    this.#inner = inner
    this.#disk = disk
  }

  size(): number {
    return this.#inner.size()
  }

  append(chunks: readonly Uint8Array[]): number {
    this.#disk.check(['full', 'write'], this.path)
    return this.#inner.append(chunks)
  }

  read(position: number, length: number, used?: Buffer): Buffer {
    this.#disk.check(['read'], this.path)
    return this.#disk.damaged(this.#inner.read(position, length, used), position, this.#inner)
  }

  truncate(size: number): void {
    this.#disk.check(['write'], this.path)
    this.#inner.truncate(size)
  }

  fsync(done: Done): void {
    this.#inner.fsync(this.#disk.synced(this.path, done))
  }

  close(): void {
    this.#inner.close()
  }
}
