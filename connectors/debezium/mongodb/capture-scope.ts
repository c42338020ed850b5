import { splitList } from '../../../src/base/split-list.ts'
import type { Properties, SourceTaskContext } from '../../../connect/api/index.ts'
import { setBounded } from '../../../src/base/bounded-map.ts'
import { nameFilter, type NameFilter } from '../common/name-filters.ts'
import { readSettings, type CaptureValues } from '../common/shared-settings.ts'
import { signalTableOf } from '../signals/signal-settings.ts'
import { CapturedCollection } from './captured-collection.ts'
import { choiceOf, MONGODB_SETTINGS, type MongoValues } from './mongodb-settings.ts'

export const SYSTEM_DATABASES: ReadonlySet<string> = new Set(['admin', 'config', 'local'])
const MAX_CACHED_COLLECTIONS = 10_000

/** The settings of a task and the collections that they select. It outlives reconnects. */
export class MongoCaptureScope {
  readonly values: MongoValues & CaptureValues
  readonly properties: Properties
  readonly context: SourceTaskContext
  /** The database and the collection that `capture.scope` limits the task to, if any. */
  readonly target: readonly [database?: string, collection?: string]
  readonly includesDatabase: NameFilter
  /** The signal collection is captured regardless of the include and exclude lists. */
  readonly signalCollection: readonly [string, string] | null
  /** The IDs of the collections that have had a record. */
  readonly published = new Set<string>()
  hasTakenSnapshot = false
  readonly #includesCollection: NameFilter
  readonly #collections = new Map<string, CapturedCollection>()

  constructor(properties: Properties, context: SourceTaskContext) {
    const values = readCaptureValues(properties)
    this.values = values
    this.properties = properties
    this.context = context
    this.signalCollection = signalTableOf(values)
    const parts = { deployment: 0, database: 1, collection: 2 }[choiceOf(values, 'capture.scope')]
    // Like Debezium, this cuts a collection's name at its first dot.
    const [database, collection] = values['capture.target']?.split('.', parts) ?? []
    this.target = [database, collection]
    const filter = choiceOf(values, 'filters.match.mode') === 'regex' ? nameFilter : literalFilter
    this.includesDatabase = filter(values['database.include.list'], values['database.exclude.list'])
    this.#includesCollection = filter(
      values['collection.include.list'],
      values['collection.exclude.list'],
    )
  }

  isSignalCollection(database?: string, name?: string): boolean {
    const signals = this.signalCollection
    return signals !== null && signals[0] === database && signals[1] === name
  }

  /** Returns null for a collection that is not captured. The database lists do not apply here. */
  collection(database: string, name: string): CapturedCollection | null {
    const id = `${database}.${name}`
    const known = this.#collections.get(id)
    if (known !== undefined) return known
    const isIncluded = !SYSTEM_DATABASES.has(database) && this.#includesCollection(id)
    if (!isIncluded && !this.isSignalCollection(database, name)) return null
    const collection = new CapturedCollection(this.values, database, name)
    return setBounded(this.#collections, id, collection, MAX_CACHED_COLLECTIONS)
  }
}

export function readCaptureValues(properties: Properties): MongoValues & CaptureValues {
  const values = readSettings(MONGODB_SETTINGS, properties)
  return { ...values, 'heartbeat.action.query': '', 'skip.messages.without.change': false }
}

function literalFilter(include: string | null, exclude: string | null): NameFilter {
  const isIncludeList = splitList(include).length > 0
  const names = new Set(splitList((isIncludeList ? include : exclude)?.toLowerCase() ?? null))
  return (name) => names.has(name.toLowerCase()) === isIncludeList
}
