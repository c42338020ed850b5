import type { HistoryEntry } from '../../simulator/history/history.ts'

export interface Crash {
  readonly crashMs: number
  /** After a power cut, the tail may be lost, but never records in the middle. */
  readonly mayLoseTail: boolean
}

interface Place {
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
  const found = new Map<string, Place>()
  const starts = new Map<number, number>()
  const acked = new Map<number, Place[]>()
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
    const places = acked.get(operation.partition) ?? []
    places.push({ offset: operation.offset, value: operation.value })
    acked.set(operation.partition, places)
  }
  for (const [partition, places] of acked) {
    let firstLost: Place | null = null
    for (const place of places.toSorted((a, b) => a.offset - b.offset)) {
      if (place.offset < (starts.get(partition) ?? 0)) continue
      const isInLog = found.get(`${partition}@${place.offset}`)?.value === place.value
      if (!isInLog && !mayLoseTail) return `${place.value} at ${place.offset} is lost`
      if (!isInLog) firstLost ??= place
      if (isInLog && firstLost !== null) {
        return `${place.value} at ${place.offset} is in the log, but ${firstLost.value} at ${firstLost.offset} is lost`
      }
    }
  }
  return null
}
