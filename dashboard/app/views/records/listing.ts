// The records that the live browser has read, and how each response changes them.
import { PAGE_RECORDS, type RecordPage, type RecordRow } from '../../../model/records.ts'

const MAX_ROWS = 1000
const MAX_TAIL_ROWS = 200

/** An offset for each partition. */
type Positions = ReadonlyMap<number, number>

export interface Listing extends Pick<
  RecordPage,
  'scanned' | 'remaining' | 'topicId' | 'unreadable' | 'decodeError'
> {
  readonly rows: readonly RecordRow[]
  /** Where the next page starts; empty at the end. */
  readonly cursor: Positions
  /** Where the live tail continues. */
  readonly ends: Positions
  /** The partitions that the live tail could not read last time. */
  readonly stalled: RecordPage['unreadable']
  /** The number of offsets that the live tail passed without reading them. */
  readonly skipped: number
  /** The number of rows that later pages have pushed out at the top. */
  readonly dropped: number
}

export function startListing(page: RecordPage): Listing {
  return {
    ...page,
    rows: page.records,
    cursor: cursorOf(page),
    ends: endsOf(page),
    stalled: [],
    skipped: 0,
    dropped: 0,
  }
}

export function appendPage(listing: Listing, page: RecordPage): Listing {
  const rows = [...listing.rows, ...page.records]
  return {
    ...listing,
    rows: rows.slice(-MAX_ROWS),
    dropped: listing.dropped + Math.max(0, rows.length - MAX_ROWS),
    cursor: cursorOf(page),
    scanned: listing.scanned + page.scanned,
    remaining: page.remaining,
    unreadable: [...listing.unreadable, ...page.unreadable],
    decodeError: listing.decodeError ?? page.decodeError,
  }
}

/** Whether the topic has only grown, so that a page of the live tail can be added. */
export function canPrepend({ topicId, ends, dropped }: Listing, page: RecordPage): boolean {
  const hasGrown = page.logs.every(({ partition, end }) => end >= (ends.get(partition) ?? Infinity))
  return hasGrown && topicId === page.topicId && dropped === 0
}

/** A full page replaces the rows, so that paging continues with the records that it skipped. */
export function prependPage(listing: Listing, page: RecordPage): Listing {
  const overflows = page.records.length === PAGE_RECORDS && page.remaining > 0
  const starts = new Map(page.logs.map(({ partition, start }) => [partition, start]))
  const startOf = (partition: number): number => starts.get(partition) ?? 0

  const arrived = page.records.filter(({ partition }) => starts.has(partition))
  const kept = overflows ? [] : listing.rows.filter((row) => row.offset >= startOf(row.partition))
  const rows = [...arrived, ...kept]
  const cursor = new Map(overflows ? [...listing.ends, ...cursorOf(page)] : listing.cursor)
  for (const { partition, offset } of rows.splice(Math.max(MAX_TAIL_ROWS, kept.length)).reverse()) {
    cursor.set(partition, offset + 1)
  }

  const unread = [...cursor].filter(([partition, offset]) => offset > startOf(partition))
  return {
    ...listing,
    rows,
    cursor: new Map(unread),
    ends: new Map([...listing.ends, ...endsOf(page)]),
    scanned: listing.scanned + page.scanned,
    remaining: unread.reduce((sum, [partition, offset]) => sum + offset - startOf(partition), 0),
    skipped: listing.skipped + page.remaining,
    stalled: page.unreadable,
    decodeError: listing.decodeError ?? page.decodeError,
  }
}

export function formatPositions(positions: Positions): string | undefined {
  return [...positions].map((pair) => pair.join(':')).join() || undefined
}

function cursorOf({ next, older }: RecordPage): Positions {
  const pairs = (next ?? older)?.split(',') ?? []
  return new Map(pairs.map((pair) => pair.split(':').map(Number) as [number, number]))
}

function endsOf({ logs }: RecordPage): Positions {
  return new Map(logs.map(({ partition, end }) => [partition, end]))
}
