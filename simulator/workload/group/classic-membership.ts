import { roundRobinAssignor, rangeAssignor } from '../../../src/client/consumer/assignors.ts'
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '../../../src/client/consumer/consumer-protocol.ts'
import type { Coordinator } from '../../../src/client/network/coordinator.ts'
import {
  GroupMember,
  type AssignmentInput,
  type JoinResult,
} from '../../../src/client/consumer/group-member.ts'
import type { CommitIdentity } from '../../../src/client/consumer/group-offsets.ts'
import { hasMemberEpochs } from '../../plan/group-members.ts'
import type { GroupPlan } from '../../plan/workload-plan.ts'
import type { ClientLink } from '../client-link.ts'
import { assignCooperatively } from './cooperative-assignor.ts'
import type { GroupPartitions } from './group-partitions.ts'
import { errorNameOf } from '../outcome.ts'
import type { Membership } from './membership.ts'
import type { IncarnationContext } from '../workload-actor.ts'

const METADATA_TIMEOUT_MS = 2000
const RETRY_MS = 100
/** One in this many rebalances is followed by a commit with the previous generation. */
const PROBE_ONE_IN = 3
const PROBED_PARTITION = 0
const FENCED = 'FENCED_INSTANCE_ID'

export interface MembershipOptions {
  readonly plan: GroupPlan
  readonly instanceId: string | null
  readonly context: IncarnationContext
  readonly link: ClientLink
  readonly coordinator: Coordinator
  readonly partitions: GroupPartitions
}

export class ClassicMembership implements Membership {
  readonly #options: MembershipOptions
  readonly #plan: GroupPlan
  readonly #link: ClientLink
  readonly #partitions: GroupPartitions
  readonly #member: GroupMember
  /** The identity in the last generation, which `GroupMember` forgets when it is removed. */
  #lastIdentity: CommitIdentity | null = null
  #isRejoining = false
  /** Counts join attempts, to detect stale callbacks. */
  #attempt = 0
  #isLeader = false
  #roundPartitions = 0
  /** The member is leaving, or another member has taken its `group.instance.id`. */
  #isEnding = false

  constructor(options: MembershipOptions) {
    this.#options = options
    const { plan, link, coordinator, partitions, instanceId } = options
    this.#plan = plan
    this.#link = link
    this.#partitions = partitions
    const { sessionTimeoutMs } = plan
    this.#member = new GroupMember({
      cluster: link.cluster,
      coordinator,
      protocolType: 'consumer',
      groupInstanceId: instanceId,
      sessionTimeoutMs,
      rebalanceTimeoutMs: sessionTimeoutMs,
      heartbeatIntervalMs: sessionTimeoutMs / 4,
      handler: {
        protocols: () => [{ name: plan.assignor, metadata: this.#subscription() }],
        assign: (round, done) => this.#assign(round, done),
        onRejoinNeeded: () => this.#rejoin(),
        onLost: (error) => this.#onLost(error),
      },
    })
    link.updater.onUpdate(() => this.#onMetadata())
  }

  get committer(): CommitIdentity | null {
    const { identity } = this.#member
    const isInRound = identity.generation >= 0
    return isInRound && identity.generation === this.#partitions.generation ? identity : null
  }

  get isSettled(): boolean {
    return !this.#isRejoining && this.#partitions.generation >= 0
  }

  begin(): void {
    this.#rejoin()
  }

  onCommitError(error: Error): void {
    this.#member.onCommitError(error)
  }

  churn(): void {
    this.#isRejoining = true
    this.#attempt += 1
    const attempt = this.#attempt
    this.#partitions.giveUp(this.#partitions.owned, true, () => {
      if (attempt === this.#attempt) this.#leave(() => this.#comeBack(attempt))
    })
  }

  end(done: () => void): void {
    this.#isEnding = true
    this.#partitions.giveUp(this.#partitions.owned, true, () => this.#leave(done))
  }

  close(): void {
    this.#member.close()
  }

  get #isCooperative(): boolean {
    return this.#plan.assignor === 'cooperative-sticky'
  }

  #subscription(): Buffer {
    const { topic } = this.#plan
    const { owned, generation } = this.#partitions
    return encodeSubscription({
      topics: [topic],
      ownedPartitions: this.#isCooperative ? owned.map((partition) => ({ topic, partition })) : [],
      generation,
    })
  }

  #assign(
    round: AssignmentInput,
    done: (error: Error | null, assignments: ReadonlyMap<string, Buffer> | null) => void,
  ): void {
    const { topic } = this.#plan
    this.#link.updater.whenTopic(topic, 1, METADATA_TIMEOUT_MS, (error, known) => {
      if (error !== null || known === null) return done(error, null)
      const assignment = this.#share(round, known.partitions.length)
      this.#roundPartitions = known.partitions.length
      const encoded = [...assignment].map(([memberId, partitions]) => {
        const list = partitions.map((partition) => ({ topic, partition }))
        return [memberId, encodeAssignment(list)] as const
      })
      done(null, new Map(encoded))
    })
  }

  #share(round: AssignmentInput, count: number): ReadonlyMap<string, readonly number[]> {
    const { topic, assignor } = this.#plan
    const members = round.members.map(({ memberId, groupInstanceId, metadata }) => ({
      memberId,
      groupInstanceId,
      ...decodeSubscription(metadata),
    }))
    if (assignor === 'cooperative-sticky') {
      return assignCooperatively(
        count,
        members.map(({ memberId, ownedPartitions, generation }) => ({
          memberId,
          generation,
          owned: ownedPartitions.map(({ partition }) => partition),
        })),
      )
    }
    const assign = assignor === 'range' ? rangeAssignor : roundRobinAssignor
    const assigned = assign.assign(new Map([[topic, count]]), members)
    return new Map(
      [...assigned].map(([memberId, list]) => [memberId, list.map(({ partition }) => partition)]),
    )
  }

  /** An eager member revokes all partitions before rejoining; a cooperative member keeps them. */
  #rejoin(): void {
    if (this.#isEnding || this.#isRejoining || this.#link.isClosed) return
    this.#isRejoining = true
    this.#attempt += 1
    const attempt = this.#attempt
    if (this.#isCooperative) this.#partitions.commitChanged(() => this.#join(attempt))
    else this.#partitions.giveUp(this.#partitions.owned, false, () => this.#join(attempt))
  }

  #join(attempt: number): void {
    const isStale = (): boolean => attempt !== this.#attempt || this.#isEnding
    if (isStale() || this.#link.isClosed) return
    this.#member.join((error, round) => {
      if (isStale() || this.#link.isClosed) return
      this.#isRejoining = false
      if (error === null && round !== null) return this.#onJoined(round)
      if (error !== null && errorNameOf(error) === FENCED) return this.#onFenced()
      this.#link.after(RETRY_MS, 'group.rejoin', () => this.#rejoin())
    })
  }

  #onJoined(round: JoinResult): void {
    const partitions = this.#partitions
    const assigned = decodeAssignment(round.assignment)
      .map(({ partition }) => partition)
      .sort((a, b) => a - b)
    const before = partitions.generation
    // A partition that this member claimed but was not assigned stays unassigned until the member
    // rejoins, even if the member has lost it in the meantime.
    const holdsUpOthers = partitions.owned.some((partition) => !assigned.includes(partition))
    // Another member may have owned the partitions in a missed generation, so resume from the
    // committed offsets.
    if (before >= 0 && round.generation > before + 1) {
      partitions.release('lost', partitions.owned, before)
    }
    const revoked = partitions.owned.filter((partition) => !assigned.includes(partition))
    this.#isLeader = round.isLeader
    this.#lastIdentity = this.#member.identity
    partitions.release('revoked', revoked, before)
    partitions.take(assigned, round.generation)
    // In a KIP-848 group the generation is a member epoch, and an old epoch remains valid for
    // partitions that the member has owned since then.
    const hasHadProbed = [...assigned, ...revoked].includes(PROBED_PARTITION)
    if (!hasMemberEpochs(this.#plan) || !hasHadProbed) this.#probeOldGeneration(before)
    if (this.#isCooperative && holdsUpOthers) this.#rejoin()
  }

  #onLost(error: Error): void {
    const partitions = this.#partitions
    const [first = 0] = partitions.owned
    partitions.release('lost', partitions.owned, partitions.generation)
    this.#isRejoining = false
    this.#attempt += 1
    this.#isLeader = false
    partitions.forgetGeneration()
    if (this.#lastIdentity !== null) partitions.probe(this.#lastIdentity, first)
    this.#lastIdentity = null
    if (errorNameOf(error) === FENCED) this.#onFenced()
  }

  /** Stops if another member took the instance ID. Rejoins if its own delayed request fenced it. */
  #onFenced(): void {
    if (this.#plan.late?.takesOver === true) this.#isEnding = true
    else this.#link.after(RETRY_MS, 'group.rejoin', () => this.#rejoin())
  }

  /** Sends a commit with the previous generation, which the coordinator must reject. */
  #probeOldGeneration(generation: number): void {
    const { identity } = this.#member
    const isOlder = generation >= 0 && generation < identity.generation
    if (!isOlder || this.#options.context.random.below(PROBE_ONE_IN) > 0) return
    this.#partitions.probe({ ...identity, generation }, PROBED_PARTITION)
  }

  #comeBack(attempt: number): void {
    if (attempt !== this.#attempt) return
    this.#isRejoining = false
    this.#partitions.forgetGeneration()
    this.#lastIdentity = null
    this.#link.after(RETRY_MS, 'group.come-back', () => this.#rejoin())
  }

  #leave(done: () => void): void {
    if (this.#link.isClosed) return
    this.#member.leave('the workload says so', () => {
      if (!this.#link.isClosed) done()
    })
  }

  /** The leader triggers a rebalance when the topic gains partitions, as the Java consumer does. */
  #onMetadata(): void {
    if (!this.#isLeader || this.#link.isClosed || this.#partitions.generation < 0) return
    if (this.#link.partitionCount(this.#plan.topic) > this.#roundPartitions) this.#rejoin()
  }
}
