// Finds the writes that a PostgreSQL table lets one statement make for several rows.

export interface Merging {
  /** An INSERT, also with ON CONFLICT, takes its rows in order. */
  readonly inserts: boolean
  /** A DELETE takes its rows in the order of its query plan. */
  readonly deletes: boolean
}

export const NO_MERGING: Merging = { inserts: false, deletes: false }

const TRIGGERS = 'SELECT 1 FROM pg_catalog.pg_trigger t WHERE t.tgrelid = c.oid'
/** Foreign keys and deferrable constraints are triggers too. This one checks a reference. */
const CHECKS_REFERENCE = `t.tgfoid::regproc::text LIKE '"RI_FKey_check%'`
/** Such a foreign key only reads another table, and fails before the commit. */
const READS_OTHER_TABLE = `t.tgconstrrelid <> c.oid AND NOT t.tgdeferrable
  AND t.tgfoid::regproc::text ~ '^"RI_FKey_(check|noaction|restrict)'`
/** Rows with different keys can collide in such an index. */
const OTHER_CONSTRAINTS = `SELECT 1 FROM pg_catalog.pg_index i WHERE i.indrelid = c.oid
  AND (i.indisexclusion OR i.indisunique AND NOT (i.indkey::int2[])[0:i.indnkeyatts - 1] @> k.numbers)`
const INEXACT_COLLATIONS = `SELECT 1 FROM pg_catalog.pg_collation l WHERE NOT l.collisdeterministic
  AND (l.oid = ANY(k.collations) OR l.oid IN
    (SELECT unnest(i.indcollation) FROM pg_catalog.pg_index i WHERE i.indrelid = c.oid))`
/** A sequence numbers rows in their order. A domain may have one as its default. */
const NUMBERED_COLUMNS = `SELECT 1 FROM pg_catalog.pg_attribute a
  JOIN pg_catalog.pg_type y ON y.oid = a.atttypid
  WHERE a.attrelid = c.oid AND a.attnum <> ALL(k.numbers) AND (a.attidentity <> '' OR y.typtype = 'd')`
/** The defaults and checks that use a sequence, or a function that may read other rows. */
const DEPENDENT_EXPRESSIONS = `SELECT 1 FROM (
    SELECT tableoid, oid FROM pg_catalog.pg_attrdef WHERE adrelid = c.oid AND adnum <> ALL(k.numbers)
    UNION ALL SELECT tableoid, oid FROM pg_catalog.pg_constraint WHERE conrelid = c.oid AND contype = 'c'
  ) e JOIN pg_catalog.pg_depend d ON d.classid = e.tableoid AND d.objid = e.oid
  WHERE d.refobjid <> c.oid AND d.refclassid IN ('pg_proc'::regclass, 'pg_class'::regclass)`

/** Triggers, rules and policies see where a statement ends. */
const PLAIN_TABLE = `c.oid = to_regclass($1) AND c.relkind = 'r'
  AND NOT c.relhasrules AND NOT c.relrowsecurity`
const MERGES_DELETES = `NOT c.relhassubclass
  AND NOT EXISTS (${TRIGGERS} AND NOT (${READS_OTHER_TABLE}))`

/** Takes the table's name, and returns a `Merging` as JSON, or no row. */
export const MERGING_SQL: string = `SELECT json_build_object(
    'inserts', NOT EXISTS (${TRIGGERS} AND NOT ${CHECKS_REFERENCE}), 'deletes', ${MERGES_DELETES})
  FROM pg_catalog.pg_class c WHERE ${PLAIN_TABLE}`

/**
 * Takes the names of the table and of its keys. If rows with different keys can be written in any
 * order, it returns the keys' types as JSON, and otherwise no row.
 */
export const INDEPENDENT_KEYS_SQL: string = `SELECT k.types FROM pg_catalog.pg_class c,
    LATERAL (SELECT array_agg(a.attnum) AS numbers, array_agg(a.attcollation) AS collations,
        json_agg(y.typname ORDER BY n.position) AS types
      FROM unnest($2::text[]) WITH ORDINALITY n(name, position)
      JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid AND a.attname = (parse_ident(n.name))[1]
      JOIN pg_catalog.pg_type y ON y.oid = a.atttypid) k
  WHERE ${PLAIN_TABLE} AND ${MERGES_DELETES} AND cardinality(k.numbers) = cardinality($2::text[])
    AND NOT EXISTS (${OTHER_CONSTRAINTS}) AND NOT EXISTS (${INEXACT_COLLATIONS})
    AND NOT EXISTS (${NUMBERED_COLUMNS}) AND NOT EXISTS (${DEPENDENT_EXPRESSIONS})`
