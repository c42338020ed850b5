import {
  closeSync,
  existsSync,
  openSync,
  readdirSync,
  readSync,
  renameSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { basename, dirname, join } from 'node:path'
import type { Random } from '../../../src/ports/random.ts'
import { NodeDisk } from '../../../src/real/node-disk.ts'
import { batchesIn, type StoredBatch } from '../../../src/real/stored-batches.ts'
import type { BitFlip } from '../../../failures/faults/index.ts'
import type { Undo } from './link-table.ts'
import { removeFile, removeTree } from '../../../src/real/remove-files.ts'

interface Segment {
  readonly path: string
  /** Whether this is the active segment. */
  readonly isTail: boolean
}

/**
 * Flips one bit of a record, even while the node is running. `where` selects a `closed`, `tail` or
 * `any` segment. Returns null if there is no batch. The undo restores the bit unless the node has
 * overwritten it.
 */
export function flipBit(
  directories: readonly string[],
  { where = 'any', topic, partition }: BitFlip,
  random: Random,
): Undo | null {
  const matching = segmentsIn(directories).filter(({ path, isTail }) => {
    const [, name, number] = /^(.+)-(\d+)$/.exec(basename(dirname(path))) ?? []
    const isOfLog = (topic ?? name) === name && String(partition ?? number) === number
    return isOfLog && (where === 'any' || isTail === (where === 'tail'))
  })
  const batches = matching.flatMap(({ path }) => batchesOf(path).map((batch) => ({ path, batch })))
  const found = batches[random.below(Math.max(1, batches.length))]
  if (found === undefined) return null
  const position = found.batch.position + found.batch.sizeBytes - 2
  // The file stays open so that the undo cannot touch a later file with the same name.
  const file = openSync(found.path, 'r+')
  const original = byteAt(file, position) ?? 0
  const flipped = original ^ (1 << random.below(8))
  writeSync(file, Uint8Array.of(flipped), 0, 1, position)
  return () => {
    if (byteAt(file, position) === flipped) writeSync(file, Uint8Array.of(original), 0, 1, position)
    closeSync(file)
  }
}

/**
 * Simulates a power loss on a killed node, since the page cache survives SIGKILL. A broker syncs
 * when it rolls a segment, so only the active segment is truncated, inside a batch of its second
 * half.
 */
export function loseTails(
  directories: readonly string[],
  random: Random,
): readonly { readonly path: string; readonly lostBytes: number }[] {
  return segmentsIn(directories).flatMap(({ path, isTail }) => {
    const batches = isTail ? batchesOf(path) : []
    const torn = batches.at(-1 - random.below(Math.max(1, Math.floor(batches.length / 2))))
    if (torn === undefined) return []
    const keptBytes = torn.position + 1 + random.below(torn.sizeBytes - 1)
    const lostBytes = statSync(path).size - keptBytes
    truncateSync(path, keptBytes)
    return [{ path: join(basename(dirname(path)), basename(path)), lostBytes }]
  })
}

/** Replaces a directory with a file, so that not even root can open anything in it. */
export function makeUnavailable(directory: string): Undo {
  const moved = `${directory}.offline`
  renameSync(directory, moved)
  writeFileSync(directory, '')
  return () => {
    wipe([directory])
    renameSync(moved, directory)
  }
}

/** Corrupts or deletes every index and producer snapshot of a stopped node. */
export function corruptIndexes(directories: readonly string[], random: Random): void {
  const paths = partitionFiles(directories, /\.(index|timeindex|snapshot)$/)
  for (const path of paths) {
    if (random.below(2) === 0) {
      removeFile(path)
      continue
    }
    const size = statSync(path).size
    writeFileSync(path, random.bytes(Math.max(8, Math.min(size, 4096))))
  }
}

export function wipe(directories: readonly string[]): void {
  for (const path of directories) removeTree(path)
}

/** Lists the matching files of user topics, sorted. Internal topics are skipped. */
function partitionFiles(directories: readonly string[], ending: RegExp): readonly string[] {
  const found: string[] = []
  for (const directory of directories.filter((path) => existsSync(`${path}/`))) {
    for (const entry of readdirSync(directory, { withFileTypes: true })) {
      if (!entry.isDirectory() || entry.name.startsWith('__')) continue
      const files = readdirSync(join(directory, entry.name)).filter((file) => ending.test(file))
      found.push(...files.map((file) => join(directory, entry.name, file)))
    }
  }
  return found.sort()
}

function segmentsIn(directories: readonly string[]): readonly Segment[] {
  const paths = partitionFiles(directories, /^\d+\.log$/)
  return paths.map((path, index) => ({
    path,
    isTail: dirname(paths[index + 1] ?? '') !== dirname(path),
  }))
}

function batchesOf(path: string): readonly StoredBatch[] {
  const file = new NodeDisk(dirname(path)).open(basename(path))
  try {
    return batchesIn(file)
  } finally {
    file.close()
  }
}

/** Returns null past the end of the file. */
function byteAt(file: number, position: number): number | null {
  const byte = Buffer.alloc(1)
  return readSync(file, byte, 0, 1, position) === 1 ? byte.readUInt8() : null
}
