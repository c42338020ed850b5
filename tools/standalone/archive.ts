import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'

/**
 * Writes `out/NAME.tar.gz`, which unpacks to the directory NAME, and returns its file name. Windows
 * has included tar since Windows 10.
 */
export function writeArchive(directory: string, out: string): string {
  const name = basename(directory)
  const file = `${name}.tar.gz`
  execFileSync('tar', ['-czf', file, '-C', dirname(directory), name], {
    cwd: out,
    stdio: 'inherit',
  })
  return file
}

/** The text that `sha256sum --check` reads. */
export function formatChecksums(directory: string, files: readonly string[]): string {
  return files
    .toSorted()
    .map((file) => `${hash('sha256', readFileSync(join(directory, file)))}  ${file}\n`)
    .join('')
}
