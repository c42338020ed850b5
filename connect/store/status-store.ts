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

/** Keeps statuses and active topics in memory (Java's MemoryStatusBackingStore). */
export class StatusStore {
  readonly #connectors = new Map<string, InstanceStatus>()
  readonly #tasks = new Map<string, Map<number, InstanceStatus>>()
  readonly #topics = new Map<string, Map<string, UsedTopic>>()

  put(id: InstanceId, status: InstanceStatus): void {
    this.set(id, status)
  }

  /** Like `put`, unless another worker has written a status in a later generation. */
  putSafe(id: InstanceId, status: InstanceStatus): void {
    // A standalone worker has no other writer to guard against.
    this.set(id, status)
  }

  remove(id: InstanceId): void {
    this.set(id, null)
  }

  protected get({ connector, task }: InstanceId): InstanceStatus | null {
    if (task === null) return this.#connectors.get(connector) ?? null
    return this.#tasks.get(connector)?.get(task) ?? null
  }

  protected set({ connector, task }: InstanceId, status: InstanceStatus | null): void {
    if (task === null) {
      if (status === null) this.#connectors.delete(connector)
      else this.#connectors.set(connector, status)
      return
    }
    const tasks = this.#tasks.get(connector) ?? new Map<number, InstanceStatus>()
    if (status === null) tasks.delete(task)
    else tasks.set(task, status)
    if (tasks.size === 0) this.#tasks.delete(connector)
    else this.#tasks.set(connector, tasks)
  }

  connector(name: string): InstanceStatus | null {
    return this.get({ connector: name, task: null })
  }

  task(id: TaskId): InstanceStatus | null {
    return this.get(id)
  }

  /** Keyed and sorted by task number. */
  tasks(connector: string): ReadonlyMap<number, InstanceStatus> {
    const tasks = this.#tasks.get(connector) ?? new Map<number, InstanceStatus>()
    return new Map([...tasks].sort(([a], [b]) => a - b))
  }

  /** Includes connectors for which only task statuses exist. */
  connectors(): readonly string[] {
    return [...new Set([...this.#connectors.keys(), ...this.#tasks.keys()])]
  }

  putTopic(used: UsedTopic): void {
    const topics = this.#topics.get(used.connector) ?? new Map<string, UsedTopic>()
    topics.set(used.topic, used)
    this.#topics.set(used.connector, topics)
  }

  removeTopic(connector: string, topic: string): void {
    this.#topics.get(connector)?.delete(topic)
  }

  topics(connector: string): readonly UsedTopic[] {
    return [...(this.#topics.get(connector)?.values() ?? [])]
  }
}
