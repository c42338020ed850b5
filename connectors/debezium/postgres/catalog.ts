import type { Client } from 'pg'
import { ConnectError } from '../../../connect/api/errors.ts'
import { quotePostgresName } from '../../databases/postgres.ts'
import type { Column, TableDefinition } from '../common/captured-table.ts'
import { defaultValueOf } from './column-defaults.ts'
import { sizeOf, type ColumnTypes, type PostgresType } from './column-types.ts'
import type { Relation, RelationColumn } from './pgoutput.ts'

export interface TableEntry {
  readonly oid: number
  readonly namespace: string
  readonly name: string
  /** Unlogged tables cannot be published. */
  readonly isLogged: boolean
  /** The partitioned table, if this is a partition. */
  readonly parentOid: number | null
  /** The first letter of the replica identity, in lower case. */
  readonly identity: string
  readonly identityIndex: string | null
}

export type TableName = Pick<TableEntry, 'namespace' | 'name'>

export interface PostgresColumn extends Column<string> {
  /** The values of an enum. */
  readonly labels: readonly string[] | null
}

export interface PostgresTable extends TableDefinition<string> {
  readonly columns: readonly PostgresColumn[]
}

interface Attribute extends Omit<RelationColumn, 'isIdentity'> {
  readonly isRequired: boolean
  readonly defaultExpression: string | null
}

interface TypeEntry {
  readonly oid: number
  readonly name: string
  readonly baseOid: number
  readonly modifier: number
  readonly elementOid: number
  readonly delimiter: string
  readonly labels: readonly string[] | null
}

const TABLES = `
  SELECT c.oid::int8, nspname AS namespace, relname AS name, relpersistence = 'p' AS "isLogged",
    relreplident AS identity,
    (SELECT inhparent::int8 FROM pg_inherits WHERE inhrelid = c.oid AND relispartition) AS "parentOid",
    (SELECT i.relname FROM pg_index JOIN pg_class i ON i.oid = indexrelid
      WHERE indrelid = c.oid AND indisreplident) AS "identityIndex"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND relpersistence <> 't'
  ORDER BY nspname, relname`
const ATTRIBUTES = `
  SELECT attname AS name, atttypid::int8 AS "typeOid", atttypmod AS modifier,
    attnotnull OR typtype = 'd' AND typnotnull AS "isRequired",
    pg_get_expr(adbin, adrelid) AS "defaultExpression"
  FROM pg_attribute a JOIN pg_type t ON t.oid = atttypid
    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped
  ORDER BY attnum`
/** As in Debezium, a table without a primary key is keyed by its first unique index. */
const KEY = `
  SELECT ARRAY(
    SELECT attname FROM unnest(indkey) WITH ORDINALITY k(number, position)
      JOIN pg_attribute ON attrelid = indrelid AND attnum = number
    WHERE position <= indnkeyatts ORDER BY position) AS columns
  FROM pg_index JOIN pg_class c ON c.oid = indexrelid
  WHERE indrelid = $1 AND indisunique AND indexprs IS NULL
  ORDER BY indisprimary DESC, indisclustered DESC, relname LIMIT 1`
const TYPES = `
  WITH RECURSIVE used(oid) AS (
    SELECT unnest($1::oid[])
    UNION SELECT unnest(ARRAY[typbasetype, typelem]) FROM pg_type t JOIN used USING (oid))
  SELECT t.oid::int8, typname AS name, typbasetype::int8 AS "baseOid", typtypmod AS modifier,
    CASE WHEN typinput = 'array_in'::regproc THEN typelem::int8 ELSE 0 END AS "elementOid",
    typdelim AS delimiter,
    CASE WHEN typtype = 'e' THEN
      ARRAY(SELECT enumlabel FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder) END AS labels
  FROM pg_type t JOIN used ON used.oid = t.oid`
const SERIAL_NAMES: Readonly<Record<string, string>> = {
  int2: 'smallserial',
  int4: 'serial',
  int8: 'bigserial',
}

/** Runs a query whose columns keep their types. Numbers must be safe integers. */
export async function selectRows<Row>(
  client: Client,
  sql: string,
  parameters: readonly unknown[] = [],
): Promise<Row[]> {
  const text = `SELECT to_json(selected) AS json FROM (${sql}) selected`
  const { rows } = await client.query<{ json: string }>(text, [...parameters])
  return rows.map(({ json }) => JSON.parse(json) as Row)
}

export async function selectRow<Row>(client: Client, sql: string): Promise<Row> {
  const [row] = await selectRows<Row>(client, sql)
  if (row === undefined) throw new ConnectError(`PostgreSQL returned no row for ${sql}`)
  return row
}

export function listTables(client: Client): Promise<TableEntry[]> {
  return selectRows(client, TABLES)
}

export function idOf({ namespace, name }: TableName): string {
  return `${namespace}.${name}`
}

export function quoteTable({ namespace, name }: TableName): string {
  return `${quotePostgresName(namespace)}.${quotePostgresName(name)}`
}

/** Reads table definitions from the system catalogs. */
export class Catalog {
  readonly #client: Client
  readonly #types: ColumnTypes

  constructor(client: Client, types: ColumnTypes) {
    this.#client = client
    this.#types = types
  }

  async describeTable({ oid, namespace, name }: TableEntry): Promise<PostgresTable> {
    const attributes = await selectRows<Attribute>(this.#client, ATTRIBUTES, [oid])
    const columns = await this.#columns(attributes)
    return { namespace, name, columns, primaryKey: await this.#key(oid) }
  }

  /**
   * The relation has the columns at the time of the change. The catalog adds their current
   * nullability and defaults, unless they have been dropped, renamed or retyped since.
   */
  async describeRelation(relation: Relation): Promise<PostgresTable> {
    const { oid, namespace, name } = relation
    const hasDefaultIdentity = relation.identity === 'd'
    const current = await selectRows<Attribute>(this.#client, ATTRIBUTES, [oid])
    const attributes = relation.columns.map((column) => ({
      isRequired: column.isIdentity && hasDefaultIdentity,
      defaultExpression: null,
      ...current.find((each) => each.name === column.name && each.typeOid === column.typeOid),
      ...column,
    }))
    const key = await this.#key(oid)
    const identity = attributes.filter(({ isIdentity }) => isIdentity).map((each) => each.name)
    const isSameKey = key.length === identity.length && key.every((each) => identity.includes(each))
    const primaryKey = hasDefaultIdentity && identity.length > 0 && !isSameKey ? identity : key
    return { namespace, name, columns: await this.#columns(attributes), primaryKey }
  }

  async #key(oid: number): Promise<readonly string[]> {
    const [index] = await selectRows<{ columns: string[] }>(this.#client, KEY, [oid])
    return index?.columns ?? []
  }

  async #columns(attributes: readonly Attribute[]): Promise<PostgresColumn[]> {
    const oids = attributes.map(({ typeOid }) => typeOid)
    const rows = await selectRows<TypeEntry>(this.#client, TYPES, [oids])
    const entries = new Map(rows.map((entry) => [entry.oid, entry]))
    return attributes.map(({ name, typeOid, modifier, isRequired, defaultExpression }) => {
      const resolved = resolveType(entries, typeOid, modifier)
      const type = this.#types.of(resolved)
      const [length, scale] = sizeOf(resolved)
      const typeName = entries.get(typeOid)?.name ?? resolved.name
      const isSerial = defaultExpression?.includes('nextval(') === true
      const hasDefault = type !== null && defaultExpression !== null && typeName === resolved.name
      return {
        name,
        typeName: (isSerial ? SERIAL_NAMES[typeName] : null) ?? typeName,
        length,
        scale,
        comment: null,
        type,
        isOptional: !isRequired,
        defaultValue: hasDefault ? defaultValueOf(defaultExpression, resolved, type) : null,
        labels: resolved.labels,
      }
    })
  }
}

function resolveType(
  entries: ReadonlyMap<number, TypeEntry>,
  oid: number,
  modifier: number,
): PostgresType {
  const entry = entries.get(oid)
  // The type was dropped after the change. The text of its values is all that remains.
  if (entry === undefined)
    return { name: 'text', modifier: -1, labels: null, element: null, delimiter: ',' }
  const { name, baseOid, elementOid, labels, delimiter } = entry
  if (baseOid !== 0) return resolveType(entries, baseOid, modifier < 0 ? entry.modifier : modifier)
  const element = elementOid === 0 ? null : resolveType(entries, elementOid, modifier)
  return { name, modifier, labels, element, delimiter }
}
