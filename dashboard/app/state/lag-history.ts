import type { Frame } from '../../model/frame.ts'

const STEP_MS = 500
/** Five minutes. */
const MAX_POINTS = 600

export interface LagPoint {
  readonly atMs: number
  readonly lag: number
}

/** The recent total lag of each group. */
export class LagHistory {
  #points = new Map<string, LagPoint[]>()
  #lastMs = -Infinity

  add({ atMs, groups }: Frame): void {
    // An earlier time means that another cluster now serves the page.
    if (atMs < this.#lastMs) this.#points.clear()
    else if (atMs - this.#lastMs < STEP_MS) return
    this.#lastMs = atMs
    // A group is missing for a moment while its coordinator moves.
    const sinceMs = atMs - STEP_MS * MAX_POINTS
    this.#points = new Map([...this.#points].filter(([, all]) => (all.at(-1)?.atMs ?? 0) > sinceMs))
    for (const { id, lag } of groups) {
      if (lag === null) continue
      const points = this.#points.get(id) ?? []
      this.#points.set(id, points)
      if (points.push({ atMs, lag }) > MAX_POINTS) points.shift()
    }
  }

  /** Oldest first. */
  of(group: string): readonly LagPoint[] {
    return this.#points.get(group) ?? []
  }
}
