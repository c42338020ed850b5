import { assert, present } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'

export interface Voter {
  readonly nodeId: BrokerId
  readonly host: string
  readonly port: number
}

export interface VoterEndpoint extends Voter {
  readonly listenerName: string
}

const LISTENER_NAME = 'CONTROLLER'

/** Identifies a replica of the metadata log by node id and directory id (KIP-853). */
export interface ReplicaKey {
  readonly id: BrokerId
  /** `ZERO_UUID` when unknown, as in a static voter set. */
  readonly directoryId: Uuid
}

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

/** An unknown directory id matches every directory of the same node. */
export function isSameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  if (a.id !== b.id) return false
  if (a.directoryId === ZERO_UUID || b.directoryId === ZERO_UUID) return true
  return a.directoryId === b.directoryId
}
