// Finds the groups, strings and columns in the SQL that a database returns for a table's definition.
import { isCode, tokenize } from '../../../../../connectors/jdbc/index.ts'
import type { DatabaseKind } from './table-shape.ts'

/** A comment becomes a space. */
export function splitSql(sql: string, kind: DatabaseKind): readonly string[] {
  return tokenize(sql, kind).map((token) => (isCode(token) ? token.text : ' '))
}

/** Like `splitSql`, but a pair of parentheses with its content is one token. */
export function tokenizeGroups(sql: string, kind: DatabaseKind): readonly string[] {
  const groups: string[] = []
  let depth = 0

  for (const token of splitSql(sql, kind)) {
    groups.push(depth > 0 ? `${groups.pop()}${token}` : token)
    depth += Number(token === '(') - Number(token === ')')
  }
  return groups
}

export function unquote(token: string): string {
  const mark = token.charAt(0)
  if (!/["'`[]/.test(mark)) return token
  return token.slice(1, -1).replaceAll(mark + mark, mark)
}

export function findStrings(tokens: readonly string[]): readonly string[] {
  return tokens.filter((token) => token.startsWith("'")).map(unquote)
}

export function findMentioned<Named extends { readonly name: string }>(
  sql: string,
  columns: readonly Named[],
  kind: DatabaseKind,
): readonly Named[] {
  const identifiers = splitSql(sql, kind).filter((token) => !token.startsWith("'"))
  const names = new Set(identifiers.map((token) => unquote(token).toLowerCase()))
  return columns.filter(({ name }) => names.has(name.toLowerCase()))
}
