import type { PreviewInput } from '../../../connect/api/index.ts'
import { exampleMatches } from '../../../connect/common/pattern-examples.ts'
import type { NameLevel } from './filter-problems.ts'
import { splitPatterns } from './name-filters.ts'
import { tableTopic } from './names.ts'
import type { CaptureValues } from './shared-settings.ts'

export interface PreviewTableName {
  readonly namespace: string
  readonly name: string
}

export interface TableFilters {
  readonly values: CaptureValues
  /** The name filters of the namespace and of the table. */
  readonly levels: readonly NameLevel[]
  readonly defaultNamespace: string
  captures(namespace: string, name: string): boolean
}

const WILDCARD = /[*+{[]|\\[dwsp]|\.\.|\.\??$/i

/** The names that a pattern spells out, as `public.(a|b)` does. A pattern with a wildcard has none. */
export function namesInPattern(pattern: string): readonly string[] {
  return WILDCARD.test(pattern) ? [] : exampleMatches(pattern)
}

/** Derives the tables or collections of a preview from the filters and from topic names. */
export class PreviewTables {
  readonly #filters: TableFilters
  readonly #patterns: readonly string[]
  readonly #named: readonly PreviewTableName[]

  constructor(filters: TableFilters) {
    this.#filters = filters
    this.#patterns = splitPatterns(filters.levels[1]?.include ?? null)
    this.#named = this.#patterns.flatMap(namesInPattern).flatMap((id) => this.#split(id, '.') ?? [])
  }

  inputs(topics: readonly string[]): readonly PreviewInput[] {
    const writable = topics.filter((topic) => this.tableOf(topic) !== null)
    // Patterns ignore case, so a topic is the better evidence of a name's spelling.
    const named = this.#named.map((table) => {
      const topic = this.#topicOf(table)
      if (writable.includes(topic)) return topic
      return writable.find((each) => each.toLowerCase() === topic.toLowerCase()) ?? topic
    })

    const all = new Set([...named, ...writable])
    const assumed = all.size === 0 ? this.#assume() : undefined
    if (assumed !== undefined) all.add(this.#topicOf(assumed))
    return [...all].map((topic) => ({ topic, isAssumed: !named.includes(topic) }))
  }

  /** Returns null if no captured table has this topic. */
  tableOf(topic: string): PreviewTableName | null {
    const { 'topic.prefix': prefix, 'topic.delimiter': delimiter } = this.#filters.values
    if (!topic.startsWith(prefix + delimiter)) return null

    const table =
      this.#named.find((each) => this.#topicOf(each) === topic) ??
      this.#split(topic.slice(prefix.length + delimiter.length), delimiter) ??
      this.#assume()
    if (table === undefined || this.#topicOf(table) !== topic) return null

    const allowsDots = this.#filters.levels[1]?.noun === 'collection' || this.#named.includes(table)
    return allowsDots || !table.name.includes('.') ? table : null
  }

  #assume(): PreviewTableName | undefined {
    const { levels, defaultNamespace } = this.#filters
    const ids = this.#patterns.flatMap(exampleMatches).filter((id) => /^[^.]+\.[^.]+$/.test(id))
    const examples = [...ids.sort((a, b) => a.length - b.length), 'sample.sample'].map((id) =>
      id.split('.'),
    )
    const namespaces = new Set([
      ...splitPatterns(levels[0]?.include ?? null).flatMap(exampleMatches),
      ...examples.flatMap(([first = '']) => (first === 'sample' ? [] : first)),
      defaultNamespace,
      'sample',
    ])

    for (const namespace of namespaces) {
      const tables = examples.map((parts) => ({ namespace, name: parts.at(-1) ?? '' }))
      const table = tables.find((each) => this.#captures(each))
      if (table !== undefined) return table
    }
    return undefined
  }

  /** A delimiter such as `_` may also occur within the namespace. */
  #split(id: string, delimiter: string): PreviewTableName | undefined {
    const parts = id.split(delimiter)
    return parts
      .map((_, at) => ({
        namespace: parts.slice(0, at).join(delimiter),
        name: parts.slice(at).join(delimiter),
      }))
      .find((table) => this.#captures(table))
  }

  #captures({ namespace, name }: PreviewTableName): boolean {
    return (
      /^[^.]+$/.test(namespace) && /^[^.]/.test(name) && this.#filters.captures(namespace, name)
    )
  }

  #topicOf({ namespace, name }: PreviewTableName): string {
    return tableTopic(this.#filters.values, namespace, name)
  }
}
