import { splitEntries } from './message-set.ts'
import type { ResponseOf } from './request.ts'

export type FetchBody = ResponseOf<'Fetch'>

/** Gets the end position of each batch. Returns the length to keep, or undefined to keep everything. */
export type LengthChoice = (ends: readonly number[], partition: number) => number | undefined

/** Shortens the records of each partition in place. */
export function shortenResponse({ responses }: FetchBody, choose: LengthChoice): void {
  for (const each of responses.flatMap(({ partitions }) => partitions)) {
    if (each.records === null) continue

    const ends: number[] = []
    for (const { length } of splitEntries(each.records)) ends.push((ends.at(-1) ?? 0) + length)
    each.records = each.records.subarray(0, choose(ends, each.partitionIndex))
  }
}
