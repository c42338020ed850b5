import { ConnectError, DataError, Decimal } from '../../../connect/api/index.ts'
import { ChildCalls } from '../../../src/real/child-calls.ts'
import type { ConnectionValues } from '../connection-settings.ts'
import type { Parameter, Session, WrittenColumn } from '../dialect.ts'
import type { SqliteTarget } from '../jdbc-url.ts'
import type { SqliteSessionCalls } from './sqlite-session-process.ts'

/** Node cannot interrupt a SQLite statement, so this session runs in a process that `closed` kills. */
export async function connectInChild(
  target: SqliteTarget,
  values: ConnectionValues,
  closed: AbortSignal,
): Promise<Session> {
  const child = new ChildCalls<SqliteSessionCalls>(
    'sqlite-session-process',
    import.meta.url,
    closed,
  )
  const call: typeof child.call = (method, ...args) =>
    child.call(method, ...args).catch(throwWithClass)
  await call('connect', target, values)
  return {
    schema: null,
    listTables: () => call('listTables'),
    describe: (table) => call('describe', table),
    currentTime: () => call('currentTime'),
    execute: (sql) => call('execute', sql),
    begin: () => call('begin'),
    write: ({ kind, table, keys, values: others }, rows) => {
      const statement = {
        kind,
        table,
        keys: keys.map(plainColumn),
        values: others.map(plainColumn),
      }
      return call(
        'write',
        statement,
        rows.map((row) => row.map(toCloneable)),
      )
    },
    openCursor: async (sql, batchRows) => ({
      columns: await call('openCursor', sql, batchRows),
      read: () => call('read'),
    }),
  }
}

/** The sink's columns also hold functions, which cannot be sent. */
function plainColumn({ name, type, typeName }: WrittenColumn): WrittenColumn {
  return { name, type, typeName }
}

function toCloneable(value: Parameter): Parameter {
  return value instanceof Decimal ? value.toString() : value
}

function throwWithClass(error: Error): never {
  const Class = [DataError, ConnectError].find(({ name }) => name === error.name)
  throw Class === undefined ? error : new Class(error.message)
}
