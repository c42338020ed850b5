import type { DumpStart } from './binlog/binlog-dump.ts'
import { isQuery, readQuery } from './binlog/events.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import { Catalog, type TableName } from './catalog.ts'
import { applyStatement } from './ddl/statements.ts'
import { listDatabases, listTables, type MysqlServer } from './server.ts'

/** A table whose definition could not be recovered. An empty name stands for its database. */
interface Omission {
  readonly table: TableName
  readonly reason: string
}

/**
 * Adds the server's definitions of the wanted tables, and its databases' character sets, to the
 * catalog. A current definition is valid at an earlier position only if no DDL has changed it
 * since, so this scans the rest of the binlog and omits the changed tables and databases.
 * Returns the omissions, by `Catalog.idOf`.
 */
export async function recoverDefinitions(
  scope: MysqlCaptureScope,
  server: MysqlServer,
  catalog: Catalog,
  isWanted: (table: TableName) => boolean,
  from: DumpStart,
): Promise<ReadonlyMap<string, Omission>> {
  const connection = await server.connect()
  const current = new Catalog(catalog.lowerCaseTableNames)
  const omitted = new Map<string, Omission>()
  const databases = await listDatabases(connection)
  for (const [name, { charset }] of databases) current.setDatabase(name, charset)
  for (const table of (await listTables(connection)).filter(isWanted)) {
    const statement = await server.readDefinition(connection, table)
    const [change] = statement === null ? [] : applyStatement(current, statement)
    if (change?.type !== 'CREATE' || change.problem === undefined) continue
    const reason = `its definition cannot be parsed: ${change.problem}`
    omitted.set(catalog.idOf(table), { table, reason })
  }
  connection.close()
  for (const [id, change] of await findChanges(scope, server, catalog, from))
    omitted.set(id, change)
  const problemOf = (database: string): string | undefined =>
    omitted.get(catalog.idOf({ database, name: '' }))?.reason
  for (const [name, { charset }] of databases) {
    if (problemOf(name) === undefined) catalog.setDatabase(name, charset)
  }
  for (const table of current.tables) {
    const reason = omitted.get(catalog.idOf(table))?.reason ?? problemOf(table.database)
    if (reason === undefined) catalog.set(table)
    else omitted.set(catalog.idOf(table), { table, reason })
  }
  return omitted
}

/** Describes the DDL after a position, by `Catalog.idOf`. */
async function findChanges(
  { values }: MysqlCaptureScope,
  server: MysqlServer,
  catalog: Catalog,
  from: DumpStart,
): Promise<ReadonlyMap<string, Omission>> {
  const changes = new Map<string, Omission>()
  const timeoutMs = values['connect.keep.alive.interval.ms']
  const request = { ...from, serverId: 0, wantsAnnotations: false, timeoutMs }
  for await (const events of server.dump(request)) {
    for (const event of events.filter(isQuery)) {
      const record = (table: TableName, object: string): void => {
        const reason = `a later statement at ${event.file}:${event.position} changes the ${object}`
        changes.set(catalog.idOf(table), { table, reason })
      }
      const empty = new Catalog(catalog.lowerCaseTableNames)
      for (const change of applyStatement(empty, readQuery(event, server))) {
        if (change.type === 'TRUNCATE' || change.mayExist === true) continue
        if (change.type !== 'DATABASE') {
          record(change, 'table')
          record(change.previous ?? change, 'table')
        } else if (change.name === undefined) record({ ...change, name: '' }, 'database')
      }
    }
  }
  return changes
}
