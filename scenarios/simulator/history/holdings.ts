import type { OwnershipOperation } from './operation.ts'
import { actorOf } from './process-name.ts'

/** The partitions that one process owns in its group. */
export interface Holding {
  readonly process: string
  readonly group: string
  /** Generation of the last assignment, or -1 before the first. */
  readonly generation: number
  /** Keys of the form `topic-partition`. */
  readonly partitions: ReadonlySet<string>
}

/** Tracks partition ownership as members report it. A restarted client starts with nothing. */
export class Holdings {
  /** Keyed by actor, so a new incarnation replaces the previous one. */
  readonly #byActor = new Map<string, Holding>()

  /** Applies an ownership change and returns the resulting holding. */
  apply(process: string, operation: OwnershipOperation): Holding {
    const { op, group, topic } = operation
    const names = operation.partitions.map((partition) => `${topic}-${partition}`)
    const { generation = -1, partitions } = this.of(process) ?? {}
    const kept = [...(partitions ?? [])].filter((name) => !names.includes(name))
    const holding =
      op === 'assigned'
        ? { process, group, generation: operation.generation, partitions: new Set(names) }
        : { process, group, generation, partitions: new Set(kept) }
    this.#byActor.set(actorOf(process), holding)
    return holding
  }

  of(process: string): Holding | null {
    const holding = this.ofActor(actorOf(process))
    return holding?.process === process ? holding : null
  }

  /** Returns the holding of the actor's latest incarnation that reported one. */
  ofActor(actor: string): Holding | null {
    return this.#byActor.get(actor) ?? null
  }

  ofGroup(group: string): readonly Holding[] {
    return [...this.#byActor.values()].filter((holding) => holding.group === group)
  }
}
