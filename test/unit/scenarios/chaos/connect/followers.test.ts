import { expect, it } from 'vitest'
import { listStreams } from '../../../../../scenarios/chaos/connect/systems/mongodb-followers.ts'
import {
  listMysqlFollowers,
  type MysqlState,
} from '../../../../../scenarios/chaos/connect/systems/sql-followers.ts'

const ALONE: MysqlState = {
  variables: { log_bin: 'ON', wsrep_cluster_size: '0', group_replication_group_name: '' },
  threads: [{ client: 'app@host', command: 'Query' }],
  seesAllThreads: true,
  replicaAccounts: [],
}

it.each<[Partial<MysqlState>, RegExp]>([
  [{}, /^$/],
  [{ threads: [{ client: 'copier@host', command: 'Binlog Dump GTID' }] }, /reader copier@host/],
  [{ replicaAccounts: ['copier'] }, /account copier/],
  [{ seesAllThreads: false }, /PROCESS/],
  [{ seesAllThreads: false, variables: {} }, /PROCESS/],
  [{ seesAllThreads: false, variables: { log_bin: 'OFF' } }, /^$/],
  [{ variables: { log_bin: 'OFF', wsrep_cluster_size: '3' } }, /Galera/],
  [{ variables: { group_replication_group_name: 'a' } }, /replication group/],
])('the followers of a MySQL server with %j match %s', (state, expected) => {
  expect(listMysqlFollowers({ ...ALONE, ...state }).join()).toMatch(expected)
})

it.each([
  ['shop.$cmd.aggregate', '', 1],
  ['admin.$cmd.aggregate', '', 1],
  ['local.oplog.rs', '', 1],
  ['shop.orders', '', 0],
  ['shop2.$cmd.aggregate', '', 0],
  ['admin.$cmd.aggregate', 'shop.kafkette_chaos_0123456789ab', 0],
])('a cursor on %s with the filter "%s" counts as %i followers of shop', (ns, filter, count) => {
  const entry = { ns, cursor: { originatingCommand: { pipeline: [{ $match: { ns: filter } }] } } }

  expect(listStreams([entry, entry], 'shop')).toHaveLength(count)
})
