// Infers why a consumer starts to fetch at an offset, from the lookups that precede its Fetch.
import type { Located } from './facts.ts'

/** A client that only monitors offsets never follows its lookups with a Fetch. */
const MAX_PENDING = 50_000

export interface StartPosition {
  /** `other` is a seek, or a position that the consumer already had. */
  readonly origin: Located['subject'] | 'other'
  /** Whether the consumer had no valid offset, so that `auto.offset.reset` applied. */
  readonly isReset: boolean
  /** Null without a group, or if the lookups of several groups fit. */
  readonly group: string | null
}

type KnownOffsets = Partial<Record<Located['subject'], number>>

/** A `key` identifies a partition and, if several applications share it, a client. */
export class StartPositions {
  /** By key and group. */
  readonly #pending = new Map<string, Map<string | null, KnownOffsets>>()

  addLookup(key: string, { subject, offset, group }: Located): void {
    if (this.#pending.size >= MAX_PENDING) this.clear()

    const groups = this.#pending.get(key) ?? new Map<string | null, KnownOffsets>()
    this.#pending.set(key, groups)

    if (subject === 'committed') {
      groups.delete(null)
      groups.set(group, { committed: offset })
      return
    }

    // ListOffsets names no group.
    if (groups.size === 0) groups.set(null, {})
    for (const known of groups.values()) known[subject] = offset
  }

  /** A client may look up both ends of the log, so only its next Fetch shows which one it chose. */
  take(key: string, fetchOffset: number): StartPosition | null {
    const groups = this.#pending.get(key)
    if (groups === undefined) return null

    const all = [...groups].map(([group, known]) => ({
      group,
      origin: originOf(known, fetchOffset),
      isReset: (known.committed ?? 0) < 0,
    }))
    const explained = all.filter(({ origin }) => origin !== 'other')
    const fitting = explained.length > 0 ? explained : all
    const start = fitting.at(-1)
    if (start === undefined) return null
    if (fitting.length > 1) return { ...start, group: null }

    groups.delete(start.group)
    if (groups.size === 0) this.#pending.delete(key)
    return start
  }

  clear(): void {
    this.#pending.clear()
  }
}

function originOf(known: KnownOffsets, fetchOffset: number): StartPosition['origin'] {
  const subjects = ['committed', 'latest', 'earliest'] as const
  return subjects.find((subject) => known[subject] === fetchOffset) ?? 'other'
}
