import type { Client } from 'pg'
import { ConnectError } from '../../../connect/api/index.ts'
import { messageOf } from '../../../src/base/errors.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import { quotePostgresName } from '../../databases/postgres.ts'
import { matchesAnyOf } from '../common/name-filters.ts'
import { idOf, quoteTable, selectRows, type TableEntry, type PostgresTableName } from './catalog.ts'
import { identityRules, type IdentityRule, type PostgresValues } from './postgres-settings.ts'

interface Publication {
  readonly isForAllTables: boolean
  readonly oids: readonly number[]
}

const PUBLICATION = `
  SELECT puballtables AS "isForAllTables",
    ARRAY(SELECT prrelid::int8 FROM pg_publication_rel WHERE prpubid = p.oid) AS oids
  FROM pg_publication p WHERE pubname = $1`
const PUBLISHED_TABLES = `
  SELECT schemaname AS namespace, tablename AS name FROM pg_publication_tables WHERE pubname = $1`
const MAX_LISTED_TABLES = 10
const INSUFFICIENT_PRIVILEGE = '42501'
/** `unique_violation` and `duplicate_object` */
const DUPLICATE_STATES = ['23505', '42710']
const OPERATIONS = { c: 'insert', u: 'update', d: 'delete', t: 'truncate' }

/** Debezium does not quote the name, so PostgreSQL folds a plain identifier to lower case. */
export function publicationName(values: PostgresValues): string {
  const name = values['publication.name']
  return /^\w+$/.test(name) ? name.toLowerCase() : name
}

export function noTablesMessage(values: PostgresValues): string {
  const filters = (
    [
      'schema.include.list',
      'schema.exclude.list',
      'table.include.list',
      'table.exclude.list',
    ] as const
  )
    .filter((name) => values[name] !== null)
    .map((name) => `${name}=${values[name]}`)
  const matching = filters.length === 0 ? '' : ` that matches ${filters.join(' and ')}`
  return `Database "${values['database.dbname']}" has no table${matching}`
}

/** Returns a warning if the server will send no changes for some captured tables. */
export async function describeUnpublishedTables(
  client: Client,
  values: PostgresValues,
  captured: readonly TableEntry[],
): Promise<string | null> {
  const publication = publicationName(values)
  const rows = await selectRows<Pick<TableEntry, 'namespace' | 'name'>>(client, PUBLISHED_TABLES, [
    publication,
  ])
  const published = new Set(rows.map(quoteTable))
  const oids = new Set<number | null>(captured.map(({ oid }) => oid))
  const parents = new Set(captured.map(({ parentOid }) => parentOid))
  // The changes of a partition are published under either its own name or that of its parent.
  const missing = captured
    .filter(({ oid, parentOid }) => !parents.has(oid) && !oids.has(parentOid))
    .filter((table) => !published.has(quoteTable(table)))
    .map(({ namespace, name }) => `${namespace}.${name}`)
  if (missing.length === 0) return null
  const list = missing.slice(0, MAX_LISTED_TABLES).join(', ')
  const more = missing.length - MAX_LISTED_TABLES
  return `Publication "${publication}" does not publish these captured tables, so their changes are not streamed: ${list}${more > 0 ? ` and ${more} more` : ''}`
}

/** Applies `publication.autocreate.mode`. The publication must be older than the slot. */
export async function preparePublication(
  client: Client,
  values: PostgresValues,
  captured: readonly TableEntry[],
): Promise<void> {
  try {
    await createOrUpdatePublication(client, values, captured)
  } catch (error) {
    if (!hasDriverCode(error, INSUFFICIENT_PRIVILEGE)) throw error
    throw new ConnectError(
      `User "${values['database.user']}" cannot create or update publication "${publicationName(values)}": ${messageOf(error)}. Create the publication as a superuser, and set publication.autocreate.mode=disabled.`,
    )
  }
}

async function createOrUpdatePublication(
  client: Client,
  values: PostgresValues,
  captured: readonly TableEntry[],
): Promise<void> {
  const { 'publication.autocreate.mode': mode } = values
  const name = quotePostgresName(publicationName(values))
  const [existing] = await selectRows<Publication>(client, PUBLICATION, [publicationName(values)])
  const tables = captured.filter(({ isLogged }) => isLogged)
  const list = `TABLE ${tables.map(quoteTable).join(', ')}`
  if (existing !== undefined) {
    if (mode !== 'filtered') return
    if (existing.isForAllTables) {
      throw new ConnectError(
        `Publication ${name} is for all tables, so publication.autocreate.mode=filtered cannot update it. Use another publication.name.`,
      )
    }
    const oids = new Set(existing.oids)
    const isCurrent = oids.size === tables.length && tables.every(({ oid }) => oids.has(oid))
    if (!isCurrent && tables.length > 0) await client.query(`ALTER PUBLICATION ${name} SET ${list}`)
    return
  }
  if (mode === 'disabled') {
    throw new ConnectError(
      `Publication ${name} does not exist, and publication.autocreate.mode is disabled`,
    )
  }
  if (mode === 'filtered' && tables.length === 0) {
    throw new ConnectError(`Cannot create publication ${name}. ${noTablesMessage(values)}`)
  }
  const scope = mode === 'no_tables' ? '' : `FOR ${mode === 'filtered' ? list : 'ALL TABLES'}`
  try {
    await client.query(`CREATE PUBLICATION ${name} ${scope} WITH (${publicationOptions(values)})`)
  } catch (error) {
    // Another connector has created it in the meantime.
    if (!hasDriverCode(error, ...DUPLICATE_STATES)) throw error
    await createOrUpdatePublication(client, values, captured)
  }
}

function publicationOptions(values: PostgresValues): string {
  // Truncates are skipped by default, and stay published so that they can be enabled later.
  const skipped = values['skipped.operations'].join().toLowerCase().replace(/^t$/, '').split(',')
  const published = Object.entries(OPERATIONS).filter(([op]) => !skipped.includes(op))
  const publish = `publish = '${published.map(([, name]) => name).join(', ')}'`
  return values['publish.via.partition.root']
    ? `${publish}, publish_via_partition_root = true`
    : publish
}

/** The returned function throws `ConnectError` for a table that several rules match. */
export function identityRuleFinder(
  values: PostgresValues,
): (table: PostgresTableName) => IdentityRule | undefined {
  const rules = (identityRules(values['replica.identity.autoset.values']) ?? []).map((rule) => ({
    ...rule,
    matches: matchesAnyOf([rule.tablePattern]),
  }))

  return (table) => {
    const id = idOf(table)
    const [rule, other] = rules.filter(({ matches }) => matches(id))
    if (other === undefined) return rule
    throw new ConnectError(`More than one entry of replica.identity.autoset.values matches ${id}`)
  }
}

/** Applies `replica.identity.autoset.values`. */
export async function setReplicaIdentities(
  client: Client,
  values: PostgresValues,
  captured: readonly TableEntry[],
): Promise<void> {
  const ruleOf = identityRuleFinder(values)
  for (const table of captured) {
    const rule = ruleOf(table)
    if (rule === undefined) continue
    const { identity, index } = rule
    if (identity[0] === table.identity.toUpperCase() && index === table.identityIndex) continue
    const clause = index === null ? identity : `USING INDEX ${quotePostgresName(index)}`
    await client.query(`ALTER TABLE ${quoteTable(table)} REPLICA IDENTITY ${clause}`)
  }
}
