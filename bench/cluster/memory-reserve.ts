// A virtual machine with free page reporting returns each free 2 MiB block of memory to its host
// within seconds. Writing to the page cache then costs a page fault on the host, which takes several
// times longer than the write itself, and a run's speed depends on how much memory the
// previous run has just freed. Only wholly free blocks are returned, and Linux allocates from partly
// used blocks first, so keeping a small file's pages scattered over the blocks prevents this.
import {
  closeSync,
  fsyncSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeSync,
} from 'node:fs'
import { freemem } from 'node:os'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { removeDirectory, temporaryDirectory } from '../../fixture/node/data-directory.ts'

const BALLOON_DRIVER = '/sys/bus/virtio/drivers/virtio_balloon'
/** VIRTIO_BALLOON_F_REPORTING. */
const REPORTING_BIT = 5
const BLOCK_BYTES = 2 * 1024 * 1024
const PIECE_BYTES = 64 * 1024

export function hasFreePageReporting(): boolean {
  try {
    return readdirSync(BALLOON_DRIVER)
      .filter((name) => /^virtio\d+$/.test(name))
      .some(
        (name) =>
          readFileSync(join(BALLOON_DRIVER, name, 'features'), 'utf8')[REPORTING_BIT] === '1',
      )
  } catch {
    return false
  }
}

/** Keeps free memory in this machine until it is disposed. The memory remains free for any use. */
export class MemoryReserve implements Disposable {
  readonly #directory = temporaryDirectory()

  /** Takes at most half of the free memory, and stops early if the disk is full. */
  async fill(bytes: number, signal: AbortSignal): Promise<void> {
    const piece = Buffer.alloc(PIECE_BYTES)
    const scratchFile = join(this.#directory, 'scratch')
    const [kept, scratch] = [
      openSync(join(this.#directory, 'kept'), 'a'),
      openSync(scratchFile, 'w'),
    ]
    try {
      for (let left = Math.min(bytes, freemem() / 2); left > 0; left -= BLOCK_BYTES) {
        for (let at = 0; at < BLOCK_BYTES; at += PIECE_BYTES)
          writeSync(at === 0 ? kept : scratch, piece)
        await nextTurn(null, { signal })
      }
      // Its pages must not be written back during a run.
      fsyncSync(kept)
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error
    } finally {
      closeSync(kept)
      closeSync(scratch)
      rmSync(scratchFile)
    }
  }

  [Symbol.dispose](): void {
    removeDirectory(this.#directory)
  }
}
