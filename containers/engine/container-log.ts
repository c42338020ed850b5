// Buffers the output of a container, so that a reader can attach at any time.
import type { LogLine } from '../images/log-layouts.ts'

import type { Note } from '../images/index.ts'

const MAX_BYTES = 8 * 2 ** 20
/** The heap overhead of an entry, which matters if the lines are short. */
const ENTRY_BYTES = 200
const NEWLINE = 0x0a

export interface ContainerLogEntry {
  readonly stream: 'stdout' | 'stderr'
  /** At most one line. */
  readonly data: Buffer
  readonly timeMs: number
}

/** Keeps the last 8 MiB. */
export class ContainerLog {
  readonly #entries: ContainerLogEntry[] = []
  readonly #followers = new Set<(entry: ContainerLogEntry) => void>()
  #bytes = 0

  get entries(): readonly ContainerLogEntry[] {
    return this.#entries
  }

  write(stream: ContainerLogEntry['stream'], output: string | Buffer): void {
    let rest = Buffer.from(output)
    while (rest.length > 0) {
      const length = rest.indexOf(NEWLINE) + 1 || rest.length
      this.#append({ stream, data: Buffer.from(rest.subarray(0, length)), timeMs: Date.now() })
      rest = rest.subarray(length)
    }
  }

  writeLines(lines: readonly LogLine[]): void {
    for (const { stream, text } of lines) this.write(stream, text)
  }

  writeNotes(notes: readonly Note[]): void {
    for (const { level, text } of notes)
      this.write('stdout', level === 'warning' ? `warning: ${text}\n` : `${text}\n`)
  }

  /** Returns a function that ends the subscription. */
  follow(listener: (entry: ContainerLogEntry) => void): () => void {
    this.#followers.add(listener)
    return () => this.#followers.delete(listener)
  }

  #append(entry: ContainerLogEntry): void {
    this.#entries.push(entry)
    this.#bytes += entry.data.length + ENTRY_BYTES
    while (this.#bytes > MAX_BYTES)
      this.#bytes -= (this.#entries.shift()?.data.length ?? 0) + ENTRY_BYTES

    for (const listener of this.#followers) listener(entry)
  }
}
