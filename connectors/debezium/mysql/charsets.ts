import { ConnectError } from '../../../connect/api/errors.ts'

export type TextDecoding = (bytes: Buffer, start: number, end: number) => string

const UTF8: TextDecoding = (bytes, start, end) => bytes.toString('utf8', start, end)
const MULTIBYTE_LABELS: ReadonlyMap<string, string> = new Map([
  ['big5', 'big5'],
  ['cp932', 'shift_jis'],
  ['eucjpms', 'euc-jp'],
  ['euckr', 'euc-kr'],
  ['gb18030', 'gb18030'],
  ['gb2312', 'gbk'],
  ['gbk', 'gbk'],
  ['sjis', 'shift_jis'],
  ['ucs2', 'utf-16be'],
  ['ujis', 'euc-jp'],
  ['utf16', 'utf-16be'],
  ['utf16le', 'utf-16le'],
])

/** Decodes the binlog's text, which is in the character set of its column or session. */
export class Charsets {
  readonly #singleByte: ReadonlyMap<string, string>
  readonly #byCollation: ReadonlyMap<number, string>

  /** `singleByte` has the server's characters for the bytes 0 to 255 in each character set. */
  constructor(singleByte: ReadonlyMap<string, string>, byCollation: ReadonlyMap<number, string>) {
    this.#singleByte = singleByte
    this.#byCollation = byCollation
  }

  ofCollation(id: number): string {
    return this.#byCollation.get(id) ?? 'utf8mb4'
  }

  decodingOf(charset: string): TextDecoding {
    if (charset.startsWith('utf8') || charset === 'binary') return UTF8
    if (charset === 'utf32') return decodeUtf32
    const characters = this.#singleByte.get(charset)
    if (characters !== undefined) return (...range) => decodeSingleBytes(characters, ...range)
    const label = MULTIBYTE_LABELS.get(charset)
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

function decodeUtf32(bytes: Buffer, start: number, end: number): string {
  let text = ''
  for (let at = start; at < end; at += 4) text += String.fromCodePoint(bytes.readUInt32BE(at))
  return text
}
