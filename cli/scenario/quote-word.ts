const PLAIN = /^[\w@+=:,./-]+$/
/** PowerShell drops a bare `--`, splits a list at its commas, and takes `@name` for a variable. */
const POWERSHELL_SYNTAX = /^--$|^@|,/

/** Quotes a word of a command line for the platform's shell. */
export function quoteWord(word: string): string {
  if (process.platform === 'win32') {
    const isPlain = PLAIN.test(word) && !POWERSHELL_SYNTAX.test(word)
    return isPlain ? word : `"${word.replaceAll('"', '\\"')}"`
  }

  return PLAIN.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`
}
