import { encodeLine, type Line } from '../line.ts'

/** A source task's part in the lines of its group. */
export interface LineSource {
  readonly process: string
  /** Emitted and neither stored nor dropped. */
  underWay: number
}

/** The lines that went through the workers of a Connect group, as somebody would know who sees all of them. */
export class GroupLines {
  /** No more lines are wanted. */
  isClosed = false
  readonly #sources = new Set<LineSource>()
  readonly #arrived = new Set<string>()
  /** In Kafka, and not at the sink yet. */
  readonly #expected = new Set<string>()

  /** The sink has got a line. */
  get hasCopied(): boolean {
    return this.#arrived.size > 0
  }

  begin(process: string): LineSource {
    const source = { process, underWay: 0 }
    this.#sources.add(source)
    return source
  }

  end(source: LineSource): void {
    this.#sources.delete(source)
  }

  /** The process is gone, with what its sources had under way. */
  abandon(process: string): void {
    for (const source of [...this.#sources]) if (source.process === process) this.end(source)
  }

  stored(line: Line): void {
    const text = encodeLine(line)
    if (!this.#arrived.has(text)) this.#expected.add(text)
  }

  arrived(line: Line): void {
    const text = encodeLine(line)
    this.#arrived.add(text)
    this.#expected.delete(text)
  }

  /** A line that is on its way; null when there is none. */
  underWay(): string | null {
    for (const { process, underWay } of this.#sources) {
      if (underWay > 0) return `${underWay} lines of ${process} are not acknowledged`
    }
    const [line] = this.#expected
    return line === undefined ? null : `the sink has not got line ${line}`
  }
}
