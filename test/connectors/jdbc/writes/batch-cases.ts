// Compares the batches of both JDBC sinks with `batch.size=1`, on generated change streams.
import { it } from 'vitest'
import type { SinkTaskContext } from '../../../../connect/api/index.ts'
import { debeziumJdbcSinkPlugin } from '../../../../connectors/debezium/debezium-plugins.ts'
import { Database, selectAll } from '../../../../connectors/jdbc/database.ts'
import { jdbcSinkPlugin } from '../../../../connectors/jdbc/jdbc-plugins.ts'
import { sinkSettings } from '../../../../connectors/jdbc/sink/sink-settings.ts'
import { PASSWORD, USER } from '../../../../fixture/launch/servers/external-server.ts'
import { SimRandom } from '../../../../src/sim/sim-random.ts'
import { runOnKafkette, type CaseRecord } from '../../debezium-jdbc/sink-runs.ts'
import type { Kind, TestDatabase } from '../test-database.ts'
import { batchTables, int, KEY_COUNT, type BatchTable, type JsonField } from './batch-tables.ts'

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1)
const TIMEOUT_MS = 600_000
const MODES = ['upsert', 'update', 'upsert', 'insert'] as const
const CONFLUENT = {
  'connection.user': USER,
  'pk.mode': 'record_key',
  'max.retries': '1',
}
const SINKS = {
  failing: { plugin: jdbcSinkPlugin, settings: CONFLUENT },
  tolerant: { plugin: jdbcSinkPlugin, settings: { ...CONFLUENT, 'errors.tolerance': 'all' } },
  debezium: {
    plugin: debeziumJdbcSinkPlugin,
    settings: { 'connection.username': USER, 'primary.key.mode': 'record_key' },
  },
} as const
const PLAIN: BatchTable = { name: '', setup: ['CREATE TABLE t (id int PRIMARY KEY, p int)'] }

/** One call of `put`. */
interface Put {
  readonly sink: keyof typeof SINKS
  readonly mode: (typeof MODES)[number]
  readonly records: readonly CaseRecord[]
}

export function batchCases(kind: Kind, getServer: () => TestDatabase): void {
  const isPostgres = kind === 'postgresql'
  let schemaCount = 0
  const create = (table: BatchTable, name = `batches_${(schemaCount += 1)}`) =>
    BatchSchema.create(getServer(), name, table)

  it.for(batchTables(kind))(
    'equal single rows with $name',
    { timeout: TIMEOUT_MS },
    async (table, { expect }) => {
      const random = SimRandom.ofSeed(SEED).fork(table.name)
      const putsOf = (sink: Put['sink']) =>
        MODES.filter((mode) => mode !== 'insert' || table.hasSequence !== true).map(
          (mode): Put => ({
            sink,
            mode,
            records: changeStream(random, table),
          }),
        )
      const puts = [longDelete(table), ...(['failing', 'tolerant'] as const).flatMap(putsOf)]
      const debeziumPuts = putsOf('debezium')

      const run = async (batchSize: number) => {
        using schema = await create(table)
        const results = []
        for (const put of puts) results.push(await schema.write(put, batchSize))
        for (const put of debeziumPuts) {
          const result = await schema.write(put, batchSize)
          // This sink commits each batch, so the rows before a failure depend on the batch size.
          results.push(result.error === null ? result : result.error)
          if (result.error !== null) break
        }
        return results
      }
      expect(await run(3000)).toEqual(await run(1))
    },
  )

  it('writes more parameters and bytes than fit into one statement', async ({ expect }) => {
    const names = Array.from({ length: 270 }, (_, index) => `c${index}`)
    const setup = [`CREATE TABLE t (id int PRIMARY KEY, s text, ${names.join(' int,')} int)`]
    using schema = await create({ name: '', setup })
    const ids = Array.from({ length: 600 }, (_, id) => id)
    const write = (mode: Put['mode'], some: number[], valueOf: (id: number) => Fields | null) => {
      const records = some.map((id) => recordOf({ id: int(id) }, valueOf(id)))
      return schema.write({ sink: 'failing', mode, records }, 3000)
    }

    await write('upsert', ids, (id) => ({ c0: int(id) }))
    await write('update', ids.slice(0, 260), (id) => ({
      s: [{ type: 'string' }, 'x'.repeat(id % 100 ? 1 : 40_000)],
      ...Object.fromEntries(names.map((name) => [name, int(id)])),
    }))
    await write('upsert', ids.slice(300), () => null)
    expect(await schema.select('SELECT count(*), sum(c269), sum(length(s)) FROM t')).toEqual([
      '300,33670,120257',
    ])
  })

  it('writes the rows of a batch with few statements', async ({ expect }) => {
    // NOW is the start of the statement, and cmin is its number in the transaction.
    const logs = ['UPDATE', 'DELETE'].map(
      (event) =>
        `CREATE TRIGGER on_${event} AFTER ${event} ON t FOR EACH ROW INSERT INTO other VALUES (NOW(6))`,
    )
    const more = isPostgres ? [] : ['CREATE TABLE other (at datetime(6))', ...logs]
    using schema = await create({ ...PLAIN, setup: [...PLAIN.setup, ...more] })
    const ids = Array.from({ length: 100 }, (_, id) => id)
    const rows = ids.map((id) => recordOf({ id: int(id) }, { p: int(id) }))
    const tombstones = ids.map((id) => recordOf({ id: int(id) }, null))
    const write = (mode: Put['mode'], records: readonly CaseRecord[]) =>
      schema.write({ sink: 'failing', mode, records }, 3000)

    if (isPostgres) {
      const count = 'SELECT count(DISTINCT cmin::text), max(cmin::text::int) FROM t'
      await write(
        'upsert',
        ids.flatMap((id) => [rows[id]!, tombstones[id]!, rows[id]!]),
      )
      expect(await schema.select(count)).toEqual(['1,2'])
      await write('update', rows)
      expect(await schema.select(count)).toEqual(['1,0'])
    } else {
      await write('upsert', rows)
      await write('update', [...rows, ...tombstones])
      expect(await schema.select('SELECT count(*), count(DISTINCT at) FROM other')).toEqual([
        '200,2',
      ])
    }
  })

  it.skipIf(isPostgres)(
    'keeps the order for a trigger that the user cannot see',
    async ({ expect }) => {
      const setup = [
        ...PLAIN.setup,
        'INSERT INTO t (id) VALUES (3), (9), (20), (21)',
        'CREATE TABLE other (position serial, id int)',
        'CREATE TRIGGER hidden AFTER DELETE ON t FOR EACH ROW INSERT INTO other (id) VALUES (OLD.id)',
        `CREATE USER IF NOT EXISTS deleter IDENTIFIED BY '${PASSWORD}'`,
        'GRANT SELECT, DELETE ON * TO deleter',
      ]
      using schema = await create({ ...PLAIN, setup })
      const { tables } = await schema.write(longDelete(PLAIN), 3000, {
        'connection.user': 'deleter',
      })
      expect(tables).toEqual([[], ['1,9', '2,3', '3,21', '4,20']])
    },
  )

  it('does not wait for a locked row that the batch lacks', async ({ expect }) => {
    const ids = Array.from({ length: 20 }, (_, id) => id)
    const fill = `INSERT INTO t VALUES ${ids.map((id) => `(${id}, 0)`).join()}`
    using schema = await create({ ...PLAIN, setup: [...PLAIN.setup, fill] })
    await schema.execute('BEGIN', 'UPDATE t SET p = 1 WHERE id = 0')

    const others = [...ids.slice(1), 100, 101, 102]
    const records = [{ p: int(2) }, null].flatMap((value) =>
      others.map((id) => recordOf({ id: int(id) }, value)),
    )
    const result = await schema.write({ sink: 'failing', mode: 'update', records }, 3000)
    expect(result).toMatchObject({ error: null, retries: 0 })
  })
}

/** Has runs of neighbouring keys, so that some orders satisfy a constraint and others do not. */
function changeStream(random: SimRandom, table: BatchTable): readonly CaseRecord[] {
  const { keyOf = (id) => ({ id: int(id) }), valuesOf, hasSequence = false } = table
  const records: CaseRecord[] = []

  for (let runs = 1 + random.below(3); runs > 0; runs--) {
    const length = 8 + 4 * random.below(4)
    const first = 4 * random.below((KEY_COUNT - length) / 4 + 1)
    const step = random.below(3)
    const shift = random.below(3) - 1
    const deleteShare = [0, 0, 1, 3][random.below(4)]!
    const hasBadValues = !hasSequence && random.below(5) === 0

    for (let at = 0; at < length; at++) {
      const id = first + [at, length - 1 - at, random.below(length / 2)][step]!
      const key = keyOf(id, random.below(2) * random.below(5))
      const isBad = hasBadValues && random.below(6) === 0
      const p = isBad ? -2 - at : step === 2 ? random.below(KEY_COUNT) : id + shift
      const value = { p: int(p), ...valuesOf?.(random.below(1_000_000)) }
      records.push(recordOf(key, random.below(3) < deleteShare ? null : value))
    }
  }
  return records
}

/** Has enough tombstones for MySQL's catalog to be asked whether their order matters. */
function longDelete({ keyOf = (id) => ({ id: int(id) }) }: BatchTable): Put {
  const ids = [9, 3, 21, 20, ...Array.from({ length: 250 }, (_, at) => KEY_COUNT + at)]
  return { sink: 'failing', mode: 'upsert', records: ids.map((id) => recordOf(keyOf(id, 0), null)) }
}

type Fields = Readonly<Record<string, JsonField>>

function recordOf(key: Fields, value: Fields | null): CaseRecord {
  const textOf = (struct: Fields) => {
    const entries = Object.entries(struct)
    const fields = entries.map(([field, [schema]]) => ({ field, optional: true, ...schema }))
    const payload = Object.fromEntries(entries.map(([field, [, item]]) => [field, item]))
    return JSON.stringify({ schema: { type: 'struct', fields }, payload })
  }
  return { topic: 't', key: textOf(key), value: value && textOf(value) }
}

/** A schema, or a MySQL database, with the tables of one run. */
class BatchSchema {
  readonly #name: string
  readonly #login: Readonly<Record<string, string>>
  readonly #database: Database
  readonly #tables: readonly string[]

  private constructor({ url, isPostgres }: TestDatabase, name: string, { setup }: BatchTable) {
    this.#name = name
    this.#login = {
      'connection.url': isPostgres ? `${url}?currentSchema=${name}` : url.replace(/\w+$/, name),
      'connection.password': PASSWORD,
    }
    const properties = { ...this.#login, 'connection.user': USER }
    this.#database = new Database(sinkSettings.read(properties), properties)
    this.#tables = setup.some((sql) => sql.includes('TABLE other')) ? ['t', 'other'] : ['t']
  }

  static async create(server: TestDatabase, name: string, table: BatchTable) {
    await server.query(`CREATE SCHEMA ${name}`)
    const schema = new BatchSchema(server, name, table)
    await schema.execute(...table.setup)
    return schema
  }

  async execute(...statements: string[]) {
    const session = await this.#database.session()
    for (const sql of statements) await session.execute(sql)
  }

  async select(sql: string) {
    const rows = await selectAll(await this.#database.session(), sql)
    const textOf = (cell: unknown) => (Buffer.isBuffer(cell) ? cell.toString('hex') : String(cell))
    return rows.map((row) => row.map(textOf).join()).sort()
  }

  async write({ sink, mode, records }: Put, batchSize: number, more = {}) {
    const settings = {
      name: 'sink',
      ...SINKS[sink].settings,
      ...this.#login,
      'collection.name.format': `${this.#name}.t`,
      'insert.mode': mode,
      'delete.enabled': 'true',
      'batch.size': String(batchSize),
      ...more,
    }
    // MySQL names the position of a row in its statement.
    const normalize = (message: string) =>
      message.replaceAll(this.#name, 'schema').replace(/ at row \d+/, '')
    let retries = 0
    const reported: string[] = []
    const context: Partial<SinkTaskContext> = {
      timeout: () => void (retries += 1),
      errantRecords:
        sink === 'tolerant'
          ? {
              report: async ({ offset }, error) =>
                void reported.push(`${offset} ${normalize(String(error))}`),
            }
          : null,
    }
    const cases = [{ name: '', settings, batches: [records] }]
    const [error = null] = await runOnKafkette(cases, SINKS[sink].plugin, false, context)

    const tables = []
    for (const table of this.#tables) tables.push(await this.select(`SELECT * FROM ${table}`))
    return { error: error && normalize(error), retries, reported, tables }
  }

  [Symbol.dispose]() {
    this.#database.close()
  }
}
