import type { OffsetsWatcherPlan } from '../../plan/workload-plan.ts'
import { ClientLink } from '../client-link.ts'
import { queryOffset } from './offset-query.ts'
import { READ_TIMEOUT_MS } from './reader-actor.ts'
import { jitter, type Incarnation, type IncarnationContext } from '../workload-actor.ts'

const EARLIEST_EVERY = 5

export class OffsetsWatcherIncarnation implements Incarnation {
  readonly #plan: OffsetsWatcherPlan
  readonly #context: IncarnationContext
  readonly #link: ClientLink
  #open = 0
  #round = 0
  #isStopped = false

  constructor(plan: OffsetsWatcherPlan, context: IncarnationContext) {
    this.#plan = plan
    this.#context = context
    this.#link = ClientLink.of(context, READ_TIMEOUT_MS, [plan.topic])
    this.#wait()
  }

  stop(): void {
    this.#isStopped = true
    this.#link.closeWhenIdle(this, 'offsets.closing')
  }

  pending(): string | null {
    if (this.#link.isClosed || this.#open === 0) return null
    return `offsets watcher ${this.#context.process} waits for ${this.#open} responses`
  }

  abandon(): void {
    this.#link.abandon()
  }

  #wait(): void {
    const delayMs = jitter(this.#context.random, this.#plan.everyMs)
    this.#link.after(delayMs, 'offsets.next', () => this.#query())
  }

  #query(): void {
    if (this.#isStopped) return
    this.#round += 1
    const which = this.#round % EARLIEST_EVERY === 0 ? 'earliest' : 'latest'
    const { history, process } = this.#context
    const { topic, partitions } = this.#plan
    const link = this.#link
    for (const partition of partitions) {
      const query = { link, history, process, topic, partition, which } as const
      const isSent = queryOffset(query, () => {
        this.#open -= 1
      })
      if (isSent) this.#open += 1
    }
    this.#wait()
  }
}
