const INTEGER = new Intl.NumberFormat('en-US')
const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

export function formatNumber(value: number | null): string {
  return value === null ? '–' : INTEGER.format(value)
}

/** `formatCount(2, 'partition')` is "2 partitions". */
export function formatCount(count: number, noun: string): string {
  return `${formatNumber(count)} ${noun}${count === 1 ? '' : 's'}`
}

export function formatBytes(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.floor(Math.log2(Math.max(1, bytes)) / 10))
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`
}

/** Formats the time since the observation began as `m:ss.s`. */
export function formatElapsed(ms: number): string {
  if (ms < 0) return `−${formatElapsed(Math.ceil(-ms / 100) * 100)}`
  const tenths = Math.floor(ms / 100)
  return `${Math.floor(tenths / 600)}:${((tenths % 600) / 10).toFixed(1).padStart(4, '0')}`
}

/** The format for a trace, whose steps may be less than a millisecond apart. */
export function formatElapsedMs(ms: number): string {
  return ms < 0 ? 'before the test' : `${formatNumber(Math.round(ms))}\u00A0ms`
}

/** Formats local time as `YYYY-MM-DD hh:mm:ss.mmm`, or returns the number if it is no valid time. */
export function formatTimestamp(ms: number): string {
  const local = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000)
  if (ms < 0 || Number.isNaN(local.getTime())) return String(ms)
  return local.toISOString().replace('T', ' ').slice(0, -1)
}

/** Joins the first `limit` items and counts the rest. */
export function formatList(items: readonly string[], limit: number): string {
  const rest = items.length > limit ? ` and ${formatNumber(items.length - limit)} more` : ''
  return items.slice(0, limit).join(', ') + rest
}

export const FORMAT_NAMES = { AVRO: 'Avro', JSON: 'JSON Schema', PROTOBUF: 'Protobuf' } as const

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error)
}
