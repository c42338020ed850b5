import { parseLines } from 'dot-properties'

/** Parses the text of a Java properties file. If a key is repeated, the last value wins. */
export function parsePropertiesText(text: string): Readonly<Record<string, string>> {
  return Object.fromEntries(parsePropertyEntries(text))
}

export type PropertyEntry = readonly [name: string, value: string]

/** The entries of a Java properties file in order, including repeated keys. */
export function parsePropertyEntries(text: string): readonly PropertyEntry[] {
  return parseLines(text)
    .filter((line) => Array.isArray(line))
    .map(([name = '', value = '']) => [name, value])
}

/**
 * Decodes UTF-8, or UTF-16 with a byte order mark (Windows PowerShell writes that), and drops the
 * mark. Anything else is read as ISO 8859-1, as in Java.
 */
export function decodeConfigText(bytes: Buffer): string {
  const mark = bytes.toString('hex', 0, 2)
  const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[mark] ?? 'utf-8'
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch {
    return bytes.toString('latin1')
  }
}
