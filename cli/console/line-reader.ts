import { decodeLeniently, tolerateLoss, type LossListener } from '../../src/base/data-loss.ts'
import type { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { ProducerHeader, ProducerRecord, Properties } from '../../src/client/index.ts'
import { ToolError } from '../tool-errors.ts'
import { compilePatternOption } from './pattern-option.ts'

const KAFKA_EXCEPTION = 'org.apache.kafka.common.KafkaException'

export const READER_PROPERTY_NAMES = [
  'parse.key',
  'key.separator',
  'parse.headers',
  'headers.delimiter',
  'headers.separator',
  'headers.key.separator',
  'ignore.error',
  'null.marker',
]

/** `lineNumber` starts at 1. Returns null to skip the line, and throws `ToolError` to reject it. */
export type ReadLine = (line: string, lineNumber: number) => ProducerRecord | null

/** The properties of Kafka's LineMessageReader. */
export interface LineFormat {
  readonly parseKey: boolean
  readonly keySeparator: string
  readonly parseHeaders: boolean
  readonly headersDelimiter: string
  readonly headersSeparator: string
  /** `headersSeparator`, which Kafka treats as a pattern; null unless headers are parsed. */
  readonly headersPattern: JavaPattern | null
  readonly headersKeySeparator: string
  readonly ignoreError: boolean
  readonly nullMarker: string | null
}

/** Throws `ToolError` if separators are ambiguous. */
export function lineFormat(properties: Properties): LineFormat {
  const text = (name: string, otherwise: string): string => properties[name] ?? otherwise
  const isOn = (name: string): boolean => properties[name]?.trim().toLowerCase() === 'true'
  const parseHeaders = isOn('parse.headers')
  const headersSeparator = text('headers.separator', ',')
  const format = {
    parseKey: isOn('parse.key'),
    keySeparator: text('key.separator', '\t'),
    parseHeaders,
    headersDelimiter: text('headers.delimiter', '\t'),
    headersSeparator,
    headersPattern: parseHeaders
      ? compilePatternOption('headers.separator', headersSeparator)
      : null,
    headersKeySeparator: text('headers.key.separator', ':'),
    ignoreError: isOn('ignore.error'),
    nullMarker: properties['null.marker'] ?? null,
  }
  checkSeparators(format)
  return format
}

function checkSeparators(format: LineFormat): void {
  const { keySeparator, headersDelimiter, headersSeparator, headersKeySeparator } = format
  const pairs = [
    ['headers.delimiter', headersDelimiter, 'headers.separator', headersSeparator],
    ['headers.delimiter', headersDelimiter, 'headers.key.separator', headersKeySeparator],
    ['headers.separator', headersSeparator, 'headers.key.separator', headersKeySeparator],
    ['null.marker', format.nullMarker, 'key.separator', keySeparator],
    ['null.marker', format.nullMarker, 'headers.separator', headersSeparator],
    ['null.marker', format.nullMarker, 'headers.delimiter', headersDelimiter],
    ['null.marker', format.nullMarker, 'headers.key.separator', headersKeySeparator],
  ] as const
  for (const [oneName, one, otherName, other] of pairs) {
    if (one === other) throw problem(`${oneName} and ${otherName} may not be equal`)
  }
}

/** `lineNumber` starts at 1. Throws `ToolError` if a required separator is missing. */
export function recordOfLine(
  format: LineFormat,
  topic: string,
  line: string,
  lineNumber: number,
): ProducerRecord {
  const takeField = (
    isOn: boolean,
    start: number,
    separator: string,
    name: string,
  ): string | null => {
    if (!isOn) return null
    const at = line.indexOf(separator, start)
    if (at >= 0) return line.slice(start, at)
    if (format.ignoreError) return null
    throw problem(`No ${name} found on line number ${lineNumber}: '${line}'`)
  }
  const { headersDelimiter, keySeparator } = format
  const headers = takeField(format.parseHeaders, 0, headersDelimiter, 'headers delimiter')
  const keyStart = headers === null ? 0 : headers.length + headersDelimiter.length
  const key = takeField(format.parseKey, keyStart, keySeparator, 'key separator')
  const valueStart = keyStart + (key === null ? 0 : key.length + keySeparator.length)
  return {
    topic,
    key: unlessMarker(format, key),
    value: unlessMarker(format, line.slice(valueStart)),
    headers:
      headers === null || headers === format.nullMarker
        ? []
        : headersOf(format, headers, lineNumber),
  }
}

function headersOf(format: LineFormat, text: string, lineNumber: number): ProducerHeader[] {
  const { headersPattern, headersKeySeparator, nullMarker } = format
  const pairs = headersPattern?.split(text) ?? []
  return pairs.map((pair) => {
    const at = pair.indexOf(headersKeySeparator)
    if (at < 0) {
      if (format.ignoreError) return { key: pair, value: null }
      throw problem(`No header key separator found in pair '${pair}' on line number ${lineNumber}`)
    }
    const key = pair.slice(0, at)
    if (key === nullMarker) {
      throw problem(
        `Header keys should not be equal to the null marker '${nullMarker}' as they can't be null`,
      )
    }
    return { key, value: unlessMarker(format, pair.slice(at + headersKeySeparator.length)) }
  })
}

function unlessMarker({ nullMarker }: LineFormat, text: string | null): string | null {
  return text === nullMarker ? null : text
}

function problem(message: string): ToolError {
  return new ToolError(message, KAFKA_EXCEPTION)
}

/**
 * Yields the lines of a UTF-8 stream, without a leading byte order mark. Lines end with LF, CR,
 * CRLF or the end of the stream. A line that ends with CR is yielded without waiting for an LF.
 * Invalid UTF-8 is replaced, as in Kafka, and reported before its line is yielded.
 */
export async function* linesOf(
  chunks: AsyncIterable<Buffer>,
  onLoss?: LossListener,
): AsyncGenerator<string> {
  // Lines are split as Latin-1, which has one character for each byte.
  let isFirst = true
  const decode = (line: string): string => {
    const bytes = Buffer.from(isFirst ? line.replace(/^\xef\xbb\xbf/, '') : line, 'latin1')
    isFirst = false
    return tolerateLoss(() => decodeLeniently(bytes), onLoss)
  }
  let rest = ''
  let wasCr = false
  for await (const chunk of chunks) {
    rest += chunk.toString('latin1')
    if (wasCr && rest.startsWith('\n')) rest = rest.slice(1)
    if (chunk.length > 0) wasCr = false
    const lines = rest.split(/\r\n|\n|\r/)
    if (rest.endsWith('\r')) wasCr = true
    rest = lines.pop() ?? ''
    for (const line of lines) yield decode(line)
  }
  const last = decode(rest)
  if (last !== '') yield last
}
