export interface CodeBlock {
  /** The line number of the first line of code. */
  readonly line: number
  /** Empty if the fence names no language. */
  readonly language: string
  /** The file name that follows the language on the opening fence. */
  readonly file: string | null
  readonly text: string
}

/** Returns the fenced code blocks of a Markdown page. */
export function codeBlocks(page: string): readonly CodeBlock[] {
  return [...page.matchAll(/^```(\S*) ?(\S*)\n([^]*?)^```$/gm)].map((found) => {
    const [, language = '', file = '', text = ''] = found
    const line = page.slice(0, found.index).split('\n').length + 1
    return { line, language, file: file === '' ? null : file, text }
  })
}
