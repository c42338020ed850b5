// Finds out what would receive the changes to a new table in PostgreSQL or MySQL. It only reads.
import type { MysqlTarget, PostgresTarget } from '../../../../connectors/jdbc/index.ts'
import { poll } from '../../../../src/real/until.ts'
import { toText } from '../../external/hook-output.ts'
import { unknownFollowers, type FollowerSearch } from './external-system.ts'
import { ScratchDatabase } from './tables/scratch-database.ts'

/** A connection that is closing is counted for a moment after it has left the process list. */
const SETTLE = { timeoutMs: 1000, everyMs: 100 }

/** Every role can read these catalogs by default. pgoutput sends only what a publication includes. */
const POSTGRES_FOLLOWERS = `
  SELECT format('the publication %I, which is FOR ALL TABLES', pubname) FROM pg_publication WHERE puballtables
  UNION ALL SELECT format('the replication slot %I (%s)', slot_name, coalesce(plugin, 'physical'))
    FROM pg_replication_slots
    WHERE slot_type = 'physical' OR (database = current_database() AND plugin <> 'pgoutput')
  UNION ALL SELECT format('a standby or WAL receiver of the user %I', usename) FROM pg_stat_activity
    WHERE datid IS NULL AND pid IN (SELECT pid FROM pg_stat_replication EXCEPT SELECT active_pid FROM pg_replication_slots)
  UNION ALL SELECT format('the event trigger %I, which can publish or record a new table', evtname)
    FROM pg_event_trigger t WHERE evtenabled IN ('O', 'A') AND evtevent LIKE 'ddl%'
      AND (evttags IS NULL OR 'CREATE TABLE' = ANY (evttags))
      AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = t.tableoid AND objid = t.oid AND deptype = 'e')`

/** Unless the default schema is writable, a copy is created beside its original. */
const SCHEMA_PUBLICATIONS = `
  SELECT format('the publication %I, which is FOR TABLES IN SCHEMA %I', pubname, nspname)
  FROM pg_publication_namespace JOIN pg_publication p ON p.oid = pnpubid JOIN pg_namespace n ON n.oid = pnnspid
  WHERE has_schema_privilege(n.oid, 'CREATE')
    AND (nspname = current_schema() OR has_schema_privilege(current_schema(), 'CREATE') IS NOT TRUE)`

/** An account that can read the binlog but no table is the only trace of a disconnected replica. */
const REPLICA_ACCOUNTS = `
  SELECT grantee FROM information_schema.user_privileges
  WHERE privilege_type = 'REPLICATION SLAVE' AND grantee NOT IN (
    SELECT grantee FROM information_schema.user_privileges WHERE privilege_type = 'SELECT'
    UNION SELECT grantee FROM information_schema.schema_privileges
    UNION SELECT grantee FROM information_schema.table_privileges)`

export interface MysqlState {
  /** System and status variables, by their names in lower case. */
  readonly variables: Readonly<Record<string, string>>
  /** The server's threads. Without the PROCESS privilege, MySQL lists only the login's own. */
  readonly threads: readonly { readonly client: string; readonly command: string }[]
  readonly seesAllThreads: boolean
  readonly replicaAccounts: readonly string[]
}

export function sqlFollowers(target: PostgresTarget | MysqlTarget): FollowerSearch {
  if (target.kind === 'postgres') {
    return {
      undetectable: 'a WAL archive, or a disconnected standby without a slot',
      find: () => search(target, findInPostgres),
    }
  }

  // CREATE DATABASE IF NOT EXISTS would already reach the binlog.
  const server = { ...target, login: { ...target.login, database: null } }
  return {
    undetectable: 'every disconnected replica or binlog reader',
    find: () => search(server, async (database) => listMysqlFollowers(await readMysql(database))),
  }
}

export function listMysqlFollowers(state: MysqlState): readonly string[] {
  const { variables, threads, seesAllThreads, replicaAccounts } = state
  if (Number(variables['wsrep_cluster_size']) > 1) return ['the other nodes of the Galera cluster']
  if (variables['group_replication_group_name']) return ['the members of the replication group']
  if (variables['log_bin'] === 'OFF') return []

  const readers = threads.filter(({ command }) => command.startsWith('Binlog Dump'))
  if (readers.length > 0)
    return readers.map(({ client }) => `the replica or binlog reader ${client}`)

  if (!seesAllThreads)
    return unknownFollowers('other users are connected, and the login lacks the PROCESS privilege')
  return replicaAccounts.map((name) => `any replica that uses the replication account ${name}`)
}

async function search(
  target: PostgresTarget | MysqlTarget,
  find: (database: ScratchDatabase) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const database = new ScratchDatabase(target, '')
  try {
    // A failed login is an error that no consent would resolve.
    await database.select('SELECT 1')
    return await find(database).catch(unknownFollowers)
  } finally {
    await database.close()
  }
}

async function findInPostgres(database: ScratchDatabase): Promise<readonly string[]> {
  const since15 = await database.select(
    "SELECT 1 WHERE to_regclass('pg_publication_namespace') IS NOT NULL",
  )
  const queries = [POSTGRES_FOLLOWERS, ...(since15.length > 0 ? [SCHEMA_PUBLICATIONS] : [])]
  return (await selectText(database, queries.join(' UNION ALL '))).flat()
}

async function readMysql(database: ScratchDatabase): Promise<MysqlState> {
  const show = async (kind: string, names: string): Promise<MysqlState['variables']> => {
    const rows = await selectText(database, `SHOW GLOBAL ${kind} WHERE Variable_name IN (${names})`)
    return Object.fromEntries(rows.map(([name = '', value = '']) => [name.toLowerCase(), value]))
  }
  const countConnections = async (): Promise<number> =>
    Number((await show('STATUS', "'Threads_connected'"))['threads_connected'])

  // Every login can count the connections, and so can tell whether its process list is complete.
  let threads: MysqlState['threads'] = []
  const isComplete = await poll(SETTLE, async () => {
    const before = await countConnections()
    const rows = await selectText(database, 'SHOW PROCESSLIST')
    threads = rows.map(([, user, host, , command = '']) => ({ client: `${user}@${host}`, command }))
    return threads.length >= Math.max(before, await countConnections()) || null
  })

  return {
    variables: {
      ...(await show('VARIABLES', "'log_bin', 'group_replication_group_name'")),
      ...(await show('STATUS', "'wsrep_cluster_size'")),
    },
    threads,
    seesAllThreads: isComplete !== null,
    replicaAccounts: (await selectText(database, REPLICA_ACCOUNTS)).flat(),
  }
}

async function selectText(database: ScratchDatabase, sql: string): Promise<readonly string[][]> {
  const rows = await database.select(sql)
  return rows.map((row) => Object.values(row).map((cell) => toText(cell) ?? ''))
}
