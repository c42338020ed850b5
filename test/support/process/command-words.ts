import { tmpdir } from 'node:os'
import { ROOT } from '../../../tools/build/manifest.ts'

const PATHS = [ROOT, tmpdir()].map((path) => path.replaceAll(/\W/g, '\\$&'))
const WORD = new RegExp(`(?:${PATHS.join('|')}|[^ ])+`, 'g')

/** Splits at spaces, except those in the path of the checkout or of the temporary directory. */
export function wordsOf(line: string): string[] {
  return line.match(WORD) ?? []
}
