import { assert } from '../../src/base/assert.ts'
import type { Address } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import type { Random } from '../../src/ports/random.ts'
import type { History } from '../history/history.ts'
import type { Actor } from '../run/backend.ts'

export interface WorkloadContext {
  readonly history: History
  readonly bootstrap: readonly Address[]
  readonly random: Random
}

export interface IncarnationContext extends WorkloadContext {
  readonly ports: NodePorts
  /** The process name in the history: `name`, then `name/2`, `name/3` after restarts. */
  readonly process: string
  /** The incarnation number, starting at 1. */
  readonly number: number
}

/** One incarnation of an actor, from a start to the next crash. */
export interface Incarnation {
  calm?(): void
  /** Starts no new operations. */
  stop(): void
  /** Describes the work still in flight, or returns null if there is none. */
  pending(): string | null
  /** Called when the client has crashed. Open operations complete as `info`. */
  abandon(): void
  lagBehind?(ends: ReadonlyMap<string, number>): string | null
}

export class WorkloadActor implements Actor {
  readonly name: string
  readonly #context: WorkloadContext
  readonly #begin: (context: IncarnationContext) => Incarnation
  readonly #random: Random
  #incarnation: Incarnation | null = null
  #incarnations = 0
  #isCalm = false
  #isStopped = false

  constructor(
    name: string,
    context: WorkloadContext,
    begin: (context: IncarnationContext) => Incarnation,
  ) {
    assert(name !== '', 'an actor needs a name')
    this.name = name
    this.#context = context
    this.#begin = begin
    this.#random = context.random.fork(`actor ${name}`)
  }

  start(ports: NodePorts): void {
    this.#incarnation?.abandon()
    this.#context.history.abandon(this.#process)
    this.#incarnations += 1
    const number = this.#incarnations
    this.#incarnation = this.#begin({
      ...this.#context,
      random: this.#random.fork(`life ${number}`),
      ports,
      number,
      process: this.#process,
    })
    if (this.#isCalm) this.#incarnation.calm?.()
    if (this.#isStopped) this.#incarnation.stop()
  }

  get #process(): string {
    return this.#incarnations <= 1 ? this.name : `${this.name}/${this.#incarnations}`
  }

  calm(): void {
    this.#isCalm = true
    this.#incarnation?.calm?.()
  }

  stop(): void {
    this.#isStopped = true
    this.#incarnation?.stop()
  }

  pending(): string | null {
    return this.#incarnation?.pending() ?? null
  }

  /**
   * For the liveness checks: describes how far a reader or group lags behind `ends`, which is keyed
   * by `topicPartitionKey`. Returns null if it has caught up or reads none of these partitions.
   */
  lagBehind(ends: ReadonlyMap<string, number>): string | null {
    return this.#incarnation?.lagBehind?.(ends) ?? null
  }
}
