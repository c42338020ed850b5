// One cluster and one server of each kind are shared by all cases, because they are slow to start.
import { chmodSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import {
  startMariadb,
  startMysql,
  startPostgres,
} from '../../../fixture/launch/servers/database-servers.ts'
import { createServerDirectory } from '../../../fixture/launch/servers/external-server.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import { debeziumSinkCases, startDebeziumCopy } from '../debezium-jdbc/debezium-sink-cases.ts'
import { awkwardCases } from './awkward-cases.ts'
import { chaosSinkCases } from './chaos-sink-cases.ts'
import { complexTypeCases } from './complex-type-cases.ts'
import { connectionCases, writeCertificates, type CertificateFiles } from './connection-cases.ts'
import { sampleCases } from './sample-cases.ts'
import { postgresSinkCases, sinkCases } from './sink-cases.ts'
import { mysqlSourceCases, sourceCases } from './source-cases.ts'
import { strictCases } from './strict-cases.ts'
import { TestDatabase, type Kind } from './test-database.ts'
import { batchCases } from './writes/batch-cases.ts'
import { changeCases, writeCases } from './writes/write-cases.ts'

// No result may depend on the time zone of the worker's process.
process.env['TZ'] = 'Pacific/Chatham'

const KINDS = ['postgresql', 'mysql', 'mariadb'] as const
const ROWS_PER_ROUND = 1000
const databases = new Map<Kind, TestDatabase>()
const stopping: (() => Promise<void>)[] = []
const get = (kind: Kind) => () => databases.get(kind)!
let k: Cluster
let files: CertificateFiles

function startServer(kind: Kind) {
  const { ca, cert, key } = files
  if (kind === 'postgresql') {
    return startPostgres([
      'ssl=on',
      `ssl_ca_file=${ca}`,
      `ssl_cert_file=${cert}`,
      `ssl_key_file=${key}`,
    ])
  }
  if (kind === 'mariadb') return startMariadb()
  return startMysql([`--ssl-ca=${ca}`, `--ssl-cert=${cert}`, `--ssl-key=${key}`])
}

beforeAll(async () => {
  const properties = {
    'offset.flush.interval.ms': 200,
    'consumer.session.timeout.ms': 3000,
    'consumer.heartbeat.interval.ms': 500,
    'consumer.metadata.max.age.ms': 1000,
    'session.timeout.ms': 3000,
    'heartbeat.interval.ms': 500,
  }
  const starting = startCluster({
    brokers: 3,
    registry: true,
    properties: {
      'group.min.session.timeout.ms': 1000,
      'auto.create.topics.enable': true,
      'default.replication.factor': 3,
    },
    connect: { properties },
  })
  stopping.push(async () => (await starting).stop())
  const directory = createServerDirectory('certificates')
  stopping.push(() => rm(directory, { recursive: true }))
  chmodSync(directory, 0o755)
  files = await writeCertificates(directory)
  await Promise.all(
    KINDS.map(async (kind) => {
      const server = await startServer(kind)
      stopping.push(() => server.stop())
      const initial = new TestDatabase(
        await starting,
        kind,
        server,
        kind === 'postgresql' ? 'postgres' : 'mysql',
      )
      databases.set(kind, await initial.createDatabase('shop'))
    }),
  )
  k = await starting
})

afterAll(async () => {
  for (const stop of stopping) await stop()
})

// These run first, because the other cases leave sources that poll every MySQL database.
describe("the results of Confluent's connectors", () => {
  awkwardCases(get('postgresql'), get('mysql'))
})

// A run makes hundreds of round trips in sequence, and each would wait for those sources' polls.
// Five runs share this process, so they have the timeout of the chaos suite.
describe.concurrent.each(KINDS)('chaos on %s', { timeout: 300_000 }, (kind) => {
  chaosSinkCases(get(kind))
})

describe('values and order after DDL', () => {
  describe.concurrent.each(['postgresql', 'mysql'] as const)('on %s', (kind) => {
    changeCases(kind, get(kind))
  })
})

describe('JDBC connectors', () => {
  describe.concurrent.each(KINDS)('on %s', (kind) => {
    describe('source', () => {
      sourceCases(get(kind))
    })
    describe('sink', () => {
      sinkCases(get(kind))
    })
  })
  describe.concurrent.each(['postgresql', 'mysql'] as const)('connection to %s', (kind) => {
    connectionCases(get(kind), () => files)
  })
  describe.concurrent('source on MySQL only', () => {
    mysqlSourceCases(get('mysql'))
  })
  describe.concurrent('sink on PostgreSQL only', () => {
    postgresSinkCases(get('postgresql'))
  })
  describe.concurrent('sink in strict mode', () => {
    strictCases(get('postgresql'), get('mysql'))
  })
  describe.concurrent.each(['postgresql', 'mysql'] as const)('values and order on %s', (kind) => {
    writeCases(kind, get(kind))
  })
  describe.concurrent.each(['postgresql', 'mysql'] as const)('batches on %s', (kind) => {
    batchCases(kind, get(kind))
  })
  describe.concurrent('sql.complex.types.enable', () => {
    complexTypeCases(get('postgresql'))
  })
  describe.concurrent('samples', () => {
    sampleCases(get('postgresql'), get('mysql'), get('mariadb'))
  })
})

describe.concurrent("Debezium's JDBC sink", () => {
  debeziumSinkCases(get)
})

it('copies every row although the servers, a broker and the worker are killed', async () => {
  await k.reset()
  const all = [...databases.values()]
  const patient = { 'max.retries': 1000, 'connection.attempts': 1 }
  const countCopies = async (db: TestDatabase) =>
    Number((await db.query('SELECT count(*) FROM copies NATURAL JOIN debezium_copies'))[0]?.[0])
  const waitForCopies = (count: number) =>
    Promise.all(
      all.flatMap((db) =>
        [`${db.kind}-stream-sink`, `${db.kind}-debezium-copy`].map((sink) =>
          waitWhileRunning(k, sink, async () => (await countCopies(db)) >= count),
        ),
      ),
    )
  for (const db of all) {
    await db.query(
      'CREATE TABLE stream (id INT PRIMARY KEY)',
      'CREATE TABLE copies (id INT PRIMARY KEY)',
    )
    await db.source('stream', {
      mode: 'incrementing',
      'incrementing.column.name': 'id',
      'batch.max.rows': 10,
    })
    const keys = {
      'insert.mode': 'upsert',
      'pk.mode': 'record_value',
      'table.name.format': 'copies',
    }
    await db.sink('stream', { ...keys, ...patient, 'consumer.override.max.poll.records': 10 })
    await startDebeziumCopy(db, `${db.kind}-stream`)
  }
  const faults = [
    () => Promise.all(all.map(({ server }) => server.restart())),
    () =>
      k
        .broker(2)
        .kill()
        .then(() => k.broker(2).start()),
    () =>
      k.connect
        .worker(1)
        .kill()
        .then(() => k.connect.worker(1).start()),
  ]
  for (const [round, inject] of faults.entries()) {
    const first = round * ROWS_PER_ROUND
    const ids = Array.from({ length: ROWS_PER_ROUND }, (_, index) => `(${first + index})`)
    await Promise.all(all.map((db) => db.query(`INSERT INTO stream VALUES ${ids.join()}`)))
    // The fault starts as soon as one pipeline has copied some of the rows.
    await expect
      .poll(async () => Math.max(...(await Promise.all(all.map(countCopies)))), { interval: 5 })
      .toBeGreaterThan(first)
    await inject()
    await waitForCopies(first + ROWS_PER_ROUND)
  }
  expect(await Promise.all(all.map(countCopies))).toEqual(
    all.map(() => faults.length * ROWS_PER_ROUND),
  )
})
