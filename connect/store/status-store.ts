import type { RunState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'

export interface InstanceStatus {
  readonly state: RunState
  /** The failure trace, or null unless the state is FAILED. */
  readonly trace: string | null
  /** The worker's advertised REST address, as `host:port`. */
  readonly workerId: string
  /** Generation of the worker group. */
  readonly generation: number
  /** The plugin version. Null or absent if the plugin was never instantiated. */
  readonly version?: string | null
}

/** A topic that a connector has read or written (KIP-558). */
export interface UsedTopic {
  readonly topic: string
  readonly connector: string
  readonly task: number
  readonly discoveredMs: number
}

/** Identifies a task, or the connector itself if `task` is null. */
export interface InstanceId {
  readonly connector: string
  readonly task: number | null
}

/**
 * Stores connector and task statuses (Java's StatusBackingStore). Writes happen in the background,
 * and are retried for as long as their generation is current.
 */
export interface StatusStore {
  start(): Promise<void>
  stop(): Promise<void>
  put(id: InstanceId, status: InstanceStatus): void
  /** Like `put`, unless another worker has written a status in a later generation. */
  putSafe(id: InstanceId, status: InstanceStatus): void
  remove(id: InstanceId): void
  connector(name: string): InstanceStatus | null
  task(id: TaskId): InstanceStatus | null
  /** Keyed and sorted by task number. */
  tasks(connector: string): ReadonlyMap<number, InstanceStatus>
  connectors(): readonly string[]
  putTopic(used: UsedTopic): void
  topics(connector: string): readonly UsedTopic[]
  removeTopic(connector: string, topic: string): void
}
