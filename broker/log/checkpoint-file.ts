import { CorruptionError } from '../../src/base/errors.ts'
import type { Disk } from '../../src/ports/disk.ts'
import { TEMPORARY_SUFFIX } from './log-file-names.ts'

const VERSION = '0'

/**
 * Replaces a small file by writing a temporary file and renaming it. The caller syncs it. Until
 * then a power loss can leave the old or a torn file, so the format must make truncation
 * detectable.
 */
export function replaceFile(disk: Disk, path: string, bytes: Buffer): void {
  const temporary = path + TEMPORARY_SUFFIX
  disk.remove(temporary)
  const file = disk.open(temporary)
  try {
    file.append([bytes])
  } finally {
    file.close()
  }
  disk.rename(temporary, path)
}

/** Returns null if the file does not exist. */
export function readFile(disk: Disk, path: string): Buffer | null {
  if (!disk.exists(path)) return null
  const file = disk.open(path)
  try {
    return file.read(0, file.size())
  } finally {
    file.close()
  }
}

/** Writes Kafka's checkpoint format: the version (0), the entry count, then one entry per line. */
export function writeCheckpoint(disk: Disk, path: string, entries: readonly string[]): void {
  const lines = [VERSION, String(entries.length), ...entries]
  replaceFile(disk, path, Buffer.from(`${lines.join('\n')}\n`))
}

/**
 * Returns the entry lines, or null if the file is missing or empty. Kafka creates it empty, and a
 * power loss can leave it empty. Throws `CorruptionError` if it is malformed.
 */
export function readCheckpoint(disk: Disk, path: string): readonly string[] | null {
  const bytes = readFile(disk, path)
  if (bytes === null || bytes.length === 0) return null
  // Apache Kafka writes CRLF on Windows.
  const lines = bytes.toString('utf8').split(/\r?\n/)
  if (lines.pop() !== '') throw new CorruptionError(`${path}: the last line is incomplete`)
  const [version, count, ...entries] = lines
  if (version !== VERSION) {
    throw new CorruptionError(`${path}: expected version ${VERSION}, found ${version}`)
  }
  if (count !== String(entries.length)) {
    throw new CorruptionError(`${path}: expected ${count} entries, found ${entries.length}`)
  }
  return entries
}
