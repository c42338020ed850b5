import type { Properties } from '../api/plugin-types.ts'
import { isJsonObject, jsonText, type Json } from '../../src/base/exact-json.ts'
import { parseStoredJson } from '../converters/json-text.ts'
import type { ConfigState, ConnectorState, RestartRequest, SessionKey } from './config-state.ts'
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
  | { readonly kind: 'ignored'; readonly reason: string }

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
export interface ReplayState {
  readonly offset: number
  readonly sessionKey: SessionKey | null
  readonly entries: ReadonlyMap<string, Entry>
}

export const INITIAL_STATE: ReplayState = { offset: -1, sessionKey: null, entries: new Map() }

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

interface ReplayResult {
  readonly replayed: ReplayState
  readonly change: ConfigChange | null
}

/**
 * Applies one config topic record (Java's KafkaConfigBackingStore). Malformed records are ignored
 * exactly as a Java worker ignores them, so that all workers reach the same state.
 */
export function replayConfigRecord(
  replayed: ReplayState,
  record: { readonly offset: number; readonly key: string; readonly value: Buffer | null },
): ReplayResult {
  const { key } = record
  const value = parseStoredJson(record.value)
  // As in Java, the offset does not advance. Workers compare their offsets.
  if (value === undefined) return ignored(replayed, key, 'the value is not valid JSON')
  const next = { ...replayed, offset: record.offset + 1 }
  for (const [prefix, replay] of REPLAY_BY_PREFIX) {
    if (key.startsWith(prefix)) return replay(next, key.slice(prefix.length), value, key)
  }
  if (key === SESSION_KEY) return replaySessionKey(next, value)
  return ignored(next, key, 'unknown key')
}

/** Entries are immutable and a record changes only one, so their derived states are cached. */
const stateCache = new WeakMap<Entry, ConnectorState>()

export function configStateOf({ offset, sessionKey, entries }: ReplayState): ConfigState {
  const connectors = new Map<string, ConnectorState>()
  for (const [name, entry] of entries) {
    const state = stateCache.get(entry) ?? connectorStateOf(entry)
    if (state === null) continue
    stateCache.set(entry, state)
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

type Replay = (replayed: ReplayState, name: string, value: Json, key: string) => ReplayResult

/** The prefixes are tested in the same order as in Kafka. */
const REPLAY_BY_PREFIX: readonly (readonly [string, Replay])[] = [
  [ConfigPrefix.TARGET, replayTarget],
  [ConfigPrefix.CONNECTOR, replayConnector],
  [ConfigPrefix.TASK, replayTask],
  [ConfigPrefix.COMMIT, replayCommit],
  [ConfigPrefix.RESTART, replayRestart],
  [ConfigPrefix.FENCING, replayTaskCount],
  [ConfigPrefix.LOGGER, replayLogger],
]

function replayTarget(replayed: ReplayState, name: string, value: Json, key: string): ReplayResult {
  const entry = replayed.entries.get(name) ?? NEW_ENTRY
  // This tombstone accompanies the connector's, so it needs no notification.
  if (value === null) return { replayed: withEntry(replayed, name, { target: null }), change: null }
  const state = isJsonObject(value) ? (value['state.v2'] ?? value.state) : undefined
  if (typeof state !== 'string' || !TARGETS.has(state))
    return ignored(replayed, key, 'missing or invalid target state')
  const target = state as TargetState
  const isChanged = (entry.target ?? (entry.properties === null ? null : 'STARTED')) !== target
  return {
    replayed: withEntry(replayed, name, { target }),
    change: isChanged ? { kind: 'target', name } : null,
  }
}

function replayConnector(
  replayed: ReplayState,
  name: string,
  value: Json,
  key: string,
): ReplayResult {
  if (value === null) {
    const isKnown = (replayed.entries.get(name)?.properties ?? null) !== null
    return {
      replayed: withoutConnector(replayed, name),
      change: isKnown ? { kind: 'connector', name, properties: null } : null,
    }
  }
  const properties = propertiesOf(value)
  if (properties === null) return ignored(replayed, key, 'missing connector properties')
  return {
    replayed: withEntry(replayed, name, { properties, nullKeys: nullKeysOf(value) }),
    change: { kind: 'connector', name, properties },
  }
}

function replayTask(replayed: ReplayState, _rest: string, value: Json, key: string): ReplayResult {
  const [, name, number] = TASK_KEY.exec(key) ?? []
  const properties = value === null ? null : propertiesOf(value)
  if (name === undefined || properties === null)
    return ignored(replayed, key, 'invalid task ID or missing task properties')
  const deferred = new Map(replayed.entries.get(name)?.deferred)
  deferred.set(Number(number), properties)
  return { replayed: withEntry(replayed, name, { deferred }), change: null }
}

function replayCommit(replayed: ReplayState, name: string, value: Json, key: string): ReplayResult {
  const entry = replayed.entries.get(name) ?? NEW_ENTRY
  // The connector was deleted and compacted away. Task and commit records have no tombstones.
  if (entry.properties === null) return { replayed: withoutConnector(replayed, name), change: null }
  const taskCount = isJsonObject(value) ? value.tasks : undefined
  if (typeof taskCount !== 'number') return ignored(replayed, key, 'missing task count')
  const deferred = entry.deferred ?? new Map<number, Properties>()
  const isComplete =
    taskCount <= deferred.size &&
    Array.from({ length: taskCount }, (_, task) => task).every((task) => deferred.has(task))
  const taskGeneration =
    entry.deferred === null ? entry.taskGeneration : (entry.taskGeneration ?? -1) + 1
  const applied = {
    tasks: new Map([...entry.tasks, ...deferred]),
    taskGeneration,
    appliedProperties: entry.properties,
  }
  const next = withEntry(replayed, name, {
    ...(isComplete ? applied : {}),
    isInconsistent: !isComplete,
    taskCount,
    deferred: entry.deferred === null ? null : new Map(),
    isFencingPending: true,
  })
  return { replayed: next, change: { kind: 'tasks', name } }
}

function replayTaskCount(
  replayed: ReplayState,
  name: string,
  value: Json,
  key: string,
): ReplayResult {
  const count = isJsonObject(value) ? value['task-count'] : undefined
  if (typeof count !== 'number') return ignored(replayed, key, 'missing task count')
  const next = withEntry(replayed, name, { taskCountRecord: count, isFencingPending: false })
  return { replayed: next, change: null }
}

function replayRestart(
  replayed: ReplayState,
  connector: string,
  value: Json,
  key: string,
): ReplayResult {
  if (!isJsonObject(value)) return ignored(replayed, key, 'invalid restart request')
  const onlyFailed = value['only-failed'] === true
  const includeTasks = value['include-tasks'] === true
  const request = { connector, onlyFailed, includeTasks }
  return { replayed, change: { kind: 'restart', request } }
}

function replayLogger(
  replayed: ReplayState,
  namespace: string,
  value: Json,
  key: string,
): ReplayResult {
  const level = isJsonObject(value) ? value.level : undefined
  if (typeof level !== 'string') return ignored(replayed, key, 'missing log level')
  return { replayed, change: { kind: 'logger', namespace, level } }
}

function replaySessionKey(replayed: ReplayState, value: Json): ReplayResult {
  if (!isJsonObject(value)) return ignored(replayed, SESSION_KEY, 'invalid session key')
  const { key: text, algorithm, 'creation-timestamp': createdMs } = value
  if (typeof text !== 'string' || typeof algorithm !== 'string' || typeof createdMs !== 'number') {
    return ignored(replayed, SESSION_KEY, 'missing key, algorithm or creation timestamp')
  }
  const key: SessionKey = { key: Buffer.from(text, 'base64'), algorithm, createdMs }
  return { replayed: { ...replayed, sessionKey: key }, change: { kind: 'session-key', key } }
}

/** Keeps the target state, which has its own tombstone, and the task count, for fencing. */
function withoutConnector(replayed: ReplayState, name: string): ReplayState {
  const entry = replayed.entries.get(name)
  if (entry === undefined) return replayed
  return withEntry(replayed, name, {
    properties: null,
    taskCount: 0,
    tasks: new Map(),
    deferred: null,
    appliedProperties: null,
  })
}

function withEntry(replayed: ReplayState, name: string, change: Partial<Entry>): ReplayState {
  const entries = new Map(replayed.entries)
  entries.set(name, { ...(replayed.entries.get(name) ?? NEW_ENTRY), ...change })
  return { ...replayed, entries }
}

function ignored(replayed: ReplayState, key: string, reason: string): ReplayResult {
  return {
    replayed,
    change: { kind: 'ignored', reason: `Ignoring config record ${key}: ${reason}` },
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
