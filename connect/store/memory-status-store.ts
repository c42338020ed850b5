import type { InstanceId, InstanceStatus, StatusStore, UsedTopic } from './status-store.ts'
import type { TaskId } from '../common/task-id.ts'
import { StatusTable } from './status-table.ts'

export class MemoryStatusStore implements StatusStore {
  readonly #table = new StatusTable()

  start(): Promise<void> {
    return Promise.resolve()
  }

  stop(): Promise<void> {
    return Promise.resolve()
  }

  put(id: InstanceId, status: InstanceStatus): void {
    this.#table.set(id, status)
  }

  /** A standalone worker has no other writer to guard against. */
  putSafe(id: InstanceId, status: InstanceStatus): void {
    this.#table.set(id, status)
  }

  remove(id: InstanceId): void {
    this.#table.set(id, null)
  }

  connector(name: string): InstanceStatus | null {
    return this.#table.connector(name)
  }

  task(id: TaskId): InstanceStatus | null {
    return this.#table.task(id)
  }

  tasks(connector: string): ReadonlyMap<number, InstanceStatus> {
    return this.#table.tasks(connector)
  }

  connectors(): readonly string[] {
    return this.#table.connectors()
  }

  putTopic(used: UsedTopic): void {
    this.#table.putTopic(used)
  }

  topics(connector: string): readonly UsedTopic[] {
    return this.#table.topics(connector)
  }

  removeTopic(connector: string, topic: string): void {
    this.#table.removeTopic(connector, topic)
  }
}
