import { closeSync, openSync, readSync } from 'node:fs'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { decodeConfigText } from '../src/base/properties-text.ts'

const MAX_FILE_BYTES = 1024 * 1024

/**
 * Returns the text of the file that a flag names. It reads up to the limit instead of checking the
 * size, because the file may be a pipe. Throws `ConfigError`.
 */
export function readInputFile(flag: string, path: string): string {
  const bytes = Buffer.alloc(MAX_FILE_BYTES + 1)
  let [length, count] = [0, 0]
  let fd: number | undefined
  try {
    fd = openSync(path, 'r')
    do {
      count = readSync(fd, bytes, length, bytes.length - length, null)
      length += count
    } while (count > 0 && length < bytes.length)
  } catch (error) {
    throw new ConfigError(`cannot read ${flag} ${path}: ${messageOf(error)}`)
  } finally {
    if (fd !== undefined) closeSync(fd)
  }
  if (length > MAX_FILE_BYTES) throw new ConfigError(`${flag} ${path} is larger than 1 MiB`)
  return decodeConfigText(bytes.subarray(0, length))
}

/** Parses a flag whose file would be dropped silently if the flag were repeated. */
export function singleFile(flag: string): (path: string, earlier?: string) => string {
  return (path, earlier = path) => {
    if (earlier === path) return path
    throw new ConfigError(
      `${flag} is given more than once; merge ${earlier} and ${path} into one file`,
    )
  }
}
