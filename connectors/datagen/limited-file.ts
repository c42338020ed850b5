import { readFileSync, statSync } from 'node:fs'
import { ConfigError, messageOf } from '../../src/base/errors.ts'

/** Throws `ConfigError`. Only a regular file is read, because a pipe or device may never end. */
export function readLimitedFile(path: string, maxBytes: number): Buffer {
  try {
    const stats = statSync(path)
    if (stats.isFile() && stats.size <= maxBytes) return readFileSync(path)
  } catch (error) {
    throw new ConfigError(`Cannot read ${path}: ${messageOf(error)}`)
  }
  throw new ConfigError(`${path} must be a regular file of at most ${maxBytes} bytes`)
}
