import { createConnection } from 'mysql2/promise'
import {
  PASSWORD,
  USER,
  type ExternalServer,
} from '../../../fixture/launch/servers/external-server.ts'

export const CLASS_NAME = 'io.debezium.connector.mysql.MySqlConnector'

let lastServerId = 1000

/** Runs statements on a new connection, and returns the rows of a single query. */
export async function runSql({ port }: Pick<ExternalServer, 'port'>, sql: string) {
  const login = { host: '127.0.0.1', port, user: USER, password: PASSWORD }
  const connection = await createConnection({
    ...login,
    multipleStatements: true,
    allowPublicKeyRetrieval: true,
  })
  try {
    const [rows] = await connection.query(sql)
    return rows as Record<string, unknown>[]
  } finally {
    await connection.end()
  }
}

/** Captures one database. Each call returns another replica ID. */
export function settingsFor({ port }: Pick<ExternalServer, 'port'>, database: string) {
  return {
    'connector.class': CLASS_NAME,
    'database.hostname': '127.0.0.1',
    'database.port': port,
    'database.user': USER,
    'database.password': PASSWORD,
    'database.server.id': ++lastServerId,
    'database.include.list': database,
    'topic.prefix': database,
    'schema.history.internal.store.only.captured.databases.ddl': true,
    'retriable.restart.connector.wait.ms': 100,
    'poll.interval.ms': 50,
  }
}
