// String and number literals of the .proto language. protobufjs rounds integers and drops \u escapes.
import { isUtf8 } from 'node:buffer'

const ESCAPED = '\u0007\b\f\n\r\t\v\\\'"'
const ESCAPES = 'abfnrtv\\\'"'
const ESCAPE = /\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([^]?))/gu

/** Returns null for a malformed escape. Like Confluent, it reads an unknown escape `\d` as `d`. */
export function unescapeBytes(text: string): Buffer | null {
  const parts: Buffer[] = []
  let at = 0
  for (const match of text.matchAll(ESCAPE)) {
    const [whole, octal, hex, short, long, letter] = match
    parts.push(Buffer.from(text.slice(at, match.index)))
    at = match.index + whole.length
    if (octal !== undefined) parts.push(Buffer.of(Number.parseInt(octal, 8)))
    else if (hex !== undefined) parts.push(Buffer.of(Number.parseInt(hex, 16)))
    else if (letter === undefined) {
      const codePoint = Number.parseInt(short ?? long ?? '', 16)
      if (codePoint > 0x10_ffff) return null
      parts.push(Buffer.from(String.fromCodePoint(codePoint)))
    } else if (/^[xX]?$/.test(letter)) return null
    else parts.push(Buffer.from(ESCAPED[ESCAPES.indexOf(letter)] ?? letter))
  }
  return Buffer.concat([...parts, Buffer.from(text.slice(at))])
}

/** Keeps characters outside ASCII if the bytes are UTF-8, unless `isAscii` is set. */
export function escapeBytes(bytes: Buffer, isAscii = false): string {
  const isText = !isAscii && isUtf8(bytes)
  const special = isText ? /[^ -~\u0080-\uFFFF]|[\\'"]/g : /[^ -~]|[\\'"]/g
  return bytes.toString(isText ? 'utf8' : 'latin1').replaceAll(special, (character) => {
    const letter = ESCAPES[ESCAPED.indexOf(character)]
    return `\\${letter ?? character.charCodeAt(0).toString(8).padStart(3, '0')}`
  })
}

export function quote(text: string | Buffer): string {
  return `"${escapeBytes(typeof text === 'string' ? Buffer.from(text) : text)}"`
}

/** Parses a decimal, octal or hexadecimal integer. */
export function parseIntLiteral(text: string): bigint | null {
  const match = /^([+-]?)(?:0([0-7]{1,30})|(0[xX][\da-fA-F]{1,30}|0|[1-9]\d{0,30}))$/.exec(text)
  if (match === null) return null
  const magnitude = BigInt(match[3] ?? `0o${match[2]}`)
  return match[1] === '-' ? -magnitude : magnitude
}

export function parseFloating(text: string): number | null {
  if (/^[+-]?inf(?:inity)?$/i.test(text)) return text.startsWith('-') ? -Infinity : Infinity
  if (/^[+-]?nan$/i.test(text)) return Number.NaN
  const integer = parseIntLiteral(text)
  if (integer !== null && integer !== 0n) return Number(integer)
  const isDecimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?f?$/i.test(text)
  return isDecimal ? Number.parseFloat(text) : null
}
