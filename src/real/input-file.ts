import { closeSync, openSync, readSync } from 'node:fs'
import { ConfigError, messageOf } from '../base/errors.ts'
import { readTextWith } from '../base/limited-text.ts'

/** Returns the text of a file of at most `maxMib`, which errors call `name`. Throws `ConfigError`. */
export function readLimitedText(path: string, name = path, maxMib = 1): string {
  try {
    return readTextWith(readFileStart, path, name, maxMib)
  } catch (error) {
    if (error instanceof ConfigError) throw error
    throw new ConfigError(`cannot read ${name}: ${messageOf(error)}`)
  }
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
