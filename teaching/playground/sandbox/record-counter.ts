import type { GroupCounts } from '../../../fixture/observer/model/sandbox.ts'
import type { SimBackend } from '../../../scenarios/simulator/cluster/sim-backend.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { DenseNumbers } from './dense-numbers.ts'
import { LeaderLogs } from './leader-logs.ts'
import type { LoggedRecord } from './log-reader.ts'
import { idOf, type Identify } from './record-id.ts'
import { RecordLedger } from './record-ledger.ts'
import { ScenarioRecords } from './scenario-records.ts'

const PASSED = 1
const PROCESSED = 2

export type PlacedRecord = TopicPartition & LoggedRecord

/** Receives what the sandbox's clients experience, for a checker. */
export interface RecordListener {
  /** The offset is -1 with acks=0. */
  onAcknowledged(record: PlacedRecord, acks: -1 | 0 | 1): void
  /** Not called for a share group. */
  onProcessed(group: string, record: PlacedRecord): void
}

export interface CounterOptions {
  readonly listener?: RecordListener
  /** The number of records after which the producers stop. */
  readonly recordLimit?: number
}

interface Group {
  readonly states: DenseNumbers
  readonly counts: { processed: number; skipped: number; repeated: number }
}

/** Counts a run's records from its clients' reports and the leaders' logs. It only observes. */
export class RecordCounter {
  readonly ledger: RecordLedger
  readonly logs: LeaderLogs
  readonly identify: Identify
  /** Whether any group has processed a record. */
  hasProcessed = false
  readonly #listener: RecordListener | undefined
  readonly #groups = new Map<string, Group>()

  constructor(backend: SimBackend, { listener, recordLimit }: CounterOptions) {
    this.ledger = new RecordLedger(recordLimit)
    const scenario = new ScenarioRecords(backend, this.ledger, (topic) => this.logs.follow(topic))
    this.identify = (topic, record) => idOf(record) ?? scenario.idOf(topic, record.value)
    this.logs = new LeaderLogs(backend.cluster, this.ledger, this.identify)
    this.#listener = listener
  }

  get groups(): readonly string[] {
    return [...this.#groups.keys()]
  }

  addGroup(group: string): Group {
    return getOrInsert(this.#groups, group, () => ({
      states: new DenseNumbers(Uint8Array),
      counts: { processed: 0, skipped: 0, repeated: 0 },
    }))
  }

  acknowledge(record: PlacedRecord, acks: -1 | 0 | 1): void {
    this.ledger.acknowledge(record.id, acks === 0)
    this.#listener?.onAcknowledged(record, acks)
  }

  /** A share group delivers records in any order, so it cannot pass one. */
  process(group: string, record: PlacedRecord, isOrdered = true): void {
    const { states, counts } = this.addGroup(group)
    const state = states.get(record.id)
    states.set(record.id, PROCESSED)
    if (state === PASSED) counts.skipped -= 1
    if (state === PROCESSED) counts.repeated += 1
    else counts.processed += 1
    this.hasProcessed = true
    if (!isOrdered) return
    for (const id of this.logs.advance(group, record)) {
      if (states.get(id) !== 0) continue
      states.set(id, PASSED)
      counts.skipped += 1
    }
    this.#listener?.onProcessed(group, record)
  }

  /** `held` has the records that the group's living members have polled and will still process. */
  groupCounts(group: string, held: ReadonlySet<number>): GroupCounts {
    const { states, counts } = this.addGroup(group)
    const late = [...held].filter((id) => states.get(id) === PASSED).length
    return { group, ...counts, skipped: counts.skipped - late }
  }
}
