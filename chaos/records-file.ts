import { readFileSync, statSync } from 'node:fs'
import * as v from 'valibot'
import { assertValid, expected, integer, object, plainObject } from '../simulator/plan/schema.ts'
import type { RecordToProduce } from '../fixture/index.ts'
import { ConfigError, messageOf } from '../src/base/errors.ts'
import { MAX_RECORDS } from './validate.ts'

const MAX_FILE_MIB = 64
const MAX_DEPTH = 100
const EXAMPLE = '{"key": "a", "value": {"id": 1}}'

const lineSchema = v.pipe(
  plainObject,
  object({
    value: v.unknown(),
    key: v.optional(v.unknown()),
    headers: v.optional(
      v.pipe(
        plainObject,
        v.record(v.string(), v.union([v.string(), v.number()], expected('a string'))),
      ),
    ),
    partition: v.optional(integer(0)),
  }),
)

/** `JSON.rawJSON` is missing from TypeScript's library. */
const { rawJSON } = JSON as unknown as { readonly rawJSON: (text: string) => object }

/**
 * Reads records from a JSON Lines file in UTF-8, or in UTF-16 with a byte order mark. Blank lines are
 * skipped. Throws `ConfigError` with the line number for an invalid record.
 */
export function readRecordsFile(path: string): readonly RecordToProduce[] {
  const records = readText(path)
    .split(/\r\n?|\n/)
    .flatMap((line, index) =>
      line.trim() === '' ? [] : [parseLine(line.trim(), `${path}:${index + 1}`)],
    )
  if (records.length === 0 || records.length > MAX_RECORDS) {
    throw new ConfigError(`${path} has ${records.length} records; expected 1 to ${MAX_RECORDS}`)
  }
  return records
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

function parseLine(line: string, where: string): RecordToProduce {
  let fields: unknown
  let exact: { readonly key?: unknown; readonly value: unknown; readonly headers?: object }
  try {
    fields = JSON.parse(line)
    if (isTooDeep(fields, MAX_DEPTH)) throw new Error(`it is nested more than ${MAX_DEPTH} levels`)
    exact = JSON.parse(line, keepNumbers) as typeof exact
    assertValid(lineSchema, fields, 'record')
  } catch (error) {
    throw new ConfigError(
      `${where}: ${messageOf(error)}; expected one record per line, such as ${EXAMPLE}`,
    )
  }
  const headers = Object.entries(exact.headers ?? {}).map(([name, value]) => [name, textOf(value)])
  return {
    key: textOf(exact.key ?? null),
    value: textOf(exact.value),
    headers: Object.fromEntries(headers) as Record<string, string>,
    partition: fields.partition,
  }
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
function keepNumbers(_key: string, value: unknown, context?: { source?: string }): unknown {
  return typeof value === 'number' && context?.source !== undefined
    ? rawJSON(context.source)
    : value
}
