// Proposes ways to fill a column. The database decides which of them satisfy its constraints.
import { compileRegex } from '../../../../../connectors/datagen/regex-strings.ts'
import { ConfigError } from '../../../../../src/base/errors.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'
import { noteOf } from '../external-system.ts'
import { findStrings } from './sql-expressions.ts'
import { MAX_INT32, type ValueType } from './table-shape.ts'

export const DAY_MS = 86_400_000
const MAX_DECIMALS = 6
const UUID_LENGTH = 36
/** Most other types accept one of these, such as an array, inet, interval or a range. */
const OTHER_VALUES = [
  '{}',
  '1',
  '192.0.2.1',
  'empty',
  '12:00:00+00',
  '(1,2)',
  '02:00:00:00:00:01',
  '',
]

export interface GeneratorStep {
  /** The ID of the change. */
  readonly id: number
  /** A small number that grows with every attempt. */
  readonly count: number
}

/** Bytes are hexadecimal, a boolean is 0 or 1, and times are in UTC. */
export type Generator = (step: GeneratorStep) => string | null

/** Returns generators, best first. `checks` has the tokens of the expressions that use the column. */
export function proposeGenerators(
  type: ValueType,
  isUnique: boolean,
  checks: readonly string[],
): readonly Generator[] {
  const strings = [...new Set(findStrings(checks))]
  const numbers = [...new Set([...checks, ...strings])]
    .filter((token) => /^-?\d{1,15}(?:\.\d+)?$/.test(token))
    .map(Number)
    .sort((a, b) => a - b)
  if (type.members.length > 0) return choicesOf(type.members)

  switch (type.kind) {
    case 'integer':
    case 'decimal':
    case 'float':
      return numberGenerators(type, isUnique, numbers)
    case 'boolean':
      return choicesOf(['0', '1'])
    case 'text':
      return textGenerators(type.limit, strings, numbers)
    case 'uuid':
      return [uuidOf]
    case 'json':
      return [
        jsonOf,
        ({ id }) => `[${id}]`,
        ({ id }) => JSON.stringify(Object.fromEntries(strings.map((name) => [name, id]))),
      ]
    case 'bytes':
      return [type.limit < 256 ? type.limit : 16, ...numbers.filter((each) => each < 256)].map(
        (length) =>
          ({ id }) =>
            fit(id.toString(16), 2 * length, 'f'),
      )
    case 'date':
    case 'time':
    case 'timestamp':
      return timeGenerators(type, strings)
    case 'other':
      return OTHER_VALUES.map((value) => () => value)
  }
}

export function jsonOf({ id }: GeneratorStep): string {
  return `{"id":${id},"note":"${noteOf(`${id}`)}"}`
}

export function timestampText(epochMs: number): string {
  return new Date(epochMs).toISOString().slice(0, -1).replace('T', ' ').replace('.000', '')
}

function uuidOf({ id }: GeneratorStep): string {
  return `cafe0000-0000-4000-a000-${fit(`${id}`, 12, 'a')}`
}

function fit(text: string, length: number, padding: string): string {
  return text.padStart(length, padding).slice(-length)
}

function choicesOf(values: readonly string[]): readonly Generator[] {
  if (values.length === 0) return []
  return [({ count }) => values[count % values.length] ?? null, ...values.map((each) => () => each)]
}

function numberGenerators(
  { kind, limit, scale }: ValueType,
  isUnique: boolean,
  literals: readonly number[],
): readonly Generator[] {
  const digits = kind === 'float' ? 2 : Math.min(scale, MAX_DECIMALS)
  // A binary float holds a quarter exactly.
  const fraction = kind === 'float' ? 0.25 : 0.370_001 + 10 ** -digits
  const between = (low: number, high: number): Generator => {
    const span = Math.max(1, Math.floor(Math.min(high, limit) - low) + Number(digits === 0))
    return ({ count }) => (low + (count % span) + (digits === 0 ? 0 : fraction)).toFixed(digits)
  }

  const first = Math.min(1, limit)
  const fitting = literals.filter((each) => Math.abs(each) <= limit)
  const holdsId = kind !== 'float' && limit >= MAX_INT32
  // Small values keep a generated column, such as a product, within its type.
  const high = isUnique ? limit : 90

  return [
    ...(isUnique && holdsId ? [({ id }: GeneratorStep) => id.toFixed(digits)] : []),
    between(first, high),
    ...fitting.flatMap((low, at) => {
      const next = fitting[at + 1] ?? low + high
      return low < limit ? [between(low, next), between(low + 1, next - 1)] : []
    }),
    ...(limit > 200 ? [between(100, 100 + high)] : []),
    ...choicesOf([...new Set([...fitting, 0, first])].map((each) => each.toFixed(digits))),
    ({ count }) => (-Math.min(limit, 1 + (count % high))).toFixed(digits),
  ]
}

function textGenerators(
  limit: number,
  strings: readonly string[],
  numbers: readonly number[],
): readonly Generator[] {
  const ofLength = (length: number): readonly Generator[] => {
    const letters = ({ count }: GeneratorStep): string => {
      const text = count.toString(26).replaceAll(/\d/g, (digit) => 'qrstuvwxyz'.charAt(+digit))
      return fit(text, length, 'q')
    }
    return [
      ...(length >= 10 ? [({ id }: GeneratorStep) => fit(`${id}`, length, 'x')] : []),
      (step) => letters(step).toUpperCase(),
      letters,
      ({ count }) => fit(`${count}`, length, '0'),
    ]
  }

  const all: readonly Generator[] = [
    ...(limit === UUID_LENGTH ? [uuidOf] : []),
    ({ id }) => noteOf(`${id}`),
    ...ofLength(Math.min(limit, 10)),
    ({ id }) => `u${id}@example.com`,
    ...strings.flatMap((pattern) => patternGenerators(pattern, limit)),
    ...choicesOf(strings),
    ...numbers.filter((each) => each >= 1 && each < 1000).flatMap((each) => ofLength(each)),
    jsonOf,
    uuidOf,
    ({ count }) => timestampText(count * DAY_MS).slice(0, 10),
  ]
  return all.filter((generate) => (generate({ id: MAX_INT32, count: 0 })?.length ?? 0) <= limit)
}

/** Reads a literal as a pattern of LIKE or GLOB, and as a regular expression. */
function patternGenerators(pattern: string, limit: number): readonly Generator[] {
  if (!/[%*^$[]/.test(pattern)) return []

  const like: Generator = ({ id }) => pattern.replace(/[%*]/, `${id}`).replaceAll(/[%*?]/g, 'x')
  const regex: Generator = ({ count }) => {
    const random = SimRandom.ofSeed(count)
    const source = pattern.replaceAll(/^\^|\$$/g, '').replaceAll('\\\\', '\\')
    try {
      const { generate } = compileRegex(source, { min: 1, max: Math.min(limit, 64) })
      return generate((bound) => random.below(bound))
    } catch (error) {
      if (error instanceof ConfigError) return pattern
      throw error
    }
  }
  return [like, regex]
}

/** The first generator increases and stays in the past, as a JDBC source requires. */
function timeGenerators(
  { kind, scale }: ValueType,
  strings: readonly string[],
): readonly Generator[] {
  if (kind === 'time') {
    return [8, 14, 1].map(
      (hour) =>
        ({ count }) =>
          timestampText((hour * 3600 + count) * 1000).slice(11),
    )
  }

  const literals = strings.flatMap((text) => /^\d{4}-\d\d-\d\d/.exec(text) ?? [])
  const starts = ['2001-01-01', ...literals, '2024-01-01', '2036-01-01'].flatMap(
    (day) => Date.parse(day) || [],
  )
  const stepMs = kind === 'date' ? DAY_MS : 3_600_000
  const fractionMs = scale >= 3 ? 123 : 0

  // A value that is slightly later ends a period before the next row's period starts.
  return starts
    .flatMap((startMs) => [startMs, startMs + (kind === 'date' ? DAY_MS : 60_000)])
    .map((startMs) => ({ count }) => {
      const text = timestampText(startMs + count * stepMs + fractionMs)
      return kind === 'date' ? text.slice(0, 10) : text
    })
}
