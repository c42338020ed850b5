// A virtual machine with free page reporting returns free memory to its host within seconds. Using
// that memory again causes page faults on the host, which can cost more than everything the broker
// does. A run's speed would then depend on how long ago the previous run freed its memory.
import { readdirSync, readFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { freemem } from 'node:os'
import { join } from 'node:path'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'

const BALLOON_DRIVER = '/sys/bus/virtio/drivers/virtio_balloon'
/** VIRTIO_BALLOON_F_REPORTING. */
const REPORTING_BIT = 5
const PIECE_BYTES = 4 * 1024 * 1024

/** On such a machine, writes and deletes a file, so that the next `bytes` of memory are mapped. */
export async function touchPageCache(bytes: number): Promise<void> {
  if (!hasFreePageReporting()) return
  const directory = temporaryDirectory()
  try {
    await using file = await open(join(directory, 'scratch'), 'w')
    const piece = Buffer.alloc(PIECE_BYTES)
    for (let left = Math.min(bytes, freemem() / 2); left > 0; left -= PIECE_BYTES) {
      await file.write(piece)
    }
  } finally {
    removeDirectory(directory)
  }
}

function hasFreePageReporting(): boolean {
  try {
    return readdirSync(BALLOON_DRIVER)
      .filter((name) => /^virtio\d+$/.test(name))
      .map((name) => readFileSync(join(BALLOON_DRIVER, name, 'features'), 'utf8'))
      .some((features) => features[REPORTING_BIT] === '1')
  } catch {
    return false
  }
}
