/** The maximum size in bytes of a cached string. Most client IDs and topic names fit. */
export const SHORT_TEXT_MAX = 40
const SLOTS = 512

/** A direct-mapped cache. Nodes decode the same few names repeatedly. */
const recent: string[] = Array.from({ length: SLOTS }, () => '')

/**
 * Decodes `count` bytes (at most `SHORT_TEXT_MAX`) as UTF-8. A cache hit avoids a native call and
 * returns a string whose hash V8 has already computed. The cache never affects the result.
 */
export function shortText(buffer: Buffer, at: number, count: number): string {
  if (count === 0) return ''
  // Hash every byte, because broker and client names can differ by one digit at any position.
  let hash = count
  for (let index = 0; index < count; index += 1) hash = (hash * 31 + (buffer[at + index] ?? 0)) | 0
  const slot = (hash ^ (hash >>> 11)) & (SLOTS - 1)
  const known = recent[slot] ?? ''
  if (isText(known, buffer, at, count)) return known
  const text = buffer.toString('utf8', at, at + count)
  recent[slot] = text
  return text
}

/** Matches only ASCII, where each byte is one UTF-16 code unit. */
function isText(text: string, buffer: Buffer, at: number, count: number): boolean {
  if (text.length !== count) return false
  for (let index = 0; index < count; index += 1) {
    const byte = buffer[at + index] ?? 0
    if (byte > 0x7f || text.charCodeAt(index) !== byte) return false
  }
  return true
}
