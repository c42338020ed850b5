// Reads logs and groups from the memory of simulated brokers, which costs no events.
import type { GroupView, NodeView } from '../../../../broker/index.ts'
import { partitionOfKey, topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import { readBatches, recordsOf } from '../../../../failures/history/index.ts'
import { activeController } from '../../../simulator/cluster/cluster-metadata.ts'
import type { SimCluster } from '../../../simulator/cluster/sim-cluster.ts'
import type { GroupReading } from '../../history/reading.ts'
import type { Item } from '../../record-id.ts'
import { headerTexts } from '../../../../failures/history/records/record-text.ts'

const READ_BYTES = 1024 * 1024

type Replica = NonNullable<ReturnType<NodeView['partition']>>

/** The records read from one leader. A new leader may have lost records, so it is read again. */
interface ReadPrefix {
  readonly leaderEpoch: number
  readonly items: Item[]
  nextOffset: number
}

export class ClusterReader {
  readonly #cluster: SimCluster
  readonly #prefixes = new WeakMap<Replica, ReadPrefix>()

  constructor(cluster: SimCluster) {
    this.#cluster = cluster
  }

  /** Returns the leader of each partition, or null for a partition that has none. */
  leadersOf(topic: string): readonly (Replica | null)[] {
    const states = activeController(this.#cluster)?.image.topicsByName.get(topic)?.partitions

    return [...(states?.values() ?? [])].map(({ partition, leader }) => {
      const replica = this.#cluster.views
        .get(leader)
        ?.partition(topicPartitionKey(topic, partition))
      return replica?.isLeader === true ? replica : null
    })
  }

  /** The committed records, in order of partition and offset. */
  read(topic: string): readonly Item[] {
    return this.leadersOf(topic).flatMap((leader) =>
      leader === null ? [] : this.#readPartition(leader),
    )
  }

  *groups(): Iterable<{ readonly node: string; readonly group: GroupView }> {
    for (const [node, view] of this.#cluster.viewsByName) {
      for (const shard of view.groupShards()) {
        for (const group of shard.isActive ? shard.groups() : []) yield { node, group }
      }
    }
  }

  readGroups(): readonly GroupReading[] {
    return Array.from(this.groups(), ({ group }) => {
      const { groupId, state, generation } = group
      const offsets = new Map(group.offsets)
      const members = Array.from(group.assignments(), ({ memberId, clientId, partitions }) => ({
        memberId,
        clientId,
        partitions: partitions.map(partitionOfKey),
      }))

      const used = [
        ...Array.from(offsets.keys(), partitionOfKey),
        ...members.flatMap(({ partitions }) => partitions),
      ]
      const topics = [...new Set(used.map(({ topic }) => topic))]
      return {
        groupId,
        state,
        protocolType: generation > 0 ? 'consumer' : '',
        members,
        topics,
        offsets,
      }
    })
  }

  hasOpenTransaction(id: string): boolean {
    return [...this.#cluster.views.values()]
      .flatMap((view) => [...view.transactionShards()])
      .flatMap((shard) => [...shard.transactions()])
      .some(({ transactionalId, state }) => transactionalId === id && state === 'Ongoing')
  }

  #readPartition(leader: Replica): readonly Item[] {
    const { topic, partition, leaderEpoch, log } = leader
    const known = this.#prefixes.get(leader)
    const prefix: ReadPrefix =
      known?.leaderEpoch === leaderEpoch ? known : { leaderEpoch, items: [], nextOffset: 0 }
    this.#prefixes.set(leader, prefix)

    const endOffset = log.lastStableOffset
    while (prefix.nextOffset < endOffset) {
      const from = Math.max(prefix.nextOffset, log.logStartOffset)
      const { records } = log.read({
        offset: from,
        endOffset,
        maxBytes: READ_BYTES,
        minOneBatch: true,
      })
      if (records.length === 0) break

      for (const batch of readBatches(records, log.abortedTransactions(from, endOffset))) {
        prefix.nextOffset = batch.header.lastOffset + 1
        if (batch.header.isControl || batch.transaction === 'aborted') continue

        for (const { offset, key, value, headers } of recordsOf(batch)) {
          prefix.items.push({
            topic,
            partition,
            offset,
            keyBytes: key,
            bytes: value,
            headers: headerTexts(headers),
          })
        }
      }
    }

    return prefix.items.filter(({ offset }) => offset >= log.logStartOffset)
  }
}
