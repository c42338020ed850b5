// Each server has the superuser USER with PASSWORD, and logs changes for change data capture.
import { chmodSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { findFreePort } from '../../src/real/free-port.ts'
import { LaunchedProcess, type Command } from '../process/launched-process.ts'
import { createServerDirectory, ExternalServer, PASSWORD, USER } from './external-server.ts'
import { condaProgram, mariadbProgram, postgresProgram } from './server-software.ts'

const CREATE_USER = [
  `CREATE USER IF NOT EXISTS ${USER}@'%' IDENTIFIED BY '${PASSWORD}';`,
  `GRANT ALL ON *.* TO ${USER}@'%' WITH GRANT OPTION;`,
]
/** A killed process loses nothing with these, because the operating system keeps its writes. */
const WITHOUT_SYNC = ['--sync-binlog=0', '--innodb-flush-log-at-trx-commit=2']

/** `settings` are `name=value` pairs. */
export async function startPostgres(settings: readonly string[] = []): Promise<ExternalServer> {
  const directory = createServerDirectory('postgres')
  const data = join(directory, 'data')
  const passwordFile = join(directory, 'password')
  writeFileSync(passwordFile, PASSWORD)
  chmodSync(directory, 0o777)
  const login = ['--auth=scram-sha-256', `--username=${USER}`, `--pwfile=${passwordFile}`]
  const initialize = ['-D', data, ...login, '--encoding=UTF8', '--no-locale', '--no-sync']
  await new LaunchedProcess(withoutRoot(postgresProgram('initdb'), initialize), {
    cwd: directory,
  }).succeeded()
  const port = await findFreePort()
  const all = ['wal_level=logical', 'fsync=off', 'max_replication_slots=64', 'max_wal_senders=64']
  const options = [...all, ...settings].flatMap((setting) => ['-c', setting])
  const address = ['-h', '127.0.0.1', '-p', String(port), '-k', '']
  return await ExternalServer.start({
    name: 'PostgreSQL',
    port,
    directory,
    command: withoutRoot(postgresProgram('postgres'), ['-D', data, ...address, ...options]),
    // SIGKILL would leave the backends running. This is the immediate shutdown, without a checkpoint.
    crashSignal: 'SIGQUIT',
    isReady: ({ stderr }) => stderr.includes('ready to accept connections'),
  })
}

/** `options` are command-line options, such as `--gtid-mode=ON`. */
export async function startMysql(options: readonly string[] = []): Promise<ExternalServer> {
  const mysqld = await condaProgram('mysqld')
  const small = ['--innodb-redo-log-capacity=32M', '--innodb-flush-method=nosync']
  const initialize: Command = [mysqld, '--no-defaults', '--initialize-insecure', ...small]
  const own = [...small, '--mysqlx=OFF', ...options]
  return await startMysqlFamily('MySQL', initialize, [mysqld, '--no-defaults', ...own])
}

export async function startMariadb(options: readonly string[] = []): Promise<ExternalServer> {
  const initialize: Command = [mariadbProgram('mariadb-install-db'), '--no-defaults']
  const own = ['--log-bin=binlog', '--binlog-format=ROW', '--character-set-server=utf8mb4']
  return await startMysqlFamily(
    'MariaDB',
    [...initialize, '--skip-test-db', '--skip-name-resolve'],
    [mariadbProgram('mariadbd'), '--no-defaults', ...own, ...options],
  )
}

async function startMysqlFamily(
  name: string,
  initialize: Command,
  run: Command,
): Promise<ExternalServer> {
  const directory = createServerDirectory(name.toLowerCase())
  const data = [
    `--datadir=${join(directory, 'data')}`,
    // A starting server deletes the temporary tables in this directory, even another server's.
    `--tmpdir=${directory}`,
    `--user=${userInfo().username}`,
  ]
  await new LaunchedProcess([...initialize, ...data], { name }).succeeded()
  const script = join(directory, 'user.sql')
  writeFileSync(script, ['SET sql_log_bin = 0;', ...CREATE_USER].join('\n'))
  const port = await findFreePort()
  const address = ['--bind-address=127.0.0.1', `--port=${port}`, `--socket=${directory}/socket`]
  const common = ['--server-id=1', '--skip-name-resolve', `--init-file=${script}`, ...WITHOUT_SYNC]
  return await ExternalServer.start({
    name,
    port,
    directory,
    command: [...run, ...data, ...address, ...common],
    isReady: ({ stderr }) => stderr.includes('ready for connections'),
  })
}

/** The connection string of a server from `startMongo`, or of a proxy in front of it. */
export function mongoUri(port: number): string {
  return `mongodb://${USER}:${PASSWORD}@127.0.0.1:${port}/?directConnection=true`
}

/** Starts the replica set `rs0` with one member. `options` are command-line options. */
export async function startMongo(options: readonly string[] = []): Promise<ExternalServer> {
  const directory = createServerDirectory('mongodb')
  const keyFile = join(directory, 'key')
  writeFileSync(keyFile, 'dummysecret', { mode: 0o600 })
  const port = await findFreePort()
  const address = ['--bind_ip=127.0.0.1', `--port=${port}`, '--nounixsocket']
  const own = [`--dbpath=${directory}`, '--replSet=rs0', `--keyFile=${keyFile}`]
  const small = [
    '--wiredTigerCacheSizeGB=0.5',
    '--setParameter=diagnosticDataCollectionEnabled=false',
  ]
  let isInitiated = false
  return await ExternalServer.start({
    name: 'MongoDB',
    port,
    directory,
    command: [await condaProgram('mongod'), ...address, ...own, ...small, ...options],
    isReady: async () => {
      const { MongoClient } = await import('mongodb')
      // Until the first user exists, MongoDB lets a local client initiate the set and create one.
      const probe = { directConnection: true, serverSelectionTimeoutMS: 500 }
      await using client = new MongoClient(`mongodb://127.0.0.1:${port}`, probe)
      const admin = client.db('admin')
      const hello = await admin.command({ hello: 1 }).catch(() => null)
      if (hello === null) return false
      if (!isInitiated && hello.setName === undefined) {
        const members = [{ _id: 0, host: `127.0.0.1:${port}` }]
        await admin.command({ replSetInitiate: { _id: 'rs0', members } })
      }
      if (hello.isWritablePrimary !== true) return false
      if (!isInitiated) await admin.command({ createUser: USER, pwd: PASSWORD, roles: ['root'] })
      isInitiated = true
      return true
    },
  })
}

/** PostgreSQL refuses to run as root. */
function withoutRoot(program: string, args: readonly string[]): Command {
  if (process.getuid?.() !== 0) return [program, ...args]
  return ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups', program, ...args]
}
