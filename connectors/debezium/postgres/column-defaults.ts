import type { Value } from '../../../connect/api/index.ts'
import type { ColumnType } from '../common/semantic-types.ts'
import type { PostgresType } from './column-types.ts'

/**
 * The types whose defaults appear in schemas, and the text that Debezium substitutes for a default
 * that calls a function, such as `nextval` or `now`.
 */
const COMPUTED_DEFAULTS: ReadonlyMap<string, string | null> = new Map([
  ...['int2', 'int4', 'int8', 'float4', 'float8', 'numeric', 'varbit', 'bit'].map(
    (name) => [name, '0'] as const,
  ),
  ...['text', 'varchar', 'bpchar', 'xml'].map((name) => [name, ''] as const),
  ...['date', 'timestamp', 'timestamptz'].map((name) => [name, '1970-01-01'] as const),
  ['bool', 'f'],
  ['json', '{}'],
  ['jsonb', '{}'],
  ['uuid', '00000000-0000-0000-0000-000000000000'],
  ['time', '00:00:00'],
  ['interval', null],
])
const COMPUTED = /^\(?[\w.]+\(.*\)|^(?:current_(?:timestamp|time|date)|localtime(?:stamp)?)$/is
const QUOTED = /'((?:[^']|'')*)'/
const NUMBER = /^-?\d+(?:\.\d+)?(?:e[+-]?\d+)?$/

/** Converts the result of `pg_get_expr`. Returns null if the schema has no default. */
export function defaultValueOf(
  expression: string,
  type: PostgresType,
  mapped: ColumnType<string>,
): Value {
  const text = defaultText(expression, type)
  if (text === null || mapped.schema.type === 'STRUCT') return null
  try {
    const value = mapped.convert(text)
    const isInteger = mapped.schema.type.startsWith('INT')
    const isInvalid =
      typeof value === 'number' && (isInteger ? !Number.isInteger(value) : Number.isNaN(value))
    return isInvalid ? null : value
  } catch {
    // The default is an expression, or a value that this handling mode cannot represent.
    return null
  }
}

function defaultText(expression: string, { name, labels }: PostgresType): string | null {
  const quoted = QUOTED.exec(expression)?.[1]?.replaceAll("''", "'") ?? null
  if (labels !== null) return expression.startsWith("'") ? quoted : null
  const computed = COMPUTED_DEFAULTS.get(name)
  if (computed === undefined || expression.startsWith('NULL::')) return null
  if (COMPUTED.test(expression)) return computed
  if (name === 'bool') return expression === 'true' ? 't' : 'f'
  return quoted ?? (computed === '' || NUMBER.test(expression) ? expression : null)
}
