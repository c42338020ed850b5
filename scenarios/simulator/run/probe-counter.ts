import type { NodeEvent } from '../../../src/ports/events.ts'
import type { EventProbe } from '../probes/index.ts'

interface Counted {
  readonly probe: EventProbe
  hits: number
}

const NONE: readonly Counted[] = []

/** Counts the hits of probes over the events of a run. */
export class ProbeCounter {
  readonly #all: readonly Counted[]
  /** Indexed by event kind, because most events match no probe. */
  readonly #byKind: ReadonlyMap<string, readonly Counted[]>
  readonly #onHit: (name: string) => void

  constructor(probes: readonly EventProbe[], onHit: (name: string) => void) {
    this.#all = probes.map((probe) => ({ probe, hits: 0 }))
    this.#onHit = onHit
    this.#byKind = Map.groupBy(this.#all, ({ probe }) => probe.kind)
  }

  onEvent(event: NodeEvent): void {
    for (const counted of this.#byKind.get(event.kind) ?? NONE) {
      if (!counted.probe.isHit(event)) continue
      counted.hits += 1
      this.#onHit(counted.probe.name)
    }
  }

  /** Includes probes with no hits. */
  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#all.map(({ probe, hits }) => [probe.name, hits]))
  }
}
