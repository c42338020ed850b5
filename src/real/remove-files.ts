// Replaces `rmSync`, which in some Node 24 releases does nothing or crashes on a Windows path with a
// non-ASCII character (https://github.com/nodejs/node/issues/61067).
import { lstatSync, readdirSync, rmdirSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { BUSY_RETRY_DELAYS_MS, isBusyError } from '../base/busy-files.ts'

/** Removes a file or a link, if it exists. Throws Node's error for a directory. */
export function removeFile(path: string): void {
  retryWhileBusy(() => unlessMissing(() => unlinkSync(path)))
}

/** Removes a file or a directory with its contents, if it exists. It does not follow links. */
export function removeTree(path: string): void {
  // A process that is exiting may still add a file.
  const isTransient = (error: unknown): boolean =>
    isBusyError(error) || (error as NodeJS.ErrnoException).code === 'ENOTEMPTY'
  retryWhileBusy(() => removeEntry(path), isTransient)
}

/** Blocks between attempts, because its callers are synchronous. */
export function retryWhileBusy(
  action: () => void,
  isBusy: (error: unknown) => boolean = isBusyError,
): void {
  for (const delayMs of BUSY_RETRY_DELAYS_MS) {
    try {
      action()
      return
    } catch (error) {
      if (!isBusy(error)) throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, delayMs)
    }
  }
  action()
}

function removeEntry(path: string): void {
  unlessMissing(() => {
    if (!lstatSync(path).isDirectory()) return unlinkSync(path)

    for (const name of readdirSync(path)) removeEntry(join(path, name))
    rmdirSync(path)
  })
}

function unlessMissing(action: () => void): void {
  try {
    action()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
  }
}
