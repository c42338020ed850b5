import { encodeLine, type Line } from '../line.ts'

export interface LineSource {
  readonly process: string
  /** Lines emitted but not yet acknowledged or dropped. */
  unacknowledged: number
}

/** Tracks lines from source to sink across all workers of a Connect cluster. */
export class GroupLines {
  isClosed = false
  readonly #sources = new Set<LineSource>()
  readonly #arrived = new Set<string>()
  /** Lines written to Kafka that have not reached the sink. */
  readonly #expected = new Set<string>()

  get hasCopied(): boolean {
    return this.#arrived.size > 0
  }

  begin(process: string): LineSource {
    const source = { process, unacknowledged: 0 }
    this.#sources.add(source)
    return source
  }

  end(source: LineSource): void {
    this.#sources.delete(source)
  }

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

  pending(): string | null {
    for (const { process, unacknowledged } of this.#sources) {
      if (unacknowledged > 0) return `${unacknowledged} lines of ${process} are not acknowledged`
    }
    const [line] = this.#expected
    return line === undefined ? null : `the sink has not got line ${line}`
  }
}
