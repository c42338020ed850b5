import { present } from '../../../src/base/assert.ts'
import { hasErrorCode, isError, messageOf } from '../../../src/base/errors.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import {
  decodeAssignment,
  decodeAssignmentUserData,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from '../../../src/client/consumer/consumer-protocol.ts'
import {
  GroupMember,
  type AssignmentInput,
  type GroupMemberHandler,
  type JoinResult,
} from '../../../src/client/consumer/group-member.ts'
import {
  GroupOffsets,
  type ConsumerGroupMetadata,
  type OffsetAndMetadata,
} from '../../../src/client/consumer/group-offsets.ts'
import { isRetriableError } from '../../../src/client/kafka-error.ts'
import type { Cluster } from '../../../src/client/network/cluster.ts'
import { Coordinator, CoordinatorType } from '../../../src/client/network/coordinator.ts'
import { asPromise, withRetries } from '../../../src/client/retry.ts'
import { leaveGroupApi } from '../../../src/wire/messages/13-leave-group.ts'
import { StreamsError } from '../api/errors.ts'
import type { InstanceContext } from './instance-context.ts'
import { TasksInvalidError } from './recovery.ts'
import { assignTasks, type TaskAssignorMember } from './task-assignor.ts'
import { allTasks } from './task-specs.ts'
import type { TopicLayout } from './topic-layout.ts'

/** Differs from Java's `stream`, whose user data has another format. */
const ASSIGNOR_NAME = 'kafkette-streams'
/** The first LeaveGroup version with a list of members. */
const FIRST_VERSION_WITH_MEMBERS = 3
const LEAVE_TIMEOUT_MS = 10_000
const MAX_LEAVE_ATTEMPTS = 4

export type TaskClaims = Pick<TaskAssignorMember, 'owned' | 'localState'>

/** The user data of a subscription, as JSON. */
interface SubscriptionData extends Partial<TaskClaims> {
  /** The member's `application.server`. */
  readonly server?: string
}

/** The user data of an assignment, as JSON. A leader that runs an older release sends none. */
interface AssignmentData {
  /** The `application.server` of each task's owner. */
  readonly servers?: Readonly<Record<string, string | undefined>>
}

export interface JoinRequest {
  readonly topics: readonly string[]
  readonly claims: TaskClaims
  /** Only the leader waits for it. */
  readonly layout: Promise<TopicLayout>
}

export interface GroupAssignment extends AssignmentData {
  readonly partitions: readonly TopicPartition[]
  /** False if this member missed a generation, in which another may have run its tasks. */
  readonly isContinuous: boolean
}

/**
 * Membership in the application's classic group. The protocol is eager: every member commits and
 * pauses before it joins, so a task can move in a single rebalance.
 */
export class StreamsGroup {
  needsRejoin = true
  readonly #context: InstanceContext
  readonly #cluster: Cluster
  readonly #admin: Cluster
  readonly #coordinator: Coordinator
  readonly #member: GroupMember
  readonly #offsets: GroupOffsets
  readonly #groupInstanceId: string | null
  #request: JoinRequest | null = null
  #rejectJoin: ((error: Error) => void) | null = null
  #onContact: (() => void) | null = null
  #assigned: ConsumerGroupMetadata | null = null

  constructor(context: InstanceContext, cluster: Cluster, admin: Cluster) {
    const { config } = cluster
    const { applicationId } = context.config
    const coordinator = new Coordinator(cluster, CoordinatorType.GROUP, applicationId)
    this.#context = context
    this.#cluster = cluster
    this.#admin = admin
    this.#coordinator = coordinator
    this.#offsets = new GroupOffsets(cluster, coordinator)
    this.#groupInstanceId = config.nullableString('group.instance.id')
    this.#member = new GroupMember({
      cluster,
      coordinator,
      protocolType: 'consumer',
      groupInstanceId: this.#groupInstanceId,
      sessionTimeoutMs: config.int('session.timeout.ms'),
      rebalanceTimeoutMs: config.int('max.poll.interval.ms'),
      heartbeatIntervalMs: config.int('heartbeat.interval.ms'),
      handler: {
        protocols: () => {
          this.#saveMemberId()
          return [{ name: ASSIGNOR_NAME, metadata: this.#subscription() }]
        },
        assign: (round, done) => void this.#assign(round, done),
        onRejoinNeeded: () => this.requestRejoin(),
        onLost: (error) => this.#onLost(error),
        onContact: () => this.#onContact?.(),
      },
    })
  }

  /**
   * The generation that assigned the tasks. Commits never use the member's current identity, which
   * after a lost membership is that of a standalone consumer, and would not be fenced.
   */
  get metadata(): ConsumerGroupMetadata {
    return present(this.#assigned, 'an assignment')
  }

  requestRejoin(): void {
    this.needsRejoin = true
    this.#context.wake()
  }

  /** Spares the group the session timeout of the process that last used the state directory. */
  async removeCrashedMember(): Promise<void> {
    const { crashedMemberId } = this.#context.directory
    if (crashedMemberId !== null) await this.#remove(crashedMemberId, 'the instance crashed')
  }

  async join(request: JoinRequest): Promise<GroupAssignment> {
    this.#request = request
    const joined = await asPromise<JoinResult>((done) => {
      this.#rejectJoin = (error) => done(error, null)
      this.#member.join(done)
    }).catch((error: unknown) => {
      throw this.#explain(error)
    })
    const { generation, memberId } = joined
    const previous = this.#assigned
    const groupInstanceId = this.#groupInstanceId
    const groupId = this.#context.config.applicationId
    this.#assigned = { groupId, generation, memberId, groupInstanceId }
    const userData = decodeAssignmentUserData(joined.assignment)?.toString() || '{}'
    return {
      servers: (JSON.parse(userData) as AssignmentData).servers,
      partitions: decodeAssignment(joined.assignment),
      isContinuous: previous?.memberId === memberId && generation <= previous.generation + 1,
    }
  }

  /** Waits for transactions that have offsets for these partitions. Keyed by `topic-partition`. */
  committed(
    partitions: readonly TopicPartition[],
  ): Promise<ReadonlyMap<string, OffsetAndMetadata>> {
    return this.#retry('fetch the committed offsets', (done) =>
      this.#offsets.fetch(partitions, done),
    )
  }

  async commit(offsets: readonly OffsetAndMetadata[]): Promise<void> {
    const { metadata } = this
    await this.#retry<true>('commit offsets', (done) =>
      this.#offsets.commit(offsets, metadata, (error) => done(error, true)),
    )
  }

  /** As in Java, a static member stays in the group until its session expires. */
  async leave(): Promise<void> {
    const member = this.#member
    const isDynamic = this.#groupInstanceId === null
    const isJoinSent = member.state === 'joining' && this.#coordinator.nodeId !== null
    // The coordinator may have issued a member ID, and its next rebalance would wait for that member.
    if (isDynamic && isJoinSent && member.memberId === '') {
      await new Promise<void>((resolve) => {
        this.#onContact = resolve
        this.#context.clock.after(LEAVE_TIMEOUT_MS, 'streams.leave', resolve)
      })
    }
    const { memberId } = member
    member.close()
    this.#cluster.close()
    if (memberId === '' || !isDynamic) return
    if (await this.#remove(memberId, 'the instance is shutting down')) {
      this.#context.directory.saveMemberId('')
    }
  }

  /** Uses the admin client, because a pending JoinGroup blocks the member's own connection. */
  #remove(memberId: string, reason: string): Promise<boolean> {
    const groupId = this.#context.config.applicationId
    const coordinator = new Coordinator(this.#admin, CoordinatorType.GROUP, groupId)
    const call = {
      api: leaveGroupApi,
      timeoutMs: LEAVE_TIMEOUT_MS,
      body: (version: number) =>
        version >= FIRST_VERSION_WITH_MEMBERS
          ? { groupId, members: [{ memberId, groupInstanceId: null, reason }] }
          : { groupId, memberId },
    }
    let attempts = 0
    return new Promise((resolve) => {
      withRetries<true>({
        what: 'leave the group',
        ...this.#admin.retryDefaults,
        timeoutMs: LEAVE_TIMEOUT_MS,
        // If the brokers are gone, the coordinator removes the member when its session expires.
        isRetriable: (error) => attempts < MAX_LEAVE_ATTEMPTS && isRetriableError(error),
        attempt: (finishAttempt) => {
          attempts += 1
          coordinator.request(call, (error, response) =>
            finishAttempt(error ?? coordinator.check(response?.errorCode ?? 0), true),
          )
        },
        done: (error) => resolve(error === null),
      })
    })
  }

  #saveMemberId(): void {
    const { memberId } = this.#member
    const isNew = memberId !== '' && memberId !== this.#assigned?.memberId
    if (isNew && this.#groupInstanceId === null) this.#context.directory.saveMemberId(memberId)
  }

  #subscription(): Buffer {
    const { topics, claims } = present(this.#request, 'a join request')
    const generation = this.#assigned?.generation ?? -1
    const data: SubscriptionData = { ...claims, server: this.#context.config.applicationServer }
    const userData = Buffer.from(JSON.stringify(data))
    return encodeSubscription({ topics, ownedPartitions: [], generation, userData })
  }

  async #assign(...[round, done]: Parameters<GroupMemberHandler['assign']>): Promise<void> {
    const result = await this.#assignmentsFor(round).catch((error: Error) => error)
    if (isError(result)) done(result, null)
    else done(null, result)
  }

  async #assignmentsFor(round: AssignmentInput): Promise<ReadonlyMap<string, Buffer>> {
    const tasks = allTasks(await present(this.#request, 'a join request').layout)
    const members = round.members.map(
      ({ memberId, metadata }): TaskAssignorMember & SubscriptionData => {
        const { generation, userData } = decodeSubscription(metadata)
        const claims = JSON.parse(userData?.toString() ?? '{}') as SubscriptionData
        return { owned: [], localState: {}, ...claims, memberId, generation }
      },
    )
    const assignment = assignTasks(
      tasks.map(({ id, subtopology }) => ({ id, subtopology: subtopology.id })),
      members,
    )
    const partitions = new Map(tasks.map((task) => [task.id, task.partitions]))
    const servers: Record<string, string | undefined> = {}
    for (const { memberId, server } of members) {
      for (const id of assignment.get(memberId) ?? []) servers[id] = server
    }
    const data = Buffer.from(JSON.stringify({ servers } satisfies AssignmentData))
    return new Map(
      [...assignment].map(([memberId, ids]) => [
        memberId,
        encodeAssignment(
          ids.flatMap((id) => partitions.get(id) ?? []),
          data,
        ),
      ]),
    )
  }

  #onLost(cause: Error): void {
    const error = hasErrorCode(cause, 'FENCED_INSTANCE_ID')
      ? cause
      : new TasksInvalidError(`This instance was removed from the group: ${cause.message}`)
    this.#rejectJoin?.(error)
    this.#context.fail(error)
  }

  #explain(cause: unknown): unknown {
    if (!hasErrorCode(cause, 'INCONSISTENT_GROUP_PROTOCOL', 'GROUP_ID_NOT_FOUND')) return cause
    const message =
      `Group "${this.#context.config.applicationId}" is used by other clients, such as consumers or Java Streams instances, ` +
      `which cannot share a group with this library; stop them or use another applicationId (${messageOf(cause)})`
    return new StreamsError('INCOMPATIBLE_GROUP', message, { cause })
  }

  #retry<T>(
    what: string,
    attempt: (done: (error: Error | null, value: T | null) => void) => void,
  ): Promise<T> {
    const cluster = this.#cluster
    return asPromise((done) =>
      withRetries<T>({
        what,
        ...cluster.retryDefaults,
        timeoutMs: cluster.config.int('default.api.timeout.ms'),
        attempt,
        done,
      }),
    )
  }
}
