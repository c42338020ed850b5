// Classifies SQL statements by their text.
const LEADING_TRIVIA = /^(?:[\s;]+|--[^\n]*|\/\*[^]*?(?:\*\/|$))*/
const QUOTED_OR_COMMENT = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--[^\n]*|\/\*[^]*?(?:\*\/|$)/g

/** Removes the white space, comments and empty statements before the first keyword. */
export function skipTrivia(sql: string): string {
  return sql.replace(LEADING_TRIVIA, '')
}

/** Returns a statement as one line, without comments. The functions below take this form. */
export function summarize(sql: string): string {
  return skipTrivia(sql)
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
