import type { PollOperation, ReadRecord, SendOperation } from '../history/operation.ts'
import type { Poll, Send } from './indexed-operations.ts'
import { withoutFlippedBits } from './unchecked-reads.ts'

/** The sends to and polls of one partition. */
export class PartitionHistory {
  readonly topic: string
  readonly partition: number
  /** In invocation order. */
  readonly sends: Send[] = []
  /** In completion order. */
  readonly polls: Poll[] = []
  /** The log as the final read saw it. */
  readonly finalLog = new Map<number, ReadRecord>()
  /** The highest log start offset in any response. */
  logStart = 0
  /** Offsets and values returned by the final read_committed read. */
  readonly committedOffsets = new Set<number>()
  readonly committedValues = new Set<string>()
  /** Whether that read started. */
  hasCommittedRead = false
  #hasFinalRead = false
  #finalOffsets: ReadonlyMap<string, number> | null = null

  constructor(topic: string, partition: number) {
    this.topic = topic
    this.partition = partition
  }

  get name(): string {
    return `${this.topic}-${this.partition}`
  }

  /** Whether a final read started. `HistoryEvidence` says whether it finished. */
  get hasFinalRead(): boolean {
    return this.#hasFinalRead
  }

  /** The first offset of each value in the final log. */
  get finalOffsets(): ReadonlyMap<string, number> {
    if (this.#finalOffsets === null) {
      const offsets = new Map<string, number>()
      for (const [offset, { value }] of this.finalLog) {
        const known = offsets.get(value)
        if (known === undefined || offset < known) offsets.set(value, offset)
      }
      this.#finalOffsets = offsets
    }
    return this.#finalOffsets
  }

  /** Corrects flipped bits in a poll by a client that skips CRCs. Needs the complete history. */
  correct(poll: Poll): Poll {
    const corrected = withoutFlippedBits(
      poll,
      (offset) => this.finalLog.get(offset) ?? this.#acknowledgedAt(offset),
    )
    if (corrected !== poll) this.replace(poll, corrected)
    return corrected
  }

  replace(poll: Poll, by: Poll): void {
    const at = this.polls.indexOf(poll)
    if (at >= 0) this.polls[at] = by
  }

  addPoll(poll: Poll): void {
    this.polls.push(poll)
    const { operation, isRejected } = poll
    if (isRejected) return
    this.logStart = Math.max(this.logStart, operation.logStartOffset ?? 0)
    if (operation.purpose !== 'final') return
    if (operation.isolation === 'read_committed') return this.#addCommitted(operation)
    this.#hasFinalRead = true
    for (const record of operation.records ?? []) {
      if (!this.finalLog.has(record.offset)) this.finalLog.set(record.offset, record)
    }
  }

  #addCommitted({ records = [] }: PollOperation): void {
    this.hasCommittedRead = true
    for (const { offset, value } of records) {
      this.committedOffsets.add(offset)
      this.committedValues.add(value)
    }
  }

  #acknowledgedAt(offset: number): SendOperation | undefined {
    return this.sends.find((send) => send.kind === 'ok' && send.offset === offset)?.operation
  }
}

/** Whether the send is not a probe and was acknowledged with acks=all. */
export function isCommitted({ kind, operation, offset }: Send): boolean {
  return kind === 'ok' && operation.acks === -1 && operation.expects === undefined && offset >= 0
}
