import { expect, test } from 'vitest'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import type { ConnectorSettings } from '../../../fixture/index.ts'
import type { WorkerPair } from '../support/java-debezium.ts'
import { valueAt } from '../support/record-differences.ts'
import {
  createSampleTable,
  EXTREME_COLUMNS,
  insertSampleRows,
  LENIENT_SESSION,
  MYSQL_COLUMNS,
  SAMPLE_ROWS,
} from './column-samples.ts'
import { runSql, settingsFor } from './database.ts'

export interface JavaSetup {
  readonly server: ExternalServer
  readonly workers: WorkerPair
}

const MODES: Readonly<Record<string, ConnectorSettings>> = {
  defaults: {},
  connect: {
    'time.precision.mode': 'connect',
    'decimal.handling.mode': 'double',
    'binary.handling.mode': 'hex',
    'bigint.unsigned.handling.mode': 'precise',
    'enable.time.adjuster': false,
  },
  isostring: {
    'time.precision.mode': 'isostring',
    'decimal.handling.mode': 'string',
    'binary.handling.mode': 'base64',
    'column.propagate.source.type': '.*',
  },
  microseconds: { 'time.precision.mode': 'microseconds' },
}
/** Each connector takes its snapshot at the binlog position of the moment. */
const SNAPSHOT_POSITION = ['value.payload.source.pos']

export function settingsWithHistory(server: ExternalServer, database: string): ConnectorSettings {
  return {
    ...settingsFor(server, database),
    'schema.history.internal.kafka.bootstrap.servers': '',
    'schema.history.internal.kafka.topic': `${database}-history`,
    'schema.history.internal.kafka.recovery.poll.interval.ms': 10,
  }
}

function runOnBoth({ server, workers }: JavaSetup, database: string, more: ConnectorSettings) {
  return workers.run(database, () => ({ ...settingsWithHistory(server, database), ...more }))
}

export function compareTypesWithJava(setup: () => JavaSetup): void {
  test.for(Object.keys(MODES))('column types match Java Debezium: %s', async (mode) => {
    const { server } = setup()
    const name = `types_${mode}`
    const columns = mode === 'defaults' ? [...MYSQL_COLUMNS, ...EXTREME_COLUMNS] : MYSQL_COLUMNS
    const run = (sql: string) => runSql(server, `${LENIENT_SESSION} USE ${name}; ${sql}`)
    await runSql(server, `CREATE DATABASE ${name}`)
    await run(createSampleTable('old', columns) + insertSampleRows('old', columns))
    await using pair = await runOnBoth(setup(), name, { ...MODES[mode] })
    await pair.read(`${name}.${name}.old`, SAMPLE_ROWS)
    await run(insertSampleRows('old', columns, 10))
    await run(createSampleTable('new', columns) + insertSampleRows('new', columns))
    const options = { count: 2 * SAMPLE_ROWS, masks: SNAPSHOT_POSITION }
    const [old] = await Promise.all([
      pair.expectSameRecords(`${name}.${name}.old`, options),
      pair.expectSameRecords(`${name}.${name}.new`, { count: SAMPLE_ROWS }),
    ])
    expect(old.filter((record) => valueAt(record, 'value.payload.op') === 'r')).toHaveLength(
      SAMPLE_ROWS,
    )
  })
}

export function compareEventsWithJava(setup: () => JavaSetup): void {
  const name = 'events'
  test('operations, DDL and transactions match Java Debezium', async () => {
    const { server } = setup()
    const run = (sql: string) => runSql(server, `USE ${name}; ${sql}`)
    await runSql(server, `CREATE DATABASE ${name}`)
    await run(`CREATE TABLE a (id INT PRIMARY KEY COMMENT 'note', v VARCHAR(9), hidden INT);
      CREATE TABLE b (v INT); INSERT INTO a VALUES (1, 'x', 1), (2, 'y', 2); INSERT INTO b VALUES (1)`)
    await using pair = await runOnBoth(setup(), name, {
      'provide.transaction.metadata': true,
      'skipped.operations': 'none',
      'include.query': true,
      'include.schema.comments': true,
      'column.exclude.list': '.*\\.hidden',
    })
    await pair.read(`${name}.${name}.b`, 1)
    await run(`SET binlog_rows_query_log_events = ON;
      BEGIN; UPDATE a SET v = 'z'; INSERT INTO b VALUES (2), (3); DELETE FROM b WHERE v = 1; COMMIT;
      UPDATE a SET id = 3 WHERE id = 1; DELETE FROM a WHERE id = 2;
      ALTER TABLE a ADD n DECIMAL(4,1) NOT NULL DEFAULT 1.5 FIRST, CHANGE v w TEXT, ADD e ENUM('p','q');
      INSERT INTO a (id, w) VALUES (4, 'w'); TRUNCATE TABLE b;
      CREATE TABLE c (x INT NOT NULL, y DATETIME(3) DEFAULT NOW(3), z BOOL, UNIQUE (x)) CHARSET latin1;
      CREATE INDEX i ON c (y); CREATE TABLE d LIKE c; RENAME TABLE d TO e; INSERT INTO e (x) VALUES (1);
      CREATE VIEW v AS SELECT 1; DROP TABLE e, c; CREATE TABLE f (x SERIAL)`)
    const masks = SNAPSHOT_POSITION
    const changes = await pair.expectSameRecords(`${name}.${name}.a`, { count: 10, masks })
    expect(changes.filter(({ value }) => value === null)).toHaveLength(2)
    await pair.expectSameRecords(`${name}.${name}.b`, { count: 6, masks })
    await pair.expectSameRecords(`${name}.${name}.e`, { count: 1 })
    await pair.expectSameRecords(`${name}.transaction`, { count: 10 })
    const times = /^value\.payload\.source\.ts_/
    await pair.expectSameRecords(name, { count: 16, masks: [...masks, times] })
  })
}
