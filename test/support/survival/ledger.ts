// What the components of a survival test have written and received.

export interface Written {
  readonly value: string
  readonly topic: string
  /** Whether its writer is at-least-once. */
  readonly mayRepeat: boolean
  /** Whether the operator has destroyed records of the topic since the write began. */
  isExcused: boolean
  isAcknowledged: boolean
}

interface Reader {
  readonly topic: string
  readonly counts: Map<string, number>
  readonly isExactlyOnce: boolean
}

export class Ledger {
  readonly #written: Written[] = []
  readonly #writers = new Set<string>()
  readonly #readers = new Map<string, Reader>()
  readonly #failures: string[] = []

  /** The position of the next write, for `findProblems`. */
  get position(): number {
    return this.#written.length
  }

  begin(writer: string, topic: string, mayRepeat = false): Written {
    const value = `${writer}:${this.position}`
    const written = { value, topic, mayRepeat, isExcused: false, isAcknowledged: false }

    this.#writers.add(writer)
    this.#written.push(written)
    return written
  }

  /** Returns a function that records a delivery of a value that was written to `topic`. */
  reader(name: string, topic: string, isExactlyOnce = false): (value: string) => void {
    const counts = this.#readers.get(name)?.counts ?? new Map<string, number>()
    this.#readers.set(name, { topic, counts, isExactlyOnce })
    return (value) => void counts.set(value, (counts.get(value) ?? 0) + 1)
  }

  excuse(topic: string): void {
    for (const each of this.#written) each.isExcused ||= each.topic === topic
  }

  /** Counts the records before `end` as delivered to this reader. */
  forgive(reader: string, end: number): void {
    const counts = this.#readers.get(reader)?.counts
    for (const { value } of this.#written.slice(0, end)) counts?.set(value, 1)
  }

  wasDestroyed(topic: string): boolean {
    return this.#written.some((each) => each.topic === topic && each.isExcused)
  }

  fail(component: string, error: unknown): void {
    this.#failures.push(`${component} failed: ${String(error)}`)
  }

  /** The writers that have had no acknowledgement for a write that began at `since` or later. */
  findStalledWriters(since: number): string[] {
    const later = this.#written.slice(since).filter(({ isAcknowledged }) => isAcknowledged)
    return [...this.#writers].filter((name) => !later.some((it) => it.value.startsWith(`${name}:`)))
  }

  /** Empty if no component has failed, and every reader has the records before `end`. */
  findProblems(end: number): string[] {
    const acknowledged = this.#written.slice(0, end).filter(({ isAcknowledged }) => isAcknowledged)

    const deliveries = [...this.#readers].flatMap(([name, { topic, counts, isExactlyOnce }]) => {
      const own = acknowledged.filter((each) => each.topic === topic)
      const missing = own.filter(({ value, isExcused }) => !isExcused && !counts.has(value))
      const unique = own.filter(({ mayRepeat }) => isExactlyOnce && !mayRepeat)
      const repeated = unique.filter(({ value }) => (counts.get(value) ?? 0) > 1)
      return [...summarize(`${name} lacks`, missing), ...summarize(`${name} repeats`, repeated)]
    })
    return [...new Set(this.#failures), ...deliveries]
  }
}

function summarize(subject: string, records: readonly Written[]): string[] {
  if (records.length === 0) return []
  return [`${subject} ${records.length} records, ${records[0]!.value} to ${records.at(-1)!.value}`]
}
