import Table from 'cli-table3'
import * as v from 'valibot'
import { array, assertValid, expected, number, plainObject } from '../../src/base/value-schema.ts'
import type { Redactor } from '../../src/base/redaction.ts'
import type { FigureRow, Figures } from './report.ts'

/** Without this, the table library colours its borders even when writing to a file. */
const PLAIN = { head: [], border: [], compact: true }

const cell = v.union([number, v.string()], expected('a finite number or a string'))
const rows = array(v.pipe(plainObject, v.record(v.string(), v.optional(cell))))
const figuresSchema = v.pipe(
  plainObject,
  v.record(
    v.string(),
    v.lazy((value) => (Array.isArray(value) ? rows : cell)),
  ),
)

/** Returns a copy without secrets. Throws `ConfigError` for values that JSON would not preserve. */
export function checkFigures(figures: unknown, redactor: Redactor): Figures {
  assertValid(figuresSchema, figures, 'scenario.figures()')
  const redact = (_: string, value: unknown): unknown =>
    typeof value === 'string' ? redactor.redact(value) : value
  return JSON.parse(JSON.stringify(figures, redact)) as Figures
}

/** One table of the single values, followed by one for each list of rows. */
export function formatFigures(figures: Figures): readonly string[] {
  const values = new Table({ style: PLAIN })
  const tables: string[] = []
  for (const [name, value] of Object.entries(figures)) {
    if (typeof value !== 'object') values.push([name, value])
    else if (value.length > 0) tables.push(`${name}:\n${formatRows(value)}`)
  }
  return values.length > 0 ? [values.toString(), ...tables] : tables
}

function formatRows(all: readonly FigureRow[]): string {
  const head = [...new Set(all.flatMap((row) => Object.keys(row)))]
  const table = new Table({ head, style: PLAIN })
  for (const row of all) table.push(head.map((name) => row[name] ?? ''))
  return table.toString()
}
