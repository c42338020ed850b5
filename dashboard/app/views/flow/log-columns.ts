import type { LogCell, LogState, FramePartition } from '../../../model/frame.ts'

/** A shorter run of removed offsets keeps one column per offset. */
const MIN_COLLAPSED = 3

/** One offset, or several that share a column. `to` is exclusive. */
export interface OffsetColumn {
  readonly from: number
  readonly to: number
}

/**
 * The content of a log in one column.  `unknown` is an offset older than the frame's tail, `elided`
 * is a range that does not fit, `gap` was removed by compaction, and `deleted` is below the log
 * start offset.
 */
export type Slot =
  | { readonly kind: 'record'; readonly cell: LogCell }
  | { readonly kind: 'unknown' | 'elided' | 'gap' | 'deleted' | 'free' }

/**
 * At most `count` adjacent columns, which all replicas of the partition are drawn against.
 * The `pinned` offsets are the first to get columns of their own.
 */
export function columnsOf(
  partition: FramePartition,
  count: number,
  pinned: readonly number[] = [],
): readonly OffsetColumn[] {
  const { leader, replicas } = partition
  const ends = replicas.map(({ log, truncation }) => Math.max(log?.end ?? 0, truncation?.from ?? 0))
  const end = Math.max(0, ...ends)
  if (end <= count) return singles(0, count)
  const whole = columnsBefore(partition, end, count)
  if (whole[0]?.from === 0) return [...whole, ...singles(end, count - whole.length)]
  const stops = stopsOf(partition)
  const stop = Math.min(...stops)
  // The columns advance several at a time, so that a record stays in place while it is read.
  const stride = Math.ceil(count / 4)
  const newest = columnsBefore(partition, Math.ceil(end / stride) * stride, count)
  const leaderEnd = replicas.find(({ broker }) => broker === leader)?.log?.end ?? end
  const isInSight = ([first]: readonly OffsetColumn[]): boolean =>
    Math.min(stop, leaderEnd, ...pinned.map((offset) => offset + 1)) > (first?.from ?? 0)
  if (pinned.length === 0 && isInSight(newest)) return newest
  const exact = columnsBefore(partition, end, count)
  if (isInSight(exact)) return exact
  // In order of priority: the offsets where the logs end or diverge, then those before the ends.
  const lasts = [leaderEnd, ...ends, ...stops].map((each) => each - 1)
  const cuts = replicas.flatMap(({ truncation }) => (truncation ? truncation.from - 1 : []))
  const wanted = [end - 1, ...pinned, stop, stop - 1, ...cuts, ...lasts]
  for (let back = 2; back <= count; back += 1) wanted.push(end - back, leaderEnd - back)
  return excerptsOf(
    wanted.filter((offset) => offset >= 0 && offset < end),
    count,
  )
}

/** Columns for as many of the offsets as fit, with one column for each stretch between them. */
function excerptsOf(offsets: readonly number[], count: number): readonly OffsetColumn[] {
  const columnsFor = (chosen: readonly number[]): readonly OffsetColumn[] => {
    const bounds = [...new Set(chosen.flatMap((each) => [each, each + 1]))].sort((a, b) => a - b)
    return bounds.slice(1).map((to, index) => ({ from: bounds[index] ?? 0, to }))
  }
  const chosen: number[] = []
  for (const offset of offsets) {
    if (columnsFor([...chosen, offset]).length <= count) chosen.push(offset)
  }
  return columnsFor(chosen)
}

/** The offsets at which replicas stopped following the leader, or were truncated to. */
function stopsOf({ leader, leaderEpoch, isr, replicas }: FramePartition): readonly number[] {
  return replicas.flatMap(({ broker, down, log, truncation }) => {
    if (truncation !== undefined) return truncation.to
    if (log === null || broker === leader) return []
    // Records of an earlier epoch that are above the high watermark may diverge from the leader's.
    const mayDiverge = !isr.includes(broker) && (log.epochs.at(-1)?.[0] ?? 0) < leaderEpoch
    if (log.isLeader || mayDiverge) return log.highWatermark
    return down !== undefined || !isr.includes(broker) ? log.end : []
  })
}

function singles(from: number, count: number): readonly OffsetColumn[] {
  return Array.from({ length: count }, (_, index) => ({ from: from + index, to: from + index + 1 }))
}

/** The last columns before `end`. Offsets that every replica has removed share a column. */
function columnsBefore(
  partition: FramePartition,
  end: number,
  count: number,
): readonly OffsetColumn[] {
  const logs = partition.replicas.flatMap(({ log }) => log ?? [])
  const truncations = partition.replicas.flatMap(({ truncation }) => truncation ?? [])
  const logEnd = Math.max(...logs.map((log) => log.end))
  const columns: OffsetColumn[] = []
  for (let to = end; to > 0 && columns.length < count;) {
    const kept = Math.max(
      ...logs.map((log) => keptEndBefore(log, to)),
      ...truncations.map((each) => (each.to < to ? Math.min(to, each.from) : 0)),
    )
    const from = to <= logEnd && to - kept >= MIN_COLLAPSED ? kept : to - 1
    columns.unshift({ from, to })
    to = from
  }
  return columns
}

/** Where the run of gaps, or of deleted offsets, that ends at `to` begins. */
function keptEndBefore({ start, end, tail }: LogState, to: number): number {
  if (to <= start) return 0
  if (tail === undefined || to <= tail.from) return Math.min(to, end)
  const cell = tail.cells.findLast(({ offset }) => offset < to)
  return cell === undefined ? Math.max(start, tail.from) : cell.offset + 1
}

export function slotOf({ start, end, tail }: LogState, { from, to }: OffsetColumn): Slot {
  if (to <= start) return { kind: 'deleted' }
  if (from >= end) return { kind: 'free' }
  const isSingle = to - from === 1
  if (tail === undefined || from < tail.from) return { kind: isSingle ? 'unknown' : 'elided' }
  const cell = tail.cells.find(({ offset }) => offset >= from && offset < to)
  if (cell === undefined) return { kind: 'gap' }
  return isSingle ? { kind: 'record', cell } : { kind: 'elided' }
}

/** The position of an offset's left edge, in columns. It is negative if the offset is not shown. */
export function positionOf(columns: readonly OffsetColumn[], offset: number): number {
  const index = columns.findIndex(({ to }) => offset < to)
  const column = columns[index]
  if (column === undefined) return columns.length
  return offset < column.from ? -1 : index + (offset - column.from) / (column.to - column.from)
}
