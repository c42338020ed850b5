import type { InstanceId, InstanceStatus, UsedTopic } from './status-store.ts'
import type { TaskId } from '../common/task-id.ts'

/** This worker's in-memory view of statuses and active topics, which serves a store's reads. */
export abstract class StatusTable {
  readonly #connectors = new Map<string, InstanceStatus>()
  readonly #tasks = new Map<string, Map<number, InstanceStatus>>()
  readonly #topics = new Map<string, Map<string, UsedTopic>>()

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

  tasks(connector: string): ReadonlyMap<number, InstanceStatus> {
    const tasks = this.#tasks.get(connector) ?? new Map<number, InstanceStatus>()
    return new Map([...tasks].sort(([a], [b]) => a - b))
  }

  /** Includes connectors for which only task statuses exist. */
  connectors(): readonly string[] {
    return [...new Set([...this.#connectors.keys(), ...this.#tasks.keys()])]
  }

  protected setTopic(used: UsedTopic): void {
    const topics = this.#topics.get(used.connector) ?? new Map<string, UsedTopic>()
    topics.set(used.topic, used)
    this.#topics.set(used.connector, topics)
  }

  protected deleteTopic(connector: string, topic: string): void {
    this.#topics.get(connector)?.delete(topic)
  }

  topics(connector: string): readonly UsedTopic[] {
    return [...(this.#topics.get(connector)?.values() ?? [])]
  }
}
