/** Separates the value from the padding in a payload. */
export const END_OF_VALUE = '|'
export const FILLER = 'x'
const FILLER_UNIT = FILLER.charCodeAt(0)

/** Pads the value to `bytes` with padding that a reader can verify. */
export function encodePayload(value: string, bytes: number): Buffer {
  const fillBytes = bytes - value.length - END_OF_VALUE.length
  return Buffer.from(fillBytes < 0 ? value : value + END_OF_VALUE + FILLER.repeat(fillBytes))
}

/**
 * Extracts the value. A payload with corrupt padding is returned unchanged, so that it is reported
 * as a record that was never sent.
 */
export function decodePayload(payload: Buffer | null): string {
  const text = payload?.toString('utf8') ?? ''
  const end = text.indexOf(END_OF_VALUE)
  if (end < 0) return text
  for (let index = end + 1; index < text.length; index += 1) {
    if (text.charCodeAt(index) !== FILLER_UNIT) return text
  }
  return text.slice(0, end)
}
