import { closeSync, openSync, readSync } from 'node:fs'
import { ConfigError, messageOf } from '../base/errors.ts'
import { decodeConfigText } from '../base/properties-text.ts'

const MIB = 1024 * 1024

/** Returns at least the first `count` bytes of a file, or all of a shorter one. */
type ReadStart = (path: string, count: number) => Buffer

/** Returns the text of a file of at most `maxMib`, which errors call `name`. Throws `ConfigError`. */
export function readLimitedText(path: string, name = path, maxMib = 1): string {
  try {
    return readTextWith(readFileStart, path, name, maxMib)
  } catch (error) {
    if (error instanceof ConfigError) throw error
    throw new ConfigError(`cannot read ${name}: ${messageOf(error)}`)
  }
}

/**
 * Like `readLimitedText`, but passes on the errors of `read`. It reads up to the limit instead of
 * checking the size, because the file may be a pipe or a device.
 */
export function readTextWith(read: ReadStart, path: string, name = path, maxMib = 1): string {
  const bytes = read(path, maxMib * MIB + 1)
  if (bytes.length > maxMib * MIB) throw new ConfigError(`${name} is larger than ${maxMib} MiB`)
  return decodeConfigText(bytes)
}

export function readFileStart(path: string, count: number): Buffer {
  const bytes = Buffer.allocUnsafe(count)
  const fd = openSync(path, 'r')
  try {
    let length = 0
    while (length < count) {
      const readBytes = readSync(fd, bytes, length, count - length, null)
      if (readBytes === 0) break
      length += readBytes
    }
    return bytes.subarray(0, length)
  } finally {
    closeSync(fd)
  }
}
