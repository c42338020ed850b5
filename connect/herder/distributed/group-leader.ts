import { present } from '../../../src/base/assert.ts'
import { KafkaError, type AssignmentInput } from '../../../src/client/index.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { taskName, type TaskId } from '../../common/task-id.ts'
import type { ConfigState } from '../../store/config-state.ts'
import { configuredWork, NO_WORK, type Work } from './work.ts'
import { assignEagerly } from './eager-assignor.ts'
import {
  AssignmentError,
  ConnectProtocol,
  decodeMetadata,
  encodeAssignment,
  type ProtocolName,
  type WorkerMetadata,
} from './group-protocol.ts'
import { IncrementalAssignor, type MemberAssignment } from './incremental-assignor.ts'

interface Rebalance {
  readonly leader: string
  readonly generation: number
  readonly members: ReadonlyMap<string, WorkerMetadata>
}

interface GroupAssignment {
  readonly assignments: ReadonlyMap<string, MemberAssignment>
  readonly owners: ReadonlyMap<string, Work>
  readonly delayMs: number
}

/** Computes assignments when this worker is the leader, and remembers the resulting owners. */
export class GroupLeader {
  readonly #clock: Clock
  readonly #assignor: IncrementalAssignor
  /** The owners' REST URLs, by connector name and by task name. */
  #connectorUrls: ReadonlyMap<string, string> = new Map()
  #taskUrls: ReadonlyMap<string, string> = new Map()

  constructor(clock: Clock, maxDelayMs: number) {
    this.#clock = clock
    this.#assignor = new IncrementalAssignor(maxDelayMs)
  }

  /** Returns null if the connector or task is unassigned, or if this worker is not the leader. */
  ownerUrl(connector: string, task: number | null): string | null {
    if (task === null) return this.#connectorUrls.get(connector) ?? null
    return this.#taskUrls.get(taskName({ connector, task })) ?? null
  }

  clearOwners(): void {
    this.#connectorUrls = new Map()
    this.#taskUrls = new Map()
  }

  /**
   * Returns the encoded assignments by member ID. If any member has read further in the config
   * topic than `config`, all get CONFIG_MISMATCH. Throws `WireError` for malformed metadata.
   */
  assign(
    round: AssignmentInput,
    config: ConfigState,
    lastGeneration: number,
  ): ReadonlyMap<string, Buffer> {
    const version = ConnectProtocol[round.protocol as ProtocolName] as 0 | 1 | 2 | undefined
    if (version === undefined) {
      throw new KafkaError(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, round.protocol)
    }
    const members = new Map(
      round.members.map((each) => [each.memberId, decodeMetadata(each.metadata)] as const),
    )
    const rebalance = { leader: round.leaderId, generation: round.generation, members }
    const newest = Math.max(...[...members.values()].map(({ configOffset }) => configOffset))
    const isBehind = config.offset < newest
    const { assignments, owners, delayMs } = isBehind
      ? emptyAssignment(members)
      : this.#computeAssignment(rebalance, config, lastGeneration, version)
    this.#recordOwners(members, owners)
    const leaderUrl = members.get(round.leaderId)?.url ?? ''
    const entries = [...assignments].map(([member, { assigned, revoked }]) => {
      const assignment = {
        error: isBehind ? AssignmentError.CONFIG_MISMATCH : AssignmentError.NONE,
        leader: round.leaderId,
        leaderUrl,
        configOffset: isBehind ? newest : config.offset,
        assigned,
        revoked,
        delayMs,
      }
      return [member, encodeAssignment(version, assignment)] as const
    })
    return new Map(entries)
  }

  #computeAssignment(
    round: Rebalance,
    config: ConfigState,
    lastGeneration: number,
    version: number,
  ): GroupAssignment {
    const { members, generation } = round
    if (version === 0) {
      const owners = assignEagerly(config, [...members.keys()])
      const assignments = [...owners].map(
        ([member, assigned]) => [member, { assigned, revoked: NO_WORK }] as const,
      )
      return { assignments: new Map(assignments), owners, delayMs: 0 }
    }
    const sorted = [...members].toSorted(([a], [b]) => (a < b ? -1 : 1))
    return this.#assignor.assign({
      generation,
      lastGeneration,
      configured: configuredWork(config),
      members: new Map(
        sorted.map(([member, { assignment }]) => [member, assignment?.assigned ?? NO_WORK]),
      ),
      nowMs: this.#clock.monoMs(),
    })
  }

  #recordOwners(
    members: ReadonlyMap<string, WorkerMetadata>,
    owners: ReadonlyMap<string, Work>,
  ): void {
    const connectorUrls = new Map<string, string>()
    const taskUrls = new Map<string, string>()
    const setTaskUrl = (id: TaskId, url: string): unknown => taskUrls.set(taskName(id), url)
    for (const [member, { connectors, tasks }] of owners) {
      const { url } = present(members.get(member), 'the metadata of a member')
      for (const name of connectors) connectorUrls.set(name, url)
      for (const id of tasks) setTaskUrl(id, url)
    }
    this.#connectorUrls = connectorUrls
    this.#taskUrls = taskUrls
  }
}

function emptyAssignment(members: ReadonlyMap<string, WorkerMetadata>): GroupAssignment {
  const assignments = [...members.keys()].map(
    (member) => [member, { assigned: NO_WORK, revoked: NO_WORK }] as const,
  )
  return { assignments: new Map(assignments), owners: new Map(), delayMs: 0 }
}
