// The tables and rows that PostgreSQL and MySQL reject, whatever the state of the server is.
import type { Parameter } from '../dialect.ts'
import { isParameterList } from '../dialects/common-sql.ts'
import type { JdbcTarget } from '../jdbc-url.ts'

const POSTGRES_SYSTEM_COLUMNS = new Set(['tableoid', 'xmin', 'cmin', 'xmax', 'cmax', 'ctid'])
const MAX_MYSQL_NAME_CHARS = 64
const MAX_MYSQL_TEXT_BYTES = 65_535

export interface AssumedColumn {
  readonly name: string
  readonly isKey: boolean
  /** Starts with the type that the sink would give to a new column. */
  readonly definition: () => string
}

export function nameProblem(name: string, { kind }: JdbcTarget): string | null {
  if (kind !== 'mysql' || name.length <= MAX_MYSQL_NAME_CHARS) return null
  return `MySQL rejects the name ${name}, which has more than ${MAX_MYSQL_NAME_CHARS} characters`
}

export function columnProblem(
  { name, isKey, definition }: AssumedColumn,
  isNew: boolean,
  target: JdbcTarget,
): string | null {
  if (target.kind === 'postgres' && POSTGRES_SYSTEM_COLUMNS.has(name)) {
    return `PostgreSQL reserves the name ${name} for a system column. Rename the field with ReplaceField.`
  }
  if (target.kind !== 'mysql' || !isNew) return nameProblem(name, target)

  const [type = ''] = definition().split(' ')
  const scale = Number(/^decimal\(\d+,(-?\d+)\)/i.exec(type)?.[1] ?? 0)
  if (scale < 0 || scale > (target.isMariadb ? 38 : 30)) {
    return `MySQL rejects the scale of the new column ${name} ${type}. Create the table first.`
  }
  if (isKey && /(?:blob|text|json)$/i.test(type)) {
    return `MySQL rejects the new column ${name} ${type} as a key. Create the table first.`
  }
  return nameProblem(name, target)
}

export function valueProblem(
  value: Parameter,
  { name, isKey, definition }: AssumedColumn,
  isNew: boolean,
  { kind }: JdbcTarget,
): string | null {
  if (kind === 'postgres' && hasNul(value)) {
    return `The field ${name} contains the character U+0000, which PostgreSQL rejects in text`
  }
  if (!isNew || kind === 'sqlite') return null
  if (value === null && isKey) return `The field ${name} is null, which a primary key rejects`
  if (kind !== 'mysql' || (typeof value !== 'string' && !Buffer.isBuffer(value))) return null

  const [type = ''] = definition().split(' ')
  const declared = Number(/^var(?:char|binary)\((\d+)/i.exec(type)?.[1] ?? Infinity)
  const length = typeof value === 'string' ? Array.from(value.trimEnd()).length : value.length
  const fits =
    type.toUpperCase() === 'TEXT'
      ? Buffer.byteLength(value) <= MAX_MYSQL_TEXT_BYTES
      : length <= declared
  return fits ? null : `The field ${name} is too long for its new ${type} column`
}

function hasNul(value: Parameter): boolean {
  if (isParameterList(value)) return value.some(hasNul)
  return typeof value === 'string' && value.includes('\0')
}
