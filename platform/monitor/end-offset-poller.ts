import type { BrokerId, LeaderEpoch } from '../../src/base/ids.ts'
import { partitionsOfTopics, type TopicPartition } from '../../src/base/topic-partition.ts'
import { requestTopics } from '../../src/client/by-topic.ts'
import { isRetriableError, KafkaError, OffsetSpec, type Cluster } from '../../src/client/index.ts'
import { ErrorCode } from '../../src/wire/error-codes.ts'
import {
  listOffsetsApi,
  type ListOffsetsResponse,
} from '../../src/wire/messages/02-list-offsets.ts'
import type { OffsetWindow } from './offset-store.ts'

const CONSUMER_REPLICA_ID = -1

interface LedPartition extends TopicPartition {
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

/**
 * Samples high watermarks with one ListOffsets request per leader. Nothing is retried or queued,
 * so an unresponsive broker delays only its own partitions.
 */
export class EndOffsetPoller {
  readonly #cluster: Cluster
  readonly #store: OffsetWindow
  readonly #onResponse: () => void
  readonly #busy = new Set<BrokerId>()

  constructor(cluster: Cluster, store: OffsetWindow, onResponse: () => void) {
    this.#cluster = cluster
    this.#store = store
    this.#onResponse = onResponse
  }

  get isIdle(): boolean {
    return this.#busy.size === 0
  }

  /** Samples every partition. Calls `onStale` if a leader may have changed. */
  pollAll(onStale: () => void): void {
    this.#poll(this.#partitions(), onStale)
  }

  /** Samples only the partitions without an end offset, so that the others keep their interval. */
  pollNew(): void {
    const isNew = ({ topic, partition }: TopicPartition): boolean =>
      this.#store.endOffset(topic, partition) === null
    this.#poll(this.#partitions().filter(isNew), () => undefined)
  }

  #partitions(): readonly LedPartition[] {
    return partitionsOfTopics([...this.#cluster.metadata.topics.values()])
  }

  #poll(partitions: readonly LedPartition[], onStale: () => void): void {
    for (const [leader, led] of Map.groupBy(partitions, (each) => each.leader)) {
      if (leader < 0 || this.#busy.has(leader)) onStale()
      else this.#send(leader, led, onStale)
    }
  }

  #send(leader: BrokerId, partitions: readonly LedPartition[], onStale: () => void): void {
    const timeoutMs = this.#cluster.requestTimeoutMs
    const topics = requestTopics(partitions, ({ partition, leaderEpoch }) => ({
      partitionIndex: partition,
      currentLeaderEpoch: leaderEpoch,
      timestamp: OffsetSpec.LATEST,
    }))
    const body = { replicaId: CONSUMER_REPLICA_ID, topics, timeoutMs }
    const call = { api: listOffsetsApi, body: () => body }
    this.#busy.add(leader)
    this.#cluster.request(leader, 'fetch', call, (error, response) => {
      this.#busy.delete(leader)
      if (this.#cluster.isClosed) return
      const failure = response === null ? error : this.#storeOffsets(response)
      if (failure !== null) onStale()
      if (failure !== null && !isRetriableError(failure)) {
        const what = `list the end offsets on broker ${leader}`
        this.#cluster.emit('client.retrying', { what, why: failure.message })
      }
      this.#onResponse()
    })
  }

  /** Returns the first partition error. */
  #storeOffsets(response: ListOffsetsResponse): KafkaError | null {
    let failure: KafkaError | null = null
    for (const { name, partitions } of response.topics) {
      for (const { partitionIndex, errorCode, offset } of partitions) {
        if (errorCode === ErrorCode.NONE) this.#store.addEndOffset(name, partitionIndex, offset)
        else failure ??= new KafkaError(errorCode)
      }
    }
    return failure
  }
}
