import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { onTestFinished } from 'vitest'
import { startConnector, type TestSettings } from '../../../../connectors/testing.ts'

const JSON_WITH_SCHEMAS = {
  'key.converter.schemas.enable': true,
  'value.converter.schemas.enable': true,
  'offset.flush.interval.ms': 20,
}

/** Creates a database that lasts until the end of the test. */
export function sqliteFile(setup = '') {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-jdbc-'))
  const path = join(directory, 'test.db')
  const database = new DatabaseSync(path)
  database.exec(`PRAGMA synchronous = OFF; ${setup}`)
  onTestFinished(() => {
    database.close()
    rmSync(directory, { recursive: true })
  })
  const start = async (kind: 'Source' | 'Sink', settings: TestSettings) => {
    const config = {
      'connector.class': `io.confluent.connect.jdbc.Jdbc${kind}Connector`,
      'connection.url': `jdbc:sqlite:${path}?synchronous=off`,
      ...settings,
    }
    const connector = await startConnector({ config, worker: JSON_WITH_SCHEMAS })
    onTestFinished(() => connector.stop())
    return connector
  }
  return {
    path,
    exec: (sql: string) => database.exec(sql),
    rows: (sql: string) => database.prepare(sql).all().map(Object.values),
    source: (settings: TestSettings) => start('Source', { 'poll.interval.ms': 50, ...settings }),
    sink: (settings: TestSettings) =>
      start('Sink', { topics: 't', 'retry.backoff.ms': 10, ...settings }),
  }
}
