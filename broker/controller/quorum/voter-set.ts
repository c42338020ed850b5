import { assert } from '../../../src/base/assert.ts'
import type { BrokerId } from '../../../src/base/ids.ts'
import { ZERO_UUID, type Uuid } from '../../../src/base/uuid.ts'
import type { Address } from '../../../src/ports/network.ts'

/** Identifies a replica of the metadata log by node id and directory id (KIP-853). */
export interface ReplicaKey {
  readonly id: BrokerId
  /** `ZERO_UUID` when unknown, as in a static voter set. */
  readonly directoryId: Uuid
}

/** A controller listener and the address that it advertises. */
export interface Endpoint extends Address {
  readonly name: string
}

export interface KRaftVersionRange {
  readonly minSupportedVersion: number
  readonly maxSupportedVersion: number
}

export interface Voter extends ReplicaKey {
  readonly endpoints: readonly Endpoint[]
  readonly kraftVersions: KRaftVersionRange
}

/** An entry of `controller.quorum.voters`. */
export interface StaticVoter extends Address {
  readonly nodeId: BrokerId
}

/** The level of kraft.version from which the voters are stored in the metadata log. */
export const DYNAMIC_KRAFT_VERSION = 1
export const SUPPORTED_KRAFT_VERSIONS: KRaftVersionRange = {
  minSupportedVersion: 0,
  maxSupportedVersion: DYNAMIC_KRAFT_VERSION,
}

/** An immutable set of voters. It is empty on a node that has not yet learned the voters. */
export class VoterSet {
  /** In ascending order of id, like `ids`. */
  readonly all: readonly Voter[]
  readonly ids: readonly BrokerId[]
  readonly #voters: ReadonlyMap<BrokerId, Voter>
  /** Precomputed results of `othersThan`, which is called on every poll. */
  readonly #others: ReadonlyMap<BrokerId, readonly BrokerId[]>

  constructor(voters: readonly Voter[]) {
    this.#voters = new Map(voters.map((voter) => [voter.id, voter]))
    assert(this.#voters.size === voters.length, 'Voter ids must be unique')
    this.all = voters.toSorted((a, b) => a.id - b.id)
    this.ids = this.all.map(({ id }) => id)
    this.#others = new Map(this.ids.map((id) => [id, this.ids.filter((other) => other !== id)]))
  }

  /** A static voter has no directory id, and only the first of `controller.listener.names`. */
  static fromConfig(voters: readonly StaticVoter[], listenerName: string): VoterSet {
    return new VoterSet(
      voters.map(({ nodeId, host, port }) => ({
        id: nodeId,
        directoryId: ZERO_UUID,
        endpoints: [{ name: listenerName, host, port }],
        kraftVersions: { minSupportedVersion: 0, maxSupportedVersion: 0 },
      })),
    )
  }

  get size(): number {
    return this.ids.length
  }

  get majority(): number {
    return Math.floor(this.size / 2) + 1
  }

  has(id: BrokerId): boolean {
    return this.#voters.has(id)
  }

  /** A node that has lost its disk has a new directory id, and so is no longer the same voter. */
  isVoter({ id, directoryId }: ReplicaKey): boolean {
    const voter = this.#voters.get(id)
    if (voter === undefined) return false
    return voter.directoryId === ZERO_UUID || voter.directoryId === directoryId
  }

  get(id: BrokerId): Voter | null {
    return this.#voters.get(id) ?? null
  }

  othersThan(id: BrokerId): readonly BrokerId[] {
    return this.#others.get(id) ?? this.ids
  }

  /** Adds a voter, or replaces the one with its id. */
  with(voter: Voter): VoterSet {
    return new VoterSet([...this.without(voter.id).all, voter])
  }

  without(id: BrokerId): VoterSet {
    return new VoterSet(this.all.filter((voter) => voter.id !== id))
  }
}

/** An unknown directory id matches every directory of the same node. */
export function isSameReplica(a: ReplicaKey, b: ReplicaKey): boolean {
  if (a.id !== b.id) return false
  if (a.directoryId === ZERO_UUID || b.directoryId === ZERO_UUID) return true
  return a.directoryId === b.directoryId
}

export function findEndpoint(endpoints: readonly Endpoint[], name: string): Endpoint | null {
  return endpoints.find((endpoint) => endpoint.name.toUpperCase() === name) ?? null
}

export function isSameAddress(a: Address, b: Address): boolean {
  return a.host === b.host && a.port === b.port
}

export function supportsKRaftVersion(range: KRaftVersionRange, level: number): boolean {
  return range.minSupportedVersion <= level && level <= range.maxSupportedVersion
}

/** Whether the stored description of a voter differs from the node's own (UpdateRaftVoter). */
export function needsUpdate(stored: Voter, own: Voter): boolean {
  const isStored = (endpoint: Endpoint): boolean => {
    const found = findEndpoint(stored.endpoints, endpoint.name)
    return found !== null && isSameAddress(found, endpoint)
  }

  return (
    stored.kraftVersions.minSupportedVersion !== own.kraftVersions.minSupportedVersion ||
    stored.kraftVersions.maxSupportedVersion !== own.kraftVersions.maxSupportedVersion ||
    stored.endpoints.length !== own.endpoints.length ||
    !own.endpoints.every(isStored)
  )
}
