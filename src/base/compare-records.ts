/** The records of both lists that have one ID. */
export interface RecordGroup<T> {
  readonly id: unknown
  readonly expected: readonly T[]
  readonly found: readonly T[]
}

export interface RecordComparison<T> {
  /** One group per ID, in order of first appearance, starting with the expected list. */
  readonly groups: readonly RecordGroup<T>[]
  /** The expected records that were not found. */
  readonly missing: readonly T[]
  /** The found records whose ID had already been found as often as it is expected. */
  readonly duplicated: readonly T[]
  /** The found records whose ID is not expected. */
  readonly unexpected: readonly T[]
  /** Each expected `record` was found after `overtakenBy`, which should follow it. */
  readonly reordered: readonly { readonly record: T; readonly overtakenBy: T }[]
}

export interface CompareOptions<T> {
  /** A record's ID, which is compared like the key of a Map. Default: the record itself. */
  readonly by?: (record: T) => unknown
  /** The ID of a found record, if it is in another place. Default: `by`. */
  readonly foundBy?: (record: T) => unknown
  /** Order matters only among records that went from one partition to one partition. */
  readonly partitionOf?: (record: T) => number
}

/**
 * Finds lost, duplicated, unexpected and reordered records. An ID that is expected several times
 * must be found as often. A duplicate does not count as reordered.
 */
export function compareRecords<T>(
  expected: readonly T[],
  found: readonly T[],
  options: CompareOptions<T> = {},
): RecordComparison<T> {
  const { by = (record): unknown => record, foundBy = by, partitionOf = (): number => 0 } = options
  const groups = new Map<unknown, { readonly indexes: number[]; readonly found: T[] }>()
  const groupOf = (id: unknown): { readonly indexes: number[]; readonly found: T[] } => {
    const group = groups.get(id) ?? { indexes: [], found: [] }
    groups.set(id, group)
    return group
  }
  for (const [index, record] of expected.entries()) groupOf(by(record)).indexes.push(index)
  const at = (index: number): T => expected[index] as T
  const counter = new CopyCounter(expected.length)
  const surplus = { duplicated: [] as T[], unexpected: [] as T[] }
  const reordered: { record: T; overtakenBy: T }[] = []
  for (const record of found) {
    const group = groupOf(foundBy(record))
    const index = group.indexes[group.found.push(record) - 1] ?? group.indexes[0] ?? -1
    const route = index < 0 ? '' : `${partitionOf(at(index))} ${partitionOf(record)}`
    const result = counter.add(index, route)
    if (typeof result === 'number') reordered.push({ record: at(index), overtakenBy: at(result) })
    else if (result !== null) surplus[result].push(record)
  }
  return {
    groups: [...groups].map(([id, each]) => ({
      id,
      expected: each.indexes.map(at),
      found: each.found,
    })),
    missing: expected.filter((_, index) => !counter.has(index)),
    ...surplus,
    reordered,
  }
}

/** The comparison for records that are numbered from 0, at one byte per record. */
export class CopyCounter {
  readonly counts: Record<'missing' | 'duplicated' | 'unexpected' | 'reordered', number>
  readonly #seen: Uint8Array
  readonly #highestByRoute = new Map<string | number, number>()

  constructor(expectedCount: number) {
    this.#seen = new Uint8Array(expectedCount)
    this.counts = { missing: expectedCount, duplicated: 0, unexpected: 0, reordered: 0 }
  }

  has(number: number): boolean {
    return this.#seen[number] === 1
  }

  /**
   * Counts a record that was found. Returns null if it is new and in order on its route, and the
   * number of the record that overtook it if it is late.
   */
  add(number: number, route: string | number): 'duplicated' | 'unexpected' | number | null {
    if (this.#seen[number] !== 0) {
      const kind = this.has(number) ? 'duplicated' : 'unexpected'
      this.counts[kind] += 1
      return kind
    }
    this.#seen[number] = 1
    this.counts.missing -= 1
    const highest = this.#highestByRoute.get(route) ?? -1
    if (highest > number) {
      this.counts.reordered += 1
      return highest
    }
    this.#highestByRoute.set(route, number)
    return null
  }
}
