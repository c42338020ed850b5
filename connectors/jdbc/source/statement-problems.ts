// Predicts the errors that the outermost level of a statement causes on any database of its kind.
import type { Harm } from '../../../connect/api/index.ts'
import { isCode, tokenize, type DatabaseKind, type SqlToken } from './sql-tokens.ts'

/** In the order that SQL requires. Servers accept the last group in various orders. */
const CLAUSES = [
  /^WHERE\b/,
  /^GROUP BY\b/,
  /^HAVING\b/,
  /^ORDER BY\b/,
  /^(?:(?:LIMIT|OFFSET)(?= \d)|FETCH(?= FIRST| NEXT)|FOR (?:UPDATE|SHARE))/,
]
const SET_OPERATORS = new Set(['UNION', 'INTERSECT', 'EXCEPT'])
const USE_SUBQUERY = 'Make it a subquery: SELECT * FROM (...) q'

export interface StatementProblem {
  readonly harm: Harm
  /** Quotes only keywords and offset columns, because the query may be masked. */
  readonly message: string
}

interface Statement {
  readonly code: readonly SqlToken[]
  /** The outermost level of `code`. */
  readonly tokens: readonly SqlToken[]
  /** `tokens` in upper case. A name after a dot is no keyword, and is empty. */
  readonly words: readonly string[]
  readonly selected: readonly SelectedColumn[]
  readonly database: DatabaseKind
}

interface SelectedColumn {
  /** In lower case. `*` if it may be any column. */
  readonly name: string
  /** As the query spells it. */
  readonly label: string
  readonly isAlias: boolean
}

/** `sql` is the whole statement, with the criteria on `offsetColumns` and the suffix. */
export function findStatementProblem(
  sql: string,
  offsetColumns: readonly string[],
  database: DatabaseKind,
): StatementProblem | null {
  const code = tokenize(sql, database).filter(isCode)
  const tokens = outermostOf(code)
  if (tokens === null) return fails('The query has an unbalanced parenthesis.')
  if (database === 'mysql' && code.some(({ text }) => text === '?')) {
    return fails('The query has a ? parameter that the connector does not set.')
  }

  const words = tokens.map(({ text }, index) =>
    tokens[index - 1]?.text === '.' ? '' : text.toUpperCase(),
  )
  const lastSelect = words.lastIndexOf('SELECT')
  const problem = clauseProblem(words.slice(Math.max(lastSelect, 0)))
  if (problem !== null || lastSelect < 0) return problem
  if (words.some((word) => SET_OPERATORS.has(word))) {
    const message = `The connector's WHERE clause filters only the last SELECT of the query, so every poll may repeat the rows of the others. ${USE_SUBQUERY}`
    return offsetColumns.length === 0 ? null : { harm: 'doubtful', message }
  }

  const from = words.findIndex((word, index) => word === 'FROM' && words[index - 1] !== 'DISTINCT')
  const selected = selectedColumns(tokens.slice(words.indexOf('SELECT') + 1, from))
  const labels = selected.filter(({ name }) => name !== '*').map(({ label }) => label)
  if (new Set(labels).size < labels.length)
    return fails('The query selects two columns with the same name. Give one an alias.')

  const statement = { code, tokens, words, selected, database }
  return offsetColumns.map((column) => columnProblem(column, statement)).find(Boolean) ?? null
}

function columnProblem(
  column: string,
  { code, tokens, words, selected, database }: Statement,
): StatementProblem | null {
  const name = column.toLowerCase()
  const where = words.lastIndexOf('WHERE')
  const query = code.slice(
    0,
    code.findIndex((token) => token === tokens[where]),
  )
  const mentions = query.filter((token) => nameOf(token) === name).length
  if (name.includes('.') && mentions === 0) {
    return fails(
      `The offset column ${column} must be a column name of the result, without a table.`,
    )
  }

  const found = selected.find((each) => each.name === name)
  if (found === undefined && selected.every((each) => each.name !== '*')) {
    return fails(`The query does not select the offset column ${column}.`)
  }

  // A query with its own parameters need not filter on the column.
  const order = words.lastIndexOf('ORDER')
  if (where < 0 || !qualifiersOf(name, tokens.slice(where, order)).has(null)) return null

  const tables = [...qualifiersOf(name, tokens)].filter((table) => table !== null)
  if (tables.length > 1 && !words.includes('USING') && !words.includes('NATURAL')) {
    return fails(
      `Several tables of the query have the offset column ${column}, so the connector's WHERE clause is ambiguous. ${USE_SUBQUERY}`,
    )
  }
  if (found?.isAlias === true && mentions === 1 && database !== 'sqlite') {
    return fails(
      `The offset column ${column} is an alias of the query, which the connector's WHERE clause cannot use. ${USE_SUBQUERY}`,
    )
  }
  return null
}

function clauseProblem(words: readonly string[]): StatementProblem | null {
  let previous = { rank: -1, clause: '' }
  for (const [index, word] of words.entries()) {
    const pair = `${word} ${words[index + 1] ?? ''}`
    if (/^ASC (?:AND|OR)$/.test(pair)) {
      return fails(
        "query.suffix follows the connector's ORDER BY clause, so it cannot add a condition. Filter in a subquery.",
      )
    }

    const rank = CLAUSES.findIndex((pattern) => pattern.test(pair))
    const clause = CLAUSES[rank]?.exec(pair)?.[0]
    if (clause === undefined) continue
    if (rank <= previous.rank && rank < CLAUSES.length - 1) {
      return fails(
        `The statement has ${clause} after ${previous.clause}, which is a syntax error. The connector appends WHERE and ORDER BY, except in bulk mode, and then query.suffix. Put your own clauses in a subquery: SELECT * FROM (...) q`,
      )
    }
    previous = { rank, clause }
  }
  return null
}

/** Keeps only the closing parenthesis of each nested part. Returns null if they are unbalanced. */
function outermostOf(tokens: readonly SqlToken[]): readonly SqlToken[] | null {
  const outermost: SqlToken[] = []
  let depth = 0
  for (const token of tokens) {
    if (token.text === '(' || token.text === '[') depth += 1
    if (token.text === ')' || token.text === ']') depth -= 1
    if (depth < 0) return null
    if (depth === 0) outermost.push(token)
  }
  return depth === 0 ? outermost : null
}

function selectedColumns(list: readonly SqlToken[]): readonly SelectedColumn[] {
  return list.flatMap((token, index) => {
    if ((list[index + 1]?.text ?? ',') !== ',') return []

    const before = list[index - 1]?.text.toUpperCase() ?? ','
    // The server chooses the name of an expression.
    const isNamed = [',', '.', 'AS', 'DISTINCT'].includes(before)
    return [
      {
        name: (isNamed ? nameOf(token) : null) ?? '*',
        label: token.text,
        isAlias: before === 'AS',
      },
    ]
  })
}

/** The tables that qualify a column, and null if it also appears alone. */
function qualifiersOf(name: string, tokens: readonly SqlToken[]): Set<string | null> {
  const qualifiers = tokens.flatMap((token, index) => {
    if (nameOf(token) !== name || tokens[index + 1]?.text === '.') return []
    return [tokens[index - 1]?.text === '.' ? nameOf(tokens[index - 2]) : null]
  })
  return new Set(qualifiers)
}

function nameOf(token: SqlToken | undefined): string | null {
  if (token?.kind === 'name') return token.text.slice(1, -1).toLowerCase()
  return token?.kind === 'word' ? token.text.toLowerCase() : null
}

function fails(message: string): StatementProblem {
  return { harm: 'fails', message }
}
