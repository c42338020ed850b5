// Checks that the settings of a relational connector that select tables and columns have an effect.
import {
  warnOnce,
  type PluginContext,
  type PreviewContext,
  type Properties,
} from '../../../connect/api/index.ts'
import { nearestName } from '../../../src/base/nearest-name.ts'
import { unquoteName } from '../signals/qualified-names.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import type { CapturedTable } from './captured-table.ts'
import { columnRulesOf } from './column-rules.ts'
import {
  filterProblems,
  type FilterProblem,
  type NameLevel,
  type PatternList,
} from './filter-problems.ts'
import {
  joinPatterns,
  keyColumnPatterns,
  matchesAny,
  matchesAnyOf,
  nameFilter,
  splitPatterns,
} from './name-filters.ts'
import { anyNamePasses, nameCondition } from '../../../connect/common/name-search.ts'
import { namesInPattern } from './preview-inputs.ts'
import type { SharedValues } from './shared-settings.ts'

const SIGNAL_COLUMNS = ['id', 'type', 'data']
const OVERRIDES = 'snapshot.select.statement.overrides'

/** A preview reports every problem. A task only warns of exposed data. */
export class FilterChecker {
  /** The name filters of the namespace and of the table. */
  readonly levels: readonly NameLevel[]
  readonly #values: SharedValues
  readonly #properties: Properties
  readonly #context: PluginContext | PreviewContext
  readonly #tableNouns: readonly string[]
  readonly #signalColumns: readonly string[]

  constructor(
    namespace: NameLevel,
    values: SharedValues,
    properties: Properties,
    context: PluginContext | PreviewContext,
  ) {
    const signalTable = signalTableOf(values)?.join('.')
    this.levels = [
      namespace,
      {
        noun: 'table',
        include: values['table.include.list'],
        exclude: values['table.exclude.list'],
      },
    ]
    this.#values = values
    this.#properties = properties
    this.#context = context
    this.#tableNouns = [namespace.noun, 'table']
    this.#signalColumns =
      signalTable === undefined ? [] : SIGNAL_COLUMNS.map((name) => `${signalTable}.${name}`)
  }

  /** `tableLists` has the table patterns of the connector's own settings. */
  checkSettings(tableLists: Readonly<Record<string, readonly string[]>> = {}): void {
    const values = this.#values
    const nouns = [...this.#tableNouns, 'column']
    const qualifiers = [values['topic.prefix'], this.#properties['database.dbname'] ?? []].flat()

    const columns = {
      noun: 'column',
      include: this.#withoutSignalPatterns(values['column.include.list']),
      exclude: this.#withoutSignalPatterns(values['column.exclude.list']),
    }
    const rules = columnRulesOf(this.#properties).map(({ setting, list }): PatternList => ({
      setting,
      patterns: splitPatterns(list),
      nouns,
      harm: 'exposes',
    }))
    const problems = filterProblems([...this.levels, columns], rules, qualifiers)
    this.#report(problems)
    if (problems.some(({ harm }) => harm === 'fails')) return

    // The column include and exclude lists do not apply to the columns in these lists.
    const others = this.#otherLists(tableLists).filter(({ patterns }) => patterns.length > 0)
    if (others.length > 0) {
      const all = filterProblems(this.levels, others, qualifiers)
      this.#report(
        all.filter((problem) => others.some(({ setting }) => setting === problem.setting)),
      )
    }
    this.#report([...this.#overrideProblems(), ...this.#includedColumnProblems()])
  }

  /** Finds the masks that leave a column readable, and misspelled column names. */
  checkTable<Raw>(
    table: CapturedTable<Raw>,
    keyColumns: readonly { readonly name: string }[],
  ): void {
    const rules = columnRulesOf(this.#properties)
    const exclusion = { setting: 'column.exclude.list', list: this.#values['column.exclude.list'] }
    for (const { setting, list } of [exclusion, ...rules]) this.#checkSpelling(table, setting, list)

    for (const { setting, list } of rules.filter(({ isMask }) => isMask)) {
      const matches = matchesAny(list)
      for (const [index, column] of table.definition.columns.entries()) {
        const id = `${table.id}.${column.name}`
        const field = table.valueFields.find((each) => each.index === index)
        if (field === undefined || !matches(id)) continue

        if (keyColumns.includes(column)) {
          this.#reportForTable(
            setting,
            `${setting} does not apply to the record key, which contains ${id}.`,
          )
        } else if (field.schema.type !== 'STRING') {
          this.#reportForTable(
            setting,
            `${setting} does not hide ${id}, because it applies only to strings.`,
          )
        }
      }
    }
  }

  #checkSpelling<Raw>(
    { id, definition, valueFields }: CapturedTable<Raw>,
    setting: string,
    list: string | null,
  ): void {
    const names = definition.columns.map(({ name }) => name)
    const missing = columnsNamedBy(splitPatterns(list), id).filter(
      (name) => !names.some((each) => each.toLowerCase() === name.toLowerCase()),
    )
    if (missing.length === 0) return

    const matches = matchesAny(list)
    const published = valueFields
      .flatMap(({ index }) => names[index] ?? [])
      .filter((name) => !matches(`${id}.${name}`))
    for (const name of missing) {
      const nearest = nearestName(name, published)
      if (nearest === null) continue
      const message = `${setting} names the column ${name}, which ${id} does not have. The column ${nearest} is published.`
      this.#reportForTable(setting, message)
    }
  }

  #otherLists(tableLists: Readonly<Record<string, readonly string[]>>): readonly PatternList[] {
    const values = this.#values
    const list = (
      setting: string,
      patterns: readonly string[],
      ...more: string[]
    ): PatternList => ({
      setting,
      patterns,
      nouns: [...this.#tableNouns, ...more],
      harm: 'doubtful',
    })
    return [
      list('message.key.columns', keyColumnPatterns(values['message.key.columns']) ?? [], 'column'),
      list(
        'column.propagate.source.type',
        splitPatterns(values['column.propagate.source.type']),
        'column',
      ),
      list(
        'datatype.propagate.source.type',
        splitPatterns(values['datatype.propagate.source.type']),
        'type',
      ),
      list(
        'snapshot.include.collection.list',
        splitPatterns(values['snapshot.include.collection.list']),
      ),
      list(
        OVERRIDES,
        values[OVERRIDES].map((name) => escapeName(unquoteName(name))),
      ),
      ...Object.entries(tableLists).map(([setting, patterns]) => list(setting, patterns)),
    ]
  }

  #overrideProblems(): readonly FilterProblem[] {
    const listed = this.#values[OVERRIDES].map((table) => `${OVERRIDES}.${table}`)
    const given = Object.keys(this.#properties).filter((name) => name.startsWith(`${OVERRIDES}.`))
    const messages = [
      ...listed
        .filter((name) => !given.includes(name))
        .map((name) => `${name} is missing, so the snapshot reads the whole table.`),
      ...given
        .filter((name) => !listed.includes(name))
        .map((name) => `${name} has no effect, because ${OVERRIDES} does not list the table.`),
    ]
    return messages.map((message) => ({ harm: 'doubtful', setting: OVERRIDES, message }))
  }

  /** The column lists apply to every table, including those that they do not mention. */
  #includedColumnProblems(): readonly FilterProblem[] {
    const { 'column.include.list': include, 'column.exclude.list': exclude } = this.#values
    const patterns = splitPatterns(include)
    const setting = patterns.length > 0 ? 'column.include.list' : 'column.exclude.list'

    const columns = nameCondition(patterns, 3)
    const tables = patterns.length > 0 ? splitPatterns(this.#values['table.include.list']) : []
    const messages = tables
      .filter((table) => !anyNamePasses([nameCondition([table], 2), columns], [false, false, true]))
      .map((table) => `${setting} matches no column of ${table}, so its rows have no fields.`)

    const includes = nameFilter(include, exclude)
    const hidesSignals =
      patterns.length > 0
        ? !this.#signalColumns.some(includes)
        : !this.#signalColumns.every(includes)
    if (this.#signalColumns.length > 0 && hidesSignals) {
      messages.push(
        `${setting} filters out columns of the signal table, so its signals are ignored.`,
      )
    }
    return messages.map((message) => ({ harm: 'doubtful', setting, message }))
  }

  /** The signal table is captured regardless of the table lists, so a pattern for it has an effect. */
  #withoutSignalPatterns(list: string | null): string {
    const table = signalTableOf(this.#values)?.join('.')
    const isForSignals = (pattern: string): boolean =>
      table !== undefined && pattern.replaceAll(/[\\^]/g, '').startsWith(`${table}.`)
    return joinPatterns(splitPatterns(list).filter((pattern) => !isForSignals(pattern)))
  }

  #report(problems: readonly FilterProblem[]): void {
    const context = this.#context
    for (const { harm, setting, message } of problems) {
      if ('report' in context) context.report(harm, setting, message)
      else if (harm === 'exposes') warnOnce(context, message, setting)
    }
  }

  /** The table of a preview is derived from a sample, so the real one may not have the problem. */
  #reportForTable(setting: string, message: string): void {
    this.#report([{ harm: 'report' in this.#context ? 'doubtful' : 'exposes', setting, message }])
  }
}

/** The columns of a table whose names the patterns spell out. */
export function columnsNamedBy(patterns: readonly string[], tableId: string): readonly string[] {
  return patterns.flatMap((pattern) => {
    const matches = matchesAnyOf([pattern])
    const lastPart = /[^.]*$/.exec(pattern)?.[0] ?? ''
    return namesInPattern(lastPart.replace(/^\*/, '')).filter((name) =>
      matches(`${tableId}.${name}`),
    )
  })
}

function escapeName(name: string): string {
  return name.replaceAll(/[$^*+?|\\()[\]{}]/g, '\\$&')
}
