// SQL dialects and sessions, for code that reads or writes the tables of a connector.
export { hasDriverCode } from '../common/driver-errors.ts'
export { findTimeZone, UTC } from '../common/time-zone.ts'
export type { Cell, Dialect, ListedTable, ResultColumn, Session, TableId } from './dialect.ts'
export { doubleQuote, stringLiteral } from './dialects/common-sql.ts'
export { MysqlDialect } from './dialects/mysql-dialect.ts'
export { mysqlLiteral } from './dialects/mysql-statements.ts'
export { PostgresDialect } from './dialects/postgres-dialect.ts'
export { SqliteDialect } from './dialects/sqlite-dialect.ts'
export { isBusy } from './dialects/sqlite-session.ts'
export {
  parseJdbcUrl,
  type JdbcTarget,
  type MysqlTarget,
  type PostgresTarget,
  type SqliteTarget,
} from './jdbc-url.ts'
export { isCode, tokenize } from './source/sql-tokens.ts'
export { SqlCalendar } from './sql-calendar.ts'
export { findColumn, plainNameOf, quotedNameOf, splitTableName } from './table-names.ts'
