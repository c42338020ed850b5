// What the tests of Debezium's signals need from a database.
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { runSql, settingsFor } from '../debezium-mysql/database.ts'
import { Database } from '../debezium-postgres/database.ts'

export type SignalRow = readonly [id: string, type: string, data: object]

export interface SignalDatabase {
  /** Also the name of its connector, and the topic prefix. */
  readonly name: string
  readonly namespace: string
  /** They enable signals in the table `signals`, and notifications in the topic `NAME.notes`. */
  readonly settings: ConnectorSettings
  /** Inserts the signals in one transaction. */
  signal(...rows: SignalRow[]): Promise<unknown>
}

export interface SqlDatabase extends SignalDatabase {
  readonly isPostgres: boolean
  /** Returns the rows of a single query. */
  sql(script: string): Promise<Record<string, unknown>[]>
}

const SIGNAL_TABLE =
  'CREATE TABLE signals (id varchar(42) PRIMARY KEY, type varchar(32) NOT NULL, data varchar(2048))'

export function signalSettings(name: string, namespace: string): ConnectorSettings {
  return {
    'signal.data.collection': `${namespace}.signals`,
    'notification.enabled.channels': 'sink',
    'notification.sink.topic.name': `${name}.notes`,
  }
}

export async function createPostgres(server: ExternalServer, name: string): Promise<SqlDatabase> {
  const database = await Database.create(server, name, SIGNAL_TABLE)
  return withSignals(name, 'public', database.settings, (script) => database.run(script))
}

export async function createMysql(server: ExternalServer, name: string): Promise<SqlDatabase> {
  await runSql(server, `CREATE DATABASE ${name}; USE ${name}; ${SIGNAL_TABLE}`)
  return withSignals(name, name, settingsFor(server, name), async (script) => {
    const results = await runSql(server, `USE ${name}; ${script}`)
    return results.at(-1) as unknown as Record<string, unknown>[]
  })
}

/** Counts a connector's notifications of one type. */
export async function countNotes(k: Cluster, name: string, type: string): Promise<number> {
  const records = await k.read(`${name}.notes`).catch(() => [])
  return records.filter(({ value }) => value?.includes(`"type":"${type}"`)).length
}

function withSignals(
  name: string,
  namespace: string,
  settings: ConnectorSettings,
  sql: SqlDatabase['sql'],
): SqlDatabase {
  const isPostgres = namespace === 'public'
  const literal = (text: string) =>
    `'${(isPostgres ? text : text.replaceAll('\\', '\\\\')).replaceAll("'", "''")}'`
  return {
    name,
    namespace,
    isPostgres,
    settings: { ...settings, ...signalSettings(name, namespace) },
    sql,
    signal: (...rows) => {
      const values = rows.map(([id, type, data]) => [id, type, JSON.stringify(data)].map(literal))
      return sql(`INSERT INTO signals VALUES ${values.map((row) => `(${row.join()})`).join()}`)
    },
  }
}
