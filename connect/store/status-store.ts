import type { RunState } from '../common/run-state.ts'
import type { TaskId } from '../common/task-id.ts'

/** How a connector or task is, and who says so. */
export interface InstanceStatus {
  readonly state: RunState
  /** Why it failed; null otherwise. */
  readonly trace: string | null
  /** `host:port` of the worker's REST address. */
  readonly workerId: string
  /** Generation of the worker group. */
  readonly generation: number
  /** Of the connector or task class; null or left out: it is not known, because it was never made. */
  readonly version?: string | null
}

/** A topic that a connector has read or written (KIP-558). */
export interface UsedTopic {
  readonly topic: string
  readonly connector: string
  readonly task: number
  readonly discoveredMs: number
}

/** A connector when `task` is null. */
export interface InstanceId {
  readonly connector: string
  readonly task: number | null
}

/**
 * What connectors and tasks are doing (Java's StatusBackingStore): the status topic, or a standalone worker's memory.
 * Writes go on in the background, and none is given up while its generation is the present one.
 */
export interface StatusStore {
  start(): Promise<void>
  stop(): Promise<void>
  put(id: InstanceId, status: InstanceStatus): void
  /** As `put`, unless another worker has told something newer (of a higher generation). */
  putSafe(id: InstanceId, status: InstanceStatus): void
  /** Forgets it. */
  remove(id: InstanceId): void
  connector(name: string): InstanceStatus | null
  task(id: TaskId): InstanceStatus | null
  /** Of all tasks that a status is known of, by number. */
  tasks(connector: string): ReadonlyMap<number, InstanceStatus>
  /** All connectors that a status is known of. */
  connectors(): readonly string[]
  putTopic(used: UsedTopic): void
  topics(connector: string): readonly UsedTopic[]
  removeTopic(connector: string, topic: string): void
}
