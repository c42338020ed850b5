// Classifies SQL statements by their text.
const LEADING_TRIVIA = /^(?:[\s;]+|--[^\n]*|\/\*[^]*?(?:\*\/|$))*/
const QUOTED_OR_COMMENT = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--[^\n]*|\/\*[^]*?(?:\*\/|$)/g
const STATEMENT =
  /[\s;]*(?:(?:EXPLAIN\b[\w\s]*?)?CREATE\s+(?:TEMP\w*\s+)?TRIGGER\b[^]*?;\s*END\s*(?:;|$)|[^\s;][^;]*;?)/giy

/** As in `sqlite3_complete`, a trigger ends only at `; END ;`, because its body has semicolons too. */
export function splitStatements(script: string): readonly string[] {
  const text = script.replace(/\0[^]*/, '')
  const code = text.replace(QUOTED_OR_COMMENT, (token) =>
    (/^[-/]/.test(token) ? ' ' : '_').repeat(token.length),
  )
  return Array.from(code.matchAll(STATEMENT), (match) =>
    text.slice(match.index, match.index + match[0].length),
  )
}

/** Returns a statement as one line, without comments. The functions below take this form. */
export function summarize(sql: string): string {
  return sql
    .replace(LEADING_TRIVIA, '')
    .replace(QUOTED_OR_COMMENT, (token) => (/^[-/]/.test(token) ? ' ' : token))
    .replace(/\s+/g, ' ')
    .replace(/[ ;]+$/, '')
}

export function isWrite(summary: string): boolean {
  if (/^PRAGMA\b/i.test(summary)) return summary.includes('=')
  if (!/^WITH\b/i.test(summary)) return !/^(?:SELECT|VALUES|EXPLAIN)\b/i.test(summary)
  return /\b(?:INSERT|UPDATE|DELETE|REPLACE INTO)\b/i.test(summary.replace(QUOTED_OR_COMMENT, ' '))
}

/** Whether the first statement would open or reveal a real path. */
export function usesRealPath(summary: string): boolean {
  if (/^ATTACH\b/i.test(summary)) return !/^ATTACH (?:DATABASE )?'(?::memory:)?' AS /i.test(summary)
  if (/^PRAGMA\b[^;]*(?:_store_directory|database_list)/i.test(summary)) return true
  return /^VACUUM\b[^;]*\bINTO\b|\bpragma_database_list\b/i.test(
    summary.replace(QUOTED_OR_COMMENT, ' '),
  )
}
