import { ConnectError } from '../../../connect/api/index.ts'

export type TextDecoding = (bytes: Buffer, start: number, end: number) => string

/** Characters by their bytes, read as one big-endian number. */
type Mapping = ReadonlyMap<number, string>

const UTF8: TextDecoding = (bytes, start, end) => bytes.toString('utf8', start, end)
/** Node's decoders only approximate these character sets, so columns use the server's own mapping. */
const APPROXIMATE_LABELS: ReadonlyMap<string, string> = new Map([
  ['big5', 'big5'],
  ['cp932', 'shift_jis'],
  ['eucjpms', 'euc-jp'],
  ['euckr', 'euc-kr'],
  ['gb2312', 'gbk'],
  ['gbk', 'gbk'],
  ['sjis', 'shift_jis'],
  ['ujis', 'euc-jp'],
])
const EXACT_LABELS: ReadonlyMap<string, string> = new Map([
  ['gb18030', 'gb18030'],
  ['ucs2', 'utf-16be'],
  ['utf16', 'utf-16be'],
  ['utf16le', 'utf-16le'],
])

/** Decodes the binlog's text, which is in the character set of its column or session. */
export class Charsets {
  readonly #singleByte: ReadonlyMap<string, string>
  readonly #byCollation: ReadonlyMap<number, string>
  readonly #mappings = new Map<string, Mapping>()

  /** `singleByte` has the server's characters for the bytes 0 to 255 in each character set. */
  constructor(singleByte: ReadonlyMap<string, string>, byCollation: ReadonlyMap<number, string>) {
    this.#singleByte = singleByte
    this.#byCollation = byCollation
  }

  ofCollation(id: number): string {
    return this.#byCollation.get(id) ?? 'utf8mb4'
  }

  needsMapping(charset: string): boolean {
    return APPROXIMATE_LABELS.has(charset) && !this.#mappings.has(charset)
  }

  setMapping(charset: string, mapping: Mapping): void {
    this.#mappings.set(charset, mapping)
  }

  decodingOf(charset: string): TextDecoding {
    if (charset.startsWith('utf8') || charset === 'binary') return UTF8
    if (charset === 'utf32') return decodeUtf32
    const characters = this.#singleByte.get(charset)
    if (characters !== undefined) return (...range) => decodeSingleBytes(characters, ...range)
    const mapping = this.#mappings.get(charset)
    if (mapping !== undefined) return (...range) => decodeMapped(mapping, ...range)
    const label = EXACT_LABELS.get(charset) ?? APPROXIMATE_LABELS.get(charset)
    if (label === undefined) throw new ConnectError(`Character set ${charset} is not supported`)
    const decoder = new TextDecoder(label, { ignoreBOM: true })
    return (bytes, start, end) => decoder.decode(bytes.subarray(start, end))
  }
}

function decodeSingleBytes(characters: string, bytes: Buffer, start: number, end: number): string {
  const units = Buffer.allocUnsafe((end - start) * 2)
  for (let at = start; at < end; at++) {
    units.writeUInt16LE(characters.charCodeAt(bytes.readUInt8(at)), (at - start) * 2)
  }
  return units.toString('utf16le')
}

function decodeMapped(mapping: Mapping, bytes: Buffer, start: number, end: number): string {
  let text = ''
  let code = 0
  for (let at = start; at < end; at++) {
    code = code * 256 + bytes.readUInt8(at)
    const character = mapping.get(code)
    // A character has at most three bytes.
    if (character === undefined && code <= 0xffff && at + 1 < end) continue
    text += character ?? '?'
    code = 0
  }
  return text
}

function decodeUtf32(bytes: Buffer, start: number, end: number): string {
  let text = ''
  for (let at = start; at < end; at += 4) text += String.fromCodePoint(bytes.readUInt32BE(at))
  return text
}
