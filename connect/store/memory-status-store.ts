import type { InstanceId, InstanceStatus, StatusStore, UsedTopic } from './status-store.ts'
import { StatusTable } from './status-table.ts'

export class MemoryStatusStore extends StatusTable implements StatusStore {
  start(): Promise<void> {
    return Promise.resolve()
  }

  stop(): Promise<void> {
    return Promise.resolve()
  }

  put(id: InstanceId, status: InstanceStatus): void {
    this.set(id, status)
  }

  /** A standalone worker has no other writer to guard against. */
  putSafe(id: InstanceId, status: InstanceStatus): void {
    this.set(id, status)
  }

  remove(id: InstanceId): void {
    this.set(id, null)
  }

  putTopic(used: UsedTopic): void {
    this.setTopic(used)
  }

  removeTopic(connector: string, topic: string): void {
    this.deleteTopic(connector, topic)
  }
}
