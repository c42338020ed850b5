import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { ReaderPlan } from '../../plan/workload-plan.ts'
import type { Actor } from '../../run/backend.ts'
import { ClientLink } from '../client-link.ts'
import { PartitionFetcher } from './partition-fetcher.ts'
import {
  WorkloadActor,
  type Incarnation,
  type IncarnationContext,
  type WorkloadContext,
} from '../workload-actor.ts'

export const READ_TIMEOUT_MS = 2000
const CLOSING_MS = 100

/** Consumes partitions without a group. Each incarnation starts from the beginning. */
export function createReaderActor(plan: ReaderPlan, context: WorkloadContext): Actor {
  return new WorkloadActor(
    plan.name,
    context,
    (incarnation) => new ReaderIncarnation(plan, incarnation),
  )
}

class ReaderIncarnation implements Incarnation {
  readonly #plan: ReaderPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #fetcher: PartitionFetcher

  constructor(plan: ReaderPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#link = new ClientLink({
      clientId: context.process,
      ports: context.ports,
      bootstrap: context.bootstrap,
      requestTimeoutMs: READ_TIMEOUT_MS,
      topics: [plan.topic],
    })
    this.#fetcher = new PartitionFetcher({
      link: this.#link,
      history: context.history,
      process: context.process,
      random: context.random,
      topic: plan.topic,
      purpose: 'reader',
      isolation: plan.isolation,
      everyMs: plan.everyMs,
      ...(plan.rack !== undefined && { rack: plan.rack }),
    })
    for (const partition of plan.partitions) this.#fetcher.assign(partition, 0)
  }

  stop(): void {
    this.#fetcher.stop()
    this.#closeWhenDone()
  }

  pending(): string | null {
    const { openCount } = this.#fetcher
    if (this.#link.isClosed || openCount === 0) return null
    return `reader ${this.#context.process} waits for ${openCount} fetches`
  }

  abandon(): void {
    this.#link.abandon()
  }

  lagBehind(ends: ReadonlyMap<string, number>): string | null {
    for (const partition of this.#plan.partitions) {
      const key = topicPartitionKey(this.#plan.topic, partition)
      const end = ends.get(key) ?? 0
      const position = this.#fetcher.position(partition) ?? 0
      if (position >= end) continue
      return `reader ${this.#context.process} is at ${position} of ${end} of ${key}`
    }
    return null
  }

  #closeWhenDone(): void {
    if (this.pending() === null) return this.#link.close()
    this.#link.after(CLOSING_MS, 'reader.closing', () => this.#closeWhenDone())
  }
}
