import type { Cluster } from '../../../fixture/index.ts'
import type { ExternalServer } from '../../../launch/servers/external-server.ts'
import { createSqlTables, testChunkKeys, testSnapshotCrash } from '../support/signal-cases.ts'
import { createPostgres } from '../support/signal-database.ts'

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
  testSnapshotCrash(cluster, () => createSqlTables(create))
}
