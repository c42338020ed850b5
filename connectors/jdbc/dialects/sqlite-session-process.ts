// The child process that holds the connection of a SQLite session with a timeout.
import { present } from '../../../src/base/assert.ts'
import { serveCalls } from '../../../src/real/child-calls.ts'
import type { ConnectionValues } from '../connection-settings.ts'
import type { SqlCursor, ResultColumn, Session } from '../dialect.ts'
import type { SqliteTarget } from '../jdbc-url.ts'
import { calendarOf } from '../sql-calendar.ts'
import { SqliteDialect } from './sqlite-dialect.ts'

export type SqliteSessionCalls = Omit<Session, 'schema' | 'openCursor'> & {
  connect(target: SqliteTarget, values: ConnectionValues): Promise<void>
  openCursor(sql: string, batchRows: number): Promise<readonly ResultColumn[]>
  read: SqlCursor['read']
}

let opened: Session | undefined
let cursor: SqlCursor | undefined
const session = (): Session => present(opened, 'a session')

serveCalls({
  connect: async (target, values) => {
    opened = await new SqliteDialect(target, calendarOf(values)).connect(
      new AbortController().signal,
    )
  },
  listTables: () => session().listTables(),
  describe: (table) => session().describe(table),
  currentTime: () => session().currentTime(),
  execute: (sql) => session().execute(sql),
  begin: () => session().begin(),
  write: (statement, rows) => session().write(statement, rows),
  // A function cannot be sent, so `read` normalizes the cells here.
  openCursor: async (sql, batchRows) => {
    cursor = await session().openCursor(sql, batchRows)
    return cursor.columns.map((column) => ({ ...column, normalize: undefined }))
  },
  read: async () => {
    const current = present(cursor, 'a cursor')
    return (await current.read()).map((row) =>
      row.map((cell, at) =>
        cell === null ? null : (current.columns[at]?.normalize?.(cell) ?? cell),
      ),
    )
  },
} satisfies SqliteSessionCalls)
