import { isQuery, readQuery } from './binlog/events.ts'
import type { CaptureScope } from './capture-scope.ts'
import { Catalog, type TableName } from './catalog.ts'
import { applyStatement } from './ddl/statements.ts'
import type { BinlogPosition } from './offsets.ts'
import { listDatabases, listTables, type Server } from './server.ts'

/**
 * Reads from the server the definitions of the wanted tables.
 * A current definition is valid at an earlier position only if no DDL has changed
 * the table since, so this scans the rest of the binlog and adds only the unchanged tables.
 * Returns the reasons for leaving tables out, by `Catalog.idOf`.
 */
export async function recoverDefinitions(
  { values }: CaptureScope,
  server: Server,
  catalog: Catalog,
  isWanted: (table: TableName) => boolean,
  from: BinlogPosition,
): Promise<ReadonlyMap<string, string>> {
  const connection = await server.connect()
  const current = new Catalog(catalog.ignoresCase)
  const problems = new Map<string, string>()
  for (const [name, { charset }] of await listDatabases(connection)) {
    current.setDatabase(name, charset)
  }
  for (const table of (await listTables(connection)).filter(isWanted)) {
    const statement = await server.readDefinition(connection, table)
    const [change] = statement === null ? [] : applyStatement(current, statement)
    if (change?.type !== 'CREATE' || change.problem === undefined) continue
    problems.set(catalog.idOf(table), `its definition cannot be parsed: ${change.problem}`)
  }
  connection.close()
  const timeoutMs = values['connect.keep.alive.interval.ms']
  const request = { ...from, serverId: 0, gtids: null, wantsAnnotations: false, timeoutMs }
  for await (const events of server.dump(request)) {
    for (const event of events.filter(isQuery)) {
      const statement = readQuery(event, server.charsets)
      for (const change of applyStatement(new Catalog(catalog.ignoresCase), statement)) {
        if (change.type === 'DATABASE' || change.type === 'TRUNCATE') continue
        for (const table of [change, change.previous ?? change]) {
          const position = `${event.file}:${event.position}`
          problems.set(catalog.idOf(table), `a later statement at ${position} changes the table`)
        }
      }
    }
  }
  for (const table of current.tables) if (!problems.has(catalog.idOf(table))) catalog.set(table)
  return problems
}
