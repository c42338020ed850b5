import { ConnectError } from '../../../connect/api/index.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import type { Dialect, ListedTable, TableId } from '../dialect.ts'
import { likePattern, plainNameOf, quotedNameOf } from '../table-names.ts'
import type { SourceValues } from './source-settings.ts'

export function* ignoredFilters(values: SourceValues, dialect: Dialect): Iterable<string> {
  for (const name of ['schema.pattern', 'catalog.pattern'] as const) {
    const isIgnored = values[name] !== null && name !== dialect.schemaSetting
    if (isIgnored) yield `${name} has no effect with this database`
  }
  if (values['table.whitelist'].length > 0 && values['table.blacklist'].length > 0) {
    yield 'table.blacklist has no effect, because table.whitelist is set'
  }
}

/** Throws `ConnectError` if two of the selected tables have the same name. */
export function selectTables(
  listed: readonly ListedTable[],
  values: SourceValues,
  dialect: Dialect,
): readonly TableId[] {
  const types = new Set(values['table.types'].map((type) => type.toUpperCase()))
  const schemas = likePattern((dialect.schemaSetting && values[dialect.schemaSetting]) ?? '%')
  const isIncluded = createFilter(values, dialect)
  const byName = new Map<string, TableId>()
  for (const { schema, name, type } of listed) {
    const table = { schema, name }
    if (!types.has(type) || !schemas.test(schema ?? '') || !isIncluded(table)) continue
    const other = byName.get(name)
    if (other !== undefined) {
      throw new ConnectError(
        `The tables ${plainNameOf(other)} and ${plainNameOf(table)} would share a topic. Select one of them by its qualified name.`,
      )
    }
    byName.set(name, table)
  }
  return [...byName.values()]
}

function createFilter(values: SourceValues, dialect: Dialect): (table: TableId) => boolean {
  const isNamed = (table: TableId, names: readonly string[]): boolean =>
    namesOf(table, dialect).some((name) => names.includes(name))
  const included = values['table.include.list'].map((pattern) => new JavaPattern(pattern))
  const excluded = values['table.exclude.list'].map((pattern) => new JavaPattern(pattern))
  if (included.length > 0) {
    return (table) => {
      const matches = (pattern: JavaPattern): boolean => pattern.test(plainNameOf(table))
      return included.some(matches) && !excluded.some(matches)
    }
  }
  const whitelist = values['table.whitelist']
  if (whitelist.length > 0) return (table) => isNamed(table, whitelist)
  return (table) => !isNamed(table, values['table.blacklist'])
}

export function namesOf(table: TableId, dialect: Dialect): readonly string[] {
  return [table.name, plainNameOf(table), quotedNameOf(table, dialect)]
}
