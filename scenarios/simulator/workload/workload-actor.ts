import { assert } from '../../../src/base/assert.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { Random } from '../../../src/ports/random.ts'
import type { OperationHistory } from '../history/history.ts'
import type { Actor } from '../run/backend.ts'

export interface WorkloadContext {
  readonly history: OperationHistory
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
  /** See `Actor.tasks`. */
  tasks?(): readonly string[]
  /** Starts no new operations. */
  stop(): void
  /** Describes the work still in flight, or returns null if there is none. */
  pending(): string | null
  /** Called when the client has crashed. Open operations complete as `info`. */
  abandon(): void
}

export class WorkloadActor implements Actor {
  readonly name: string
  readonly #context: WorkloadContext
  readonly #begin: (context: IncarnationContext) => Incarnation
  readonly #random: Random
  #incarnation: Incarnation | null = null
  #incarnations = 0
  #isCalm = false
  protected isStopped = false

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
    if (this.isStopped) this.#incarnation.stop()
  }

  protected get isStarted(): boolean {
    return this.#incarnations > 0
  }

  get #process(): string {
    return this.#incarnations <= 1 ? this.name : `${this.name}/${this.#incarnations}`
  }

  calm(): void {
    this.#isCalm = true
    this.#incarnation?.calm?.()
  }

  tasks(): readonly string[] | undefined {
    return this.#incarnation?.tasks?.()
  }

  stop(): void {
    this.isStopped = true
    this.#incarnation?.stop()
  }

  pending(): string | null {
    return this.#incarnation?.pending() ?? null
  }
}

/** Creates an actor that starts a new `Client` after every crash. */
export function createActor<Plan extends { readonly name: string }>(
  plan: Plan,
  context: WorkloadContext,
  Client: new (plan: Plan, context: IncarnationContext) => Incarnation,
): Actor {
  return new WorkloadActor(plan.name, context, (incarnation) => new Client(plan, incarnation))
}

/** A client of the harness that has one task, which is pending until it is done or stopped. */
export abstract class TaskActor extends WorkloadActor {
  /** Names the task in messages. */
  protected abstract readonly task: string

  done(): boolean {
    return this.isStarted && super.pending() === null
  }

  override pending(): string | null {
    if (this.isStopped) return null
    return this.isStarted ? super.pending() : `${this.task} has not begun`
  }
}

/** Returns a delay between half and one and a half times `meanMs`. */
export function jitter(random: Random, meanMs: number): number {
  return (meanMs * (500 + random.below(1001))) / 1000
}
