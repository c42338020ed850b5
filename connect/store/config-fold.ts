import type { Properties } from '../api/plugin-types.ts'
import { isJsonObject, jsonText, parseJson, type Json } from '../converters/json-text.ts'
import type { ConfigState, ConnectorState, RestartRequest, SessionKey } from './config-store.ts'
import type { TargetState } from '../common/run-state.ts'
import { ConfigPrefix, SESSION_KEY } from './config-records.ts'

/** A change to notify the listener of, or the reason why a record was ignored. */
export type ConfigChange =
  | { readonly kind: 'connector'; readonly name: string; readonly properties: Properties | null }
  | { readonly kind: 'tasks'; readonly name: string }
  | { readonly kind: 'target'; readonly name: string }
  | { readonly kind: 'session-key'; readonly key: SessionKey }
  | { readonly kind: 'restart'; readonly request: RestartRequest }
  | { readonly kind: 'logger'; readonly namespace: string; readonly level: string }
  | { readonly kind: 'ignored'; readonly why: string }

/** The state for one connector name. After compaction, its records can appear in any order. */
interface Entry {
  /** Null if the connector does not exist or was deleted. */
  readonly properties: Properties | null
  readonly nullKeys: readonly string[]
  readonly target: TargetState | null
  readonly taskCount: number
  readonly tasks: ReadonlyMap<number, Properties>
  /** Task configs that await their commit record, or null if none was ever written. */
  readonly deferred: ReadonlyMap<number, Properties> | null
  readonly taskGeneration: number | null
  readonly appliedProperties: Properties | null
  readonly isInconsistent: boolean
  readonly taskCountRecord: number | null
  readonly isFencingPending: boolean
}

/** The state after replaying the config topic up to an offset. */
export interface FoldedConfig {
  readonly offset: number
  readonly sessionKey: SessionKey | null
  readonly entries: ReadonlyMap<string, Entry>
}

export const NOTHING_READ: FoldedConfig = { offset: -1, sessionKey: null, entries: new Map() }

const NEW_ENTRY: Entry = {
  properties: null,
  nullKeys: [],
  target: null,
  taskCount: 0,
  tasks: new Map(),
  deferred: null,
  taskGeneration: null,
  appliedProperties: null,
  isInconsistent: false,
  taskCountRecord: null,
  isFencingPending: false,
}
const TARGETS: ReadonlySet<string> = new Set<TargetState>(['STARTED', 'PAUSED', 'STOPPED'])
const TASK_KEY = /^task-(.+)-(\d+)$/s

interface Step {
  readonly folded: FoldedConfig
  readonly change: ConfigChange | null
}

/**
 * Applies one config topic record (Java's KafkaConfigBackingStore). Malformed records are ignored
 * exactly as a Java worker ignores them, so that all workers reach the same state.
 */
export function foldConfig(
  folded: FoldedConfig,
  record: { readonly offset: number; readonly key: string; readonly value: Buffer | null },
): Step {
  const { key } = record
  const value = valueOf(record.value)
  // As in Java, the offset does not advance. Workers compare their offsets.
  if (value === undefined) return ignored(folded, key, 'it is no JSON')
  const next = { ...folded, offset: record.offset + 1 }
  for (const [prefix, fold] of FOLDS) {
    if (key.startsWith(prefix)) return fold(next, key.slice(prefix.length), value, key)
  }
  if (key === SESSION_KEY) return foldSessionKey(next, value)
  return ignored(next, key, 'no worker writes such a key')
}

/** Entries are immutable and a record changes only one, so their derived states are cached. */
const made = new WeakMap<Entry, ConnectorState>()

export function configStateOf({ offset, sessionKey, entries }: FoldedConfig): ConfigState {
  const connectors = new Map<string, ConnectorState>()
  for (const [name, entry] of entries) {
    const state = made.get(entry) ?? connectorStateOf(entry)
    if (state === null) continue
    made.set(entry, state)
    connectors.set(name, state)
  }
  return { offset, sessionKey, connectors }
}

function connectorStateOf(entry: Entry): ConnectorState | null {
  const { properties, nullKeys, tasks, taskCount, isInconsistent } = entry
  if (properties === null) return null
  const length = isInconsistent ? 0 : taskCount
  const retiredTasks = [...tasks.keys()].filter((task) => task >= length)
  return {
    properties,
    ...(nullKeys.length > 0 && { nullKeys }),
    ...(retiredTasks.length > 0 && { retiredTasks }),
    target: entry.target ?? 'STARTED',
    taskConfigs: Array.from({ length }, (_, task) => tasks.get(task) ?? {}),
    taskGeneration: entry.taskGeneration,
    appliedProperties: entry.appliedProperties,
    isInconsistent,
    taskCountRecord: entry.taskCountRecord,
    isFencingPending: entry.isFencingPending,
  }
}

type Fold = (folded: FoldedConfig, name: string, value: Json, key: string) => Step

/** The prefixes are tested in the same order as in Kafka. */
const FOLDS: readonly (readonly [string, Fold])[] = [
  [ConfigPrefix.TARGET, foldTarget],
  [ConfigPrefix.CONNECTOR, foldConnector],
  [ConfigPrefix.TASK, foldTask],
  [ConfigPrefix.COMMIT, foldCommit],
  [ConfigPrefix.RESTART, foldRestart],
  [ConfigPrefix.FENCING, foldTaskCount],
  [ConfigPrefix.LOGGER, foldLogger],
]

function foldTarget(folded: FoldedConfig, name: string, value: Json, key: string): Step {
  const entry = folded.entries.get(name) ?? NEW_ENTRY
  // This tombstone accompanies the connector's, so it needs no notification.
  if (value === null) return { folded: withEntry(folded, name, { target: null }), change: null }
  const state = isJsonObject(value) ? (value['state.v2'] ?? value.state) : undefined
  if (typeof state !== 'string' || !TARGETS.has(state)) return ignored(folded, key, 'no state')
  const target = state as TargetState
  const isOther = (entry.target ?? (entry.properties === null ? null : 'STARTED')) !== target
  return {
    folded: withEntry(folded, name, { target }),
    change: isOther ? { kind: 'target', name } : null,
  }
}

function foldConnector(folded: FoldedConfig, name: string, value: Json, key: string): Step {
  if (value === null) {
    const isKnown = (folded.entries.get(name)?.properties ?? null) !== null
    return {
      folded: without(folded, name),
      change: isKnown ? { kind: 'connector', name, properties: null } : null,
    }
  }
  const properties = propertiesOf(value)
  if (properties === null) return ignored(folded, key, 'no properties')
  return {
    folded: withEntry(folded, name, { properties, nullKeys: nullKeysOf(value) }),
    change: { kind: 'connector', name, properties },
  }
}

function foldTask(folded: FoldedConfig, _rest: string, value: Json, key: string): Step {
  const [, name, number] = TASK_KEY.exec(key) ?? []
  const properties = value === null ? null : propertiesOf(value)
  if (name === undefined || properties === null) return ignored(folded, key, 'no task config')
  const deferred = new Map(folded.entries.get(name)?.deferred)
  deferred.set(Number(number), properties)
  return { folded: withEntry(folded, name, { deferred }), change: null }
}

function foldCommit(folded: FoldedConfig, name: string, value: Json, key: string): Step {
  const entry = folded.entries.get(name) ?? NEW_ENTRY
  // The connector was deleted and compacted away. Task and commit records have no tombstones.
  if (entry.properties === null) return { folded: without(folded, name), change: null }
  const taskCount = isJsonObject(value) ? value.tasks : undefined
  if (typeof taskCount !== 'number') return ignored(folded, key, 'no number of tasks')
  const deferred = entry.deferred ?? new Map<number, Properties>()
  const isWhole =
    taskCount <= deferred.size &&
    Array.from({ length: taskCount }, (_, task) => task).every((task) => deferred.has(task))
  const taskGeneration =
    entry.deferred === null ? entry.taskGeneration : (entry.taskGeneration ?? -1) + 1
  const applied = {
    tasks: new Map([...entry.tasks, ...deferred]),
    taskGeneration,
    appliedProperties: entry.properties,
  }
  const next = withEntry(folded, name, {
    ...(isWhole ? applied : {}),
    isInconsistent: !isWhole,
    taskCount,
    deferred: entry.deferred === null ? null : new Map(),
    isFencingPending: true,
  })
  return { folded: next, change: { kind: 'tasks', name } }
}

function foldTaskCount(folded: FoldedConfig, name: string, value: Json, key: string): Step {
  const count = isJsonObject(value) ? value['task-count'] : undefined
  if (typeof count !== 'number') return ignored(folded, key, 'no task count')
  const next = withEntry(folded, name, { taskCountRecord: count, isFencingPending: false })
  return { folded: next, change: null }
}

function foldRestart(folded: FoldedConfig, connector: string, value: Json, key: string): Step {
  if (!isJsonObject(value)) return ignored(folded, key, 'no restart request')
  const onlyFailed = value['only-failed'] === true
  const includeTasks = value['include-tasks'] === true
  const request = { connector, onlyFailed, includeTasks }
  return { folded, change: { kind: 'restart', request } }
}

function foldLogger(folded: FoldedConfig, namespace: string, value: Json, key: string): Step {
  const level = isJsonObject(value) ? value.level : undefined
  if (typeof level !== 'string') return ignored(folded, key, 'no level')
  return { folded, change: { kind: 'logger', namespace, level } }
}

function foldSessionKey(folded: FoldedConfig, value: Json): Step {
  if (!isJsonObject(value)) return ignored(folded, SESSION_KEY, 'no key')
  const { key: text, algorithm, 'creation-timestamp': createdMs } = value
  if (typeof text !== 'string' || typeof algorithm !== 'string' || typeof createdMs !== 'number') {
    return ignored(folded, SESSION_KEY, 'a part of it is missing')
  }
  const key: SessionKey = { key: Buffer.from(text, 'base64'), algorithm, createdMs }
  return { folded: { ...folded, sessionKey: key }, change: { kind: 'session-key', key } }
}

/**
 * Removes a connector. The target state has its own tombstone, and fencing needs the task count.
 */
function without(folded: FoldedConfig, name: string): FoldedConfig {
  const entry = folded.entries.get(name)
  if (entry === undefined) return folded
  return withEntry(folded, name, {
    properties: null,
    taskCount: 0,
    tasks: new Map(),
    deferred: null,
    appliedProperties: null,
  })
}

function withEntry(folded: FoldedConfig, name: string, change: Partial<Entry>): FoldedConfig {
  const entries = new Map(folded.entries)
  entries.set(name, { ...(folded.entries.get(name) ?? NEW_ENTRY), ...change })
  return { ...folded, entries }
}

function ignored(folded: FoldedConfig, key: string, why: string): Step {
  return { folded, change: { kind: 'ignored', why: `the record ${key} is ignored: ${why}` } }
}

/** Returns undefined for malformed JSON. */
function valueOf(bytes: Buffer | null): Json | undefined {
  if (bytes === null) return null
  try {
    return parseJson(bytes)
  } catch {
    return undefined
  }
}

function nullKeysOf(value: Json): readonly string[] {
  const properties = isJsonObject(value) && isJsonObject(value.properties) ? value.properties : {}
  return Object.keys(properties).filter((name) => properties[name] === null)
}

function propertiesOf(value: Json): Properties | null {
  if (!isJsonObject(value) || !isJsonObject(value.properties)) return null
  const entries: (readonly [string, string])[] = []
  for (const [name, text] of Object.entries(value.properties)) {
    if (text !== null) entries.push([name, typeof text === 'string' ? text : jsonText(text)])
  }
  return Object.fromEntries(entries)
}
