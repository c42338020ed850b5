import type { Client } from 'pg'
import { ConnectError, followsJava } from '../../../connect/api/index.ts'
import { quotePostgresName } from '../../databases/postgres.ts'
import type { CapturedColumn, TableDefinition } from '../common/captured-table.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import type { ColumnType } from '../common/semantic-types.ts'
import type { CaptureScope } from './capture-scope.ts'
import { defaultValueOf } from './column-defaults.ts'
import { ColumnTypes, sizeOf, type PostgresType } from './column-types.ts'
import type { Relation, RelationColumn, Tuple } from './pgoutput.ts'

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

export type PostgresTableName = Pick<TableEntry, 'namespace' | 'name'>

export interface PostgresColumn extends CapturedColumn<string> {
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

interface Constraints {
  readonly attributes: readonly Attribute[]
  readonly key: readonly string[]
}

type Labels = Map<number, readonly string[]>

interface EnumEntry {
  readonly oid: number
  readonly labels: readonly string[]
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
const ENUMS = `
  SELECT enumtypid::int8 AS oid, array_agg(enumlabel ORDER BY enumsortorder) AS labels
  FROM pg_enum GROUP BY enumtypid`
const BY_NAME = `
  SELECT c.oid::int8 FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE nspname = $1 AND relname = $2`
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

export function idOf({ namespace, name }: PostgresTableName): string {
  return `${namespace}.${name}`
}

export function quoteTable({ namespace, name }: PostgresTableName): string {
  return `${quotePostgresName(namespace)}.${quotePostgresName(name)}`
}

export class Catalog {
  readonly #client: Client
  readonly #scope: CaptureScope
  readonly #types: ColumnTypes
  /** The values of each enum as Debezium knows them, by OID. */
  readonly #knownLabels: Labels
  /** The values of each enum within an array or a domain, which Debezium never reads again. */
  readonly #nestedLabels: Labels

  private constructor(
    client: Client,
    scope: CaptureScope,
    types: ColumnTypes,
    knownLabels: Labels,
    nestedLabels: Labels,
  ) {
    this.#client = client
    this.#scope = scope
    this.#types = types
    this.#knownLabels = knownLabels
    this.#nestedLabels = nestedLabels
  }

  /** `moneyScale` is the number of fractional digits in the server's `lc_monetary`. */
  static async open(client: Client, scope: CaptureScope, moneyScale: number): Promise<Catalog> {
    const types = new ColumnTypes(scope.values, moneyScale, scope.context)
    const enums = await selectRows<EnumEntry>(client, ENUMS)
    const labels = new Map(enums.map((entry) => [entry.oid, entry.labels]))
    return new Catalog(client, scope, types, labels, new Map(labels))
  }

  /** The same catalog, read through another connection. */
  on(client: Client): Catalog {
    return new Catalog(client, this.#scope, this.#types, this.#knownLabels, this.#nestedLabels)
  }

  async describeTable(
    table: Pick<TableEntry, 'oid' | 'namespace' | 'name'>,
  ): Promise<PostgresTable> {
    const { oid, namespace, name } = table
    const attributes = await selectRows<Attribute>(this.#client, ATTRIBUTES, [oid])
    const columns = await this.#columns(table, attributes, false)
    return { namespace, name, columns, primaryKey: await this.#key(oid) }
  }

  /** The relation has the columns at the time of the change, and the catalog adds the rest. */
  async describeRelation(relation: Relation): Promise<PostgresTable> {
    const { oid, namespace, name } = relation
    const [named] = await selectRows<{ oid: number }>(this.#client, BY_NAME, [namespace, name])
    const current = await this.#constraints(oid)
    const ours = constraintsAtChange(relation, current)
    const inDebezium = this.#constraintsByName(
      relation,
      named?.oid === oid ? current : await this.#constraints(named?.oid ?? 0),
    )
    const message = `The key, optionality and defaults of ${namespace}.${name} are those at the time of a change. ${DEBEZIUM} takes them from the included columns of the table that has this name now, and gets another schema.`
    const oursTable = await this.#tableOf(relation, ours)
    const isSame = this.#outline(oursTable, ours) === this.#outline(oursTable, inDebezium)
    if (isSame || !followsJava(this.#scope.context, message)) return oursTable
    return await this.#tableOf(relation, inDebezium)
  }

  /**
   * Debezium reads an enum's values again only when a column of exactly that type has an unknown
   * value. Returns whether `row` has one.
   */
  refreshLabels({ columns }: Relation, row: Tuple): boolean {
    const stale = columns.filter(({ typeOid }, index) => {
      const value = row[index]
      return typeof value === 'string' && this.#knownLabels.get(typeOid)?.includes(value) === false
    })
    for (const { typeOid } of stale) this.#knownLabels.delete(typeOid)
    return stale.length > 0
  }

  async #tableOf(relation: Relation, { attributes, key }: Constraints): Promise<PostgresTable> {
    const columns = await this.#columns(relation, attributes, true)
    return { namespace: relation.namespace, name: relation.name, columns, primaryKey: key }
  }

  /** Describes the parts of `constraints` that affect the records of `table`. */
  #outline(table: PostgresTable, { attributes, key }: Constraints): string {
    const shown = attributes.filter((_, index) =>
      this.#scope.tables.needsColumn(table, table.columns[index] as PostgresColumn),
    )
    return JSON.stringify([key, shown.map((each) => [each.isRequired, each.defaultExpression])])
  }

  async #constraints(oid: number): Promise<Constraints> {
    const attributes = await selectRows<Attribute>(this.#client, ATTRIBUTES, [oid])
    return { attributes, key: await this.#key(oid) }
  }

  /** Matches constraints by column name, as Debezium does. An excluded or dropped column is optional. */
  #constraintsByName(relation: Relation, current: Constraints): Constraints {
    const attributes = relation.columns.map((column) => ({
      isRequired: false,
      defaultExpression: null,
      ...current.attributes.find(
        ({ name }) => name === column.name && this.#scope.tables.includesColumn(relation, name),
      ),
      ...column,
    }))
    const key = current.key.filter((name) => attributes.some((each) => each.name === name))
    return { attributes, key }
  }

  async #key(oid: number): Promise<readonly string[]> {
    const [index] = await selectRows<{ columns: string[] }>(this.#client, KEY, [oid])
    return index?.columns ?? []
  }

  async #columns(
    table: Pick<TableEntry, 'namespace' | 'name'>,
    attributes: readonly Attribute[],
    isStreamed: boolean,
  ): Promise<PostgresColumn[]> {
    const oids = attributes.map(({ typeOid }) => typeOid)
    const rows = await selectRows<TypeEntry>(this.#client, TYPES, [oids])
    const entries = new Map(rows.map((entry) => [entry.oid, entry]))
    return attributes.map(({ name, typeOid, modifier, isRequired, defaultExpression }) => {
      const id = `${table.namespace}.${table.name}.${name}`
      const entryOf = (oid: number): TypeEntry | undefined =>
        this.#withKnownLabels(
          entries.get(oid),
          oid === typeOid ? this.#knownLabels : this.#nestedLabels,
        )
      const resolved = this.#withDebeziumScale(resolveType(entryOf, typeOid, modifier), id)
      const type = this.#types.of(resolved, id)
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
        type: type && isStreamed && resolved.name === 'name' ? this.#streamedName(type, id) : type,
        isOptional: !isRequired,
        defaultValue: hasDefault ? defaultValueOf(defaultExpression, resolved, type) : null,
        labels: resolved.labels,
      }
    })
  }

  #withKnownLabels(entry: TypeEntry | undefined, cache: Labels): TypeEntry | undefined {
    if (entry === undefined || entry.labels === null) return entry
    const { oid, name, labels } = entry
    const known = cache.get(oid) ?? labels
    cache.set(oid, known)
    if (JSON.stringify(known) === JSON.stringify(labels)) return entry
    const message = `Schemas list the current values of the enum ${name}. ${DEBEZIUM} keeps the old list until a column of exactly that type has a new value.`
    return followsJava(this.#scope.context, message) ? { ...entry, labels: known } : entry
  }

  #withDebeziumScale(type: PostgresType, column: string): PostgresType {
    const [, scale] = sizeOf(type)
    if (scale >= 0) return type
    const message = `Column ${column} has the scale ${scale}. ${DEBEZIUM} reads it as ${scale + 2048}.`
    if (!followsJava(this.#scope.context, message)) return type
    const element = type.element && { ...type.element, hasUnsignedScale: true }
    return { ...type, element, hasUnsignedScale: true }
  }

  #streamedName(type: ColumnType<string>, column: string): ColumnType<string> {
    const { values, context } = this.#scope
    if (values['include.unknown.datatypes']) return type
    const message = `Streamed values of ${column}, which has the type name, are kept. ${DEBEZIUM} drops them unless include.unknown.datatypes=true.`
    return { ...type, convert: (text) => (followsJava(context, message) ? null : text) }
  }
}

/** Uses a column's current constraints unless it has been dropped, renamed or retyped since. */
function constraintsAtChange(relation: Relation, current: Constraints): Constraints {
  const hasDefaultIdentity = relation.identity === 'd'
  const attributes = relation.columns.map((column) => ({
    isRequired: column.isIdentity && hasDefaultIdentity,
    defaultExpression: null,
    ...current.attributes.find(
      ({ name, typeOid }) => name === column.name && typeOid === column.typeOid,
    ),
    ...column,
  }))
  const { key } = current
  const identity = attributes.filter(({ isIdentity }) => isIdentity).map((each) => each.name)
  const isSameKey = key.length === identity.length && key.every((each) => identity.includes(each))
  return {
    attributes,
    key: hasDefaultIdentity && identity.length > 0 && !isSameKey ? identity : key,
  }
}

function resolveType(
  entryOf: (oid: number) => TypeEntry | undefined,
  oid: number,
  modifier: number,
): PostgresType {
  const entry = entryOf(oid)
  // The type was dropped after the change. The text of its values is all that remains.
  if (entry === undefined)
    return { name: 'text', modifier: -1, labels: null, element: null, delimiter: ',' }
  const { name, baseOid, elementOid, labels, delimiter } = entry
  if (baseOid !== 0) {
    const base = resolveType(entryOf, baseOid, modifier < 0 ? entry.modifier : modifier)
    return { ...base, isDomain: true }
  }
  const element = elementOid === 0 ? null : resolveType(entryOf, elementOid, modifier)
  return { name, modifier, labels, element, delimiter }
}
