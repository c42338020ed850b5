type Interval = [first: number, last: number]

const SOURCE = /^([\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12})((?::\d+(?:-\d+)?)+)$/

/** The global transaction identifiers of MySQL that have been processed, by server UUID. */
export class GtidSet {
  readonly #intervals = new Map<string, Interval[]>()

  /** Returns null for any other format, such as MariaDB's or one with tags. */
  static parse(text: string): GtidSet | null {
    const set = new GtidSet()
    for (const source of text.toLowerCase().match(/[^\s,]+/g) ?? []) {
      const [, uuid, intervals] = SOURCE.exec(source) ?? []
      if (uuid === undefined || intervals === undefined) return null
      for (const interval of intervals.slice(1).split(':')) {
        const [first = 0, last = first] = interval.split('-').map(Number)
        set.add(uuid, first, last)
      }
    }
    return set
  }

  add(uuid: string, first: number, last = first): void {
    const all: Interval[] = [...(this.#intervals.get(uuid) ?? []), [first, last]]
    const merged: Interval[] = []
    for (const interval of all.toSorted(([a], [b]) => a - b)) {
      const previous = merged.at(-1)
      if (previous === undefined || interval[0] > previous[1] + 1) merged.push(interval)
      else previous[1] = Math.max(previous[1], interval[1])
    }
    this.#intervals.set(uuid, merged)
  }

  toString(): string {
    const sources = [...this.#intervals].map(([uuid, intervals]) =>
      [uuid, ...intervals.map((interval) => interval.join('-'))].join(':'),
    )
    return sources.toSorted().join(',')
  }

  /** The format of COM_BINLOG_DUMP_GTID, whose intervals exclude their ends. */
  encode(): Buffer {
    const parts = [uint64(this.#intervals.size)]
    for (const [uuid, intervals] of this.#intervals) {
      parts.push(Buffer.from(uuid.replaceAll('-', ''), 'hex'), uint64(intervals.length))
      for (const [first, last] of intervals) parts.push(uint64(first), uint64(last + 1))
    }
    return Buffer.concat(parts)
  }
}

function uint64(value: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigUInt64LE(BigInt(value))
  return bytes
}
