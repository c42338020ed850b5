// Derives the tables of a preview from the settings, and passes them through the task's filters.
import { ConnectError, type PreviewContext } from '../../../connect/api/index.ts'
import { exampleMatches } from '../../../connect/common/pattern-examples.ts'
import type { Database } from '../database.ts'
import type { TableId } from '../dialect.ts'
import { splitTableName } from '../table-names.ts'
import { offsetNamesOf } from './offset-columns.ts'
import { parseMapping, type SourceValues } from './source-settings.ts'
import { ignoredFilters, namesOf, selectTables } from './table-filters.ts'

const SAMPLE = 'sample'
const MAPPINGS = ['incrementing.column.mapping', 'timestamp.columns.mapping'] as const
const TABLE_TYPES = [
  'TABLE',
  'VIEW',
  'PARTITIONED TABLE',
  'MATERIALIZED VIEW',
  'FOREIGN TABLE',
  'SYNONYM',
]
const WILDCARD = /[*%|\\]/
/** A pattern with one of these matches more names than its examples. */
const OPEN_PATTERN = /[*+?[{]|\\[a-zA-Z]/

export class AssumedTables {
  readonly #values: SourceValues
  readonly #database: Database
  readonly #schemas: readonly (string | null)[]
  /** The table names that the patterns suggest. */
  readonly #examples: readonly string[]

  constructor(values: SourceValues, database: Database) {
    this.#values = values
    this.#database = database

    const mappings = MAPPINGS.flatMap((name) =>
      values[name].map((text) => parseMapping(text).pattern),
    )
    const examples = [...values['table.include.list'], ...mappings].flatMap(exampleMatches)
    const tables = [...values['table.whitelist'], ...examples].flatMap(
      (text) => this.#parse(text) ?? [],
    )
    const schemas = tables.flatMap(({ schema }) => schema ?? [])
    this.#schemas = [...new Set([this.#defaultSchema(), ...schemas])]
    this.#examples = [...new Set(tables.map(({ name }) => name))]
  }

  /** The selected tables whose names are spelled out in the settings. */
  named(): readonly TableId[] {
    const words = new Set(
      this.#values['table.include.list'].flatMap(
        (text) => text.match(/\w+(?!\w|\\?[.[*+?{])/g) ?? [],
      ),
    )
    const closed = this.#values['table.include.list'].filter((text) => !OPEN_PATTERN.test(text))
    const names = [...this.#values['table.whitelist'], ...closed.flatMap(exampleMatches)]
      .flatMap((text) => this.#parse(text)?.name ?? [])
      .concat(this.#examples.filter((name) => words.has(name)))
    return [...new Set(names)].flatMap((name) => this.find(name) ?? [])
  }

  /** Any table that the settings can read. */
  example(): TableId | undefined {
    for (const name of [this.#database.dialect.storedName(SAMPLE, false), ...this.#examples]) {
      const table = this.find(name)
      if (table !== undefined && this.isMapped(table)) return table
    }
    return undefined
  }

  /** Returns a selected table with this name, preferably in a schema that the mappings cover. */
  find(name: string): TableId | undefined {
    const selected = this.#schemas.flatMap((schema) => this.#select([{ schema, name }]))
    return selected.find((table) => this.isMapped(table)) ?? selected[0]
  }

  isMapped(table: TableId): boolean {
    return orNull(() => offsetNamesOf(table, this.#values)) !== null
  }

  /** Reports the filters that can match nothing. Throws if two tables would share a topic. */
  checkFilters(context: PreviewContext): void {
    const values = this.#values
    const { schemaSetting } = this.#database.dialect
    const whitelisted = values['table.whitelist'].flatMap((text) => this.#parse(text) ?? [])
    const qualified = whitelisted.filter(({ schema }) => schema !== null)
    this.#select([...new Map(qualified.map((table) => [JSON.stringify(table), table])).values()])
    for (const message of ignoredFilters(values, this.#database.dialect))
      context.report('doubtful', null, message)

    const check = (
      setting: keyof SourceValues,
      entries: readonly string[],
      problemOf: (entry: string) => string | null,
    ): void => {
      const problems = entries.flatMap((entry) => {
        const problem = entry.includes('${') ? null : problemOf(entry)
        return problem === null ? [] : [`"${entry}" in ${setting} matches no table: ${problem}.`]
      })
      const excludes = setting === 'table.blacklist' || setting === 'table.exclude.list'
      const harm = problems.length === entries.length ? 'fails' : 'doubtful'
      for (const message of problems) context.report(excludes ? 'exposes' : harm, setting, message)
    }
    check('table.types', values['table.types'], typeProblem)
    check(
      'table.whitelist',
      values['table.whitelist'],
      (name) => this.#nameProblem(name) ?? this.#conflictOf([name]),
    )
    check(
      'table.include.list',
      values['table.include.list'],
      (pattern) =>
        this.#patternProblem(pattern) ??
        (OPEN_PATTERN.test(pattern) ? null : this.#conflictOf(exampleMatches(pattern))),
    )
    check('table.exclude.list', values['table.exclude.list'], (pattern) =>
      this.#patternProblem(pattern),
    )
    for (const name of MAPPINGS)
      check(name, values[name], (text) => this.#patternProblem(parseMapping(text).pattern))
    if (values['table.whitelist'].length === 0)
      check('table.blacklist', values['table.blacklist'], (name) => this.#nameProblem(name))
    if (schemaSetting !== null) check(schemaSetting, [values[schemaSetting] ?? '%'], likeProblem)

    const lowerCase = whitelisted.find(({ name }) => /[a-z]/.test(name))
    if (this.#database.target.kind === 'oracle' && lowerCase !== undefined) {
      const message = `Oracle stores unquoted names in upper case, so "${lowerCase.name}" in table.whitelist probably matches no table.`
      context.report('doubtful', 'table.whitelist', message)
    }
  }

  #nameProblem(text: string): string | null {
    if (WILDCARD.test(text)) return 'the list has exact names, not patterns'

    const table = this.#parse(text)
    const schema = table?.schema ?? this.#defaultSchema()
    const isValid =
      table !== null && namesOf({ ...table, schema }, this.#database.dialect).includes(text)
    return isValid ? null : `expected TABLE or ${this.#qualifiedForm}, without quotes`
  }

  #patternProblem(pattern: string): string | null {
    const examples = exampleMatches(pattern)
    if (this.#database.dialect.schemaSetting === null || examples.length === 0) return null

    const isQualified = (text: string): boolean =>
      OPEN_PATTERN.test(pattern) ? text.includes('.') : /^[^.]+\.[^.]+$/.test(text)
    return examples.some(isQualified)
      ? null
      : `the pattern must match the whole name ${this.#qualifiedForm}`
  }

  #conflictOf(names: readonly string[]): string | null {
    const tables = names.flatMap((text) => this.#parse(text) ?? [])
    const isSelected = ({ schema, name }: TableId): boolean =>
      this.#select([{ schema: schema ?? this.#defaultSchema(), name }]).length > 0
    if (tables.length === 0 || tables.some(isSelected)) return null

    const settings = [
      this.#database.dialect.schemaSetting ?? [],
      'table.exclude.list' as const,
    ].flat()
    const culprits = settings.filter((name) => String(this.#values[name] ?? '') !== '')
    return culprits.length === 0 ? null : `${culprits.join(' or ')} excludes it`
  }

  #select(tables: readonly TableId[]): readonly TableId[] {
    const type = this.#values['table.types'][0]?.toUpperCase() ?? ''
    const listed = tables.map((table) => ({ ...table, type }))
    return selectTables(listed, this.#values, this.#database.dialect)
  }

  /** Returns null unless the text is a plausible name, with or without a schema. */
  #parse(text: string): TableId | null {
    if (WILDCARD.test(text) || text.includes('${')) return null

    const [name, schema = null, ...rest] = orNull(() => splitTableName(text))?.toReversed() ?? []
    if (this.#database.dialect.schemaSetting === null && schema !== null)
      return { schema: null, name: text }
    return name === undefined || rest.length > 0 ? null : { schema, name }
  }

  #defaultSchema(): string | null {
    const { dialect, target } = this.#database
    if (dialect.schemaSetting === null) return null

    const pattern = this.#values[dialect.schemaSetting]
    if (pattern !== null)
      return pattern.replaceAll(/\\(.)|%/gs, (_, escaped?: string) => escaped ?? SAMPLE)
    return target.kind === 'mysql'
      ? (target.login.database ?? SAMPLE)
      : dialect.storedName('public', false)
  }

  get #qualifiedForm(): string {
    return this.#database.target.kind === 'mysql' ? 'DATABASE.TABLE' : 'SCHEMA.TABLE'
  }
}

function typeProblem(type: string): string | null {
  // The JDBC drivers also list these table types, which Kafkette does not read.
  if (/SYSTEM|TEMPORARY|ALIAS/i.test(type)) return null
  return TABLE_TYPES.includes(type.toUpperCase()) ? null : `the types are ${TABLE_TYPES.join(', ')}`
}

function likeProblem(pattern: string): string | null {
  return /[*,|]/.test(pattern)
    ? 'expected one LIKE pattern, not a list or a regular expression'
    : null
}

function orNull<T>(action: () => T): T | null {
  try {
    return action()
  } catch (error) {
    if (error instanceof ConnectError) return null
    throw error
  }
}
