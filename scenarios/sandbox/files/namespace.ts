// One process's system calls on paths, with Linux's errors. A call that would fail is not an effect.
import { constants } from 'node:fs'
import { isAbsolute, relative, sep } from 'node:path'
import type { Runtime } from '../runtime.ts'
import { systemError, type SystemCall } from './fs-errors.ts'
import { permits, type Inode, type InodeMetadata } from './inode.ts'
import type { OverlayEntry, Overlay } from './overlay.ts'

const LOG_NAME = /\blogs?\b/i
const JSON_LOG_LINE = /^\{.*"level":/

export interface Located {
  readonly path: string
  readonly inode: Inode
}

export class FileNamespace {
  readonly overlay: Overlay
  readonly runtime: Runtime
  /** The files that the process has tried to open for reading. */
  readonly inputs = new Set<string>()

  constructor(overlay: Overlay, runtime: Runtime) {
    this.overlay = overlay
    this.runtime = runtime
  }

  get nowMs(): number {
    return this.runtime.clock.wallMs()
  }

  locate(path: string, call: SystemCall, follow = true): OverlayEntry {
    return this.overlay.locate(this.runtime.cwd(), path, call, follow)
  }

  find(call: SystemCall & { path: string }, follow = true): OverlayEntry & Located {
    const entry = this.locate(call.path, call, follow)
    if (entry.inode === null) throw systemError('ENOENT', call)
    return { ...entry, inode: entry.inode }
  }

  tryFind(path: string): Inode | null {
    return this.overlay.tryLocate(this.runtime.cwd(), path)?.inode ?? null
  }

  checkAccess(inode: Inode, access: number, call: SystemCall): void {
    if (!permits(inode, access)) throw systemError('EACCES', call)
  }

  /** Without data, a report looks for the record's ID in the path. */
  beforeChange(action: string, path: string, call: SystemCall, data?: string): void {
    const name = this.#describe(path)
    const summary = `${action} ${name}`
    const isLog =
      action === 'append to' &&
      !this.inputs.has(path) &&
      (LOG_NAME.test(name) || JSON_LOG_LINE.test(data ?? ''))

    const effect = {
      kind: 'file',
      summary,
      data: data ?? name,
      isWrite: true,
      ...(isLog && { isLog }),
    } as const
    if (this.runtime.beforeEffect(effect) === 'error') throw systemError('EIO', call)
  }

  list(path: string, syscall = 'scandir'): [string, Inode][] {
    const call = { syscall, path }
    const { inode } = this.find(call)
    if (inode.kind !== 'directory') throw systemError('ENOTDIR', call)

    this.checkAccess(inode, constants.R_OK, call)
    return this.overlay.list(inode)
  }

  mkdir(path: string, mode: number, call: SystemCall = { syscall: 'mkdir', path }): void {
    const inode = this.overlay.create({ kind: 'directory', entries: new Map() }, mode, this.nowMs)
    this.#set('create directory', this.#unused(path, call), inode, call)
  }

  symlink(target: string, path: string): void {
    const call = { syscall: 'symlink', path: target, dest: path }
    const inode = this.overlay.create({ kind: 'symlink', target }, 0o777, this.nowMs)
    this.#set('create link', this.#unused(path, call), inode, call)
  }

  link(path: string, dest: string): void {
    const call = { syscall: 'link', path, dest }
    const { inode } = this.find(call, false)
    const entry = this.#unused(dest, call)
    if (inode.kind === 'directory') throw systemError('EPERM', call)

    this.#set('create link', entry, inode, call)
  }

  unlink(path: string): void {
    const call = { syscall: 'unlink', path }
    const entry = this.find(call, false)
    if (entry.inode.kind === 'directory') throw systemError('EISDIR', call)

    this.#set('delete', entry, null, call)
  }

  rmdir(path: string): void {
    const call = { syscall: 'rmdir', path }
    const entry = this.find(call, false)
    this.#checkEmptyDirectory(entry.inode, call)

    this.#set('delete directory', entry, null, call)
  }

  rename(path: string, dest: string): void {
    const call = { syscall: 'rename', path, dest }
    const from = this.locate(path, call, false)
    const to = this.locate(dest, call, false)
    if (from.inode === null) throw systemError('ENOENT', call)
    if (from.inode === to.inode) return

    if (to.path.startsWith(from.path + sep)) throw systemError('EINVAL', call)
    if (from.path.startsWith(to.path + sep)) throw systemError('ENOTEMPTY', call)
    if (to.inode && from.inode.kind === 'directory') this.#checkEmptyDirectory(to.inode, call)
    else if (to.inode?.kind === 'directory') throw systemError('EISDIR', call)
    this.checkAccess(from.parent, constants.W_OK, call)

    this.#set(`rename ${this.#describe(from.path)} to`, to, from.inode, call)
    this.overlay.set(from, null, this.nowMs)
  }

  setMetadata({ path, inode }: Located, fields: Partial<InodeMetadata>, call: SystemCall): void {
    this.beforeChange(call.syscall, path, call)
    this.overlay.update(inode, this.nowMs, fields)
  }

  #set(action: string, entry: OverlayEntry, inode: Inode | null, call: SystemCall): void {
    this.checkAccess(entry.parent, constants.W_OK, call)
    this.beforeChange(action, entry.path, call)
    this.overlay.set(entry, inode, this.nowMs)
  }

  #unused(path: string, call: SystemCall): OverlayEntry {
    const entry = this.locate(path, call, false)
    if (entry.inode !== null) throw systemError('EEXIST', call)
    return entry
  }

  #checkEmptyDirectory(inode: Inode, call: SystemCall): void {
    if (inode.kind !== 'directory') throw systemError('ENOTDIR', call)
    if (this.overlay.list(inode).length > 0) throw systemError('ENOTEMPTY', call)
  }

  #describe(path: string): string {
    const name = relative(this.runtime.cwd(), path)
    return name === '' || name.startsWith('..') || isAbsolute(name) ? path : name
  }
}
