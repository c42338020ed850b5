// Generators for the columns that a transform parses, which must not get arbitrary values.
import { DatePattern } from '../../../../../src/base/dates/date-pattern.ts'
import type { ShapeColumn } from './table-shape.ts'
import type { Conversion } from './transform-trace.ts'
import { DAY_MS, type Generator } from './value-generators.ts'

const START_MS = Date.UTC(2001, 0, 1)
const ZEROS: Readonly<Record<string, number>> = { seconds: 0, microseconds: 6, nanoseconds: 9 }

/** Returns undefined if the conversion accepts the column's usual values. */
export function generatorFor({ kind }: ShapeColumn, conversion: Conversion): Generator | undefined {
  if (conversion.to === 'number')
    return kind === 'text' ? ({ count }) => `${1 + (count % conversion.limit)}` : undefined

  const { format, unit = '' } = conversion
  const epochMsOf = (count: number): number => START_MS + count * DAY_MS
  if (kind === 'integer')
    return ({ count }) => `${epochMsOf(count) / 1000}${'0'.repeat(ZEROS[unit] ?? 3)}`
  if (kind !== 'text' || format === undefined) return undefined

  const pattern = new DatePattern(format)
  return ({ count }) => pattern.format(epochMsOf(count))
}
