import { isJsonObject, jsonText, type Json } from '../../src/base/exact-json.ts'
import { parseStoredJson } from '../converters/json-text.ts'
import type { InstanceId, InstanceStatus, UsedTopic } from './status-store.ts'
import type { RunState } from '../common/run-state.ts'

/** A parsed status topic record. A null `status` or `used` is a tombstone. */
export type StatusEntry =
  | { readonly kind: 'status'; readonly id: InstanceId; readonly status: InstanceStatus | null }
  | {
      readonly kind: 'topic'
      readonly connector: string
      readonly topic: string
      readonly used: UsedTopic | null
    }

const CONNECTOR = 'status-connector-'
const TASK = 'status-task-'
const TOPIC = 'status-topic-'
const TOPIC_SEPARATOR = ':connector-'
const TASK_KEY = /^status-task-(.+)-(\d+)$/s
const STATES: ReadonlySet<string> = new Set<RunState>([
  'UNASSIGNED',
  'RUNNING',
  'PAUSED',
  'FAILED',
  'RESTARTING',
  'STOPPED',
])

export function statusKey({ connector, task }: InstanceId): string {
  return task === null ? CONNECTOR + connector : `${TASK}${connector}-${task}`
}

/** Uses the same field order as a Java worker. */
export function statusValue(status: InstanceStatus): string {
  const { state, trace, workerId, generation, version = null } = status
  return jsonText({ state, trace, worker_id: workerId, generation, version })
}

export function topicKey(connector: string, topic: string): string {
  return TOPIC + topic + TOPIC_SEPARATOR + connector
}

export function topicValue({ topic, connector, task, discoveredMs }: UsedTopic): string {
  return jsonText({ topic: { name: topic, connector, task, discoverTimestamp: discoveredMs } })
}

/** Returns null for a malformed or unknown record. */
export function parseStatusRecord(key: string, value: Buffer | null): StatusEntry | null {
  const json = parseStoredJson(value)
  if (json === undefined) return null
  if (key.startsWith(TOPIC)) return topicOf(key.slice(TOPIC.length), json)
  const id = idOf(key)
  if (id === null) return null
  if (json === null) return { kind: 'status', id, status: null }
  const status = statusOf(json)
  return status === null ? null : { kind: 'status', id, status }
}

function idOf(key: string): InstanceId | null {
  if (key.startsWith(CONNECTOR)) return { connector: key.slice(CONNECTOR.length), task: null }
  const [, connector, task] = TASK_KEY.exec(key) ?? []
  return connector === undefined ? null : { connector, task: Number(task) }
}

function statusOf(json: Json): InstanceStatus | null {
  if (!isJsonObject(json)) return null
  const { state, trace, worker_id: workerId, generation, version } = json
  const isValid =
    typeof state === 'string' &&
    STATES.has(state) &&
    typeof workerId === 'string' &&
    typeof generation === 'number'
  if (!isValid) return null
  return {
    state: state as RunState,
    trace: typeof trace === 'string' ? trace : null,
    workerId,
    generation,
    version: typeof version === 'string' ? version : null,
  }
}

function topicOf(rest: string, json: Json): StatusEntry | null {
  const at = rest.indexOf(TOPIC_SEPARATOR)
  if (at < 1) return null
  const topic = rest.slice(0, at)
  const connector = rest.slice(at + TOPIC_SEPARATOR.length)
  if (json === null) return { kind: 'topic', connector, topic, used: null }
  const used = isJsonObject(json) ? json.topic : undefined
  if (!isJsonObject(used)) return null
  const { task, discoverTimestamp: discoveredMs } = used
  if (typeof task !== 'number' || typeof discoveredMs !== 'number') return null
  return { kind: 'topic', connector, topic, used: { topic, connector, task, discoveredMs } }
}
