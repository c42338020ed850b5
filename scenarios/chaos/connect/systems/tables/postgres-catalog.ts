// Reads a table's shape from PostgreSQL's catalog. CREATE TABLE LIKE would share its sequences.
import type { TableId } from '../../../../../connectors/jdbc/index.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import { findMentioned, splitSql, tokenizeGroups } from './sql-expressions.ts'
import { parseType, type Check, type ShapeColumn, type TableShape } from './table-shape.ts'

/** Stands for the sequence of a copy. No identifier or literal can contain this character. */
export const OWN_SEQUENCE = '\0'

const NEXT_VALUE = /nextval\(\(?'(?:[^']|'')*'(?:::text\))?::regclass\)/g

interface Attribute {
  readonly name: string
  readonly type: string
  readonly base: string
  readonly collation: string | null
  readonly required: boolean
  readonly identity: string
  readonly generated: string
  readonly expression: string | null
  readonly calls: boolean
  /** Whether a CHECK of its domain calls a function of the user. The copy then has the base type. */
  readonly guarded: boolean
  readonly members: readonly string[]
  readonly checks: readonly string[]
}

interface Constraint {
  readonly type: string
  readonly definition: string
  readonly expression: string
  readonly columns: readonly string[]
  readonly calls: boolean
  readonly parent: TableId
  readonly referenced: readonly string[]
}

interface Relation {
  readonly kind: string
  readonly identity: string
  /** Whether a publication has a row filter or a column list for it, which PostgreSQL 15 introduced. */
  readonly filtered: boolean
  readonly policies: boolean
  readonly triggers: boolean
  readonly indexes: readonly string[]
  readonly attributes: readonly Attribute[] | null
  readonly constraints: readonly Constraint[] | null
}

const namesSql = (table: string, numbers: string): string =>
  `ARRAY(SELECT attname FROM unnest(${numbers}) WITH ORDINALITY u(num, place)
    JOIN pg_attribute ON attrelid = ${table} AND attnum = num ORDER BY place)`

/** Whether an expression calls a function of the user, which could write anywhere. */
const callsSql = (object: string): string =>
  `EXISTS (SELECT FROM pg_depend JOIN pg_proc p ON p.oid = refobjid
    JOIN pg_language l ON l.oid = p.prolang
    WHERE objid = ${object} AND refclassid = 'pg_proc'::regclass
      AND p.provolatile <> 'i' AND l.lanname NOT IN ('c', 'internal'))`

/** A column's type and, since a domain can be based on another, each type below it. */
const TYPES = `WITH RECURSIVE types(id, modifier, depth) AS (SELECT a.atttypid, a.atttypmod, 0
  UNION ALL SELECT typbasetype, typtypmod, depth + 1 FROM types
    JOIN pg_type b ON b.oid = id AND typtype = 'd')`
const ATTRIBUTES = `SELECT a.attname AS name, format_type(a.atttypid, a.atttypmod) AS type,
    (${TYPES} SELECT format_type(id, modifier) FROM types ORDER BY depth DESC LIMIT 1) AS base,
    EXISTS (${TYPES} SELECT FROM types JOIN pg_constraint k ON contypid = id
      WHERE ${callsSql('k.oid')}) AS guarded,
    (SELECT collnamespace::regnamespace || '.' || quote_ident(collname) FROM pg_collation
      WHERE oid = a.attcollation AND oid <> t.typcollation) AS collation,
    a.attnotnull OR t.typnotnull AS required, a.attidentity AS identity, a.attgenerated AS generated,
    coalesce(pg_get_expr(d.adbin, d.adrelid), pg_get_expr(t.typdefaultbin, 0)) AS expression,
    ${callsSql('coalesce(d.oid, t.oid)')} AS calls,
    ARRAY(${TYPES} SELECT enumlabel FROM types JOIN pg_enum ON enumtypid = id
      ORDER BY enumsortorder) AS members,
    ARRAY(${TYPES} SELECT pg_get_expr(conbin, 0) FROM types JOIN pg_constraint k ON contypid = id
      WHERE contype = 'c' AND NOT ${callsSql('k.oid')}) AS checks
  FROM pg_attribute a JOIN pg_type t ON t.oid = a.atttypid
  LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
  WHERE a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum`
const CONSTRAINTS = `SELECT contype AS type, pg_get_constraintdef(k.oid) AS definition,
    pg_get_expr(conbin, conrelid) AS expression, ${namesSql('conrelid', 'conkey')} AS columns,
    ${namesSql('confrelid', 'confkey')} AS referenced, ${callsSql('k.oid')} AS calls,
    (SELECT json_build_object('schema', nspname, 'name', relname) FROM pg_class p
      JOIN pg_namespace s ON s.oid = p.relnamespace WHERE p.oid = confrelid) AS parent
  FROM pg_constraint k WHERE conrelid = c.oid AND (contype <> 'f' OR conparentid = 0) ORDER BY conname`
const RELATION = `SELECT relkind AS kind, relreplident AS identity, relrowsecurity AS policies,
    EXISTS (SELECT FROM pg_publication_rel p WHERE prrelid = c.oid
      AND coalesce(to_json(p) ->> 'prqual', to_json(p) ->> 'prattrs') IS NOT NULL) AS filtered,
    relhasrules OR EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND NOT tgisinternal) AS triggers,
    ARRAY(SELECT pg_get_indexdef(indexrelid) FROM pg_index WHERE indrelid = c.oid AND indisunique
      AND NOT EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid AND contype <> 'f')) AS indexes,
    (SELECT json_agg(x) FROM (${ATTRIBUTES}) x) AS attributes,
    (SELECT json_agg(x) FROM (${CONSTRAINTS}) x) AS constraints
  FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE relkind IN ('r', 'p')`

export async function readPostgresTable(
  database: ScratchDatabase,
  id: TableId,
): Promise<TableShape | null> {
  const where = `nspname = ${database.literal(id.schema)} AND relname = ${database.literal(id.name)}`
  const [table] = await database.selectJson<Relation>(
    `SELECT to_json(r) FROM (${RELATION} AND ${where}) r`,
  )
  if (table === undefined || table.attributes === null) return null

  const ofType = (types: string): readonly Constraint[] =>
    (table.constraints ?? []).filter(({ type }) => types.includes(type))
  const columns = table.attributes.map((attribute) => columnOf(attribute, database))
  const constraints = ofType('pux').map(({ definition }) => definition)
  const indexes = table.indexes.map((sql) => {
    const tokens = splitSql(sql, 'postgres')
    return tokens.slice(tokens.indexOf('USING')).join('')
  })
  const groups = [...constraints, ...indexes].map((sql) =>
    tokenizeGroups(sql, 'postgres').find((token) => token.startsWith('(')),
  )

  return {
    id,
    columns,
    constraints,
    indexes,
    key: ofType('p')[0]?.columns ?? [],
    uniqueKeys: groups.map((sql = '') =>
      findMentioned(sql, columns, 'postgres').map(({ name }) => name),
    ),
    checks: [
      ...table.attributes.flatMap((attribute) => domainChecksOf(attribute, database)),
      ...ofType('c')
        .filter(({ calls }) => !calls)
        .map(({ expression }) => ({ expression })),
    ],
    foreignKeys: ofType('f').map((each) => ({
      columns: each.columns,
      parent: each.parent,
      parentColumns: each.referenced,
      actions: each.definition.replace(/^.*\)| NOT VALID$/gs, ''),
    })),
    options: '',
    hasTriggers: table.triggers,
    replicaIdentity: ({ f: 'FULL', n: 'NOTHING' } as const)[table.identity],
    omitted: [
      table.kind === 'p' ? 'the partitions' : [],
      ofType('c').flatMap(({ calls, definition }) => (calls ? definition : [])),
      table.attributes.flatMap(({ guarded, type }) => (guarded ? `the domain ${type}` : [])),
      table.filtered ? 'the row filter or column list in a publication' : [],
      table.policies ? 'the row security policies' : [],
      table.identity === 'i' ? 'the replica identity' : [],
      table.attributes
        .filter(({ calls }) => calls)
        .map(({ name }) => `the function in the default of ${name}`),
    ].flat(),
  }
}

function columnOf(attribute: Attribute, database: ScratchDatabase): ShapeColumn {
  const { name, type, base, collation, required, identity, generated, expression } = attribute
  const valueType = parseType(base, 'postgres', attribute.members)
  const start = `${database.dialect.quote(name)} ${attribute.guarded ? base : type}${collation === null ? '' : ` COLLATE ${collation}`}`
  const column = (
    filling: ShapeColumn['filling'],
    clause: string,
    isRequired = required,
  ): ShapeColumn => ({
    ...valueType,
    name,
    filling,
    isRequired,
    sqlType: base,
    definition: `${start} ${clause}${isRequired ? ' NOT NULL' : ''}`,
  })

  if (identity === 'a') return column('identity', 'GENERATED ALWAYS AS IDENTITY')
  if (identity === 'd') return column('serial', 'GENERATED BY DEFAULT AS IDENTITY')
  if (expression === null) return column('none', '')
  if (generated !== '') {
    return { ...column('generated', `GENERATED ALWAYS AS (${expression}) STORED`), expression }
  }

  const nextValue = `nextval(${OWN_SEQUENCE})`
  const computesSequence = /\b(?:next|set)val\(/.test(expression.replaceAll(NEXT_VALUE, ''))
  if (!attribute.calls && !computesSequence) {
    const own = expression.replaceAll(NEXT_VALUE, nextValue)
    return column(own === expression ? 'default' : 'serial', `DEFAULT ${own}`)
  }

  if (valueType.kind === 'uuid') return column('default', 'DEFAULT md5(random()::text)::uuid')
  const takesNumber = ['integer', 'text'].includes(valueType.kind) && attribute.members.length === 0
  return takesNumber
    ? column('default', `DEFAULT ${nextValue}`)
    : column('default', 'DEFAULT NULL', false)
}

function domainChecksOf(
  { name, checks, guarded }: Attribute,
  database: ScratchDatabase,
): readonly Check[] {
  return checks.map((sql) => ({
    isOfType: !guarded,
    expression: splitSql(sql, 'postgres')
      .map((token) => (token === 'VALUE' ? database.dialect.quote(name) : token))
      .join(''),
  }))
}
