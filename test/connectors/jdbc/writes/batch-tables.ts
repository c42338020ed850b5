// Tables in which the result of a batch depends on its order, or on which keys are equal.
import type { Kind } from '../test-database.ts'

/** A field's schema and value, as JsonConverter writes them. */
export type JsonField = readonly [schema: object, value: unknown]

export interface BatchTable {
  readonly name: string
  /** Creates the table `t` with the column `p`, and optionally `other`. Both are compared. */
  readonly setup: readonly string[]
  /** The `variant` selects one of the spellings of the key. */
  readonly keyOf?: (id: number, variant: number) => Readonly<Record<string, JsonField>>
  readonly valuesOf?: (seed: number) => Readonly<Record<string, JsonField>>
  /** A failed transaction leaves gaps in a sequence, so the stream has no bad values. */
  readonly hasSequence?: boolean
}

export const KEY_COUNT = 48
const IDS = Array.from({ length: KEY_COUNT }, (_, id) => id)

export const int = (value: number | null): JsonField => [{ type: 'int32' }, value]
const text = (value: string | null): JsonField => [{ type: 'string' }, value]
const pick = <T>(items: readonly T[], seed: number): T => items[seed % items.length]!
const table = (key: string, more = '') => `CREATE TABLE t (${key}, p int CHECK (p >= -1)${more})`
const rowsOf = (rowOf: (id: number) => string, ids = IDS) =>
  ids.map((id) => `(${rowOf(id)})`).join()
const fill = (keyOf: (id: number) => string = String, columns = 'id') =>
  `INSERT INTO t (${columns}, p) VALUES ${rowsOf((id) => `${keyOf(id)}, ${id % 4 ? id - 1 : 'NULL'}`)}`
const uuid = (id: number) => `abcdef00-0000-0000-0000-${String(id).padStart(12, '0')}`
const ID = 'id int PRIMARY KEY'

function decimal(unscaled: bigint, scale: number): JsonField {
  const name = 'org.apache.kafka.connect.data.Decimal'
  const bytes = Buffer.from(unscaled.toString(16).padStart(60, '0'), 'hex')
  return [{ type: 'bytes', name, parameters: { scale: String(scale) } }, bytes.toString('base64')]
}

export function batchTables(kind: Kind): readonly BatchTable[] {
  const isPostgres = kind === 'postgresql'
  const bytesType = isPostgres ? 'bytea' : 'varbinary(9)'
  const spelled = (id: number, variant: number) => ({
    id: text(pick([`k${id}`, `K${id}`, `k${id} `, `k${id}    `, `k${id}\\'`], variant)),
  })
  const named = fill((id) => `'k${id}'`)
  const referenced = (action: string) => [
    table(ID),
    fill(),
    `CREATE TABLE other (a int, b int, FOREIGN KEY (a) REFERENCES t (id) ${action}, FOREIGN KEY (b) REFERENCES t (id))`,
    'INSERT INTO other VALUES (20, 21), (31, 30)',
  ]

  const common: BatchTable[] = [
    { name: 'a primary key', setup: [table(ID), fill()] },
    { name: 'a second unique column', setup: [table(ID, ', UNIQUE (p)'), fill()] },
    ...['', 'ON DELETE CASCADE', 'ON DELETE SET NULL'].map((action) => ({
      name: `a reference to itself ${action}`.trim(),
      setup: [`CREATE TABLE t (${ID}, p int, FOREIGN KEY (p) REFERENCES t (id) ${action})`, fill()],
    })),
    { name: 'references from another table', setup: referenced('') },
    { name: 'a cascade to another table', setup: referenced('ON DELETE CASCADE') },
    {
      name: 'a reference to another table',
      setup: [
        `CREATE TABLE other (${ID})`,
        `INSERT INTO other VALUES ${rowsOf(String)}`,
        table(ID, ', FOREIGN KEY (p) REFERENCES other (id)'),
        fill(),
      ],
    },
    { name: 'row triggers', setup: [table(ID), fill(), ...auditTriggers(isPostgres)] },
    {
      name: 'null keys',
      setup: [table('id int UNIQUE'), fill()],
      keyOf: (id, variant) => ({ id: int(variant === 1 ? null : id) }),
    },
    {
      name: 'a composite key',
      setup: [
        table('a int, b varchar(9)', ', PRIMARY KEY (b, a)'),
        fill((id) => `${id % 5}, 'k${Math.floor(id / 5)}'`, 'a, b'),
      ],
      keyOf: (id, variant) => ({ a: int(id % 5), b: spelled(Math.floor(id / 5), variant).id }),
    },
    {
      name: 'a composite key of integers, with triggers',
      setup: [
        table('a int, id int', ', PRIMARY KEY (a, id)'),
        fill((id) => `${id % 5}, ${id}`, 'a, id'),
        ...auditTriggers(isPostgres),
      ],
      keyOf: (id) => ({ a: int(id % 5), id: int(id) }),
    },
    ...['varchar(4)', 'char(9)'].map((type) => ({
      name: `a ${type} key`,
      setup: [table(`id ${type} PRIMARY KEY`), named],
      keyOf: spelled,
    })),
    {
      name: 'a binary key',
      setup: [table(`id ${bytesType} PRIMARY KEY`), named],
      keyOf: (id, variant) => ({
        id: [{ type: 'bytes' }, btoa(`k${id}${variant === 1 ? '\0' : ''}`)],
      }),
    },
    {
      name: 'strings for an integer key',
      setup: [table(ID), fill()],
      keyOf: (id, variant) => ({ id: text(pick([`${id}`, `0${id}`, ` ${id}`], variant)) }),
    },
    {
      name: 'floats for an integer key',
      setup: [table(ID), fill()],
      keyOf: (id, variant) => ({ id: [{ type: 'double' }, id + (variant % 2) / 4] }),
    },
    {
      name: 'long integers for a short key',
      setup: [table('id smallint PRIMARY KEY'), fill()],
      keyOf: (id, variant) => ({ id: [{ type: 'int64' }, variant === 4 ? id + 2 ** 32 : id] }),
    },
    {
      name: 'values of many types',
      setup: [
        table(
          ID,
          `, s text, d double precision, f real, n decimal(65, 20), b ${bytesType}, day date`,
        ),
        fill(),
      ],
      valuesOf: (seed) => ({
        s: text(pick(['', "é'😀", null, ' 1 ', 'a', 'b', 'c', '\\'], seed % 61)),
        d: [{ type: 'double' }, pick([0.1 + 0.2, 1e300, 2, null, -1e-7], seed)],
        f: [{ type: 'float' }, pick([19.99, 1e10, 0.001], seed)],
        n: decimal(
          seed % 23 === 0 ? pick([1n, 10n ** 60n + 1n], seed) : 10n ** 25n + BigInt(seed),
          20,
        ),
        b: [{ type: 'bytes' }, pick([btoa('\0\xff'), '', null], seed)],
        day: [{ type: 'int32', name: 'org.apache.kafka.connect.data.Date' }, seed % 999],
      }),
    },
  ]
  if (!isPostgres) return common

  const ignoringCase = `CREATE COLLATION IF NOT EXISTS public.no_case
    (provider = icu, locale = 'und-u-ks-level2', deterministic = false)`
  return [
    ...common,
    {
      name: 'a collation that ignores case',
      setup: [ignoringCase, table('id text COLLATE public.no_case PRIMARY KEY'), named],
      keyOf: spelled,
    },
    {
      name: 'a unique index that ignores case',
      setup: [
        table('id text PRIMARY KEY'),
        'CREATE UNIQUE INDEX ON t (lower(id)) INCLUDE (id)',
        named,
      ],
      keyOf: spelled,
    },
    {
      name: 'a uuid key',
      setup: [table('id uuid PRIMARY KEY'), fill((id) => `'${uuid(id)}'`)],
      keyOf: (id, variant) => ({
        id: text(pick([uuid(id), uuid(id).toUpperCase(), uuid(id).replaceAll('-', '')], variant)),
      }),
    },
    ...['serial', 'int GENERATED ALWAYS AS IDENTITY'].map((type) => ({
      name: `a column of the type ${type}`,
      setup: [`CREATE TABLE t (${ID}, p int, n ${type})`],
      hasSequence: true,
    })),
    {
      name: 'a default that reads the table',
      setup: [
        table(ID),
        "CREATE FUNCTION size() RETURNS int LANGUAGE sql AS 'SELECT count(*) FROM t'",
        'ALTER TABLE t ADD n int DEFAULT size()',
      ],
    },
    { name: 'a deferrable constraint', setup: [table(ID, ', UNIQUE (p) DEFERRABLE'), fill()] },
  ]
}

/** Logs each change with the number of rows that its trigger sees, and with its position. */
function auditTriggers(isPostgres: boolean): string[] {
  const events = { INSERT: 'NEW.id', UPDATE: 'NEW.id + 100', DELETE: 'OLD.id + 200' }
  const triggers = Object.entries(events).map(([event, id]) => {
    const log = `INSERT INTO other SELECT count(*), ${id}, (SELECT count(*) FROM t) FROM other`
    const trigger = `CREATE TRIGGER on_${event} AFTER ${event} ON t FOR EACH ROW`
    if (!isPostgres) return `${trigger} ${log}`
    return `CREATE FUNCTION on_${event}() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ${log}; RETURN NULL; END';
      ${trigger} EXECUTE FUNCTION on_${event}()`
  })
  return ['CREATE TABLE other (position int, id int, size int)', ...triggers]
}
