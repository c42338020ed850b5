// The operations of `node:fs` by name. Its synchronous, callback and promise forms derive from these.
import type { CopyOptions, Stats } from 'node:fs'
import type { Descriptors } from './descriptors.ts'
import {
  encodeName,
  throwIfAborted,
  toBytes,
  toFlags,
  toMode,
  toOptions,
  toPath,
  toPosition,
  toTimeMs,
  toTransfer,
  type Options,
} from './fs-arguments.ts'
import { isSystemError, systemError } from './fs-errors.ts'
import { toStats, type Inode, type InodeMetadata } from './inode.ts'
import type { FileNamespace } from './namespace.ts'
import type { TreeOperations } from './tree-operations.ts'

/** An operation with several steps is a generator; its asynchronous forms take an event per step. */
export type Operations<First> = Record<string, (first: First, ...rest: never[]) => unknown>

const NAME_CHARACTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789'

const METADATA_FIELDS: Record<string, (...args: number[]) => Partial<InodeMetadata>> = {
  chmod: (mode) => ({ mode: toMode(mode) }),
  chown: (uid, gid) => ({ ...(uid !== -1 && { uid }), ...(gid !== -1 && { gid }) }),
  utimes: (atime, mtime) => ({ atimeMs: toTimeMs(atime), mtimeMs: toTimeMs(mtime) }),
}

export function pathOperations(
  namespace: FileNamespace,
  descriptors: Descriptors,
  trees: TreeOperations,
): Operations<string> {
  const operations: Operations<string> = {
    open: (path, flags: unknown, mode: unknown) =>
      descriptors.open(path, toFlags(flags ?? 'r'), toMode(mode ?? 0o666)),
    stat: (path, options: unknown) => statPath(namespace, 'stat', path, toOptions(options)),
    lstat: (path, options: unknown) => statPath(namespace, 'lstat', path, toOptions(options)),
    readdir: (path, options: unknown) => trees.list(path, toOptions(options)),
    realpath: (path, options: unknown) =>
      encodeName(namespace.find({ syscall: 'realpath', path: path || '.' }).path, options),
    rename: (path, dest: unknown) => namespace.rename(path, toPath(dest)),
    link: (path, dest: unknown) => namespace.link(path, toPath(dest)),
    symlink: (target, path: unknown) => namespace.symlink(target, toPath(path)),
    unlink: (path) => namespace.unlink(path),
    rm: (path, options: unknown) => trees.remove(path, toOptions(options)),
    rmdir: (path, options?: Options) =>
      options?.recursive ? trees.remove(path, options) : namespace.rmdir(path),
    copyFile: (path, dest: unknown, mode?: number) => trees.copyFile(path, toPath(dest), mode),
    cp: (path, dest: unknown, options?: CopyOptions) =>
      trees.copy(path, toPath(dest), options ?? {}),

    access(path, mode?: number) {
      const call = { syscall: 'access', path }
      namespace.checkAccess(namespace.find(call).inode, mode ?? 0, call)
    },

    readlink(path, options: unknown) {
      const call = { syscall: 'readlink', path }
      const { inode } = namespace.find(call, false)
      if (inode.kind !== 'symlink') throw systemError('EINVAL', call)
      return encodeName(inode.target, options)
    },

    truncate(path, size?: number) {
      const fd = descriptors.open(path, toFlags('r+'))
      descriptors.closeAfter(fd, () => descriptors.truncate(fd, size))
    },

    mkdir(path, given: unknown) {
      const options = toOptions(typeof given === 'object' ? given : { mode: given })
      const mode = toMode(options.mode ?? 0o777)
      return options.recursive ? trees.makeDirectories(path, mode) : namespace.mkdir(path, mode)
    },

    mkdtemp(prefix, options: unknown) {
      const path = pickUnusedPath(namespace, prefix)
      namespace.mkdir(path, 0o700, { syscall: 'mkdtemp', path: `${prefix}XXXXXX` })
      return encodeName(path, options)
    },
  }

  for (const [name, toFields] of Object.entries(METADATA_FIELDS)) {
    for (const prefix of ['', 'l']) {
      operations[prefix + name] = (path, ...args: number[]) => {
        const call = { syscall: prefix + name.replace(/s$/, ''), path }
        namespace.setMetadata(namespace.find(call, prefix === ''), toFields(...args), call)
      }
    }
  }
  return operations
}

export function descriptorOperations(
  namespace: FileNamespace,
  descriptors: Descriptors,
): Operations<number> {
  const operations: Operations<number> = {
    close: (fd) => descriptors.close(fd),
    read: (fd, data: unknown, ...rest: unknown[]) =>
      descriptors.read(fd, ...toTransfer(data, rest)),
    write: (fd, data: unknown, ...rest: unknown[]) =>
      descriptors.write(fd, ...toTransfer(data, rest)),
    ftruncate: (fd, size?: number) => descriptors.truncate(fd, size),
    fstat: (fd, options: unknown) =>
      statInode(namespace, descriptors.get(fd, 'fstat').inode, toOptions(options)),
    // Written data survives the crash of a process, so these only check the descriptor.
    fsync: (fd) => void descriptors.get(fd, 'fsync'),
    fdatasync: (fd) => void descriptors.get(fd, 'fdatasync'),

    readv(fd, views: unknown[], position: unknown) {
      const start = toPosition(position)
      let count = 0
      for (const view of views) {
        count += descriptors.read(fd, toBytes(view), start === null ? null : start + count)
      }
      return count
    },

    writev(fd, views: unknown[], position: unknown) {
      const data = Buffer.concat(views.map((view) => toBytes(view)))
      return descriptors.write(fd, data, toPosition(position))
    },
  }

  for (const [name, toFields] of Object.entries(METADATA_FIELDS)) {
    const call = { syscall: `f${name.replace(/s$/, '')}` }
    operations[`f${name}`] = (fd, ...args: number[]) =>
      namespace.setMetadata(descriptors.get(fd, call.syscall), toFields(...args), call)
  }
  return operations
}

export function wholeFileOperations(descriptors: Descriptors): Operations<string | number> {
  function* withFile(
    file: string | number,
    flag: string,
    options: Options,
    use: (fd: number) => unknown,
  ): Generator<void> {
    throwIfAborted(options)
    if (typeof file === 'number') return use(file)

    const fd = descriptors.open(file, toFlags(options.flag ?? flag), toMode(options.mode ?? 0o666))
    yield
    return descriptors.closeAfter(fd, use)
  }

  function write(file: string | number, flag: string, data: unknown, options: Options): unknown {
    const bytes = toBytes(data, options.encoding)
    return withFile(file, flag, options, (fd) => void descriptors.write(fd, bytes, null))
  }

  return {
    writeFile: (file, data: unknown, options: unknown) =>
      write(file, 'w', data, toOptions(options)),
    appendFile: (file, data: unknown, options: unknown) =>
      write(file, 'a', data, toOptions(options)),

    readFile(file, given: unknown) {
      const options = toOptions(given)
      return withFile(file, 'r', options, (fd) => {
        const bytes = descriptors.readToEnd(fd)
        return options.encoding ? bytes.toString(options.encoding as BufferEncoding) : bytes
      })
    },
  }
}

function statInode(namespace: FileNamespace, inode: Inode, options: Options): Stats {
  return toStats(inode, namespace.overlay.numberOf(inode), options.bigint)
}

function statPath(
  namespace: FileNamespace,
  syscall: string,
  path: string,
  options: Options,
): Stats | undefined {
  try {
    const { inode } = namespace.find({ syscall, path }, syscall === 'stat' || path.endsWith('/'))
    return statInode(namespace, inode, options)
  } catch (error) {
    const isMissing = isSystemError(error) && ['ENOENT', 'ENOTDIR'].includes(error.code)
    if (isMissing && options.throwIfNoEntry === false) return undefined
    throw error
  }
}

function pickUnusedPath(namespace: FileNamespace, prefix: string): string {
  const { random } = namespace.runtime
  for (;;) {
    let path = prefix
    for (let i = 0; i < 6; i++) path += NAME_CHARACTERS.charAt(random.below(NAME_CHARACTERS.length))
    if (namespace.tryFind(path) === null) return path
  }
}
