import type { NodeEvent } from '../../src/ports/events.ts'

/** Tracks the leader of the controller quorum from broker events. */
export class ControllerWatch {
  #leaderId = -1
  #epoch = -1

  /** The last known active controller, or -1 before the first election. */
  get controllerId(): number {
    return this.#leaderId
  }

  get epoch(): number {
    return this.#epoch
  }

  observe(event: NodeEvent): void {
    if (event.kind !== 'quorum.leader-changed') return
    const { leader, epoch } = event.fields
    if (typeof leader !== 'number' || typeof epoch !== 'number') return
    if (epoch < this.#epoch || leader === -1) return
    this.#epoch = epoch
    this.#leaderId = leader
  }
}
