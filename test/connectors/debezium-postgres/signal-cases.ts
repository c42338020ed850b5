import { expect, test } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import {
  createSqlTables,
  deliveriesOf,
  start,
  testChunkKeys,
  testSnapshotCrash,
} from '../support/signal-cases.ts'
import { countNotes, createPostgres } from '../support/signal-database.ts'

/** A transaction with synchronous_commit=on is then streamed, but stays invisible. */
export const ABSENT_STANDBY = ['synchronous_standby_names=absent', 'synchronous_commit=local']

const KEY_TYPES = [
  ['int', '0', '2147483647', '-2147483648'],
  ['bigint', '9223372036854775806', '9223372036854775807', '-1'],
  ['numeric', '0.10000000000000000001', '1e30', '0.1'],
  ['real', '1.1000001', "'Infinity'", '1.1'],
  ['text', "'a''\\'", "'😀'", "''"],
  ['bytea', "'\\x80'", "'\\xff00'", "''"],
  ['uuid', `'${'8'.repeat(32)}'`, `'${'f'.repeat(32)}'`, `'${'0'.repeat(32)}'`],
  ['timestamptz', "'2020-01-02 03:04:05.000002'", "'infinity'", "'2020-01-02 03:04:05.000001'"],
  ['date', "'2020-01-02'", "'2020-02-01'", "'0001-01-01 BC'"],
  ['inet', "'9.0.0.1'", "'10.0.0.1'", "'1.0.0.1'"],
] as const

/** This kills the worker, so no other case may be running. */
export function testSignals(cluster: () => Cluster, server: () => ExternalServer): void {
  const create = (name: string) => createPostgres(server(), name)
  testChunkKeys(cluster, create, KEY_TYPES)
  testSnapshotCrash(cluster, () => createSqlTables(cluster(), create))

  test('an incremental snapshot waits for a streamed transaction, and survives a reconnect', async () => {
    const [k, database] = [cluster(), await create('invisible')]
    const { name } = database
    const backends = (text: string) =>
      `FROM pg_stat_activity WHERE datname = '${name}' AND pid <> pg_backend_pid() AND query LIKE '%${text}%'`
    const isComplete = async () => (await countNotes(k, name, 'COMPLETED')) > 0
    await database.sql(
      'CREATE TABLE t (id int PRIMARY KEY, version int); INSERT INTO t VALUES (1, 0)',
    )
    await start(k, database)
    const update = database.sql('SET synchronous_commit = on; UPDATE t SET version = 1')
    await waitWhileRunning(k, name, async () => (await deliveriesOf(k, database)).length > 0)

    await database.signal(['load', 'execute-snapshot', { 'data-collections': ['public.t'] }])
    await waitWhileRunning(k, name, async () => {
      const ended = await database.sql(
        `SELECT pg_terminate_backend(pid) ${backends('txid_snapshot_xip')}`,
      )
      return ended.length > 0 || (await isComplete())
    })
    await database.sql(`SELECT pg_cancel_backend(pid) ${backends('SET version')}`)
    await update
    await waitWhileRunning(k, name, isComplete)

    await expect
      .poll(() => deliveriesOf(k, database))
      .toMatchObject([
        { version: 1, isRead: false },
        { version: 1, isRead: true },
      ])
    await k.connect.remove(name)
  })
}
