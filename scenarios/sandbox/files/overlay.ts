// A copy-on-write view of the real file system: a tree of inodes in memory, loaded on demand.
import fs from 'node:fs'
import { dirname, isAbsolute, join, parse, resolve, sep } from 'node:path'
import { SIM_EPOCH_MS } from '../../../src/sim/sim-clock.ts'
import { FileContent, Scratch } from './file-content.ts'
import { isSystemError, systemError, type SystemCall } from './fs-errors.ts'
import { permits, USER } from './inode.ts'
import type { InodeBody, Device, Directory, FileInode, Inode, InodeMetadata } from './inode.ts'

const MAX_SYMLINKS = 40
const MAX_NAME_BYTES = 255
const UMASK = 0o022
const IS_WINDOWS = sep === '\\'

const DEVICES: Readonly<Record<string, Device>> = {
  '/dev/null': 'null',
  '/dev/stdin': 'null',
  '/dev/zero': 'zero',
  '/dev/random': 'random',
  '/dev/urandom': 'random',
  '/dev/stdout': 'output',
  '/dev/stderr': 'output',
}

/** These describe the real process. Libraries tolerate their absence, because only Linux has them. */
const HIDDEN = new Set(['/proc', '/sys', '/dev/fd'])

/** A name in a directory, which may be unused. */
export interface OverlayEntry {
  readonly parent: Directory
  readonly name: string
  /** Absolute, without symbolic links. */
  readonly path: string
  readonly inode: Inode | null
}

export class Overlay {
  readonly scratch = new Scratch()
  version = 0
  readonly #roots = new Map<string, Directory>()
  #inodeCount = 0

  /** Resolves a path as the kernel does. `follow` applies to a symbolic link at the end. */
  locate(cwd: string, path: string, call: SystemCall, follow = true): OverlayEntry {
    if (path === '') throw systemError('ENOENT', call)
    const entry = this.#walk(absolute(cwd, path), call, follow, 0)

    const isFile = entry.inode !== null && entry.inode.kind !== 'directory'
    if (isFile && path.endsWith('/')) throw systemError('ENOTDIR', call)
    return entry
  }

  /** Returns null if the path cannot be resolved. */
  tryLocate(cwd: string, path: string): OverlayEntry | null {
    try {
      return this.locate(cwd, path, { syscall: 'stat', path })
    } catch (error) {
      if (isSystemError(error)) return null
      throw error
    }
  }

  child(directory: Directory, name: string): Inode | null {
    const known = directory.entries.get(name)
    if (known !== undefined || directory.source === null) return known ?? null

    const inode = this.#load(join(directory.source, name))
    directory.entries.set(name, inode)
    return inode
  }

  /** Sorted by name. */
  list(directory: Directory): [string, Inode][] {
    const realNames = directory.source === null ? [] : fs.readdirSync(directory.source)
    const names = [...new Set([...realNames, ...directory.entries.keys()])].sort()

    return names.flatMap((name): [string, Inode][] => {
      const inode = this.child(directory, name)
      return inode === null ? [] : [[name, inode]]
    })
  }

  create<B extends InodeBody>(body: B, mode: number, nowMs: number): InodeMetadata & B {
    const masked = body.kind === 'symlink' ? mode : mode & ~UMASK
    return { ...this.#metadata(masked, nowMs), ...body }
  }

  createFile(entry: OverlayEntry, mode: number, nowMs: number): FileInode {
    const content = new FileContent(this.scratch, null)
    const file = this.create({ kind: 'file', content }, mode, nowMs)
    this.set(entry, file, nowMs)
    return file
  }

  /** Links an inode under the entry's name, or removes the name. */
  set(entry: OverlayEntry, inode: Inode | null, nowMs: number): void {
    if (entry.inode !== null) entry.inode.nlink--
    if (inode !== null) inode.nlink++

    entry.parent.entries.set(entry.name, inode)
    this.update(entry.parent, nowMs)
  }

  /** Records a change to the content, or to the given metadata. */
  update(inode: Inode, nowMs: number, fields: Partial<InodeMetadata> = { mtimeMs: nowMs }): void {
    Object.assign(inode, fields)
    inode.ctimeMs = nowMs
    inode.isChanged = true
    this.version++
  }

  #walk(path: string, call: SystemCall, follow: boolean, linkCount: number): OverlayEntry {
    if (linkCount > MAX_SYMLINKS) throw systemError('ELOOP', call)
    const { root } = parse(path)
    const names = path.slice(root.length).split(sep).filter(Boolean)
    const ancestors: OverlayEntry[] = []
    let entry = this.#root(root, call)

    for (const [index, name] of names.entries()) {
      const parent = entry.inode
      if (parent?.kind !== 'directory') throw systemError(parent ? 'ENOTDIR' : 'ENOENT', call)
      if (!permits(parent, fs.constants.X_OK)) throw systemError('EACCES', call)
      if (Buffer.byteLength(name) > MAX_NAME_BYTES) throw systemError('ENAMETOOLONG', call)

      if (name === '..') entry = ancestors.pop() ?? entry
      if (name === '..' || name === '.') continue
      ancestors.push(entry)
      entry = { parent, name, path: join(entry.path, name), inode: this.child(parent, name) }

      if (entry.inode?.kind === 'symlink' && (follow || index < names.length - 1)) {
        const target = absolute(dirname(entry.path), entry.inode.target)
        return this.#walk(
          [target, ...names.slice(index + 1)].join(sep),
          call,
          follow,
          linkCount + 1,
        )
      }
    }
    return entry
  }

  #root(path: string, call: SystemCall): OverlayEntry {
    const inode = this.#roots.get(path.toUpperCase()) ?? this.#load(path)
    if (inode?.kind !== 'directory') throw systemError('ENOENT', call)

    this.#roots.set(path.toUpperCase(), inode)
    return { parent: inode, name: '', path, inode }
  }

  /** Real times and inode numbers are left out, because they differ between runs. */
  #load(source: string): Inode | null {
    if (HIDDEN.has(source)) return null
    const device = DEVICES[source]
    if (device) return { ...this.#metadata(0o666, SIM_EPOCH_MS), source, kind: 'device', device }

    const stats = fs.lstatSync(source, { throwIfNoEntry: false })
    if (stats === undefined) return null

    const metadata = this.#metadata(stats.mode & 0o7777, SIM_EPOCH_MS)
    const { uid, gid } = stats
    return { ...metadata, source, uid, gid, nlink: 1, ...this.#loadBody(source, stats) }
  }

  #loadBody(source: string, stats: fs.Stats): InodeBody {
    if (stats.isFile()) return { kind: 'file', content: new FileContent(this.scratch, source) }
    if (stats.isDirectory()) return { kind: 'directory', entries: new Map() }
    if (stats.isSymbolicLink()) return { kind: 'symlink', target: fs.readlinkSync(source) }
    return { kind: 'device', device: 'unsupported' }
  }

  /** Numbers inodes as the service sees them, so that other real files do not shift the numbers. */
  numberOf(inode: Inode): number {
    return (inode.ino ??= ++this.#inodeCount)
  }

  #metadata(mode: number, timeMs: number): InodeMetadata {
    const times = { atimeMs: timeMs, mtimeMs: timeMs, ctimeMs: timeMs, birthtimeMs: timeMs }
    return { source: null, ino: null, isChanged: false, mode, nlink: 0, ...USER, ...times }
  }
}

/** Only Windows resolves `..` before symbolic links. */
function absolute(cwd: string, path: string): string {
  if (IS_WINDOWS) return resolve(cwd, path)
  return isAbsolute(path) ? path : `${cwd}/${path}`
}
