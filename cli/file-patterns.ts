import { existsSync, globSync } from 'node:fs'

/**
 * Expands `*` and `?`, which cmd.exe and PowerShell leave to the program. As in a POSIX shell, a
 * pattern without a match stays as it is, so that the command reports it as a missing file.
 */
export function expandPattern(word: string): readonly string[] {
  const matches = /[*?]/.test(word) && !existsSync(word) ? globSync(word).sort() : []
  return matches.length > 0 ? matches : [word]
}

/** Parses one word of a list of files. */
export function collectFiles(word: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...expandPattern(word)]
}
