import { DataError } from '../../connect/api/index.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import type { Dialect, TableId } from './dialect.ts'

/** One quoted or unquoted part of a name, and the separator after it. */
const NAME_PART = /(?:"((?:[^"]|"")+)"|`((?:[^`]|``)+)`|([^.]+))(\.(?!$)|$)/gy

/** The name in offsets, filters and messages. */
export function plainNameOf({ schema, name }: TableId): string {
  return schema === null ? name : `${schema}.${name}`
}

export function quotedNameOf({ schema, name }: TableId, dialect: Dialect): string {
  return schema === null ? dialect.quote(name) : `${dialect.quote(schema)}.${dialect.quote(name)}`
}

/** Splits a name such as `shop."order.lines"` at its unquoted dots. Throws `DataError`. */
export function splitTableName(text: string): readonly string[] {
  const matches = [...text.matchAll(NAME_PART)]
  if (matches.at(-1)?.[4] !== '') throw new DataError(`"${text}" is not a valid table name`)
  return matches.map(
    ([, doubleQuoted, backQuoted, plain = '']) =>
      doubleQuoted?.replaceAll('""', '"') ?? backQuoted?.replaceAll('``', '`') ?? plain,
  )
}

/** Applies `quote.sql.identifiers`. The result is always quoted in SQL. Throws `DataError`. */
export function storedNameOf(name: string, dialect: Dialect, quoting: string): string {
  if (name === '' || name.includes('\0')) {
    throw new DataError(`${JSON.stringify(name)} is not a valid name for a table or a column`)
  }
  return dialect.storedName(name, quoting.toLowerCase() === 'always')
}

/** Prefers an exact match, and otherwise ignores case. */
export function findColumn<Column extends { readonly name: string }>(
  columns: readonly Column[],
  name: string,
): Column | undefined {
  const lowerCase = name.toLowerCase()
  return (
    columns.find((column) => column.name === name) ??
    columns.find((column) => column.name.toLowerCase() === lowerCase)
  )
}

export function likePattern(like: string): JavaPattern {
  const source = like.replaceAll(/\\?(.)/gsu, (part, character: string) => {
    if (part === '%') return '.*'
    return part === '_' ? '.' : `\\x{${character.codePointAt(0)?.toString(16)}}`
  })
  return new JavaPattern(`(?s)${source}`)
}
