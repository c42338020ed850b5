import { assert, present } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'

export interface Voter {
  readonly nodeId: BrokerId
  readonly host: string
  readonly port: number
}

export interface VoterEndpoint extends Voter {
  readonly listenerName: string
}

const LISTENER_NAME = 'CONTROLLER'

/** The static voter set from `controller.quorum.voters` (kraft.version 0). */
export class VoterSet {
  /** In ascending order. */
  readonly ids: readonly BrokerId[]
  readonly #voters: ReadonlyMap<BrokerId, VoterEndpoint>
  /** Precomputed results of `othersThan`, which is called on every poll. */
  readonly #others: ReadonlyMap<BrokerId, readonly BrokerId[]>

  /** All voters use the same listener: the first of `controller.listener.names`. */
  constructor(voters: readonly Voter[], listenerName = LISTENER_NAME) {
    assert(voters.length > 0, 'A quorum needs at least one voter')
    this.#voters = new Map(voters.map((voter) => [voter.nodeId, { ...voter, listenerName }]))
    assert(this.#voters.size === voters.length, 'Voter ids must be unique')
    this.ids = [...this.#voters.keys()].sort((a, b) => a - b)
    this.#others = new Map(this.ids.map((id) => [id, this.ids.filter((other) => other !== id)]))
  }

  get size(): number {
    return this.ids.length
  }

  get majority(): number {
    return Math.floor(this.size / 2) + 1
  }

  get lowestId(): BrokerId {
    return present(this.ids[0], 'the lowest voter')
  }

  has(id: BrokerId): boolean {
    return this.#voters.has(id)
  }

  get(id: BrokerId): VoterEndpoint | null {
    return this.#voters.get(id) ?? null
  }

  othersThan(id: BrokerId): readonly BrokerId[] {
    return this.#others.get(id) ?? this.ids
  }
}
