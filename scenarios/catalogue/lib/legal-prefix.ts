import type { HistoryEntry } from '../../simulator/history/history.ts'

export interface Crash {
  readonly crashMs: number
  /** After a power cut, the tail may be lost, but never records in the middle. */
  readonly mayLoseTail: boolean
}

interface Position {
  readonly offset: number
  readonly value: string
}

/**
 * Checks that the acknowledged records in each partition's final log form a prefix of those
 * acknowledged before the crash, ignoring offsets deleted by retention. Returns a description of
 * the first violation, or null.
 */
export function tornPrefix(
  history: readonly HistoryEntry[],
  topic: string,
  { crashMs, mayLoseTail }: Crash,
): string | null {
  const found = new Map<string, Position>()
  const starts = new Map<number, number>()
  const acked = new Map<number, Position[]>()
  for (const { kind, atMs, operation } of history) {
    if (operation.op === 'poll' && operation.purpose === 'final' && operation.topic === topic) {
      for (const { offset, value } of operation.records ?? []) {
        found.set(`${operation.partition}@${offset}`, { offset, value })
        const start = starts.get(operation.partition) ?? Infinity
        starts.set(operation.partition, Math.min(start, offset))
      }
    }
    if (operation.op !== 'send' || operation.topic !== topic || kind !== 'ok') continue
    if (atMs > crashMs || operation.offset === undefined) continue
    const positions = acked.get(operation.partition) ?? []
    positions.push({ offset: operation.offset, value: operation.value })
    acked.set(operation.partition, positions)
  }
  for (const [partition, positions] of acked) {
    let firstLost: Position | null = null
    for (const position of positions.toSorted((a, b) => a.offset - b.offset)) {
      if (position.offset < (starts.get(partition) ?? 0)) continue
      const isInLog = found.get(`${partition}@${position.offset}`)?.value === position.value
      if (!isInLog && !mayLoseTail) return `${position.value} at ${position.offset} is lost`
      if (!isInLog) firstLost ??= position
      if (isInLog && firstLost !== null) {
        return `${position.value} at ${position.offset} is in the log, but ${firstLost.value} at ${firstLost.offset} is lost`
      }
    }
  }
  return null
}
