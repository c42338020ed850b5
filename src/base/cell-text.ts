const MAX_BYTES = 64
const MAX_BINARY_BYTES = 16
/** A control character other than white space, or the replacement for invalid UTF-8. */
const UNPRINTABLE = /[^\P{Cc}\t\n\r]|\uFFFD/u

/** The start of a record's key or value, for display. Binary data is written in hexadecimal. */
export function cellText(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  let end = Math.min(bytes.length, MAX_BYTES)
  // A character has up to three continuation bytes.
  while (end > MAX_BYTES - 3 && ((bytes[end] ?? 0) & 0xc0) === 0x80) end -= 1
  const text = bytes.toString('utf8', 0, end)
  if (!UNPRINTABLE.test(text)) return end < bytes.length ? `${text}…` : text
  const hex = bytes.toString('hex', 0, MAX_BINARY_BYTES)
  return `0x${hex}${bytes.length > MAX_BINARY_BYTES ? '…' : ''}`
}
