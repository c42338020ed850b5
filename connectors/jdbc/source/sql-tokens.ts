// Separates the words of a query from its strings and comments. It does not check the syntax.
import type { JdbcTarget } from '../jdbc-url.ts'

export type DatabaseKind = JdbcTarget['kind']

const KINDS = ['space', 'lineComment', 'comment', 'string', 'name', 'word', 'symbol'] as const
const PLAIN_STRING = /'[^']*(?:''[^']*)*'?/
const COMMON: Readonly<Record<SqlToken['kind'], readonly RegExp[]>> = {
  space: [/\s+/],
  lineComment: [/--[^\r\n]*/],
  comment: [/\/\*[^]*?(?:\*\/|$)/],
  string: [PLAIN_STRING],
  name: [/"[^"]*(?:""[^"]*)*"?/],
  word: [/\d+\.\d+/, /[\w$\u0080-\uffff]+/],
  symbol: [/[^]/],
}
const BACKQUOTED = /`[^`]*(?:``[^`]*)*`?/
const SYNTAX: Readonly<Record<DatabaseKind, Partial<typeof COMMON>>> = {
  postgres: {
    string: [
      PLAIN_STRING,
      /[eE]'(?:[^'\\]|\\[^]|'')*'?/,
      /(?<tag>\$(?!\d)\w*\$)[^]*?(?:\k<tag>|$)/,
    ],
    symbol: [/\?\?|[^]/],
  },
  mysql: {
    lineComment: [/(?:#|--(?=\s|$))[^\r\n]*/],
    string: [/'(?:[^'\\]|\\[^]|'')*'?/, /"(?:[^"\\]|\\[^]|"")*"?/],
    name: [BACKQUOTED],
  },
  sqlite: { name: [...COMMON.name, BACKQUOTED, /\[[^\]]*\]?/] },
  oracle: {
    string: [PLAIN_STRING, /[qQ]'(?:\[[^]*?\]|\{[^]*?\}|\([^]*?\)|<[^]*?>|(?<tag>.)[^]*?\k<tag>)'/],
    word: [/[\w$#\u0080-\uffff]+/],
  },
}

export interface SqlToken {
  /** A `name` is a quoted identifier. */
  readonly kind: (typeof KINDS)[number]
  readonly text: string
}

/** The texts of the tokens add up to `sql`. */
export function tokenize(sql: string, database: DatabaseKind): readonly SqlToken[] {
  const syntax = { ...COMMON, ...SYNTAX[database] }
  const groups = KINDS.map(
    (kind) => `(?<${kind}>${syntax[kind].map(({ source }) => source).join('|')})`,
  )

  return Array.from(sql.matchAll(new RegExp(groups.join('|'), 'g')), (match) => ({
    kind: KINDS.find((kind) => match.groups?.[kind] !== undefined) ?? 'symbol',
    text: match[0],
  }))
}

export function isCode({ kind }: SqlToken): boolean {
  return kind !== 'space' && kind !== 'comment' && kind !== 'lineComment'
}
