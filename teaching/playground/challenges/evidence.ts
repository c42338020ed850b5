import { LogReader } from '../../ledger/log-reader.ts'
import type { PlacedRecord, RecordListener } from '../../ledger/record-counter.ts'
import {
  OperationHistory,
  HistoryIndex,
  invariantLabel,
  newestView,
  outcomeOf,
  type HistoryRule,
  type PollOperation,
  type SimBackend,
} from '../../../scenarios/simulator/index.ts'
import { group as groupPlan } from '../../../scenarios/catalogue/lib/plan-builders.ts'
import { idOf, recordName } from '../sandbox/record-id.ts'

export interface AcknowledgedRecord extends PlacedRecord {
  readonly acks: -1 | 0 | 1
}

/** The acknowledgements and deliveries of a run's clients. The run's record limit bounds them. */
export class ClientRecords implements RecordListener {
  readonly acknowledged: AcknowledgedRecord[] = []
  /** By group. A repeated delivery is kept once. */
  readonly processed = new Map<string, Map<string, PlacedRecord>>()

  onAcknowledged(record: PlacedRecord, acks: -1 | 0 | 1): void {
    this.acknowledged.push({ ...record, acks })
  }

  onProcessed(group: string, record: PlacedRecord): void {
    const records = this.processed.get(group) ?? new Map<string, PlacedRecord>()
    records.set(`${record.id}@${record.offset}`, record)
    this.processed.set(group, records)
  }
}

/** The input of the checkers, for one topic that keeps all of its records. */
export interface ChallengeEvidence {
  readonly backend: SimBackend
  readonly topic: string
  readonly acknowledged: readonly AcknowledgedRecord[]
  /** The records that each consumer group has processed, or that a live member is processing. */
  readonly delivered: ReadonlyMap<string, readonly PlacedRecord[]>
  /** The leaders' logs, by partition. */
  readonly logs: readonly (readonly LeaderRecord[])[]
}

export interface LeaderRecord extends PlacedRecord {
  /** Whether it is below the high watermark, where consumers can read it. */
  readonly isCommitted: boolean
}

/** Returns null unless every partition's elected leader is running, and knows that it leads. */
export function readLogs({ cluster }: SimBackend, topic: string): ChallengeEvidence['logs'] | null {
  const partitions = newestView(cluster)?.image.topicsByName.get(topic)?.partitions
  if (partitions === undefined) return null
  const logs: (readonly LeaderRecord[])[] = []
  for (const { partition, leader, leaderEpoch } of partitions.values()) {
    const replica = cluster.views.get(leader)?.partition(`${topic}-${partition}`)
    if (replica?.isLeader !== true || replica.leaderEpoch !== leaderEpoch) return null
    const { highWatermark } = replica.log
    logs[partition] = new LogReader(replica, (_partition, record) => idOf(record))
      .read()
      .map((record) => ({
        ...record,
        topic,
        partition,
        isCommitted: record.offset < highWatermark,
      }))
  }
  return logs
}

/**
 * Applies one of the simulator's rules as if no fault and no setting excused a violation, with every
 * group expected to be at-least-once. Returns the first violation, or null.
 */
export function violationOf(rule: HistoryRule, evidence: ChallengeEvidence): string | null {
  const { backend, topic, delivered } = evidence
  const workload = [...delivered.keys()].map((name) =>
    groupPlan({ name, groupId: name, topic, members: 1 }),
  )
  const index = new HistoryIndex({
    plan: { ...backend.plan, workload },
    entries: historyOf(evidence).entries,
    budget: { holdsDurability: true, holdsQuorum: true, isUnclean: false },
    isFinalReadComplete: true,
  })
  const [first] = outcomeOf(rule, index).violations
  return first === undefined ? null : `${invariantLabel(rule.invariant)}: ${first.message}.`
}

/** The rules identify a record by its offset, so any copy of a record represents the others here. */
function historyOf({ topic, acknowledged, delivered, logs }: ChallengeEvidence): OperationHistory {
  const history = new OperationHistory(() => 0)
  const copies = new Map(logs.flat().map((record) => [record.id, record]))
  for (const { id, acks, ...place } of acknowledged) {
    const { partition, offset } = copies.get(id) ?? place
    const session = { idempotent: false, producerId: -1, producerEpoch: -1 }
    const value = recordName(id)
    const send = { op: 'send', topic, partition, value, key: null, acks, ...session } as const
    history.end(history.invoke('producer', send), 'producer', 'ok', { ...send, offset })
  }
  for (const [group, records] of delivered) {
    const ids = new Set(records.map(({ id }) => id))
    const places = new Set(records.map(({ id, offset }) => `${id}@${offset}`))
    for (const [partition, log] of logs.entries()) {
      const end = log.findLastIndex(({ id, offset }) => places.has(`${id}@${offset}`)) + 1
      const seen = log.slice(0, end).filter(({ id }) => ids.has(id))
      history.note(`${group}-1`, pollOf('group', topic, partition, seen))
    }
  }
  for (const [partition, records] of logs.entries()) {
    history.note('final', pollOf('final', topic, partition, records))
  }
  return history
}

function pollOf(
  purpose: PollOperation['purpose'],
  topic: string,
  partition: number,
  placed: readonly PlacedRecord[],
): PollOperation {
  const records = placed.map(({ offset, id }) => ({ offset, value: recordName(id), key: null }))
  const isolation = 'read_uncommitted'
  return { op: 'poll', topic, partition, position: 0, isolation, isFirst: true, purpose, records }
}
