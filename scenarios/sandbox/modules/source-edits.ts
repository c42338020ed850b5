interface Edit {
  readonly offset: number
  readonly text: string
  readonly isInsertion: boolean
}

const LINE_BREAK = /\r\n|[\n\r\u2028\u2029]/g

/** Changes to a script that keep every token on its line. Only insertions move columns. */
export class SourceEdits {
  readonly source: string
  readonly #edits: Edit[] = []
  #lineOffsets: readonly number[] | null = null

  constructor(source: string) {
    this.source = source
  }

  /** Inserts before the other insertions at this offset. */
  prepend(offset: number, text: string): void {
    this.#edits.unshift({ offset, text, isInsertion: true })
  }

  insert(offset: number, text: string): void {
    this.#edits.push({ offset, text, isInsertion: true })
  }

  /** Replaces as many characters as `text` has. */
  overwrite(offset: number, text: string): void {
    this.#edits.push({ offset, text, isInsertion: false })
  }

  /** Leaves an empty statement, so that the surrounding statements do not merge. */
  erase(start: number, end: number): void {
    const spaces = this.source.slice(start + 1, end).replaceAll(/./g, ' ')
    this.overwrite(start, `;${spaces}`)
  }

  apply(): string {
    this.#edits.sort((a, b) => a.offset - b.offset || Number(b.isInsertion) - Number(a.isInsertion))

    let result = ''
    let position = 0
    for (const { offset, text, isInsertion } of this.#edits) {
      result += this.source.slice(position, offset) + text
      position = isInsertion ? offset : offset + text.length
    }
    return result + this.source.slice(position)
  }

  /** Maps a column in the result of `apply` to the source. Lines and columns start at 0. */
  originalColumn(line: number, column: number): number {
    this.#lineOffsets ??= [
      0,
      ...Array.from(this.source.matchAll(LINE_BREAK), (match) => match.index + match[0].length),
    ]
    const lineOffset = this.#lineOffsets[line] ?? this.source.length

    let position = lineOffset + column
    for (const { offset, text, isInsertion } of this.#edits) {
      if (offset >= position) break
      if (isInsertion && offset >= lineOffset) position = Math.max(offset, position - text.length)
    }
    return position - lineOffset
  }
}
