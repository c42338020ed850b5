/** A fault of a dependency, which lasts until it is removed. */
export interface ActiveEffect {
  /** How many connections, requests or chunks of data it has affected. */
  readonly hits: number
  remove(): void
}

/** If effects of one kind overlap, each counts the hit and the latest one's parameter applies. */
export class ActiveEffects<Kind extends string> {
  readonly #active = new Set<{ readonly kind: Kind; readonly parameter: number; hits: number }>()

  add(kind: Kind, parameter: number): ActiveEffect {
    const effect = { kind, parameter, hits: 0, remove: () => void this.#active.delete(effect) }
    this.#active.add(effect)
    return effect
  }

  /** Counts a hit and returns the parameter, or returns null if no such effect is active. */
  hit(kind: Kind): number | null {
    let parameter: number | null = null
    for (const effect of this.#active) {
      if (effect.kind !== kind) continue
      effect.hits++
      parameter = effect.parameter
    }
    return parameter
  }
}
