// Batches whose result depends on the order of their rows, or on where a statement ends.
import { ID, type CaseRecord } from '../../debezium-jdbc/sink-runs.ts'

export interface OrderSample {
  readonly name: string
  readonly mode: 'insert' | 'upsert' | 'update'
  /** The table that is named `ID` is compared. */
  readonly setup: readonly string[]
  readonly records: readonly CaseRecord[]
  readonly settings?: Readonly<Record<string, string>>
  /** Confluent's sink may fail although the records are in a valid order. */
  readonly spansTables?: boolean
}

type Id = number | string

const struct = (field: string, value: Id | null) =>
  JSON.stringify({
    schema: {
      type: 'struct',
      fields: [{ field, type: typeof value === 'string' ? 'string' : 'int32', optional: true }],
    },
    payload: { [field]: value },
  })
const put = (id: Id, p: number | null, topic = ID): CaseRecord => ({
  topic,
  key: struct('id', id),
  value: struct('p', p),
})
const remove = (id: Id, topic = ID): CaseRecord => ({ topic, key: struct('id', id), value: null })
const table = (more = '', id = 'int', name = ID) =>
  `CREATE TABLE ${name} (id ${id} PRIMARY KEY, p int${more})`

/** Enough rows for the sink to merge them into one statement. */
const UP = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]
const DOWN = UP.toReversed()
const CHAIN = UP.map((id) => put(id, id - 1 || null))
const FILL = `INSERT INTO ${ID} VALUES ${UP.map((id) => `(${id}, ${id - 1 || null})`).join()}`
const TREE = table(`, FOREIGN KEY (p) REFERENCES ${ID} (id)`)
const UNIQUE = [table(' UNIQUE'), FILL]
const WATCHED = `${ID}_watched`

export function orderSamples(isPostgres: boolean): readonly OrderSample[] {
  const samples: OrderSample[] = []
  const add = (
    name: string,
    mode: OrderSample['mode'],
    setup: string[],
    records: CaseRecord[],
    more = {},
  ) => samples.push({ name: `${mode}: ${name}`, mode, setup, records, ...more })

  for (const mode of ['insert', 'upsert'] as const) {
    add('parents first', mode, [TREE], CHAIN)
    add('children first', mode, [TREE], CHAIN.toReversed())
    add('a trigger that counts rows', mode, audit(isPostgres), [
      ...DOWN.map((id) => put(id, 0, WATCHED)),
      ...[3, 9, 1, 5].map((id) => remove(id, WATCHED)),
    ])
  }
  add(
    'deletes of children first',
    'upsert',
    [TREE, FILL],
    DOWN.map((id) => remove(id)),
  )
  add(
    'deletes of parents first',
    'upsert',
    [TREE, FILL],
    UP.map((id) => remove(id)),
  )
  add('a delete frees a unique value', 'upsert', UNIQUE, [put(11, 11), remove(3), put(12, 2)])

  const spellings = UP.map((p) => put(`a${' '.repeat(p)}`, p))
  for (const mode of ['upsert', 'update'] as const) {
    add(
      'unique values move in a valid order',
      mode,
      UNIQUE,
      DOWN.map((id) => put(id, id)),
    )
    add(
      'unique values collide',
      mode,
      UNIQUE,
      UP.map((id) => put(id, id)),
    )
    add(
      'repeated keys',
      mode,
      [table(), FILL],
      UP.map((p) => put(p % 3, p)),
    )
    add(
      'equal keys with different text',
      mode,
      [table('', 'char(20)'), `INSERT INTO ${ID} VALUES ('a', 0)`],
      spellings,
    )
  }

  if (isPostgres) {
    add(
      'a deferrable constraint',
      'upsert',
      [table(' UNIQUE DEFERRABLE'), FILL],
      UP.map((id) => put(id, id)),
    )
    const settings = { 'connection.url': '?reWriteBatchedInserts=true' }
    add('rewritten, with a repeated key', 'upsert', [table()], [put(1, 1), put(1, 2)], { settings })
    add(
      'rewritten, with a key in two statements',
      'upsert',
      [table()],
      [put(1, 1), put(2, 2), put(1, 3)],
      { settings },
    )
    add('rewritten, children first', 'upsert', [TREE], [put(2, 1), put(1, null)], { settings })
  } else {
    add(
      'a null in MyISAM',
      'insert',
      [`${table(' NOT NULL')} ENGINE = MyISAM`],
      [put(1, 1), put(2, null)],
    )
  }

  // Only Debezium's sink has this setting.
  const reduced = { settings: { 'use.reduction.buffer': 'true' } }
  add('reduced, a delete frees a value', 'upsert', UNIQUE, [remove(3), put(12, 2)], reduced)

  // The order of the tables in Confluent's sink depends on their names.
  for (const suffix of ['a', 'owners', 'parent']) {
    const parent = `${ID}_${suffix}`
    const setup = [table('', 'int', parent), table(`, FOREIGN KEY (p) REFERENCES ${parent} (id)`)]
    const inserts = [put(1, null), put(1, 0, parent), put(2, 1)]
    const more = { spansTables: true }
    add(`a row for ${suffix} comes first`, 'upsert', setup, inserts.slice(1), more)
    add(`a row for ${suffix} comes second`, 'upsert', setup, inserts, more)
    add(
      `a row for ${suffix} is deleted and restored`,
      'upsert',
      setup,
      [...inserts.slice(1), remove(2), remove(1, parent), put(1, 0, parent), put(3, 1)],
      more,
    )
  }
  // Each change of settings starts a task.
  return samples.toSorted((a, b) => a.mode.localeCompare(b.mode))
}

/** Logs each inserted or deleted ID with the number of rows that its trigger sees. */
function audit(isPostgres: boolean): string[] {
  const triggers = Object.entries({ INSERT: 'NEW.id', DELETE: '-OLD.id' }).map(([event, id]) => {
    const name = `${ID}_${event}`
    const log = `INSERT INTO ${ID} SELECT ${id}, count(*) FROM ${WATCHED}`
    const trigger = `CREATE TRIGGER ${name} AFTER ${event} ON ${WATCHED} FOR EACH ROW`
    if (!isPostgres) return `${trigger} ${log}`
    return `CREATE FUNCTION ${name}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ${log}; RETURN NULL; END';
      ${trigger} EXECUTE FUNCTION ${name}()`
  })
  return [table(), table('', 'int', WATCHED), ...triggers]
}
