import { closeSync, existsSync, openSync } from 'node:fs'
import type { DatabaseSync } from 'node:sqlite'
import { lazyPackage } from '../base/lazy-package.ts'

interface NativeLocks {
  tryLock(fd: number): boolean
}

const nativeLocks = lazyPackage<NativeLocks>('fs-native-extensions')
const SQLITE_BUSY = 5

/** `held`: the lock has another owner. `unsupported`: the file system has no locks. */
export type LockResult = { readonly release: () => void } | 'held' | 'unsupported'

/**
 * Takes an exclusive lock that the operating system releases when the process ends. Creates the
 * file, and throws if that fails. The file must stay empty, and must not be deleted on release:
 * two processes could then lock different files of the same name.
 */
export function tryLockFile(path: string): LockResult {
  // The addon calls a function of libuv that Deno lacks, which would kill the process.
  if (process.versions['deno'] !== undefined) return tryLockWithSqlite(path)

  let native: NativeLocks
  try {
    native = nativeLocks()
  } catch {
    return tryLockWithSqlite(path)
  }
  const fd = openSync(path, 'a+')
  let result: LockResult = 'held'
  try {
    if (native.tryLock(fd)) return { release: () => closeSync(fd) }
  } catch (error) {
    // Windows reports a conflict as EBUSY, and POSIX also allows EACCES.
    const { code } = error as NodeJS.ErrnoException
    if (code !== 'EBUSY' && code !== 'EACCES') result = 'unsupported'
  }
  closeSync(fd)
  return result
}

/**
 * For platforms without a build of the addon, such as Alpine. An exclusive transaction in Node's
 * built-in SQLite holds an fcntl lock, which conflicts with the addon's lock and with Kafka's.
 */
function tryLockWithSqlite(path: string): LockResult {
  // Closing a descriptor of an existing file would drop an fcntl lock that this process holds.
  if (!existsSync(path)) closeSync(openSync(path, 'a'))
  let database: DatabaseSync | undefined
  try {
    database = new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path)
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE')
    return { release: () => database?.close() }
  } catch (error) {
    database?.close()
    return (error as { errcode?: number }).errcode === SQLITE_BUSY ? 'held' : 'unsupported'
  }
}
