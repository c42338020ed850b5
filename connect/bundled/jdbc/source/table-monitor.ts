import { warnOnce } from '../../../api/differences.ts'
import { ConnectError } from '../../../api/errors.ts'
import type { ConnectorContext, Properties } from '../../../api/plugin-types.ts'
import { isError, messageOf } from '../../../../src/base/errors.ts'
import { JavaPattern } from '../../../../src/base/patterns/java-pattern.ts'
import { clearTimeout, setTimeout } from '../../../../src/real/system-timers.ts'
import type { TaskPlanner } from '../../../api/lazy-plugins.ts'
import { Database } from '../database.ts'
import type { Dialect, ListedTable, TableId } from '../dialect.ts'
import { plainNameOf, quotedNameOf } from '../table-names.ts'
import { queryOf, sourceSettings, type SourceValues } from './source-settings.ts'

const MAX_TIMER_MS = 2 ** 31 - 1
const MIN_RETRY_MS = 100
/** A connector cannot be stopped while it is starting, so a slower listing finishes afterwards. */
const MAX_START_MS = 2000

interface Run {
  readonly properties: Properties
  readonly values: SourceValues
  readonly database: Database
  readonly context: ConnectorContext
}

/** Divides the tables among the tasks, and again whenever tables are created or dropped. */
export class TableMonitor implements TaskPlanner {
  #run: Run | null = null
  /** Null until the tables have been listed. */
  #tables: readonly TableId[] | null = null
  #timer: NodeJS.Timeout | undefined

  async start(properties: Properties, context: ConnectorContext): Promise<void> {
    const values = sourceSettings.read(properties)
    const run = { properties, values, context, database: new Database(values, properties) }
    this.#run = run
    for (const warning of run.database.target.warnings) warnOnce(context, warning)
    if (queryOf(values) !== '') return
    const refreshing = this.#refresh(run)
    const timeout = new Promise<'late'>((resolve) => {
      setTimeout(() => resolve('late'), MAX_START_MS).unref()
    })
    if ((await Promise.race([refreshing, timeout])) === 'late') void this.#report(run, refreshing)
  }

  /** If there are no tables, one task starts, so that its status shows the reason. */
  taskConfigs(maxTasks: number): readonly Properties[] {
    const tables = [...(this.#tables ?? [])]
    const count = Math.max(1, Math.min(maxTasks, tables.length))
    return Array.from({ length: count }, (_, task) => ({
      ...this.#run?.properties,
      tables: JSON.stringify(tables.splice(0, Math.ceil(tables.length / (count - task)))),
      'tables.fetched': String(this.#tables !== null),
    }))
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#run?.database.close()
    this.#run = null
  }

  onWorkerKill(): void {
    this.stop()
  }

  /** Returns whether the tables have changed, and schedules the next check. */
  async #refresh(run: Run): Promise<boolean> {
    const { database, values, context } = run
    const before = JSON.stringify(this.#tables)
    let listed: readonly ListedTable[] | null = null
    try {
      listed = await (await database.session()).listTables()
    } catch (error) {
      if (this.#run === run) context.warn(`Cannot list the tables: ${messageOf(error)}`)
    }
    database.disconnect()
    if (this.#run !== run) return false
    if (listed !== null) {
      const isFirst = this.#tables === null
      this.#tables = selectTables(listed, values, database.dialect)
      if (isFirst) for (const warning of this.#filterWarnings(run)) warnOnce(context, warning)
    }
    const retryMs = Math.max(values['connection.backoff.ms'], MIN_RETRY_MS)
    const limitMs = listed === null ? retryMs : MAX_TIMER_MS
    const delayMs = Math.min(values['table.poll.interval.ms'], limitMs, MAX_TIMER_MS)
    this.#timer = setTimeout(() => void this.#report(run, this.#refresh(run)), delayMs).unref()
    return JSON.stringify(this.#tables) !== before
  }

  /** Passes the outcome of a background refresh to the worker. */
  async #report(run: Run, refreshing: Promise<boolean>): Promise<void> {
    try {
      if (await refreshing) run.context.requestTaskReconfiguration()
    } catch (error) {
      run.context.raiseError(isError(error) ? error : new ConnectError(messageOf(error)))
    }
  }

  *#filterWarnings({ values, database: { dialect } }: Run): Iterable<string> {
    for (const name of ['schema.pattern', 'catalog.pattern'] as const) {
      const isIgnored = values[name] !== null && name !== dialect.schemaSetting
      if (isIgnored) yield `${name} has no effect with this database`
    }
    if (values['table.whitelist'].length > 0 && values['table.blacklist'].length > 0) {
      yield 'table.blacklist has no effect, because table.whitelist is set'
    }
    for (const name of values['table.whitelist']) {
      const isFound = this.#tables?.some((table) => namesOf(table, dialect).includes(name))
      if (isFound === false) yield `The table ${name} in table.whitelist was not found`
    }
  }
}

function selectTables(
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

function namesOf(table: TableId, dialect: Dialect): readonly string[] {
  return [table.name, plainNameOf(table), quotedNameOf(table, dialect)]
}

function likePattern(like: string): JavaPattern {
  const source = like.replaceAll(/\\?(.)/gsu, (part, character: string) => {
    if (part === '%') return '.*'
    return part === '_' ? '.' : `\\x{${character.codePointAt(0)?.toString(16)}}`
  })
  return new JavaPattern(`(?s)${source}`)
}
