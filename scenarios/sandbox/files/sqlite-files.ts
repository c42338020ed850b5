// SQLite databases in the overlay. SQLite opens a file's private copy, and keeps its journal and WAL
// next to that copy, where the service does not see them.
import fs from 'node:fs'
import process from 'node:process'
import type * as Sqlite from 'node:sqlite'
import type { FileInode } from './inode.ts'
import type { OverlayEntry, Overlay } from './overlay.ts'

const SQLITE_BUSY = 5

export interface QueryResult {
  readonly columns: { readonly name: string }[]
  readonly rows: unknown[][]
}

/** Loaded on demand, because some Node releases print a warning for it. */
export function loadSqlite(): typeof Sqlite {
  return process.getBuiltinModule('node:sqlite')
}

/** Returns the path for SQLite to open. The first call moves an existing journal or WAL there. */
export function adoptDatabase(
  overlay: Overlay,
  { parent, name }: OverlayEntry,
  file: FileInode,
): string {
  const path = file.content.privatePath()
  if (file.isDatabase) return path

  for (const suffix of ['-wal', '-journal', '-shm']) {
    const sibling = overlay.child(parent, name + suffix)
    if (sibling?.kind === 'file' && suffix !== '-shm') sibling.content.copyTo(path + suffix)
    parent.entries.set(name + suffix, null)
  }

  file.isDatabase = true
  file.isChanged = true
  return path
}

/** The copy has only committed data, because connections never spill a transaction to the file. */
export function copyDatabase(file: FileInode, target: string): void {
  file.content.copyTo(target)

  const wal = `${file.content.privatePath()}-wal`
  if (fs.existsSync(wal)) fs.writeFileSync(`${target}-wal`, fs.readFileSync(wal), { flag: 'wx' })
}

export function queryCommitted(overlay: Overlay, path: string, sql: string): QueryResult | null {
  const entry = overlay.tryLocate(path, path)
  if (entry?.inode?.kind !== 'file') return null

  const file = entry.inode
  const privatePath = adoptDatabase(overlay, entry, file)
  try {
    if ((file.library ?? loadSqlite()) === loadSqlite()) return query(privatePath, sql)
  } catch (error) {
    if ((error as { errcode?: number }).errcode !== SQLITE_BUSY) throw error
  }

  // A process holds an exclusive lock, or another copy of SQLite may hold locks that ours cannot see.
  const copy = overlay.scratch.newPath()
  copyDatabase(file, copy)
  try {
    return query(copy, sql)
  } finally {
    fs.unlinkSync(copy)
  }
}

/** Recovery from a journal needs a connection that is not read-only. */
function query(path: string, sql: string): QueryResult {
  const database = new (loadSqlite().DatabaseSync)(path)
  try {
    database.exec('PRAGMA synchronous = OFF; PRAGMA query_only = ON')
    const statement = database.prepare(sql)
    statement.setReadBigInts(true)
    statement.setReturnArrays(true)
    return { columns: statement.columns(), rows: statement.all() as unknown as unknown[][] }
  } finally {
    database.close()
  }
}
