// Copies and recursive operations. Each consists of system calls, so a crash can interrupt it.
import { constants, type CopyOptions } from 'node:fs'
import { dirname, join, resolve, sep } from 'node:path'
import { codedError } from '../coded-errors.ts'
import type { Descriptors } from './descriptors.ts'
import { encodeName, toFlags, type Options } from './fs-arguments.ts'
import { isSystemError, systemError } from './fs-errors.ts'
import { toDirent } from './inode.ts'
import type { FileNamespace } from './namespace.ts'

export class TreeOperations {
  readonly #namespace: FileNamespace
  readonly #descriptors: Descriptors

  constructor(namespace: FileNamespace, descriptors: Descriptors) {
    this.#namespace = namespace
    this.#descriptors = descriptors
  }

  /** Returns the first directory that was created. */
  makeDirectories(
    path: string,
    mode: number,
    call = { syscall: 'mkdir', path },
  ): string | undefined {
    const namespace = this.#namespace
    const parent = dirname(path)
    const needsParent = parent !== path && namespace.tryFind(parent) === null
    const first = needsParent ? this.makeDirectories(parent, mode, call) : undefined

    const isTaken = namespace.locate(path, call, false).inode !== null
    const target = isTaken ? namespace.locate(path, call).inode : null
    if (target?.kind === 'directory') return first
    if (isTaken && target === null) throw systemError('ENOENT', call)

    namespace.mkdir(path, mode, call)
    return first ?? path
  }

  list(path: string, options: Options, syscall?: string): unknown[] {
    const results: unknown[] = []
    const prefixes = ['']

    for (const prefix of prefixes) {
      const parent = prefix === '' ? path : join(path, prefix)
      for (const [name, inode] of this.#namespace.list(parent, syscall)) {
        if (options.withFileTypes) results.push(toDirent(inode, encodeName(name, options), parent))
        else results.push(encodeName(join(prefix, name), options))

        if (!options.recursive) continue
        const target = options.withFileTypes ? inode : this.#namespace.tryFind(join(parent, name))
        if (target?.kind === 'directory') prefixes.push(join(prefix, name))
      }
    }
    return results
  }

  remove(path: string, options: Options): void {
    const namespace = this.#namespace
    try {
      const entry = namespace.find({ syscall: 'lstat', path }, false)
      if (entry.inode.kind !== 'directory') return namespace.unlink(path)
      if (!options.recursive) {
        const message = `Path is a directory: rm returned EISDIR (is a directory) ${path}`
        throw codedError('ERR_FS_EISDIR', message)
      }

      for (const [name] of namespace.list(path)) this.remove(join(entry.path, name), options)
      namespace.rmdir(entry.path)
    } catch (error) {
      if (!(options.force && isSystemError(error) && error.code === 'ENOENT')) throw error
    }
  }

  copyFile(path: string, dest: string, mode = 0): void {
    const namespace = this.#namespace
    const descriptors = this.#descriptors
    const call = { syscall: 'copyfile', path, dest }
    const isExclusive = (mode & constants.COPYFILE_EXCL) !== 0

    const { inode } = namespace.find(call)
    if (inode.kind === 'directory') throw systemError('EISDIR', call)
    if (!isExclusive && inode === namespace.tryFind(dest)) return

    const source = descriptors.open(path, toFlags('r'), 0, call)
    const data = descriptors.closeAfter(source, (fd) => descriptors.readToEnd(fd))

    const target = descriptors.open(dest, toFlags(isExclusive ? 'wx' : 'w'), inode.mode, call)
    descriptors.get(target, call.syscall).inode.mode = inode.mode
    descriptors.closeAfter(target, (fd) => descriptors.write(fd, data, null))
  }

  copy(path: string, dest: string, options: CopyOptions): void {
    const namespace = this.#namespace
    const isIncluded = options.filter ? options.filter(path, dest) : true
    if (isIncluded instanceof Promise) namespace.runtime.escape('fs.cp with an asynchronous filter')
    if (!isIncluded) return

    const from = namespace.find({ syscall: 'lstat', path }, options.dereference === true)
    const { inode } = from
    if (inode.kind === 'directory' && !options.recursive) {
      throw codedError('ERR_FS_EISDIR', `Copying the directory ${path} needs the recursive option`)
    }

    this.makeDirectories(dirname(dest), 0o777)
    const to = namespace.locate(dest, { syscall: 'lstat', path: dest }, false)
    if ((to.path + sep).startsWith(from.path + sep)) {
      throw codedError('ERR_FS_CP_EINVAL', `Cannot copy ${path} into itself, at ${dest}`)
    }

    if (inode.kind === 'directory') {
      this.makeDirectories(dest, inode.mode)
      for (const [name] of namespace.list(path))
        this.copy(join(path, name), join(dest, name), options)
      return
    }
    if (to.inode !== null && options.force === false) {
      if (options.errorOnExist) throw codedError('ERR_FS_CP_EEXIST', `${dest} already exists`)
      return
    }

    if (to.inode !== null) namespace.unlink(dest)
    if (inode.kind === 'symlink') {
      const resolved = resolve(dirname(from.path), inode.target)
      return namespace.symlink(options.verbatimSymlinks ? inode.target : resolved, dest)
    }

    this.copyFile(path, dest, options.mode)
    if (options.preserveTimestamps) {
      const call = { syscall: 'utime', path: dest }
      const { atimeMs, mtimeMs } = inode
      namespace.setMetadata(namespace.find(call), { atimeMs, mtimeMs }, call)
    }
  }
}
