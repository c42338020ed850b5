// Java's `String.getBytes` and `new String`, which replace anything that a charset cannot represent.
import { decodeLeniently, reportLoss } from '../../src/base/data-loss.ts'

export type Charset = 'utf8' | 'ascii' | 'latin1' | 'utf16le'

const UNMAPPABLE: Readonly<Record<Charset, RegExp>> = {
  utf8: /\p{Surrogate}/gu,
  utf16le: /\p{Surrogate}/gu,
  ascii: /\P{ASCII}/gu,
  latin1: /[\u{100}-\u{10ffff}]/gu,
}

export function encodeText(text: string, charset: Charset): Buffer {
  if (charset === 'utf8' && text.isWellFormed()) return Buffer.from(text)
  const mapped = text.replace(UNMAPPABLE[charset], charset === 'utf16le' ? '\uFFFD' : '?')
  if (mapped !== text) reportLoss('a character that the charset cannot encode was replaced')
  return Buffer.from(mapped, charset)
}

export function decodeText(bytes: Buffer, charset: Charset): string {
  if (charset === 'utf8') return decodeLeniently(bytes)
  const raw = bytes.toString(charset === 'ascii' ? 'latin1' : charset)
  const isTruncated = charset === 'utf16le' && bytes.length % 2 === 1
  const text = raw.replace(UNMAPPABLE[charset], '\uFFFD') + (isTruncated ? '\uFFFD' : '')
  if (text !== raw) reportLoss('bytes that are not valid in the charset were replaced with U+FFFD')
  return text
}
