import { DataError, problemKindOf } from '../../connect/api/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { javaHash } from '../../src/base/java-hash.ts'
import { cacheByName, JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../src/base/patterns/pattern-error.ts'

/** Snowflake's connector also requires two characters. */
const PLAIN_IDENTIFIER = /^[a-z_][\w$]+$/i
const VALID_IDENTIFIER = /^\P{Cc}{1,255}$/u
const TOKEN = String.raw`\s*("[^"]+"|[^\s:,"]+)\s*`

export interface NamingRules {
  readonly version: 3 | 4
  /** Whether a topic that is not in the map is turned into a plain identifier. */
  readonly sanitizes: boolean
  readonly replacesGroups: boolean
}

interface Mapping {
  readonly topic: string
  readonly pattern: JavaPattern
  readonly table: string
  readonly isQuoted: boolean
}

/** Applies `snowflake.topic2table.map`, and derives other table names as Snowflake's connector does. */
export class TableNames {
  /** Returns the quoted name of a topic's table. Throws `DataError` if the name is invalid. */
  readonly tableOf = cacheByName((topic) => this.#resolve(topic).map(quote).join('.'))
  readonly #rules: NamingRules
  readonly #mappings: Mapping[] = []

  /** Throws `ConfigError` if the map is invalid. */
  constructor(map: string, rules: NamingRules) {
    this.#rules = rules
    const entry = new RegExp(`${TOKEN}:${TOKEN}(?:,|$)`, 'y')
    for (let at = 0; at < map.length; at = entry.lastIndex) {
      const [, topic, table] = entry.exec(map) ?? []
      if (topic === undefined || table === undefined) {
        throw new ConfigError(`expected topic:table at position ${at}`)
      }
      const problem = catchPatternError(() => this.#add(topic.replaceAll('"', ''), table))
      if (problem instanceof PatternError)
        throw new ConfigError(problem.message, { kind: problemKindOf(problem) })
    }
  }

  #add(topic: string, table: string): void {
    const pattern = new JavaPattern(topic)
    const overlap = this.#mappings.find(
      (other) => other.topic === topic || other.pattern.test(topic) || pattern.test(other.topic),
    )
    if (overlap !== undefined) throw new ConfigError(`${overlap.topic} and ${topic} overlap`)
    const parts = table.split('.')
    const isPlain = parts.length <= 3 && parts.every((part) => PLAIN_IDENTIFIER.test(part))
    if (this.#rules.version === 3 && !isPlain) {
      throw new ConfigError(
        `the table name ${table} must have two or more letters, digits, _ or $, and start with a letter or _`,
      )
    }
    const isQuoted = table.startsWith('"')
    this.#mappings.push({ topic, pattern, table: table.replaceAll('"', ''), isQuoted })
  }

  /** Only version 3 treats dots as separators between database, schema and table. */
  #resolve(topic: string): readonly string[] {
    const { version, sanitizes, replacesGroups } = this.#rules
    const mapping =
      this.#mappings.find((each) => each.topic === topic) ??
      this.#mappings.find(({ pattern }) => pattern.test(topic))
    if (mapping === undefined) return [sanitizes ? sanitize(topic).toUpperCase() : topic]
    const { pattern, table, isQuoted } = mapping
    if (version === 3) return table.toUpperCase().split('.')
    const name = replacesGroups ? pattern.replaceFirst(topic, table) : table
    return [isQuoted ? name : name.toUpperCase()]
  }
}

/** The hash keeps topics such as `a.b` and `a-b` in separate tables. */
function sanitize(topic: string): string {
  if (PLAIN_IDENTIFIER.test(topic)) return topic
  const name = topic.replaceAll('.*', '')
  const prefix = /^[a-z_]/i.test(name) ? '' : '_'
  return `${prefix}${name.replaceAll(/[^\w$]/g, '_')}_${Math.abs(javaHash(topic))}`
}

function quote(name: string): string {
  if (VALID_IDENTIFIER.test(name)) return `"${name.replaceAll('"', '""')}"`
  throw new DataError(
    `The table name ${JSON.stringify(name)} must have 1 to 255 characters and no control characters`,
  )
}
