// Splits the SQL that a database returns for a table's definition.

const TOKEN =
  /--[^\n]*|\/\*[^]*?\*\/|'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]'(,]+\]|\d+\.\d+|[\p{L}\p{N}_$]+|\s+|[^]/gu
/** MySQL prints a quote in an expression with a backslash. */
const MYSQL_TOKEN = new RegExp(String.raw`'(?:[^'\\]|''|\\[^])*'|${TOKEN.source}`, 'gu')

/** A comment becomes a space. */
export function tokenize(sql: string, hasBackslashes = false): readonly string[] {
  const tokens = sql.match(hasBackslashes ? MYSQL_TOKEN : TOKEN) ?? []
  return tokens.map((token) => (/^(?:--|\/\*|\s)/.test(token) ? ' ' : token))
}

/** Like `tokenize`, but a pair of parentheses with its content is one token. */
export function tokenizeGroups(sql: string, hasBackslashes = false): readonly string[] {
  const groups: string[] = []
  let depth = 0

  for (const token of tokenize(sql, hasBackslashes)) {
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

export function findStrings(sql: string): readonly string[] {
  return tokenize(sql)
    .filter((token) => token.startsWith("'"))
    .map(unquote)
}

/** The columns whose names occur in an expression. */
export function findMentioned<Named extends { readonly name: string }>(
  sql: string,
  columns: readonly Named[],
): readonly Named[] {
  const identifiers = tokenize(sql).filter((token) => !token.startsWith("'"))
  const names = new Set(identifiers.map((token) => unquote(token).toLowerCase()))
  return columns.filter(({ name }) => names.has(name.toLowerCase()))
}
