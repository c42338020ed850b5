import { present } from '../../../src/base/assert.ts'
import { isLoopbackHost } from '../../../src/base/ip-address.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { openTaskStorage } from '../state/lmdb-storage.ts'
import { memoryStorage, type TaskStorage } from '../state/task-storage.ts'
import type { PlannedStore } from '../topology/topology-plan.ts'
import type { InstanceContext } from './instance-context.ts'
import type { PartitionReader } from './partition-reader.ts'
import { parseAddresses } from '../../../src/client/client-ports.ts'
import type { IsolationLevel } from '../../../src/client/consumer/offset-lookup.ts'
import type { ApplicationTopics } from './topic-admin.ts'

/** A checkpoint waits for fsync, which is too slow for every transaction. */
const CHECKPOINT_INTERVAL_MS = 5000

/** The partition that a store is restored from: its changelog, or a global store's topic. */
export interface StoreLog extends TopicPartition {
  readonly store: PlannedStore
  readonly topicId: string
  /** The log's offsets when the task was opened. */
  readonly startOffset: number
  readonly endOffset: number
  /** The store has applied everything before this offset. */
  offset: number
}

export async function lookUpStoreLogs(
  reader: PartitionReader,
  { topics }: ApplicationTopics,
  stores: readonly { readonly store: PlannedStore; readonly partition: number }[],
  isolation: IsolationLevel,
): Promise<readonly StoreLog[]> {
  const logs = stores.map((each) => ({ ...each, topic: each.store.changelogTopic }))
  const [startOf, endOf] = await Promise.all([
    reader.listOffsets(logs, 'earliest'),
    reader.listOffsets(logs, 'latest', isolation),
  ])
  return logs.map((log) => ({
    ...log,
    topicId: present(topics.get(log.topic), `topic ${log.topic}`).id,
    startOffset: startOf(log),
    endOffset: endOf(log),
    offset: startOf(log),
  }))
}

/**
 * A task's storage and its checkpoint. The checkpoint names the cluster and the ID of every log, so
 * that state from another cluster or from a deleted topic is never used.
 */
export class LocalState {
  readonly storage: TaskStorage
  readonly #context: InstanceContext
  readonly #clusterKey: string
  readonly #logs: readonly StoreLog[]
  #checkpointedAtMs: number
  #hasChanged = false

  /** Wipes stale state, or else moves the `offset` of each persistent store to its checkpoint. */
  constructor(
    context: InstanceContext,
    taskId: string,
    clusterId: string,
    logs: readonly StoreLog[],
  ) {
    const path = context.directory.pathOf(taskId)
    const discardUncheckpointed = context.config.isExactlyOnce
    this.#context = context
    this.#clusterKey = clusterKeyOf(clusterId, context.config.bootstrapServers)
    this.#logs = logs.filter(({ store }) => store.builder.isPersistent)
    this.#checkpointedAtMs = context.clock.monoMs()
    this.storage =
      path === null ? memoryStorage() : openTaskStorage(path, { discardUncheckpointed })
    const { checkpointed } = this.storage
    const problem = this.#findProblem(checkpointed)
    if (problem === null) {
      for (const log of this.#logs) log.offset = checkpointed.get(keyOf(log)) ?? log.offset
      return
    }
    if (checkpointed.size > 0) {
      context.reporter.warn(`Wiping the local state of task ${taskId} because ${problem}`)
    }
    this.storage.wipe()
  }

  onChange(): void {
    this.#hasChanged = true
  }

  /** When `checkpoint` should be called next. `Infinity` if nothing has changed. */
  get checkpointDueMs(): number {
    return this.#hasChanged ? this.#checkpointedAtMs + CHECKPOINT_INTERVAL_MS : Infinity
  }

  /** Call it only when the stores hold nothing that is uncommitted. */
  checkpoint(): void {
    if (!this.#hasChanged) return
    const offsets = this.#logs.map((log) => [keyOf(log), log.offset] as const)
    this.storage.checkpoint(new Map([[this.#clusterKey, 0], ...offsets]))
    this.#hasChanged = false
    this.#checkpointedAtMs = this.#context.clock.monoMs()
  }

  #findProblem(checkpointed: ReadonlyMap<string, number>): string | null {
    if (!checkpointed.has(this.#clusterKey)) return 'it belongs to another cluster'
    for (const log of this.#logs) {
      const offset = checkpointed.get(keyOf(log))
      if (offset === undefined)
        return `topic ${log.topic} is new or was recreated; if an added operator renamed the store, it starts empty`
      if (offset < log.startOffset || offset > log.endOffset) {
        return `its checkpoint is at offset ${offset}, but ${log.topic}-${log.partition} has the offsets ${log.startOffset} to ${log.endOffset}`
      }
    }
    return null
  }
}

/** The forks of a test cluster have equal cluster and topic IDs, and differ only in their ports. */
function clusterKeyOf(clusterId: string, bootstrapServers: string): string {
  const addresses = parseAddresses(bootstrapServers.split(','))
  const ports = addresses.filter(({ host }) => isLoopbackHost(host)).map(({ port }) => port)
  return ['cluster', clusterId, ...ports.sort((a, b) => a - b)].join(' ')
}

function keyOf({ topic, partition, topicId }: StoreLog): string {
  return `${topic}-${partition} ${topicId}`
}
