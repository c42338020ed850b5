import type { ReaderPlan } from '../../plan/workload-plan.ts'
import { ClientLink } from '../client-link.ts'
import { PartitionFetcher } from './partition-fetcher.ts'
import { type Incarnation, type IncarnationContext } from '../workload-actor.ts'

export const READ_TIMEOUT_MS = 2000

/** Consumes partitions without a group. Each incarnation starts from the beginning. */
export class ReaderIncarnation implements Incarnation {
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  readonly #fetcher: PartitionFetcher

  constructor(plan: ReaderPlan, context: IncarnationContext) {
    this.#context = context
    this.#link = ClientLink.of(context, READ_TIMEOUT_MS, [plan.topic])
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
    this.#link.closeWhenIdle(this, 'reader.closing')
  }

  pending(): string | null {
    const { openCount } = this.#fetcher
    if (this.#link.isClosed || openCount === 0) return null
    return `reader ${this.#context.process} waits for ${openCount} fetches`
  }

  abandon(): void {
    this.#link.abandon()
  }
}
