import { present } from '../../../src/base/assert.ts'
import type { HistoryEntry } from '../history/history.ts'
import type {
  CommitOperation,
  CommittedOperation,
  LineOperation,
  ListOffsetsOperation,
  Operation,
  OwnershipOperation,
  PollOperation,
  SendOperation,
} from '../history/operation.ts'
import type { HistoryEvidence } from './history-check.ts'
import { NEVER, type EntryOf, type Poll, type Send } from './indexed-operations.ts'
import { PartitionHistory } from './partition-history.ts'
import { PlanInfo } from './plan-info.ts'
import { TransactionIndex } from './transaction-index.ts'
import { withoutGarbledRecords } from './unchecked-reads.ts'
import { getOrInsert } from '../../../src/base/get-or-insert.ts'

/** A history indexed by partition and operation type, shared by all rules. */
export class HistoryIndex {
  readonly evidence: HistoryEvidence
  readonly planInfo: PlanInfo
  /** In invocation order. */
  readonly sends: Send[] = []
  /** Successful and rejected polls in completion order. */
  readonly polls: Poll[] = []
  readonly offsetOperations: readonly EntryOf<
    ListOffsetsOperation | CommitOperation | CommittedOperation
  >[]
  readonly ownerships: readonly EntryOf<OwnershipOperation>[]
  readonly lines: readonly EntryOf<LineOperation>[]
  readonly partitions = new Map<string, PartitionHistory>()
  /** First send of each value. */
  readonly sendOf = new Map<string, Send>()
  /** Invocations that never completed. */
  readonly pending: readonly HistoryEntry[]
  readonly #deleted = new Set<string>()
  #transactions: TransactionIndex | null = null

  constructor(evidence: HistoryEvidence) {
    this.evidence = evidence
    this.planInfo = new PlanInfo(evidence.plan)
    this.offsetOperations = this.entriesOf('list-offsets', 'commit', 'committed')
    this.ownerships = this.entriesOf('assigned', 'revoked', 'lost')
    this.lines = this.entriesOf('line-committed', 'line-sunk', 'line-refused')
    const open = new Map<number, HistoryEntry>()
    const openSends = new Map<number, Send>()
    for (const entry of evidence.entries) {
      if (entry.kind === 'invoke') open.set(entry.index, entry)
      else open.delete(entry.of)
      const { operation, kind } = entry
      if (operation.op === 'send') this.#addSend(entry, operation, openSends)
      if (operation.op === 'poll') this.#addPoll(entry, operation)
      if (operation.op === 'delete-topic' && kind !== 'fail') this.#deleted.add(operation.topic)
    }
    this.pending = [...open.values()]
    if (this.planInfo.bitFlips > 0) this.#correctUncheckedReads()
  }

  /** Returns the entries of these operations in history order. Each call scans the history. */
  entriesOf<Op extends Operation['op']>(...ops: readonly Op[]): EntryOf<{ readonly op: Op }>[] {
    const wanted = new Set<string>(ops)
    return this.evidence.entries.filter((entry): entry is EntryOf<{ readonly op: Op }> =>
      wanted.has(entry.operation.op),
    )
  }

  get transactions(): TransactionIndex {
    this.#transactions ??= new TransactionIndex(
      this.sends,
      this.entriesOf('begin-session', 'end-transaction', 'offset-in-transaction'),
    )
    return this.#transactions
  }

  /** Whether committed records must survive: faults are within budget and elections are clean. */
  get isDurable(): boolean {
    const { budget } = this.evidence
    return budget.holdsDurability && !budget.isUnclean
  }

  /** Whether the final read covered the entire partition. */
  hasFinalLog(partition: PartitionHistory): boolean {
    return this.evidence.isFinalReadComplete && partition.hasFinalRead
  }

  /** Whether a request at this time cannot reach a deposed leader or coordinator. */
  seesNoZombies(atMs: number): boolean {
    return this.planInfo.hasNoZombies || atMs >= (this.evidence.healedAtMs ?? Infinity)
  }

  /** Whether the interval had no faults except crashes of `client`. False if unknown. */
  isQuietExcept(client: string, fromMs: number, untilMs: number): boolean {
    const { chaosAtMs, plan } = this.evidence
    if (chaosAtMs === undefined) return false
    return plan.faults.every((fault) => {
      if (fault.kind === 'client-crash' && fault.target === client) return true
      const endMs = fault.atProbe === undefined ? (fault.untilMs ?? Infinity) : Infinity
      return chaosAtMs + endMs < fromMs || chaosAtMs + fault.atMs > untilMs
    })
  }

  /** Partitions whose topic was never deleted or re-created, so that offsets are comparable. */
  *lastingPartitions(): Iterable<PartitionHistory> {
    for (const partition of this.partitions.values()) {
      if (this.isLasting(partition.topic)) yield partition
    }
  }

  isLasting(topic: string): boolean {
    return !this.#deleted.has(topic) && !this.planInfo.isRecreated(topic)
  }

  /** Whether no retention, compaction or deletion removes records from the topic. */
  keepsAllRecords(topic: string): boolean {
    const { planInfo } = this
    return this.isLasting(topic) && !planInfo.mayExpire(topic) && !planInfo.isCompacted(topic)
  }

  #addSend(entry: HistoryEntry, operation: SendOperation, openSends: Map<number, Send>): void {
    if (entry.kind === 'invoke') {
      const send: Send = {
        process: entry.process,
        operation,
        invokedIndex: entry.index,
        invokedMs: entry.atMs,
        endedIndex: NEVER,
        endedMs: entry.atMs,
        kind: 'info',
        offset: -1,
      }
      this.sends.push(send)
      openSends.set(entry.index, send)
      if (operation.expects !== 'duplicate') this.sendOf.set(operation.value, send)
      this.#partition(operation.topic, operation.partition).sends.push(send)
      return
    }
    const send = present(openSends.get(entry.of), 'the invocation of a completed send')
    openSends.delete(entry.of)
    send.endedIndex = entry.index
    send.endedMs = entry.atMs
    send.kind = entry.kind
    send.offset = operation.offset ?? -1
    send.operation = operation
  }

  #addPoll(entry: HistoryEntry, operation: PollOperation): void {
    if (entry.kind !== 'ok' && entry.kind !== 'fail') return
    const { process, index, atMs } = entry
    const poll: Poll = { operation, process, index, atMs, isRejected: entry.kind === 'fail' }
    this.polls.push(poll)
    this.#partition(operation.topic, operation.partition).addPoll(poll)
  }

  #correctUncheckedReads(): void {
    const garbled = new Map<string, number>()
    for (const [at, poll] of this.polls.entries()) {
      const { process } = poll
      if (!this.planInfo.skipsCrc(process)) continue
      const partition = this.#partition(poll.operation.topic, poll.operation.partition)
      const corrected = partition.correct(poll)
      this.polls[at] = corrected
      const valid = withoutGarbledRecords(corrected)
      const count = garbled.get(process) ?? 0
      // Each flipped bit is in one batch, so it excuses at most one poll per process.
      if (valid === null || count >= this.planInfo.misleadingFlips(process)) continue
      garbled.set(process, count + 1)
      partition.replace(corrected, valid)
      this.polls[at] = valid
    }
  }

  #partition(topic: string, partition: number): PartitionHistory {
    const key = `${topic}-${partition}`
    return getOrInsert(this.partitions, key, () => new PartitionHistory(topic, partition))
  }
}
