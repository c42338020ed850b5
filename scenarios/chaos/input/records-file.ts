import { readFileSync, statSync } from 'node:fs'
import * as v from 'valibot'
import {
  assertValid,
  expected,
  integer,
  object,
  plainObject,
} from '../../../src/base/value-schema.ts'
import type { ProduceOptions, RecordToProduce, RecordValue } from '../../../fixture/index.ts'
import { isBase64 } from '../../../src/base/base64.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { rawJson } from '../../../src/base/exact-json.ts'
import { countJsonValues } from '../../../src/base/json-limits.ts'
import { parseRecordJson } from '../../../src/base/record-json.ts'
import { budget, tooLarge } from '../../../src/real/memory-budget.ts'
import { MAX_RECORDS } from '../limits.ts'

const MAX_FILE_MIB = 64
const MAX_DOCUMENT_CHARS = 100_000
/** An array, or an object that continues on the next line. */
const DOCUMENT_START = /^\s*(?:\[|(?=\{).*[{[,][ \t]*[\r\n])/
const MAX_DEPTH = 100
/** The heap for a JSON value while its line is parsed, and afterwards unless it becomes text. */
const PARSED_VALUE_BYTES = 400
const HELD_VALUE_BYTES = 80
const EXAMPLE = '{"key": "a", "value": {"id": 1}}'

type Part = 'key' | 'value'
type Parts = Readonly<Partial<Record<Part | 'headers', unknown> & Record<`${Part}Base64`, string>>>

const base64 = v.custom<string>(isBase64, expected('a Base64 string'))
const FIELDS = {
  value: v.optional(v.unknown()),
  valueBase64: v.optional(base64),
  key: v.optional(v.unknown()),
  keyBase64: v.optional(base64),
  headers: v.optional(
    v.pipe(
      plainObject,
      v.record(v.string(), v.union([v.string(), v.number()], expected('a string'))),
    ),
  ),
  partition: v.optional(integer(0)),
}
const lineSchema = v.pipe(plainObject, object(FIELDS))

/**
 * Reads records from a JSON Lines file in UTF-8, or in UTF-16 with a byte order mark. Blank lines are
 * skipped. A small file may instead be one JSON document, with a record or an array of records. An
 * object without the field `value` is itself the value. `keyBase64` and `valueBase64` give binary data. A part that has a schema in `options` is
 * returned as a plain value for `k.produce` to serialize, and any other as text. Throws `ConfigError`
 * with the line number for an invalid record.
 */
export function readRecordsFile(
  path: string,
  options: ProduceOptions = {},
): readonly RecordToProduce[] {
  const text = toJsonLines(readText(path), path)
  const lines: { readonly line: string; readonly where: string }[] = []
  let number = 1
  // Splitting would create a string for each of millions of lines.
  for (const [run] of text.matchAll(/(?:\r\n?|\n){1,1000}|[^\r\n]+/g)) {
    if (/^[\r\n]/.test(run)) number += run.replaceAll('\r\n', '\n').length
    else if (run.trim() !== '') lines.push({ line: run.trim(), where: `${path}:${number}` })
    if (lines.length > MAX_RECORDS) break
  }
  if (lines.length === 0 || lines.length > MAX_RECORDS) {
    const count = lines.length === 0 ? '0 records' : `${lines.length} records or more`
    throw new ConfigError(`${path} has ${count}; expected 1 to ${MAX_RECORDS}`)
  }
  const hasSchema = (options.keySchema ?? options.valueSchema) !== undefined
  let heldValues = 0
  return lines.map(({ line, where }) => {
    const values = countJsonValues(Buffer.from(line), budget.limitBytes / PARSED_VALUE_BYTES)
    if (heldValues * HELD_VALUE_BYTES + values * PARSED_VALUE_BYTES > budget.limitBytes) {
      const purpose = { subject: `${where}: the input`, remedy: 'use fewer JSON values' }
      throw new ConfigError(tooLarge(purpose).message)
    }
    const record = parseLine(line, where, options)
    heldValues += hasSchema ? values : Object.keys(record.headers ?? {}).length
    return record
  })
}

function readText(path: string): string {
  try {
    if (statSync(path).size > MAX_FILE_MIB * 2 ** 20)
      throw new Error(`it exceeds ${MAX_FILE_MIB} MiB`)
    const bytes = readFileSync(path)
    const encoding = { fffe: 'utf-16le', feff: 'utf-16be' }[bytes.toString('hex', 0, 2)] ?? 'utf-8'
    return new TextDecoder(encoding, { fatal: true }).decode(bytes)
  } catch (error) {
    throw new ConfigError(`cannot read the records in ${path}: ${messageOf(error)}`)
  }
}

function toJsonLines(text: string, path: string): string {
  if (text.length > MAX_DOCUMENT_CHARS || !DOCUMENT_START.test(text)) return text

  try {
    const records: unknown[] = [JSON.parse(text, keepNumbers)].flat()
    return records.map((record) => JSON.stringify(record)).join('\n')
  } catch (error) {
    throw new ConfigError(
      `${path}: ${messageOf(error)}; expected one JSON document, or one record per line`,
    )
  }
}

/** Beside `value`, an unknown field is more likely a mistake, unless the record has an ID and no key. */
function isBareValue(json: unknown): boolean {
  const names = v.is(plainObject, json) ? Object.keys(json) : []
  const unknown = names.filter((name) => !Object.hasOwn(FIELDS, name))
  if (!names.includes('value') && !names.includes('valueBase64')) return unknown.length > 0
  return !names.includes('key') && unknown.some((name) => /id$/i.test(name))
}

function parseLine(given: string, where: string, options: ProduceOptions): RecordToProduce {
  try {
    const json: unknown = JSON.parse(given)
    const isBare = isBareValue(json)
    const fields: unknown = isBare ? { value: json } : json
    const line = isBare ? `{"value":${given}}` : given
    if (isTooDeep(fields, MAX_DEPTH)) throw new Error(`it is nested more than ${MAX_DEPTH} levels`)
    assertValid(lineSchema, fields, 'record')
    if (!('value' in fields || 'valueBase64' in fields))
      throw new Error('record: missing field "value"')
    const exact = JSON.parse(line, keepNumbers) as Parts
    const headers = Object.entries(exact.headers ?? {}).map(([name, value]) => [
      name,
      textOf(value),
    ])
    return {
      key: partOf(exact, 'key', options.keySchema !== undefined),
      value: partOf(exact, 'value', options.valueSchema !== undefined),
      headers: Object.fromEntries(headers) as Record<string, string>,
      partition: fields.partition,
    }
  } catch (error) {
    throw new ConfigError(
      `${where}: ${messageOf(error)}; expected one record per line, such as ${EXAMPLE}`,
    )
  }
}

function partOf(fields: Parts, part: Part, hasSchema: boolean): RecordValue {
  const encoded = fields[`${part}Base64`]
  if (encoded === undefined) {
    const value = fields[part] ?? null
    return hasSchema ? parseRecordJson(JSON.stringify(value)) : textOf(value)
  }
  if (part in fields) throw new Error(`"${part}" and "${part}Base64" cannot be combined`)
  if (hasSchema) throw new Error(`"${part}Base64" cannot be combined with a ${part} schema`)
  return Buffer.from(encoded, 'base64')
}

function isTooDeep(value: unknown, levels: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levels === 0 || Object.values(value).some((child) => isTooDeep(child, levels - 1))
}

/** A string is sent as it is, and any other value as JSON. */
function textOf(value: unknown): string | null {
  return value === null || typeof value === 'string' ? value : JSON.stringify(value)
}

/** Keeps the digits of each number, which may be an int64 or a decimal with trailing zeros. */
export function keepNumbers(_key: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' && context?.source !== undefined
    ? rawJson(context.source)
    : value
}
