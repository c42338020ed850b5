import { globSync, statSync } from 'node:fs'
import { join } from 'node:path'

const BLOCK_BYTES = 4096

/** The space that a directory's files take in whole blocks, so that many small files count too. */
export function diskUsageBytes(directory: string): number {
  return globSync('**', { cwd: directory })
    .map((file) => statSync(join(directory, file)))
    .filter((file) => file.isFile())
    .reduce((sum, { size }) => sum + Math.ceil(size / BLOCK_BYTES) * BLOCK_BYTES, 0)
}
