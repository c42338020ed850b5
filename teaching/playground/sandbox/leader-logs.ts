import type { SimCluster } from '../../../scenarios/simulator/cluster/sim-cluster.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import { topicPartitionKey, type TopicPartition } from '../../../src/base/topic-partition.ts'
import { LogReader, type LoggedRecord, type Replica } from './log-reader.ts'
import type { Identify } from './record-id.ts'
import type { RecordLedger } from './record-ledger.ts'

interface Entry extends LoggedRecord {
  /** An earlier leader had already expired it, so a consumer may rightly be past it. */
  readonly isRevived?: boolean
}

/**
 * Follows the log of each partition's latest leader, and reports its copies to the ledger. While a
 * partition has no leader, the last one's log stands, so an unavailable record is not a lost one.
 */
export class LeaderLogs {
  readonly #cluster: SimCluster
  readonly #createLog: () => LeaderLog
  readonly #topics = new Set<string>()
  /** By topic ID and partition, so that deleting a topic does not count as loss. */
  readonly #logs = new Map<string, LeaderLog>()
  /** The newest log for each `topic-partition`. */
  readonly #logsByKey = new Map<string, LeaderLog>()

  constructor(cluster: SimCluster, ledger: RecordLedger, identify: Identify) {
    this.#cluster = cluster
    this.#createLog = () =>
      new LeaderLog(ledger, (nodeId, log) => new LogReader(cluster, nodeId, log, identify))
    cluster.world.afterStep((node) => {
      if (node !== null && this.#topics.size > 0) this.#inspect(node)
    })
    cluster.world.onEvent(({ kind, fields }) => {
      if (kind !== 'log.segment-compacted') return
      this.#logsByKey.get(`${String(fields['topic'])}-${String(fields['partition'])}`)?.invalidate()
    })
  }

  follow(topic: string): void {
    this.#topics.add(topic)
  }

  /** Moves a group to a record that it has processed. Returns the IDs that it has thereby passed. */
  advance(group: string, record: TopicPartition & LoggedRecord): readonly number[] {
    const log = this.#logsByKey.get(topicPartitionKey(record.topic, record.partition))
    return log?.advance(group, record) ?? []
  }

  #inspect(node: string): void {
    const view = this.#cluster.view(node)
    if (view === null) return
    for (const replica of view.partitions()) {
      if (!replica.isLeader || !this.#topics.has(replica.topic)) continue
      const log = getOrInsert(this.#logs, `${replica.topicId}-${replica.partition}`, () => {
        const created = this.#createLog()
        this.#logsByKey.set(replica.key, created)
        return created
      })
      log.inspect(view.nodeId, replica)
    }
  }
}

type OpenReader = (nodeId: number, log: Replica['log']) => LogReader

class LeaderLog {
  readonly #openReader: OpenReader
  readonly #ledger: RecordLedger
  /** The offset after the furthest record that each group has processed. */
  readonly #reached = new Map<string, number>()
  /** In offset order. */
  #entries: Entry[] = []
  #reader: LogReader | null = null
  #epoch = -1
  /** Only below this offset can a copy have expired. */
  #expiredTo = 0

  constructor(ledger: RecordLedger, openReader: OpenReader) {
    this.#openReader = openReader
    this.#ledger = ledger
  }

  /** The files were rewritten. */
  invalidate(): void {
    this.#reader = null
  }

  inspect(nodeId: number, { leaderEpoch, log }: Replica): void {
    if (leaderEpoch < this.#epoch) return
    if (leaderEpoch > this.#epoch || this.#reader?.log !== log) {
      this.#epoch = leaderEpoch
      this.#reader = this.#openReader(nodeId, log)
      this.#replace(this.#reader)
    }
    for (const record of this.#reader.read()) {
      this.#entries.push(record)
      this.#ledger.addCopy(record.id)
    }
    const expired = this.#indexAt(log.logStartOffset)
    if (expired > 0) for (const entry of this.#entries.splice(0, expired)) this.#expire(entry)
  }

  advance(group: string, { offset, id }: LoggedRecord): readonly number[] {
    const index = this.#indexAt(offset)
    const reached = this.#reached.get(group) ?? 0
    // A record that was fetched from an earlier leader says nothing about this log.
    if (offset < reached || this.#entries[index]?.id !== id) return []
    this.#reached.set(group, offset + 1)
    const passed = this.#entries.slice(this.#indexAt(reached), index)
    return passed.filter(({ isRevived }) => isRevived !== true).map((entry) => entry.id)
  }

  /** Compares the entries with a complete log, which may be another leader's. */
  #replace(reader: LogReader): void {
    const { logStartOffset, logEndOffset, compactedTo } = reader.log
    const found = new Map(reader.read().map((record) => [record.offset, record]))
    const expiredTo = this.#expiredTo
    const kept: Entry[] = []
    let divergence = logEndOffset
    for (const entry of this.#entries) {
      const { offset } = entry
      const now = found.get(offset)
      if (now?.id === entry.id) {
        kept.push(entry)
        found.delete(offset)
      } else if (offset < logStartOffset || (now === undefined && offset < compactedTo)) {
        this.#expire(entry)
      } else {
        this.#ledger.dropCopy(entry.id)
        divergence = Math.min(divergence, offset)
      }
    }
    for (const record of found.values()) {
      const isRevived = record.offset < expiredTo && this.#ledger.reviveCopy(record.id)
      if (!isRevived) this.#ledger.addCopy(record.id)
      kept.push({ ...record, isRevived })
    }
    this.#entries = kept.sort((left, right) => left.offset - right.offset)
    for (const [group, offset] of this.#reached) {
      this.#reached.set(group, Math.min(offset, divergence))
    }
  }

  #expire({ offset, id }: Entry): void {
    this.#ledger.expireCopy(id)
    this.#expiredTo = Math.max(this.#expiredTo, offset + 1)
  }

  /** The index of the first entry at or after the offset. */
  #indexAt(offset: number): number {
    let [low, high] = [0, this.#entries.length]
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#entries[middle]?.offset ?? offset) < offset) low = middle + 1
      else high = middle
    }
    return low
  }
}
