import type { OwnershipOperation } from './operation.ts'
import { actorOf } from './process-name.ts'

/** What one process has of its group's topic. */
export interface Holding {
  readonly process: string
  readonly group: string
  /** Of the last assignment; -1 before the first. */
  readonly generation: number
  /** As `topic-partition`. */
  readonly partitions: ReadonlySet<string>
}

/** Who has which partitions, as the members note it. A client that crashed has nothing any more in its next life. */
export class Holdings {
  /** By client, in whichever of its lives. */
  readonly #byActor = new Map<string, Holding>()

  /** Takes an entry over and gives what it led to. */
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

  /** Of the last life that noted anything. */
  ofActor(actor: string): Holding | null {
    return this.#byActor.get(actor) ?? null
  }

  ofGroup(group: string): readonly Holding[] {
    return [...this.#byActor.values()].filter((holding) => holding.group === group)
  }
}
