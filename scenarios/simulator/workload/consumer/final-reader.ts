import type { PollOperation } from '../../history/operation.ts'
import { hasTransactions } from '../../plan/client-names.ts'
import type { Plan } from '../../plan/plan.ts'
import { ClientLink } from '../client-link.ts'
import { queryOffset } from './offset-query.ts'
import { PartitionFetcher } from './partition-fetcher.ts'
import { READ_TIMEOUT_MS } from './reader-actor.ts'
import {
  TaskActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

const EVERY_MS = 20
const RETRY_MS = 100

export interface FinalReaderPlan {
  readonly name: string
  readonly topics: readonly string[]
  readonly isolation?: PollOperation['isolation']
}

/** A plan with transactions needs a second final read, with `read_committed`. */
export function finalReadersOf({ topics, workload }: Plan): readonly FinalReaderPlan[] {
  const names = topics.map(({ name }) => name)
  const all: FinalReaderPlan = { name: 'final', topics: names }
  if (names.length === 0) return []
  if (!workload.some(hasTransactions)) return [all]
  return [all, { name: 'final-committed', topics: names, isolation: 'read_committed' }]
}

type Extent = 'start' | 'end'

class TopicRead {
  readonly #topic: string
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #fetcher: PartitionFetcher
  /** Null until the topic is known. Partitions added after that are not read. */
  #partitionCount: number | null = null
  readonly #ends = new Map<number, number>()
  readonly #done = new Set<number>()

  constructor(
    topic: string,
    context: IncarnationContext,
    link: ClientLink,
    isolation: PollOperation['isolation'],
  ) {
    this.#topic = topic
    this.#context = context
    this.#link = link
    this.#fetcher = new PartitionFetcher({
      link,
      history: context.history,
      process: context.process,
      random: context.random.fork(topic),
      topic,
      purpose: 'final',
      isolation,
      everyMs: EVERY_MS,
      onProgress: (partition, position) => this.#onProgress(partition, position),
    })
    this.#begin()
  }

  pending(): string | null {
    const count = this.#partitionCount
    if (count === null) return `the final read does not know topic ${this.#topic}`
    for (let partition = 0; partition < count; partition += 1) {
      if (this.#done.has(partition)) continue
      const position = this.#fetcher.position(partition)
      const end = this.#ends.get(partition)
      const where = `of ${this.#topic}-${partition}`
      if (end === undefined) return `the final read does not know the end ${where}`
      if (position === null) return `the final read does not know the start ${where}`
      return `the final read is at ${position} of ${end} ${where}`
    }
    return null
  }

  stop(): void {
    this.#fetcher.stop()
  }

  #begin(): void {
    const count = this.#link.partitionCount(this.#topic)
    if (count === 0) {
      this.#link.updater.requestUpdate()
      return this.#link.after(RETRY_MS, 'final.begin', () => this.#begin())
    }
    this.#partitionCount = count
    for (let partition = 0; partition < count; partition += 1) this.#query(partition, 'end')
  }

  /** Queries the end offset before the start offset, to skip records deleted in between. */
  #query(partition: number, extent: Extent): void {
    const again = (): void => {
      this.#link.after(RETRY_MS, 'final.query', () => this.#query(partition, extent))
    }
    const { history, process } = this.#context
    const which = extent === 'end' ? 'latest' : 'earliest'
    const query = {
      link: this.#link,
      history,
      process,
      topic: this.#topic,
      partition,
      which,
    } as const
    const isSent = queryOffset(query, (error, offset) => {
      if (error !== null) return again()
      if (extent === 'start') return this.#fetcher.assign(partition, offset)
      this.#ends.set(partition, offset)
      this.#query(partition, 'start')
    })
    if (!isSent) again()
  }

  #onProgress(partition: number, position: number): void {
    if (position < (this.#ends.get(partition) ?? Infinity)) return
    this.#done.add(partition)
    this.#fetcher.unassign(partition)
  }
}

class FinalReaderIncarnation implements Incarnation {
  readonly #link: ClientLink
  readonly #reads: readonly TopicRead[]
  #isDone = false

  constructor(plan: FinalReaderPlan, context: IncarnationContext) {
    this.#link = ClientLink.of(context, READ_TIMEOUT_MS, plan.topics)
    const { topics, isolation = 'read_uncommitted' } = plan
    this.#reads = topics.map((topic) => new TopicRead(topic, context, this.#link, isolation))
  }

  stop(): void {
    for (const read of this.#reads) read.stop()
    this.#link.close()
  }

  pending(): string | null {
    if (this.#isDone) return null
    for (const read of this.#reads) {
      const reason = read.pending()
      if (reason !== null) return reason
    }
    this.#isDone = true
    this.stop()
    return null
  }

  abandon(): void {
    this.#link.abandon()
  }
}

/**
 * Reads every partition after the faults are healed, from its log start offset to its end offset at
 * query time. Records at least one poll per partition, even if the partition is empty.
 */
export class FinalReader extends TaskActor {
  protected readonly task = 'the final read'

  constructor(plan: FinalReaderPlan, context: WorkloadContext) {
    super(plan.name, context, (incarnation) => new FinalReaderIncarnation(plan, incarnation))
  }
}
