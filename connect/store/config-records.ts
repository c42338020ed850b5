import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import { jsonText, type Json } from '../../src/base/exact-json.ts'
import type { RestartRequest, SessionKey } from './config-state.ts'
import type { TargetState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'

export const ConfigPrefix = {
  TARGET: 'target-state-',
  CONNECTOR: 'connector-',
  TASK: 'task-',
  COMMIT: 'commit-',
  RESTART: 'restart-connector-',
  FENCING: 'tasks-fencing-',
  LOGGER: 'logger-cluster-',
} as const
export const SESSION_KEY = 'session-key'

export interface ConfigRecord {
  readonly key: string
  /** JSON, or null for a tombstone. */
  readonly value: string | null
}

/** Builds config topic records in Kafka's format, so that Java workers can read them. */
export const configRecords = {
  connector: (name: string, properties: RawConfigValues | null): ConfigRecord =>
    record(ConfigPrefix.CONNECTOR + name, properties === null ? null : { properties }),

  /** Takes effect only with the connector's next commit record. */
  task: ({ connector, task }: TaskId, properties: Properties): ConfigRecord =>
    record(`${ConfigPrefix.TASK}${connector}-${task}`, { properties }),

  /** Applies the preceding task records atomically. */
  commit: (name: string, tasks: number): ConfigRecord =>
    record(ConfigPrefix.COMMIT + name, { tasks }),

  /** Workers before Kafka 3.5 read `state` and do not support STOPPED. */
  target: (name: string, target: TargetState | null): ConfigRecord =>
    record(
      ConfigPrefix.TARGET + name,
      target === null
        ? null
        : { state: target === 'STOPPED' ? 'PAUSED' : target, 'state.v2': target },
    ),

  taskCount: (name: string, count: number): ConfigRecord =>
    record(ConfigPrefix.FENCING + name, { 'task-count': count }),

  sessionKey: ({ key, algorithm, createdMs }: SessionKey): ConfigRecord =>
    record(SESSION_KEY, {
      key: key.toString('base64'),
      algorithm,
      'creation-timestamp': createdMs,
    }),

  restart: ({ connector, includeTasks, onlyFailed }: RestartRequest): ConfigRecord =>
    record(ConfigPrefix.RESTART + connector, {
      'include-tasks': includeTasks,
      'only-failed': onlyFailed,
    }),

  loggerLevel: (namespace: string, level: string): ConfigRecord =>
    record(ConfigPrefix.LOGGER + namespace, { level }),
}

function record(key: string, value: Json): ConfigRecord {
  return { key, value: value === null ? null : jsonText(value) }
}
