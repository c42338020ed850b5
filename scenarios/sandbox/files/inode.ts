// The entries of the overlay, and their metadata as `stat` and `readdir` report it.
import fs from 'node:fs'
import process from 'node:process'
import type { Runtime } from '../runtime.ts'
import type { FileContent } from './file-content.ts'

export interface InodeMetadata {
  /** The real path from which the inode was loaded. */
  readonly source: string | null
  ino: number | null
  readonly birthtimeMs: number
  isChanged: boolean
  /** The open file that has an advisory lock, and its process. */
  lock?: { readonly owner: object; readonly runtime: Runtime } | undefined
  /** Only the permission bits. */
  mode: number
  uid: number
  gid: number
  nlink: number
  atimeMs: number
  mtimeMs: number
  ctimeMs: number
}

export type Device = 'null' | 'zero' | 'random' | 'output' | 'unsupported'

export type InodeBody =
  /** `library` is the copy of SQLite with which the service has opened the file. */
  | { readonly kind: 'file'; readonly content: FileContent; isDatabase?: boolean; library?: object }
  /** A null entry hides the real entry of that name. */
  | { readonly kind: 'directory'; readonly entries: Map<string, Inode | null> }
  | { readonly kind: 'symlink'; readonly target: string }
  | { readonly kind: 'device'; readonly device: Device }

export type Inode = InodeMetadata & InodeBody
export type FileInode = Extract<Inode, { kind: 'file' }>
export type Directory = Extract<Inode, { kind: 'directory' }>

export const USER = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 }
const GROUPS = process.getgroups?.() ?? []
const BLOCK_BYTES = 4096
const MODE_TYPES = { file: 0o100000, directory: 0o40000, symlink: 0o120000, device: 0o20000 }
/** libuv's `uv_dirent_type_t`. */
const DIRENT_TYPES = { file: 1, directory: 2, symlink: 3, device: 6 }

/** `access` combines `R_OK`, `W_OK` and `X_OK`. */
export function permits(inode: Inode, access: number): boolean {
  if (USER.uid === 0) {
    const needsBit = (access & fs.constants.X_OK) !== 0 && process.platform !== 'win32'
    return !needsBit || inode.kind === 'directory' || (inode.mode & 0o111) !== 0
  }

  const shift = inode.uid === USER.uid ? 6 : GROUPS.includes(inode.gid) ? 3 : 0
  return ((inode.mode >> shift) & access) === access
}

export function sizeOf(inode: Inode): number {
  if (inode.kind === 'file') return inode.content.size
  if (inode.kind === 'symlink') return Buffer.byteLength(inode.target)
  return inode.kind === 'directory' ? BLOCK_BYTES : 0
}

export function toStats(inode: Inode, ino: number, bigint = false): fs.Stats {
  const size = sizeOf(inode)
  const fields = {
    dev: 1,
    mode: MODE_TYPES[inode.kind] | inode.mode,
    nlink: inode.nlink,
    uid: inode.uid,
    gid: inode.gid,
    rdev: 0,
    blksize: BLOCK_BYTES,
    ino,
    size,
    blocks: Math.ceil(size / BLOCK_BYTES) * 8,
    atimeMs: inode.atimeMs,
    mtimeMs: inode.mtimeMs,
    ctimeMs: inode.ctimeMs,
    birthtimeMs: inode.birthtimeMs,
  }
  if (!bigint) return Object.setPrototypeOf(fields, fs.Stats.prototype) as fs.Stats

  // Node does not export `BigIntStats`, so the fields of an instance are replaced.
  const stats = fs.statSync(process.execPath, { bigint })
  for (const [name, value] of Object.entries(fields)) {
    const integer = BigInt(Math.trunc(value))
    Reflect.set(stats, name, integer)
    if (name.endsWith('Ms')) Reflect.set(stats, name.replace('Ms', 'Ns'), integer * 1_000_000n)
  }
  return stats as unknown as fs.Stats
}

export function toDirent(inode: Inode, name: string | Buffer, parentPath: string): fs.Dirent {
  return Reflect.construct(fs.Dirent, [name, DIRENT_TYPES[inode.kind], parentPath]) as fs.Dirent
}
