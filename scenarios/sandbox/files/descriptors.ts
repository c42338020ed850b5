// One process's file descriptors and the system calls on them.
import { constants } from 'node:fs'
import { StringDecoder } from 'node:string_decoder'
import { invalidType, systemError, type SystemCall } from './fs-errors.ts'
import { sizeOf, type Inode } from './inode.ts'
import type { Located, FileNamespace } from './namespace.ts'

const { O_APPEND, O_CREAT, O_DIRECTORY, O_EXCL, O_NOFOLLOW, O_RDWR, O_TRUNC, O_WRONLY } = constants
const { R_OK, W_OK } = constants

/** Node itself uses the lower numbers. */
const FIRST_FD = 17
const EFFECT_DATA_BYTES = 4096

interface OpenFile extends Located {
  readonly flags: number
  position: number
}

export class Descriptors {
  readonly #namespace: FileNamespace
  readonly #files = new Map<number, OpenFile>()
  readonly #outputDecoder = new StringDecoder()

  constructor(namespace: FileNamespace) {
    this.#namespace = namespace

    for (const [fd, name] of ['stdin', 'stdout', 'stderr'].entries()) {
      const device = fd === 0 ? 'null' : 'output'
      const inode = namespace.overlay.create({ kind: 'device', device }, 0o666, namespace.nowMs)
      this.#files.set(fd, { path: `/dev/${name}`, inode, flags: O_RDWR, position: 0 })
    }
  }

  get(fd: number, syscall: string, access = 0): OpenFile {
    if (typeof fd !== 'number') throw invalidType('fd', 'of type number', fd)

    const file = this.#files.get(fd)
    if (!file || (accessOf(file.flags) & access) !== access) throw systemError('EBADF', { syscall })
    return file
  }

  open(
    path: string,
    flags: number,
    mode = 0o666,
    call: SystemCall = { syscall: 'open', path },
  ): number {
    const namespace = this.#namespace
    const entry = namespace.locate(path, call, (flags & (O_EXCL | O_NOFOLLOW)) === 0)
    let { inode } = entry
    if (accessOf(flags) & R_OK) namespace.inputs.add(entry.path)

    if (inode === null) {
      if (!(flags & O_CREAT)) throw systemError('ENOENT', call)
      if (path.endsWith('/')) throw systemError('EISDIR', call)
      namespace.checkAccess(entry.parent, W_OK, call)
      namespace.beforeChange('create', entry.path, call)
      inode = namespace.overlay.createFile(entry, mode, namespace.nowMs)
    } else {
      this.#checkOpen(inode, flags, call)
      if (flags & O_TRUNC) this.#resize({ path: entry.path, inode }, 0, call)
    }

    let fd = FIRST_FD
    while (this.#files.has(fd)) fd++
    this.#files.set(fd, { path: entry.path, inode, flags, position: 0 })
    return fd
  }

  close(fd: number): void {
    const file = this.get(fd, 'close')
    if (file.inode.lock?.owner === file) file.inode.lock = undefined
    this.#files.delete(fd)
  }

  /** Takes an exclusive lock on the whole file, until the descriptor is closed or the process ends. */
  tryLock(fd: number): boolean {
    const file = this.get(fd, 'fcntl', W_OK)
    const { inode } = file
    if (!inode.lock?.runtime.isAlive) inode.lock = { owner: file, runtime: this.#namespace.runtime }
    return inode.lock.owner === file
  }

  closeAfter<T>(fd: number, use: (fd: number) => T): T {
    try {
      return use(fd)
    } finally {
      this.close(fd)
    }
  }

  read(fd: number, target: Buffer, position: number | null): number {
    const file = this.get(fd, 'read', R_OK)
    const { inode } = file

    if (inode.kind === 'device') {
      if (inode.device === 'zero') return target.fill(0).length
      if (inode.device !== 'random') return 0
      return this.#namespace.runtime.random.bytes(target.length).copy(target)
    }
    if (inode.kind !== 'file') throw systemError('EISDIR', { syscall: 'read' })

    const count = inode.content.read(target, position ?? file.position)
    if (position === null) file.position += count
    return count
  }

  readToEnd(fd: number): Buffer {
    const { inode, path, position } = this.get(fd, 'read')
    if (inode.kind === 'device' && (inode.device === 'zero' || inode.device === 'random')) {
      this.#namespace.runtime.escape(`all of an endless device (${path})`)
    }

    const bytes = Buffer.alloc(Math.max(0, sizeOf(inode) - position))
    return bytes.subarray(0, this.read(fd, bytes, null))
  }

  write(fd: number, data: Buffer, position: number | null): number {
    const namespace = this.#namespace
    const file = this.get(fd, 'write', W_OK)
    const { inode } = file

    if (inode.kind === 'device' && inode.device === 'output') {
      namespace.runtime.print(this.#outputDecoder.write(data))
    }
    if (inode.kind !== 'file' || data.length === 0) return data.length

    const appends = (file.flags & O_APPEND) !== 0
    const text = data.toString('utf8', 0, EFFECT_DATA_BYTES)
    namespace.beforeChange(
      appends ? 'append to' : 'write to',
      file.path,
      { syscall: 'write' },
      text,
    )

    const start = appends ? inode.content.size : (position ?? file.position)
    inode.content.write(data, start)
    namespace.overlay.update(inode, namespace.nowMs)
    if (position === null) file.position = start + data.length
    return data.length
  }

  truncate(fd: number, size = 0): void {
    if (typeof size !== 'number') throw invalidType('len', 'of type number', size)
    const call = { syscall: 'ftruncate' }
    const file = this.get(fd, call.syscall)
    if (file.inode.kind !== 'file' || accessOf(file.flags) === R_OK)
      throw systemError('EINVAL', call)

    this.#resize(file, Math.max(0, size), call)
  }

  #resize({ path, inode }: Located, size: number, call: SystemCall): void {
    if (inode.kind !== 'file') return

    this.#namespace.beforeChange('truncate', path, call)
    inode.content.truncate(size)
    this.#namespace.overlay.update(inode, this.#namespace.nowMs)
  }

  #checkOpen(inode: Inode, flags: number, call: SystemCall): void {
    if (flags & O_CREAT && flags & O_EXCL) throw systemError('EEXIST', call)
    if (inode.kind === 'symlink') throw systemError('ELOOP', call)
    if (inode.kind === 'directory' && accessOf(flags) !== R_OK) throw systemError('EISDIR', call)
    if (inode.kind !== 'directory' && flags & O_DIRECTORY) throw systemError('ENOTDIR', call)
    this.#namespace.checkAccess(inode, accessOf(flags), call)

    if (inode.kind === 'device' && inode.device === 'unsupported') {
      this.#namespace.runtime.escape(`a device or a named pipe (${inode.source})`)
    }
  }
}

function accessOf(flags: number): number {
  if (flags & O_RDWR) return R_OK | W_OK
  return flags & O_WRONLY ? W_OK : R_OK
}
