import { getOrInsert } from '../../src/base/get-or-insert.ts'
import { topicPartitionKey, type TopicPartition } from '../../src/base/topic-partition.ts'
import type { RecordCell } from '../../failures/history/traffic.ts'
import type { GroupCounts } from '../../dashboard/model/index.ts'
import { DenseNumbers } from './dense-numbers.ts'
import { IncidentLog, type LedgerFinding } from './incident-log.ts'
import { LeaderLogs } from './leader-logs.ts'
import type { Identify } from './log-reader.ts'
import { RecordLedger } from './record-ledger.ts'

const UNSEEN = 0
const PASSED = 1
const PROCESSED = 2
const UNKNOWN = 3

export interface PlacedRecord extends TopicPartition {
  readonly offset: number
  readonly id: number
}

export type CountedRecord = PlacedRecord & RecordCell

/** Receives the clients' acknowledgements and processed records, for a checker. */
export interface RecordListener {
  /** The offset is -1 with acks=0. */
  onAcknowledged(record: PlacedRecord, acks: -1 | 0 | 1): void
  /** Not called for a share group. */
  onProcessed(group: string, record: PlacedRecord): void
}

export interface CounterOptions {
  readonly listener?: RecordListener
  /** The number of records after which the ledger is full. */
  readonly recordLimit?: number
}

/** The applications whose records are counted. */
export interface RecordSource {
  readonly identify: Identify
  /** The records that the group's live members have polled and will still process. */
  heldBy(group: string): readonly PlacedRecord[]
}

/** The member of a group that has processed a record. */
export interface Processor extends Pick<LedgerFinding, 'client' | 'isOnlyPolled'> {
  readonly group: string
  /** A share group delivers records in any order, so it cannot skip a record. */
  readonly isShared?: boolean
  /** A read_committed consumer legitimately skips the records of aborted transactions. */
  readonly isReadCommitted?: boolean
}

interface Group {
  readonly states: DenseNumbers
  readonly counts: { processed: number; skipped: number; repeated: number }
}

/** Counts lost, duplicated and skipped records from the clients' reports and the leaders' logs. */
export class RecordCounter {
  readonly incidents: IncidentLog = new IncidentLog()
  readonly ledger: RecordLedger
  readonly logs: LeaderLogs
  hasProcessed = false
  readonly #source: RecordSource
  readonly #listener: RecordListener | undefined
  readonly #groups = new Map<string, Group>()

  constructor(source: RecordSource, { listener, recordLimit }: CounterOptions = {}) {
    this.ledger = new RecordLedger(recordLimit)
    this.logs = new LeaderLogs(this.ledger, this.incidents, source.identify)
    this.#source = source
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

  /** Call when the group's offsets are reset on purpose, to discount its earlier records. */
  forgetGroup(group: string): void {
    this.#groups.delete(group)
    this.logs.forgetGroup(group)
  }

  /** With acks=0, the record can count as lost only after `endTransit`. */
  acknowledge(record: CountedRecord, acks: -1 | 0 | 1): void {
    if (acks === 0) this.ledger.acknowledge(record.id, true)
    else this.endTransit(record)

    this.#listener?.onAcknowledged(record, acks)
  }

  /** Call when an acknowledged record has reached the log, or never will. */
  endTransit(record: CountedRecord): void {
    const { ledger } = this
    const wasLost = ledger.isLost(record.id)
    ledger.acknowledge(record.id)

    if (!wasLost) this.logs.reportIfLost(topicPartitionKey(record.topic, record.partition), record)
  }

  process(processor: Processor, record: CountedRecord): void {
    const { states, counts } = this.addGroup(processor.group)
    const state = states.get(record.id)
    states.set(record.id, PROCESSED)
    this.hasProcessed = true

    if (state === PASSED) counts.skipped -= 1
    if (state === PROCESSED) {
      const partition = topicPartitionKey(record.topic, record.partition)
      counts.repeated += 1
      this.incidents.add({
        ...processor,
        kind: 'repeated',
        partition,
        record,
        status: () => 'confirmed',
      })
    } else {
      counts.processed += 1
    }

    if (processor.isShared === true) return
    this.#passEarlierRecords(processor, record)
    this.#listener?.onProcessed(processor.group, record)
  }

  /** The group may or may not have processed the record, so it can neither skip nor repeat it. */
  markUnknown(group: string, id: number): void {
    const { states } = this.addGroup(group)
    if (states.get(id) === UNSEEN) states.set(id, UNKNOWN)
  }

  groupCounts(group: string): GroupCounts {
    const { states, counts } = this.addGroup(group)
    const held = new Set(this.#source.heldBy(group).map(({ id }) => id))
    const late = [...held].filter((id) => states.get(id) === PASSED).length
    return { group, ...counts, skipped: counts.skipped - late }
  }

  #passEarlierRecords({ group, client, isReadCommitted }: Processor, reached: PlacedRecord): void {
    const { states, counts } = this.addGroup(group)
    const partition = topicPartitionKey(reached.topic, reached.partition)

    for (const record of this.logs.advance(group, reached)) {
      if (states.get(record.id) !== UNSEEN) continue
      if (record.isTransactional && isReadCommitted === true) continue
      states.set(record.id, PASSED)
      counts.skipped += 1

      const status: LedgerFinding['status'] = () => {
        if (states.get(record.id) !== PASSED) return 'refuted'
        const isHeld = this.#source.heldBy(group).some(({ id }) => id === record.id)
        return isHeld ? 'undecided' : 'confirmed'
      }
      this.incidents.add({ kind: 'skipped', partition, record, group, client, status })
    }
  }
}
