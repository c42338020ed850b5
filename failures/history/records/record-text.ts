import type { RecordContent } from '../entries.ts'

export function textOf(bytes: Buffer | null): string | null {
  if (bytes === null) return null
  return decodeUtf8(bytes) ?? `0x${bytes.toString('hex')}`
}

/** Returns null for invalid UTF-8. */
export function decodeUtf8(bytes: Buffer): string | null {
  const text = bytes.toString()
  return !text.includes('\uFFFD') || bytes.equals(Buffer.from(text)) ? text : null
}

export function headerTexts(
  headers: readonly { readonly key: string; readonly value: Buffer | string | null }[],
): RecordContent['headers'] {
  return Object.fromEntries(
    headers.map(({ key, value }) => [key, typeof value === 'string' ? value : textOf(value)]),
  )
}
