// Finds the collections that the settings select, and the filters that can match nothing.
import { splitList } from '../../../src/base/split-list.ts'
import { filterProblems, type FilterProblem, type NameLevel } from '../common/filter-problems.ts'
import { splitPatterns } from '../common/name-filters.ts'
import { PreviewTables } from '../common/preview-inputs.ts'
import { SYSTEM_DATABASES, type MongoCaptureScope } from './capture-scope.ts'
import { namespacePatternOf } from './field-rules.ts'
import { choiceOf, FILTER_OVERRIDES, DEBEZIUM, type MongoValues } from './mongodb-settings.ts'

const NOUNS = ['database', 'collection'] as const
const SNAPSHOT_LIST = 'snapshot.include.collection.list'

export function previewCollections(scope: MongoCaptureScope): PreviewTables {
  const { values, target } = scope
  const [database, collection] = target
  const levels = levelsOf(values).map((level) =>
    level.noun === 'collection' && collection !== undefined
      ? { ...level, include: quote(target.join('.')) }
      : level,
  )

  return new PreviewTables({
    values,
    levels,
    defaultNamespace: database ?? 'database',
    captures: (namespace, name) =>
      namespace === (database ?? namespace) &&
      name === (collection ?? name) &&
      scope.includesDatabase(namespace) &&
      scope.collection(namespace, name) !== null,
  })
}

export function collectionFilterProblems(scope: MongoCaptureScope): readonly FilterProblem[] {
  const { values } = scope
  const rulesIn = (list: string | null): string[] => [
    ...new Set(splitList(list).map(namespacePatternOf)),
  ]
  const lists = [
    {
      setting: 'field.exclude.list',
      patterns: rulesIn(values['field.exclude.list']),
      harm: 'exposes',
    },
    { setting: 'field.renames', patterns: rulesIn(values['field.renames']), harm: 'doubtful' },
    { setting: SNAPSHOT_LIST, patterns: splitPatterns(values[SNAPSHOT_LIST]), harm: 'doubtful' },
    { setting: FILTER_OVERRIDES, patterns: values[FILTER_OVERRIDES].map(quote), harm: 'exposes' },
  ] as const

  const problems = filterProblems(
    levelsOf(values),
    lists.map((list) => ({ ...list, nouns: NOUNS })),
    [values['topic.prefix']],
  )
  if (problems.some(({ harm }) => harm === 'fails')) return problems
  return [...problems, ...targetProblems(scope), ...matchModeProblems(values)]
}

function targetProblems({ values, target }: MongoCaptureScope): FilterProblem[] {
  const [database, collection] = target
  if (database === undefined) return []

  const setting = 'capture.target'
  const pattern = `${quote(database)}\\.${collection === undefined ? '.+' : quote(collection)}`
  const list = { setting, patterns: [pattern], nouns: NOUNS, harm: 'fails' } as const
  const problems = filterProblems(levelsOf(values), [list])
  if (!problems.some((problem) => problem.setting === setting)) return []

  const message = `The database and collection lists select nothing in ${setting}=${values[setting]}.`
  return [{ harm: 'fails', setting, message }]
}

function matchModeProblems(values: MongoValues): FilterProblem[] {
  if (choiceOf(values, 'filters.match.mode') === 'literal') {
    return NOUNS.flatMap((noun) => [`${noun}.include.list`, `${noun}.exclude.list`] as const)
      .filter((setting) => /[*|\\[]/.test(values[setting] ?? ''))
      .map((setting) => {
        const message = `${setting} has a pattern, but filters.match.mode=literal reads it as a name.`
        return { harm: 'doubtful', setting, message }
      })
  }

  const setting = 'database.exclude.list'
  const isNarrowed =
    choiceOf(values, 'capture.scope') !== 'deployment' ||
    (values['collection.include.list'] ?? values['collection.exclude.list']) !== null
  if (isNarrowed || splitList(values[setting]).every((name) => SYSTEM_DATABASES.has(name)))
    return []

  const message = `${DEBEZIUM} applies ${setting} only to snapshots, and publishes the later changes of these databases. Use collection.exclude.list, or filters.match.mode=literal.`
  return [{ harm: 'doubtful', setting, message }]
}

function levelsOf(values: MongoValues): NameLevel[] {
  const isLiteral = choiceOf(values, 'filters.match.mode') === 'literal'
  const patternsOf = (list: string | null): string | null =>
    isLiteral ? splitList(list).map(quote).join() : list

  return NOUNS.map((noun) => ({
    noun,
    include: patternsOf(values[`${noun}.include.list`]),
    exclude: patternsOf(values[`${noun}.exclude.list`]),
  }))
}

function quote(name: string): string {
  return name.replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&')
}
