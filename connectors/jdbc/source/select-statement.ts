// Confluent's source joins the query, its own criteria and the suffix with spaces, and prepares the result
// with a JDBC driver. Kafkette sends plain SQL, so it handles the driver's syntax here.
import { rejectDifference, type PluginContext } from '../../../connect/api/index.ts'
import { isCode, tokenize, type DatabaseKind, type SqlToken } from './sql-tokens.ts'

/** The clauses that select new rows. They are empty in bulk mode. */
export interface Criteria {
  readonly sql: string
  /** The literals in `sql`, which Confluent's source passes as parameters in this order. */
  readonly bounds: readonly string[]
}

export class SelectStatement {
  readonly #query: readonly SqlToken[]
  readonly #suffix: readonly SqlToken[]
  readonly #database: DatabaseKind

  constructor(query: string, suffix: string, database: DatabaseKind) {
    this.#query = tokenize(query.trim(), database)
    this.#suffix = tokenize(suffix.trim(), database)
    this.#database = database
  }

  /** Throws `ConnectError` in strict mode if Confluent's source would run another statement. */
  toSql(criteria: Criteria, context: PluginContext): string {
    const endsInComment = this.#query.at(-1)?.kind === 'lineComment'
    const parameters = this.#query.filter(({ text }) => text === '?').length
    // A common way to place the bounds inside a query is to comment out the connector's criteria.
    if (endsInComment && parameters > 0 && parameters === criteria.bounds.length) {
      return render(this.#query, criteria.bounds)
    }

    const last = this.#query.findLast(isCode)
    const terminator = last?.text === ';' ? last : null
    if (criteria.sql !== '' || this.#suffix.length > 0) {
      const appended = criteria.sql === '' ? 'query.suffix' : 'its WHERE clause'
      if (terminator !== null) {
        rejectDifference(
          context,
          `The semicolon at the end of the query is removed here, but Confluent's JDBC source appends ${appended} after it and delivers nothing. Remove the semicolon.`,
        )
      }
      if (endsInComment) {
        rejectDifference(
          context,
          `The query ends with a comment. The connector appends ${appended} on a new line here, but Confluent's JDBC source appends it to the comment. Remove the comment.`,
        )
      }
    }
    if (this.#query.some((token) => token.text === ';' && token !== last)) {
      rejectDifference(
        context,
        "The query has several statements, which Confluent's JDBC source cannot read. Use one SELECT.",
      )
    }
    this.#compareDriverSyntax(context)

    const query = render(this.#query.filter((token) => token !== terminator))
    return [query, criteria.sql, render(this.#suffix)].join('\n')
  }

  #compareDriverSyntax(context: PluginContext): void {
    const texts = new Set([...this.#query, ...this.#suffix].map(({ text }) => text))
    if (this.#database === 'mysql' && texts.has('?')) {
      rejectDifference(
        context,
        "A ? in the query gets no value. The task fails here, but Confluent's JDBC source stays RUNNING and delivers nothing.",
      )
    }
    if (this.#database === 'mysql' && texts.has('{')) {
      rejectDifference(
        context,
        "MySQL evaluates JDBC escapes such as {d '2020-01-01'} here, but the driver of Confluent's JDBC source translates them, which can give another type. Use MySQL's own syntax.",
      )
    }
    if (this.#database !== 'postgres') return

    if (texts.has('?')) {
      rejectDifference(
        context,
        "A ? in the query is an operator here, but the driver of Confluent's JDBC source reads it as a parameter. Write the operator as ??.",
      )
    }
    if (texts.has('{')) {
      rejectDifference(
        context,
        "JDBC escapes such as {fn now()} are not supported here, but the driver of Confluent's JDBC source translates them. Use PostgreSQL's own syntax.",
      )
    }
  }
}

function render(tokens: readonly SqlToken[], bounds: readonly string[] = []): string {
  const unused = [...bounds]
  return tokens
    .map(({ text }) => {
      if (text === '??') return '?'
      return text === '?' && unused.length > 0 ? `(${unused.shift()})` : text
    })
    .join('')
}
