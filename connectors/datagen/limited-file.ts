import { readFileSync, statSync } from 'node:fs'
import { ConfigError, messageOf } from '../../src/base/errors.ts'

/** Throws `ConfigError`. Only a regular file is read, because a pipe or device may never end. */
export function readLimitedFile(path: string, maxBytes: number): Buffer {
  try {
    const stats = statSync(path)
    if (stats.isFile() && stats.size <= maxBytes) return readFileSync(path)
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    const kind = isMissing ? 'missing-file' : 'unreadable-file'
    throw new ConfigError(`Cannot read ${path}: ${messageOf(error)}`, { kind })
  }
  throw new ConfigError(`${path} must be a regular file of at most ${maxBytes} bytes`)
}
