import type { SimRandom } from './sim-random.ts'

const SECTOR_BYTES = 512

/**
 * The effect of a power cut on unsynced data. With `ordered`, a prefix survives, torn at a sector
 * boundary. With `any`, each sector of that prefix may also be torn, zeroed or filled with garbage.
 */
export type PowerCutMode = 'ordered' | 'any'

/** Keeps a random number of the leading sectors of an interrupted append. */
export function tear(bytes: Buffer, random: SimRandom): Buffer {
  const sectors = random.below(Math.ceil(bytes.length / SECTOR_BYTES))
  return bytes.subarray(0, sectors * SECTOR_BYTES)
}

/** Copies an append at `position`, corrupting each of its sectors independently at random. */
export function corruptSectors(bytes: Buffer, position: number, random: SimRandom): Buffer {
  const found = Buffer.from(bytes)
  let from = 0
  while (from < found.length) {
    const to = Math.min(found.length, from + SECTOR_BYTES - ((position + from) % SECTOR_BYTES))
    corruptSector(found.subarray(from, to), random)
    from = to
  }
  return found
}

function corruptSector(sector: Buffer, random: SimRandom): void {
  const outcome = random.below(8)
  if (outcome === 0) sector.fill(0)
  else if (outcome === 1) random.bytes(sector.length).copy(sector)
  else if (outcome === 2) sector.fill(0, random.below(sector.length))
}
