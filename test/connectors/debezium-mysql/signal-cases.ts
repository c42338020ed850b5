import { expect, test } from 'vitest'
import { waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import {
  createSqlTables,
  deliveriesOf,
  start,
  withKafkaSignals,
  testChunkKeys,
  testSnapshotCrash,
} from '../support/signal-cases.ts'
import { countNotes, createMysql } from '../support/signal-database.ts'
import type { Setup } from './capture.ts'

const KEY_TYPES = [
  ['int', '0', '2147483647', '-2147483648'],
  ['bigint unsigned', '18446744073709551614', '18446744073709551615', '1'],
  ['decimal(30,10)', '12345678901234567890.0000000002', '12345678901234567890.0000000003', '-1'],
  ['float', '1.1000001', '1.1000003', '1.1'],
  ['double', '0.30000000000000004', '1e300', '-1e-300'],
  ['varchar(9) CHARSET latin1', "'Bé''\\\\'", "'c'", "'a'"],
  ['varchar(9) CHARSET utf8mb4 COLLATE utf8mb4_bin', "'a'", "'😀'", "'B'"],
  ['varbinary(9)', "x'80'", "x'ff00'", "x''"],
  ["enum('z', 'm', 'a')", "'m'", "'a'", "'z'"],
  ['bit(9)', '2', '256', '1'],
  ['datetime(6)', "'2020-01-02 03:04:05.000002'", "'2020-01-02 03:04:05.000003'", "'1000-01-01'"],
  ['timestamp(3)', "'2020-01-02 03:04:05.120'", "'2020-01-02 04:00:00'", "'2020-01-02 03:00:00'"],
  ['time', "'09:00:00'", "'100:00:00'", "'-01:00:00'"],
  ['year', '2000', '2155', '1901'],
] as const

export function testKeyTypes(setup: () => Setup): void {
  testChunkKeys(
    () => setup().k,
    (name) => createMysql(setup().server, name),
    KEY_TYPES,
  )
}

/** This kills the worker, so no other case may be running. */
export function testSignalCrash(setup: () => Setup): void {
  const cluster = () => setup().k
  const create = (name: string) => createMysql(setup().server, name)
  testSnapshotCrash(cluster, () => createSqlTables(cluster(), create))

  test('read.only finishes on an idle server after a restart', async () => {
    const k = cluster()
    const database = await withKafkaSignals(k, await create('quiet'))
    const { name } = database
    await database.sql(
      'CREATE TABLE t (id int PRIMARY KEY, version int); INSERT INTO t VALUES (1, 0)',
    )
    await start(k, database)
    await k.connect.request('POST', `connectors/${name}/tasks/0/restart`)
    await waitWhileRunning(k, name, async () => (await countNotes(k, name, 'SKIPPED')) > 0)

    await database.signal(['load', 'execute-snapshot', { 'data-collections': [`${name}.t`] }])

    await expect
      .poll(() => deliveriesOf(k, database), { timeout: 25_000 })
      .toMatchObject([{ id: 1, isRead: true }])
    await k.connect.remove(name)
  })
}
