import { assert } from '../base/assert.ts'
import { DiskError, type DiskErrorCode } from '../base/errors.ts'
import type { Lifetime } from '../base/lifetime.ts'
import type { Disk, DiskFile } from '../ports/disk.ts'
import type { DiskOperation, SimDisk } from './sim-disk.ts'
import type { SimFile } from './sim-file.ts'
import type { SimCpu } from './sim-cpu.ts'

/** A simulated disk as seen by one incarnation of its node. */
export class MountedDisk implements Disk {
  readonly #disk: SimDisk
  readonly #lifetime: Lifetime
  readonly #cpu: SimCpu

  constructor(disk: SimDisk, lifetime: Lifetime, cpu: SimCpu) {
    this.#disk = disk
    this.#lifetime = lifetime
    this.#cpu = cpu
  }

  open(path: string): DiskFile {
    this.#begin('open', path)
    const file = this.#disk.changeEntries(() => this.#disk.tree.open(path))
    return new OpenSimFile(this.#disk, this.#lifetime, this.#cpu, path, file)
  }

  exists(path: string): boolean {
    return this.#disk.tree.exists(path)
  }

  list(directory: string): readonly string[] {
    throwIfFailed(this.#disk, directory)
    return this.#disk.tree.list(directory)
  }

  makeDirectory(path: string): void {
    this.#begin('make-directory', path)
    this.#disk.changeEntries(() => this.#disk.tree.makeDirectory(path))
  }

  rename(from: string, to: string): void {
    this.#begin('rename', from)
    this.#disk.changeEntries(() => this.#disk.tree.rename(from, to))
  }

  remove(path: string): void {
    this.#begin('remove', path)
    this.#disk.changeEntries(() => this.#disk.tree.remove(path))
  }

  syncDirectory(directory: string, done: (error: DiskErrorCode | null) => void): void {
    assertAlive(this.#lifetime, directory)
    this.#disk.syncEntries(directory, 'disk.sync-directory', (error) => {
      this.#cpu.deliver(this.#lifetime, 'completion', () => done(error))
    })
  }

  peek(path: string, position: number, length: number): Buffer {
    return this.#disk.written(path, position, length)
  }

  space(): null {
    return null
  }

  #begin(operation: DiskOperation, path: string): void {
    assertAlive(this.#lifetime, path)
    throwFault(this.#disk, operation, path)
  }
}

class OpenSimFile implements DiskFile {
  readonly path: string
  readonly #disk: SimDisk
  readonly #lifetime: Lifetime
  readonly #cpu: SimCpu
  readonly #file: SimFile
  #isClosed = false

  constructor(disk: SimDisk, lifetime: Lifetime, cpu: SimCpu, path: string, file: SimFile) {
    this.#disk = disk
    this.#lifetime = lifetime
    this.#cpu = cpu
    this.path = path
    this.#file = file
  }

  size(): number {
    this.#assertOpen()
    return this.#file.size
  }

  append(chunks: readonly Uint8Array[]): number {
    this.#begin('append')
    const position = this.#disk.append(this.path, this.#file, chunks)
    if (this.#file.size > position) this.#disk.countOperation()
    return position
  }

  read(position: number, length: number): Buffer {
    this.#begin('read')
    return this.#file.read(position, length)
  }

  truncate(size: number): void {
    this.#begin('truncate')
    const { size: before } = this.#file
    assert(size >= 0 && size <= before, `${this.path}: cannot truncate to ${size} of ${before}`)
    this.#file.truncate(size)
    if (size < before) this.#disk.countOperation()
  }

  // An fsync completes even if the process is paused or killed. Only a power cut aborts it.
  fsync(done: (error: DiskErrorCode | null) => void): void {
    this.#assertOpen()
    const mark = this.#file.operationCount
    const error = this.#disk.isFailed(this.path) ? 'EIO' : this.#disk.takeFault('fsync')
    this.#disk.afterFsyncLatency('disk.fsync', () => {
      if (error !== null || !this.#disk.isLying) this.#file.settle(mark, error === null)
      this.#disk.countOperation()
      this.#cpu.deliver(this.#lifetime, 'completion', () => done(error))
    })
  }

  close(): void {
    this.#isClosed = true
  }

  #begin(operation: DiskOperation): void {
    this.#assertOpen()
    throwFault(this.#disk, operation, this.path)
  }

  #assertOpen(): void {
    if (this.#isClosed) throw new DiskError('EBADF', `${this.path} is closed`)
    assertAlive(this.#lifetime, this.path)
  }
}

function assertAlive(lifetime: Lifetime, path: string): void {
  if (!lifetime.isAlive) throw new DiskError('EBADF', `${path}: its node has crashed`)
}

function throwIfFailed(disk: SimDisk, path: string): void {
  if (disk.isFailed(path)) throw new DiskError('EIO', `${path}: its log directory has failed`)
}

function throwFault(disk: SimDisk, operation: DiskOperation, path: string): void {
  throwIfFailed(disk, path)
  const code = disk.takeFault(operation)
  if (code !== null)
    throw new DiskError(code, `${path}: ${operation} failed because of an injected fault`)
}
