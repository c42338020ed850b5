import { assert, present } from '../../../src/base/assert.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { OffsetCommitResponse } from '../../../src/wire/messages/08-offset-commit.ts'
import type { OffsetFetchResponse } from '../../../src/wire/messages/09-offset-fetch.ts'
import type { JoinGroupResponse } from '../../../src/wire/messages/11-join-group.ts'
import type { HeartbeatResponse } from '../../../src/wire/messages/12-heartbeat.ts'
import type { SyncGroupResponse } from '../../../src/wire/messages/14-sync-group.ts'
import { groupMetadataValue } from '../../../src/wire/records/group-coordinator.ts'
import { decodeCoordinatorValue } from '../../../src/wire/coordinator-record.ts'
import { dumpOfGroups } from '../../../broker/group/group-dump.ts'
import { decodeGroupRecord } from '../../../broker/group/records.ts'
import type { GroupWorld, Held } from './group-world.ts'

const PARTITION_COUNT = 6
const GROUP = 'g'
/** Errors that guarantee that an offset commit will never take effect. */
const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_INSTANCE_ID,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.GROUP_ID_NOT_FOUND,
])
const FORGET_ID: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.FENCED_INSTANCE_ID,
])

/** A model consumer. It runs one step at a time and never blocks on a response. */
class ModelClient {
  readonly instanceId: string | null
  memberId = ''
  generation = -1
  /** The partitions assigned in its generation, or null if it is not in one. */
  owned: readonly number[] | null = null
  isIn = true
  join: Held<JoinGroupResponse> | null = null
  sync: Held<SyncGroupResponse> | null = null
  beat: Held<HeartbeatResponse> | null = null

  constructor(instanceId: string | null) {
    this.instanceId = instanceId
  }

  /** Starts to rejoin, and drops the member ID if the coordinator rejected it. */
  restart(error: number): void {
    if (FORGET_ID.has(error)) this.memberId = ''
    this.owned = null
    this.join = null
    this.sync = null
    this.beat = null
  }
}

interface Commit {
  readonly value: number
  readonly held: Held<OffsetCommitResponse>
  /** Whether it was sent with the wrong generation or an unknown member ID. */
  readonly isStale: boolean
}

interface Generation {
  readonly protocol: string | null
  readonly leader: string
}

/**
 * Drives the clients of one group through any order of events. Throws on the first violation of
 * `single-owner`, `generations-increase`, `stale-commits-rejected`, `committed-offset-current` or
 * `group-state-matches-log`.
 */
export class GroupModel {
  readonly world: GroupWorld
  readonly clients: readonly ModelClient[]
  /** The identity behind each member ID, which is the instance ID for a static member. */
  readonly #identities = new Map<string, string>()
  readonly #generations = new Map<string, Generation>()
  /** The assigned owner, by generation and partition. */
  readonly #owners = new Map<string, string>()
  readonly #commits: Commit[] = []
  /** SyncGroup requests that were sent for an old generation. */
  readonly #staleSyncs: Held<SyncGroupResponse>[] = []
  readonly #fetches: { readonly atLeast: number; readonly held: Held<OffsetFetchResponse> }[] = []
  #nextValue = 1
  #ackedValue = -1
  #fetchedValue = -1
  #generationSeen = { leaderEpoch: 0, generation: -1 }

  constructor(world: GroupWorld, dynamicCount: number, staticCount: number) {
    this.world = world
    this.clients = [
      ...Array.from({ length: dynamicCount }, () => new ModelClient(null)),
      ...Array.from({ length: staticCount }, (_, index) => new ModelClient(`static-${index}`)),
    ]
  }

  /** Makes a client take its next step. */
  step(index: number): void {
    const client = this.#client(index)
    if (!client.isIn) client.isIn = true
    this.#read(client)
    if (client.owned !== null) {
      const { memberId, generation, instanceId } = client
      if (client.beat?.hasResponse !== false) {
        client.beat = this.world.heartbeat({
          memberId,
          generationId: generation,
          groupInstanceId: instanceId,
        })
      }
    } else if (client.join === null) {
      const { memberId, instanceId } = client
      client.join = this.world.join({ memberId, groupInstanceId: instanceId })
    }
    this.#read(client)
  }

  /** Commits an offset with the client's current generation or an older one. */
  commit(index: number, generationsAgo: number): void {
    const { memberId, generation } = this.#client(index)
    if (generation < 0) return
    const value = this.#nextValue
    this.#nextValue += 1
    const claimed = generation - generationsAgo
    const isStale = this.#isStale(memberId, claimed)
    const held = this.world.commit(value, { memberId, generation: claimed })
    this.#commits.push({ value, held, isStale })
  }

  /** Repeats SyncGroup with the client's current generation or an older one. */
  syncAgain(index: number, generationsAgo: number): void {
    const { memberId, generation, instanceId } = this.#client(index)
    const claimed = generation - generationsAgo
    const isStale = this.#isStale(memberId, claimed)
    const held = this.world.sync({ memberId, generationId: claimed, groupInstanceId: instanceId })
    if (isStale) this.#staleSyncs.push(held)
  }

  fetch(): void {
    this.#fetches.push({ atLeast: this.#ackedValue, held: this.world.fetch() })
  }

  leave(index: number): void {
    const client = this.#client(index)
    const { memberId, instanceId } = client
    this.world.leave({ members: [{ memberId, groupInstanceId: instanceId }] })
    client.restart(ErrorCode.UNKNOWN_MEMBER_ID)
    client.isIn = false
  }

  /** Kills a client without a LeaveGroup. Its next step runs as a new process. */
  crash(index: number): void {
    const client = this.#client(index)
    client.restart(ErrorCode.UNKNOWN_MEMBER_ID)
    client.generation = -1
    client.isIn = false
  }

  /** Processes the responses that have arrived and checks the invariants. */
  check(): void {
    for (const client of this.clients) this.#read(client)
    this.#checkCommits()
    this.#checkFetches()
    this.#checkReplay()
  }

  /** Checks that no rejected commit is in the log. */
  checkLog(): void {
    const written = new Set<number>()
    for (const { key, value } of this.world.log.records(0)) {
      const record = decodeGroupRecord({ key: present(key, 'a key'), value })
      if (record.kind === 'offset' && record.value !== null)
        written.add(Number(record.value.offset))
    }
    for (const { value, held } of this.#commits) {
      const error = held.hasResponse ? errorOf(held.response) : null
      const isRejected = error !== null && REJECTIONS.has(error)
      assert(
        !isRejected || !written.has(value),
        `stale-commits-rejected: rejected commit ${value} is in the log`,
      )
      assert(
        error !== ErrorCode.NONE || written.has(value),
        `committed-offset-current: acked commit ${value} is lost`,
      )
    }
  }

  /** Runs all clients without faults until the group is stable. */
  settle(): void {
    for (let round = 0; round < 35; round += 1) {
      for (const index of this.clients.keys()) this.step(index)
      this.world.run(3000)
    }
    this.check()
    const group = present(this.world.shard.classicGroup(GROUP), 'the group')
    assert(group.state === 'Stable', `group-stabilizes: the group is ${group.state} in the end`)
    assert(
      group.members.size === this.clients.length,
      `group-stabilizes: ${group.members.size} members in the end`,
    )
    for (const { generation, owned } of this.clients) {
      assert(
        generation === group.generation,
        `group-stabilizes: a client is at ${generation} in the end`,
      )
      assert(owned !== null, 'group-stabilizes: a client has no assignment in the end')
    }
  }

  #isStale(memberId: string, generation: number): boolean {
    const group = this.world.coordinator.shardOf(0)?.classicGroup(GROUP) ?? undefined
    if (group === undefined || (group.state === 'Empty' && generation < 0)) return false
    return group.generation !== generation || !group.members.has(memberId)
  }

  #client(index: number): ModelClient {
    return present(this.clients[index % this.clients.length], 'a client')
  }

  #read(client: ModelClient): void {
    if (client.join?.hasResponse === true && client.sync === null) this.#onJoined(client)
    if (client.sync?.hasResponse === true && client.owned === null) this.#onSynced(client)
    if (client.beat?.hasResponse === true) {
      const { errorCode } = client.beat.response
      client.beat = null
      const isCoordinators =
        errorCode === ErrorCode.NONE ||
        errorCode === ErrorCode.NOT_COORDINATOR ||
        errorCode === ErrorCode.COORDINATOR_NOT_AVAILABLE
      if (!isCoordinators) client.restart(errorCode)
    }
  }

  #onJoined(client: ModelClient): void {
    const result = present(client.join, 'a join').response
    if (result.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      client.memberId = result.memberId
      client.join = this.world.join({ memberId: result.memberId })
      return
    }
    if (result.errorCode !== ErrorCode.NONE) {
      client.restart(result.errorCode)
      return
    }
    client.memberId = result.memberId
    client.generation = result.generationId
    this.#identities.set(result.memberId, client.instanceId ?? result.memberId)
    this.#noteGeneration(result)
    const isAssigning = result.leader === result.memberId && !result.skipAssignment
    const assignments = isAssigning ? assign(result.members.map((each) => each.memberId)) : []
    client.sync = this.world.sync({
      memberId: client.memberId,
      groupInstanceId: client.instanceId,
      generationId: client.generation,
      assignments,
    })
  }

  #onSynced(client: ModelClient): void {
    const { errorCode, assignment } = present(client.sync, 'a sync').response
    if (errorCode !== ErrorCode.NONE) {
      client.restart(errorCode)
      return
    }
    client.owned = [...assignment]
    const identity = present(this.#identities.get(client.memberId), 'an identity')
    for (const partition of client.owned) {
      const key = `${client.generation} ${partition}`
      const owner = this.#owners.get(key) ?? identity
      assert(owner === identity, `single-owner: ${owner} and ${identity} both own ${partition}`)
      this.#owners.set(key, identity)
    }
  }

  #noteGeneration({ generationId, protocolName, leader }: JoinGroupResponse): void {
    const { leaderEpoch } = this.world
    const seen = this.#generationSeen
    if (seen.leaderEpoch === leaderEpoch) {
      assert(
        generationId >= seen.generation,
        `generations-increase: generation ${generationId} after ${seen.generation}`,
      )
    }
    this.#generationSeen = { leaderEpoch, generation: generationId }
    const key = `${leaderEpoch} ${generationId}`
    const identity = this.#identities.get(leader) ?? leader
    const known = this.#generations.get(key)
    this.#generations.set(key, { protocol: protocolName, leader: identity })
    if (known === undefined) return
    assert(
      known.protocol === protocolName,
      `generations-increase: two protocols in generation ${generationId}`,
    )
    const leaderNow = this.#identities.get(known.leader) ?? known.leader
    assert(
      leaderNow === identity,
      `generations-increase: ${leaderNow} and ${identity} lead ${generationId}`,
    )
  }

  #checkCommits(): void {
    for (const { value, held, isStale } of this.#commits) {
      if (!held.hasResponse || errorOf(held.response) !== ErrorCode.NONE) continue
      assert(!isStale, `stale-commits-rejected: commit ${value} of another generation was taken`)
      this.#ackedValue = Math.max(this.#ackedValue, value)
    }
    for (const held of this.#staleSyncs) {
      const isTaken = held.hasResponse && held.response.errorCode === ErrorCode.NONE
      assert(!isTaken, 'single-owner: a SyncGroup of another generation succeeded')
    }
  }

  #checkFetches(): void {
    for (const { atLeast, held } of this.#fetches.splice(0)) {
      if (!held.hasResponse) {
        this.#fetches.push({ atLeast, held })
        continue
      }
      const [group] = held.response.groups
      if (group?.errorCode !== ErrorCode.NONE) continue
      const value = present(group.topics[0]?.partitions[0], 'a partition').committedOffset
      assert(
        value >= atLeast,
        `committed-offset-current: fetched ${value} after ${atLeast} was acked`,
      )
      assert(
        value >= this.#fetchedValue,
        `committed-offset-current: fetched ${value} after ${this.#fetchedValue}`,
      )
      this.#fetchedValue = Number(value)
    }
  }

  #checkReplay(): void {
    const shard = this.world.coordinator.shardOf(0)
    if (shard === null) return
    const live = shard.persisted()
    const replayed = this.world.replayed()
    assert(
      sameText(live, replayed),
      'group-state-matches-log: live state differs from a replay of the log',
    )
    assert(
      dumpOfGroups(shard) === this.world.replayedDump(),
      'group-state-matches-log: the dump differs from a replay',
    )
    const group = shard.classicGroup(GROUP)
    const bytes = live.groups.get(GROUP)
    if (group?.state !== 'Stable') return
    const value = decodeCoordinatorValue(groupMetadataValue, present(bytes, 'a value'))
    assert(
      sameText(group.toValue({}), value),
      'group-state-matches-log: a stable group differs from its record',
    )
    const owned = [...group.members.values()]
      .flatMap(({ assignment }) => [...assignment])
      .sort((a, b) => a - b)
    const all = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition)
    assert(sameText(owned, all), `single-owner: a stable group owns ${owned.join()}`)
  }
}

/** Assigns each partition to one member. Each byte of an assignment is a partition number. */
function assign(memberIds: readonly string[]): { memberId: string; assignment: Buffer }[] {
  return memberIds.map((memberId, index) => {
    const own = Array.from({ length: PARTITION_COUNT }, (_, partition) => partition)
    return {
      memberId,
      assignment: Buffer.from(own.filter((partition) => partition % memberIds.length === index)),
    }
  })
}

function errorOf(response: OffsetCommitResponse): number {
  return present(response.topics[0]?.partitions[0], 'a partition').errorCode
}

function sameText(a: unknown, b: unknown): boolean {
  return textOf(a) === textOf(b)
}

/** Serializes nested data, with maps sorted by key. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_, each: unknown) =>
    each instanceof Map ? [...(each as Map<string | number, unknown>)].sort(byKey) : each,
  )
}

function byKey(
  [a]: readonly [string | number, unknown],
  [b]: readonly [string | number, unknown],
): number {
  return String(a) < String(b) ? -1 : 1
}
