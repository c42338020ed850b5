// Change streams for the JDBC sink. Every tenth record inserts or deletes the table's highest ID,
// so that this ID shows the progress.
import { isDeepStrictEqual } from 'node:util'
import type { Cluster } from '../../fixture/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { SimRandom } from '../../src/sim/sim-random.ts'
import { valuesOf, type ServerTarget } from './database-targets.ts'
import { avroSettings, ORDER_SCHEMA, orderOf, PRODUCE_ROWS, type Order } from './orders.ts'
import type { SinkLoad } from './sink-speed.ts'

export const CHANGE_KINDS = ['upsert', 'delete', 'mixed'] as const
const PROGRESS_ROWS = 10
/** A fifth of the updates go to this many rows. */
const HOT_ROWS = 1000
const KEY_SCHEMA = { type: 'record', name: 'Key', fields: [{ name: 'id', type: 'long' }] }

interface Change {
  readonly id: number
  /** Null for a tombstone. */
  readonly order: Order | null
}

export function changeLoad(
  cluster: Cluster,
  target: ServerTarget,
  kind: (typeof CHANGE_KINDS)[number],
  insertRows: number,
): SinkLoad {
  // A run also fills and reads its table, so it has half as many records as a run of inserts.
  const rows = insertRows / 2
  const tableRows = kind === 'delete' ? rows + HOT_ROWS : Math.ceil(rows / 3)
  const changes =
    kind === 'delete' ? deletes(rows, tableRows) : upserts(rows, tableRows, kind === 'mixed')
  const expected = finalRows(changes, tableRows)
  const schemas = { keySchema: { schema: KEY_SCHEMA }, valueSchema: { schema: ORDER_SCHEMA } }

  return {
    rows,
    produce: async (topic) => {
      for (const batch of divide(changes, PRODUCE_ROWS)) {
        const records = batch.map(({ id, order }) => ({ key: { id }, value: order }))
        await cluster.produce(topic, records, schemas)
      }
    },
    create: async (name) => {
      await target.create(name)
      await target.fill(name, tableRows)
    },
    connector: (name) => ({
      ...avroSettings(cluster, 'key'),
      ...avroSettings(cluster, 'value'),
      ...target.connector(name),
      'insert.mode': 'upsert',
      'pk.mode': 'record_key',
      'delete.enabled': 'true',
    }),
    progress: async (name, topic) =>
      Math.abs((await target.countRows(name, topic)) - tableRows) * PROGRESS_ROWS,
    bareSteps: (name) =>
      divide(changes, target.batchRows).map((batch) => () => writeLatest(target, name, batch)),
    finish: async (name) => {
      const found = await target.select(`SELECT * FROM ${name} ORDER BY id`)
      if (!isDeepStrictEqual(found.map(String), expected)) {
        throw new KafketteError('BENCH', `The table ${name} does not have the expected rows`)
      }
      await target.execute(`DROP TABLE ${name}`)
    },
    [Symbol.asyncDispose]: () => target[Symbol.asyncDispose](),
  }
}

/** One step of the bare loop, which skips a change if the batch has a later one for its key. */
async function writeLatest(
  target: ServerTarget,
  table: string,
  batch: readonly Change[],
): Promise<void> {
  const latest = new Map<number, Order | null>()
  for (const { id, order } of batch) latest.set(id, order)

  const orders: Order[] = []
  const deleted: number[] = []
  for (const [id, order] of latest) {
    if (order === null) deleted.push(id)
    else orders.push(order)
  }

  await target.execute('BEGIN')
  if (deleted.length > 0) await target.delete(table, deleted)
  if (orders.length > 0) await target.upsert(table, orders)
  await target.execute('COMMIT')
}

/** With `hasTombstones`, a tenth of the records delete a row, which a later upsert may restore. */
function upserts(rows: number, tableRows: number, hasTombstones: boolean): readonly Change[] {
  const random = SimRandom.ofSeed(1)
  return Array.from({ length: rows }, (_, index) => {
    const count = index + 1
    if (count % PROGRESS_ROWS === 0) {
      const id = tableRows + count / PROGRESS_ROWS
      return { id, order: orderOf(id) }
    }

    const id = 1 + random.below(random.below(5) === 0 ? HOT_ROWS : tableRows - 1)
    const isTombstone = hasTombstones && random.below(PROGRESS_ROWS - 1) === 0
    return { id, order: isTombstone ? null : { ...orderOf(id), created: count, amount: count / 4 } }
  })
}

/** Each tombstone deletes a row. The other IDs than the highest come in a random order. */
function deletes(rows: number, tableRows: number): readonly Change[] {
  const random = SimRandom.ofSeed(1)
  const others = Array.from({ length: tableRows - rows / PROGRESS_ROWS - 1 }, (_, at) => at + 1)
  return Array.from({ length: rows }, (_, index) => {
    const count = index + 1
    if (count % PROGRESS_ROWS === 0) {
      return { id: tableRows + 1 - count / PROGRESS_ROWS, order: null }
    }

    const at = random.below(others.length)
    const id = others[at]!
    others[at] = others.at(-1)!
    others.pop()
    return { id, order: null }
  })
}

/** The text of the rows that the table has after the changes, by ID. */
function finalRows(changes: readonly Change[], tableRows: number): readonly string[] {
  const byId: (Order | null)[] = Array.from({ length: tableRows }, (_, at) => orderOf(at + 1))
  for (const { id, order } of changes) byId[id - 1] = order
  return byId.flatMap((order) => (order === null ? [] : [String(valuesOf(order))]))
}

function divide(changes: readonly Change[], size: number): readonly (readonly Change[])[] {
  return Array.from({ length: Math.ceil(changes.length / size) }, (_, index) =>
    changes.slice(index * size, (index + 1) * size),
  )
}
