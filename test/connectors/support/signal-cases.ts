// Incremental snapshots under concurrent writes and crashes, for each Debezium source.
import { expect, test } from 'vitest'
import type { Cluster, ConnectorSettings } from '../../../fixture/index.ts'
import { createConnector, waitWhileRunning } from '../../support/fixture/connector-runs.ts'
import { countNotes, type SignalDatabase, type SqlDatabase } from './signal-database.ts'

/** The table `t` has `ROWS` rows, with IDs from 0 and the version 0. */
export interface VersionedTable {
  readonly database: SignalDatabase
  readonly settings?: ConnectorSettings
  /** Gives some rows a version, and deletes another. */
  change(ids: readonly number[], version: number, deletedId: number): Promise<unknown>
}

interface Delivery {
  readonly id: number
  /** Infinite after a delete. */
  readonly version: number
  readonly isRead: boolean
  readonly run: unknown
}

export const ROWS = 300
const SETTINGS = {
  'snapshot.mode': 'no_data',
  'topic.creation.default.partitions': 1,
  'topic.creation.default.replication.factor': 1,
  'tombstones.on.delete': false,
  'incremental.snapshot.chunk.size': 8,
  'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'key.converter.schemas.enable': false,
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': false,
}

export async function start(
  k: Cluster,
  { name, settings }: SignalDatabase,
  more?: ConnectorSettings,
) {
  await createConnector(k, name, { ...settings, ...SETTINGS, ...more })
  const hasStarted = async () =>
    (await countNotes(k, name, 'SKIPPED')) + (await countNotes(k, name, 'COMPLETED')) > 0
  await waitWhileRunning(k, name, hasStarted)
}

async function notesOf(k: Cluster, name: string, id: string) {
  const notes = (await k.read(`${name}.notes`)).map(
    ({ value }) => JSON.parse(value!) as { id: string; type: string },
  )
  return notes.filter((note) => note.id === id).map(({ type }) => type)
}

export async function deliveriesOf(
  k: Cluster,
  { name, namespace }: SignalDatabase,
): Promise<Delivery[]> {
  const records = await k.read(`${name}.${namespace}.t`).catch(() => [])
  return records.map(({ key, value, headers }) => {
    const { op, after } = JSON.parse(value!) as { op: string; after: unknown }
    // MongoDB's documents and keys are text.
    const row = (typeof after === 'string' ? JSON.parse(after) : after) as {
      version: number
    } | null
    const id = Number((JSON.parse(key!) as { id: unknown }).id)
    const run = headers['__debezium.context.runId']
    return { id, version: row?.version ?? Infinity, isRead: op === 'r', run }
  })
}

/** Changes the rows around the snapshot's position until it completes. Returns the final versions. */
async function writeUntilComplete(k: Cluster, table: VersionedTable) {
  const { database } = table
  const versions = new Map(Array.from({ length: ROWS }, (_, id) => [id, 0]))
  let version = 0
  await waitWhileRunning(k, database.name, async () => {
    const position = (await deliveriesOf(k, database)).findLast(({ isRead }) => isRead)?.id ?? 0
    const [ids, deletedId] = [[4, 9, 14, 19].map((ahead) => position + ahead), position + 10]
    version += 1
    await table.change(ids, version, deletedId)
    for (const id of ids) if (versions.has(id)) versions.set(id, version)
    versions.delete(deletedId)
    return (await notesOf(k, database.name, 'load')).includes('COMPLETED')
  })
  return versions
}

async function storedKeyOf(k: Cluster, name: string) {
  const { offsets } = (await k.connect.request('GET', `connectors/${name}/offsets`)) as {
    offsets: { offset: Record<string, unknown> }[]
  }
  return String(offsets[0]?.offset['incremental_snapshot_primary_key'])
}

/** This kills the worker, so no other case may be running. */
export function testSnapshotCrash(
  cluster: () => Cluster,
  create: () => Promise<readonly VersionedTable[]>,
): void {
  test('an incremental snapshot survives writes and a killed worker, and publishes no stale row', async () => {
    const [k, tables] = [cluster(), await create()]
    const databases = tables.map(({ database }) => database)
    await Promise.all(tables.map(({ database, settings }) => start(k, database, settings)))
    // A paused snapshot cannot finish before the first crash, and resumes when its task restarts.
    await Promise.all(
      databases.map(async (database) => {
        const data = { 'data-collections': [`${database.namespace}.t`] }
        await database.signal(['load', 'execute-snapshot', data], ['pause', 'pause-snapshot', {}])
        await waitWhileRunning(k, database.name, async () =>
          (await storedKeyOf(k, database.name)).startsWith('aced000575'),
        )
      }),
    )
    const writes = Promise.all(tables.map((table) => writeUntilComplete(k, table)))
    const crash = async () => {
      await k.connect.worker(1).kill()
      await k.connect.worker(1).start()
    }

    await crash()
    await waitWhileRunning(k, databases[0]!.name, async () => {
      const all = await Promise.all(databases.map((database) => deliveriesOf(k, database)))
      return all.flat().some(({ isRead, id }) => isRead && id > 40)
    })
    await crash()

    const results = await writes
    for (const [index, database] of databases.entries()) {
      await expect
        .poll(async () => {
          const latest = new Map(
            (await deliveriesOf(k, database)).map(({ id, version }) => [id, version]),
          )
          return new Map([...latest].filter(([, version]) => version !== Infinity))
        })
        .toEqual(results[index])
      const deliveries = await deliveriesOf(k, database)
      // A restart may repeat changes, so versions are ordered only within one run of the task.
      const stale = deliveries.filter(
        ({ id, version, isRead, run }, at) =>
          isRead &&
          deliveries
            .slice(0, at)
            .some((other) => other.id === id && other.run === run && other.version > version),
      )
      expect(stale).toEqual([])
      const reads = deliveries.filter(({ isRead }) => isRead)
      expect(reads.filter(({ id }) => id === 0)).toHaveLength(1)
      expect(new Set(reads.map(({ run }) => run)).size).toBeGreaterThan(1)
      await k.connect.remove(database.name)
    }
  })
}

/** Returns the database with a `signal` that produces to Kafka, and read-only settings for it. */
export async function withKafkaSignals(k: Cluster, database: SqlDatabase): Promise<SqlDatabase> {
  const topic = `${database.name}-signal`
  await k.admin.createTopics([{ name: topic }])
  return {
    ...database,
    settings: {
      ...database.settings,
      'read.only': true,
      'signal.data.collection': '',
      'signal.enabled.channels': 'kafka',
      'signal.kafka.bootstrap.servers': k.bootstrapServers,
    },
    signal: (...rows) =>
      k.produce(
        topic,
        rows.map(([id, type, data]) => ({ key: database.name, value: { id, type, data } })),
      ),
  }
}

/** Has signals from the table and from Kafka, and a composite key that starts with text. */
export function createSqlTables(
  k: Cluster,
  create: (name: string) => Promise<SqlDatabase>,
): Promise<VersionedTable[]> {
  const rows = Array.from(
    { length: ROWS },
    (_, id) => `('é${String(Math.floor(id / 7)).padStart(3, '0')}', ${id}, 0)`,
  )
  return Promise.all(
    ['table', 'kafka'].map(async (channel) => {
      const created = await create(`crash_${channel}`)
      const database = channel === 'kafka' ? await withKafkaSignals(k, created) : created
      await database.sql(`CREATE TABLE t (part varchar(9), id int, version int, PRIMARY KEY (part, id));
        INSERT INTO t VALUES ${rows.join()}`)
      const change = (ids: readonly number[], version: number, deletedId: number) =>
        database.sql(
          `UPDATE t SET version = ${version} WHERE id IN (${ids.join()}); DELETE FROM t WHERE id = ${deletedId}`,
        )
      return { database, change }
    }),
  )
}

/** Each entry has a column type and its middle, highest and lowest value. A fourth row has null. */
export function testChunkKeys(
  cluster: () => Cluster,
  create: (name: string) => Promise<SqlDatabase>,
  types: readonly (readonly [type: string, ...values: string[]])[],
): void {
  test('chunks of one row follow keys of every type, and names cannot escape into SQL', async () => {
    const [k, database] = [cluster(), await create('chunk_keys')]
    const { name, namespace, isPostgres } = database
    const quote = (text: string) =>
      isPostgres ? `"${text.replaceAll('"', '""')}"` : `\`${text.replaceAll('`', '``')}\``
    // The first name is also an alias in the chunk query.
    const columns = types.map((_, index) => (index === 0 ? 'c0' : `k${index}'"\`; --`))
    const rows = [1, 2, 3, 4].map(
      (id) => `(${[id, ...types.map((type) => type[id] ?? 'NULL')].join()})`,
    )
    const definitions = types.map(([type], index) => `${quote(columns[index]!)} ${type} NULL`)
    await database.sql(`CREATE TABLE ${quote("t.'; --")} (id int PRIMARY KEY, ${definitions.join()});
      INSERT INTO ${quote("t.'; --")} VALUES ${rows.join()}`)
    await start(k, database, { 'read.only': true, 'incremental.snapshot.chunk.size': 1 })

    const table = { 'data-collections': [`${quote(namespace)}.${quote("t.'; --")}`] }
    await database.signal(
      ...[...columns, 'id; DROP TABLE signals'].map(
        (column, index) =>
          [`key${index}`, 'execute-snapshot', { ...table, 'surrogate-key': column }] as const,
      ),
    )
    const last = `key${columns.length}`
    await waitWhileRunning(k, name, async () =>
      (await notesOf(k, name, last)).includes('COMPLETED'),
    )

    const { length } = types
    const records = await k.read(`${name}.${namespace}.t.___--`, { count: 4 * length })
    const ids = records.map(({ key }) => (JSON.parse(key!) as { id: number }).id)
    const order = isPostgres ? [3, 1, 2, 4] : [4, 3, 1, 2]
    expect(types.map(([type], index) => [type, ids.slice(4 * index, 4 * index + 4)])).toEqual(
      types.map(([type]) => [type, order]),
    )
    expect(await database.sql('SELECT id FROM signals')).toHaveLength(length + 1)
    await k.connect.remove(name)
  })
}
