import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { Producer } from '../../../src/client/index.ts'
import { PARTITIONS, type MixedCluster } from './mixed-cluster.ts'

export const OPEN_TOPIC = 'open-transactions'
/** The offset that every transaction commits for its group. */
export const PENDING_OFFSET = 7

const NO_MEMBER = { generation: -1, memberId: '', groupInstanceId: null }
const GROUP_PARTITION = { topic: OPEN_TOPIC, partition: 0 }

/**
 * A transaction that stays open while its coordinators change. It writes its ID to every partition,
 * and has a pending offset in the group with the same ID.
 */
export class OpenTransaction {
  readonly id: string
  readonly #cluster: MixedCluster
  readonly #producer: Producer

  constructor(cluster: MixedCluster, id: string) {
    this.id = id
    this.#cluster = cluster
    this.#producer = cluster.client.producer({
      'transactional.id': id,
      'transaction.timeout.ms': '900000',
    })
  }

  async begin(): Promise<void> {
    await this.#producer.initTransactions()
    this.#producer.beginTransaction()
    await this.#write()

    const offsets = [{ ...GROUP_PARTITION, offset: PENDING_OFFSET }]
    await this.#producer.sendOffsetsToTransaction(offsets, { groupId: this.id, ...NO_MEMBER })
  }

  /** Writes to every partition again first, which needs the producer's state on the new leader. */
  async end(outcome: 'commit' | 'abort'): Promise<void> {
    await this.#write()
    if (outcome === 'commit') await this.#producer.commitTransaction()
    else await this.#producer.abortTransaction()
    await this.#producer.close()

    await this.#cluster.until(`the markers of ${this.id}`, async () => {
      const { state } = await this.#cluster.admin.transactions.describe(this.id)
      return state === (outcome === 'commit' ? 'CompleteCommit' : 'CompleteAbort') || state
    })
  }

  /** Returns null if the group has no committed offset. */
  async fetchOffset(): Promise<number | null> {
    const offsets = await this.#cluster.admin.groups.offsets(this.id)
    const key = topicPartitionKey(GROUP_PARTITION.topic, GROUP_PARTITION.partition)
    return offsets.get(key)?.offset ?? null
  }

  async #write(): Promise<void> {
    for (const partition of PARTITIONS) {
      await this.#producer.send({ topic: OPEN_TOPIC, partition, key: null, value: this.id })
    }
  }
}
