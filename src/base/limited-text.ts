import { ConfigError } from './errors.ts'
import { decodeConfigText } from './properties-text.ts'

const MIB = 1024 * 1024

/** Returns at least the first `count` bytes of a file, or all of a shorter one. */
type ReadStart = (path: string, count: number) => Buffer

/**
 * Returns the text of a file of at most `maxMib`, or throws `ConfigError`. It reads up to the limit
 * instead of checking the size, because the file may be a pipe or a device.
 */
export function readTextWith(read: ReadStart, path: string, name = path, maxMib = 1): string {
  const bytes = read(path, maxMib * MIB + 1)
  if (bytes.length > maxMib * MIB) throw new ConfigError(`${name} is larger than ${maxMib} MiB`)
  return decodeConfigText(bytes)
}
