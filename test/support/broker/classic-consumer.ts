import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import {
  decodeAssignment,
  encodeAssignment,
  encodeSubscription,
} from '../../../src/client/consumer/consumer-protocol.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { GroupWorld, Held } from './group-world.ts'
import type { JoinGroupResponse } from '../../../src/wire/messages/11-join-group.ts'

/**
 * A cooperative consumer of the classic protocol. It keeps its partitions while it rejoins, and
 * revokes those that are no longer assigned to it.
 */
export class ClassicConsumer {
  memberId = ''
  generation = -1
  owned: readonly TopicPartition[] = []
  /** The error code of the last response. */
  error = 0
  readonly #world: GroupWorld
  readonly #topics: readonly string[]
  readonly #instanceId: string | null
  #joining: Held<JoinGroupResponse> | null = null

  constructor(
    world: GroupWorld,
    topics: readonly string[] = ['foo'],
    instanceId: string | null = null,
  ) {
    this.#world = world
    this.#topics = topics
    this.#instanceId = instanceId
  }

  get foo(): readonly number[] {
    const own = this.owned.filter(({ topic }) => topic === 'foo')
    return own.map(({ partition }) => partition).toSorted((a, b) => a - b)
  }

  /** Sends the client's next request. */
  step(): void {
    if (this.#joining?.hasResponse === true) return this.#joined(this.#joining.response)
    if (this.#joining !== null) return
    if (this.generation < 0) return this.join()
    const { errorCode } = this.#world.heartbeat({
      memberId: this.memberId,
      generationId: this.generation,
      groupInstanceId: this.#instanceId,
    }).response
    this.#note(errorCode)
  }

  join(): void {
    const subscription = { topics: this.#topics, ownedPartitions: this.owned, generation: -1 }
    const protocols = [{ name: 'cooperative-sticky', metadata: encodeSubscription(subscription) }]
    const who = { memberId: this.memberId, groupInstanceId: this.#instanceId }
    this.#joining = this.#world.join({ ...who, protocols })
  }

  #joined(response: JoinGroupResponse): void {
    this.#joining = null
    this.error = response.errorCode
    if (response.errorCode === ErrorCode.MEMBER_ID_REQUIRED) {
      this.memberId = response.memberId
      return
    }
    if (response.errorCode !== ErrorCode.NONE) return this.#note(response.errorCode)
    this.memberId = response.memberId
    this.generation = response.generationId
    const isLeader = response.leader === this.memberId
    const assignments = isLeader
      ? this.#shareOut(response.members.map((each) => each.memberId))
      : []
    const sync = this.#world.sync({
      memberId: this.memberId,
      generationId: this.generation,
      groupInstanceId: this.#instanceId,
      assignments,
    })
    if (!sync.hasResponse) return
    const { errorCode, assignment } = sync.response
    if (errorCode === ErrorCode.NONE) this.owned = decodeAssignment(assignment)
    this.#note(errorCode)
  }

  /** Assigns the ten partitions of `foo` round-robin. */
  #shareOut(memberIds: readonly string[]) {
    return memberIds.map((memberId, index) => {
      const own = Array.from({ length: 10 }, (_, partition) => partition).filter(
        (partition) => partition % memberIds.length === index,
      )
      const partitions = own.map((partition) => ({ topic: 'foo', partition }))
      return { memberId, assignment: encodeAssignment(partitions) }
    })
  }

  #note(errorCode: number): void {
    this.error = errorCode
    if (errorCode === ErrorCode.NONE) return
    this.generation = -1
    if (errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.memberId = ''
      this.owned = []
    }
  }
}
