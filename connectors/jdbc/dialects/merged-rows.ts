// Divides a batch into statements of several rows.
import type { Parameter, WriteStatement } from '../dialect.ts'
import type { JdbcTarget } from '../jdbc-url.ts'

type Rows = readonly (readonly Parameter[])[]

/** For fewer rows, merging saves less time than it takes to inspect the table. */
export const MIN_MERGED_ROWS = 8
/** PostgreSQL's protocol allows 65,535, but some proxies read the count as a signed integer. */
const MAX_PARAMETERS = 32_767

export function maxRowsOf({ keys, values }: WriteStatement): number {
  return Math.floor(MAX_PARAMETERS / (keys.length + values.length))
}

/** With `reWriteBatchedInserts`, the number of rows in each of pgJDBC's statements is a power of two. */
export function* rewrittenBlocksOf(statement: WriteStatement, rows: Rows): Generator<Rows> {
  for (let start = 0; start < rows.length;) {
    const size = 2 ** Math.floor(Math.log2(Math.min(rows.length - start, maxRowsOf(statement))))
    yield rows.slice(start, start + size)
    start += size
  }
}

/** Returns null unless the rewritten batch would fail. */
export function rewriteDifferenceOf(
  statement: WriteStatement,
  rows: Rows,
  target: JdbcTarget,
): string | null {
  if (target.kind !== 'postgres' || !target.rewritesInserts) return null
  if (statement.kind !== 'upsert' || statement.values.length === 0) return null

  for (const block of rewrittenBlocksOf(statement, rows)) {
    if (endOfStatement(statement, block, 0, block.length) === block.length) continue
    return `A batch for ${statement.table} repeats a key. With reWriteBatchedInserts=true the JDBC driver upserts both rows in one statement, which PostgreSQL rejects`
  }
  return null
}

/** One statement cannot change a row twice, so a repeated key starts the next statement. */
export function endOfStatement(
  { keys }: WriteStatement,
  rows: Rows,
  start: number,
  limit: number,
): number {
  const seen = new Set<string>()
  for (let index = start; index < limit; index++) {
    const row = rows[index] ?? []
    const key =
      keys.length === 1
        ? keyText(row[0] ?? null)
        : row.slice(0, keys.length).map(keyText).join('\0')
    if (seen.has(key)) return index
    seen.add(key)
  }
  return limit
}

function keyText(value: Parameter): string {
  return Buffer.isBuffer(value) ? value.toString('hex') : String(value)
}
