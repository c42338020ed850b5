import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import { GroupOffsets } from '../../../../src/client/consumer/group-offsets.ts'
import { Coordinator, CoordinatorType } from '../../../../src/client/network/coordinator.ts'
import type { ReadRecord } from '../../history/operation.ts'
import type { CopierPlan } from '../../plan/workload-plan.ts'
import { ClientLink } from '../client-link.ts'
import { CommittedOffsets } from '../group/committed-offsets.ts'
import { PartitionFetcher } from '../consumer/partition-fetcher.ts'
import { TransactionalSession, type Ending } from './transactional-session.ts'
import { jitter, type Incarnation, type IncarnationContext } from '../workload-actor.ts'

const RETRY_MS = 100
const FETCH_EVERY_MS = 50
const MOST_RECORDS = 200

interface Waiting {
  readonly records: ReadRecord[]
  /** The offset after these records and any skipped control or aborted records. */
  position: number
}

/**
 * Copies one topic to another, committing the consumed offsets in the same transaction.
 * Resumes from the committed offsets after any failure. After `stop`, it drains the input topic.
 */
export class CopierIncarnation implements Incarnation {
  readonly #plan: CopierPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #offsets: CommittedOffsets
  readonly #source: GroupOffsets
  readonly #fetcher: PartitionFetcher
  #session: TransactionalSession | null = null
  readonly #waiting = new Map<number, Waiting>()
  /** Partitions read to their end since `stop`. */
  readonly #drained = new Set<number>()
  #sessions = 0
  #copies = 0
  #closing = 0
  #isStopped = false
  #isOver = false

  constructor(plan: CopierPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    const { history, process } = context
    const { topic, groupId, requestTimeoutMs } = plan
    const link = ClientLink.of(context, requestTimeoutMs, [topic, plan.into])
    this.#link = link
    const coordinator = new Coordinator(link.cluster, CoordinatorType.GROUP, groupId)
    this.#source = new GroupOffsets(link.cluster, coordinator)
    this.#offsets = new CommittedOffsets({ link, context, groupId, topic })
    this.#fetcher = new PartitionFetcher({
      link,
      history,
      process,
      random: context.random.fork('fetch'),
      topic,
      purpose: 'group',
      isolation: 'read_committed',
      everyMs: FETCH_EVERY_MS,
      onRecords: (partition, records, position) => this.#take(partition, records, position),
      onProgress: (partition, position, highWatermark) => {
        if (this.#isStopped && position >= highWatermark) this.#drained.add(partition)
      },
    })
    this.#beginSession()
  }

  stop(): void {
    this.#isStopped = true
    this.#drained.clear()
  }

  pending(): string | null {
    if (this.#link.isClosed && this.#closing === 0) return null
    const left = this.#plan.partitions.filter((partition) => !this.#drained.has(partition))
    const { process } = this.#context
    return left.length === 0
      ? `${process} has a transactional producer that has not ended`
      : `${process} has not copied partitions ${left.join()} to their ends`
  }

  abandon(): void {
    this.#isOver = true
    this.#link.abandon()
    this.#offsets.abandon()
  }

  #beginSession(): void {
    this.#sessions += 1
    const session = new TransactionalSession(this.#plan, this.#context, this.#sessions)
    this.#session = session
    session.begin((isReady) => {
      if (this.#isOver) return
      if (isReady) this.#resume()
      else this.#replace()
    })
  }

  #replace(): void {
    this.#rest()
    this.#close()
    this.#after(RETRY_MS, () => this.#beginSession())
  }

  #rest(): void {
    for (const partition of this.#plan.partitions) this.#fetcher.unassign(partition)
    this.#waiting.clear()
    this.#drained.clear()
  }

  /** Resumes from the committed offsets, which no open transaction can change at this point. */
  #resume(): void {
    this.#rest()
    const { partitions } = this.#plan
    this.#offsets.read(this.#source, partitions, (error, offsets) => {
      if (this.#isOver) return
      if (error !== null) return this.#after(RETRY_MS, () => this.#resume())
      for (const partition of partitions) {
        this.#fetcher.assign(partition, Math.max(0, offsets.get(partition) ?? 0))
      }
      this.#next()
    })
  }

  #take(partition: number, records: readonly ReadRecord[], position: number): void {
    const waiting = this.#waiting.get(partition)
    if (waiting === undefined) this.#waiting.set(partition, { records: [...records], position })
    else {
      waiting.records.push(...records)
      waiting.position = position
    }
  }

  #next(): void {
    this.#after(jitter(this.#context.random, this.#plan.everyMs), () => {
      if (this.#waiting.size > 0) return this.#copy()
      const isDone = this.#isStopped && this.#drained.size === this.#plan.partitions.length
      if (isDone) this.#end()
      else this.#next()
    })
  }

  #copy(): void {
    const session = this.#session
    if (session === null || !session.beginTransaction()) return this.#replace()
    const { topic, groupId, into } = this.#plan
    const count = Math.max(1, this.#link.partitionCount(into))
    const offsets = []
    for (const [partition, waiting] of this.#waiting) {
      const some = waiting.records.splice(0, MOST_RECORDS)
      const next = waiting.records[0]?.offset ?? waiting.position
      offsets.push({ topic, partition, offset: next })
      if (waiting.records.length === 0) this.#waiting.delete(partition)
      for (const { offset } of some) {
        this.#copies += 1
        session.send({
          topic: into,
          partition: partition % count,
          value: `${this.#context.process}:${this.#copies}`,
          copyOf: `${topicPartitionKey(topic, partition)}@${offset}`,
        })
      }
    }
    session.sendOffsets(groupId, offsets, (ending) => {
      if (this.#isOver) return
      if (ending !== 'ended') return this.#onEnded(session, ending)
      const isAborted = this.#context.random.below(1000) < this.#plan.abortPermille
      session.end(!isAborted, (last) => {
        if (this.#isOver) return
        if (last === 'ended' && (isAborted || this.#isToReread())) this.#resume()
        else this.#onEnded(session, last)
      })
    })
  }

  /** EndTxn returns before the offsets take effect, so an immediate reread has to wait for them. */
  #isToReread(): boolean {
    const { rereadPermille = 0 } = this.#plan
    return rereadPermille > 0 && this.#context.random.below(1000) < rereadPermille
  }

  #onEnded(session: TransactionalSession, ending: Ending): void {
    if (ending === 'ended') return this.#next()
    if (ending === 'over') return this.#replace()
    session.end(false, (last) => {
      if (this.#isOver) return
      if (last === 'ended') this.#resume()
      else this.#replace()
    })
  }

  #end(): void {
    this.#fetcher.stop()
    for (const partition of this.#plan.partitions) this.#drained.add(partition)
    this.#close()
    this.#link.close()
  }

  #close(): void {
    const session = this.#session
    this.#session = null
    if (session === null) return
    this.#closing += 1
    session.close(() => {
      this.#closing -= 1
    })
  }

  #after(delayMs: number, fn: () => void): void {
    this.#link.after(delayMs, 'copier', () => {
      if (!this.#isOver) fn()
    })
  }
}
