import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { offsetCommitApi } from '../../../src/wire/messages/08-offset-commit.ts'
import { offsetFetchApi } from '../../../src/wire/messages/09-offset-fetch.ts'
import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { ScriptedCluster } from './scripted-cluster.ts'

interface Member {
  epoch: number
  owned: readonly number[]
  sent: string
}

const INTERVAL_MS = 100

/**
 * A KIP-848 coordinator for one topic. It assigns partitions in join order, and moves a partition
 * to its new owner only after the previous owner has revoked it.
 */
export class ScriptedReconcilingGroup {
  readonly members = new Map<string, Member>()
  readonly offsets = new Map<string, number>()
  /** The error that offset commits return. */
  commitError: number = ErrorCode.NONE
  epoch = 0
  readonly #topicId: string
  readonly #partitions: number

  constructor(cluster: ScriptedCluster, topic: string) {
    const { id, partitions } = cluster.topics.get(topic)!
    this.#topicId = id
    this.#partitions = partitions.length
    const broker = cluster.broker(1)
    broker.on(consumerGroupHeartbeatApi, ({ body }, reply) => reply(this.#beat(body)))
    broker.on(offsetCommitApi, ({ body }, reply) => {
      const member = this.members.get(body.memberId)
      const isStale = member !== undefined && member.epoch !== body.generationIdOrMemberEpoch
      const fence = isStale ? ErrorCode.STALE_MEMBER_EPOCH : ErrorCode.NONE
      const refusal = member === undefined ? ErrorCode.UNKNOWN_MEMBER_ID : fence
      const errorCode = this.commitError === ErrorCode.NONE ? refusal : this.commitError
      this.commitError = ErrorCode.NONE
      reply({
        topics: body.topics.map((each) => ({
          topicId: each.topicId,
          partitions: each.partitions.map(({ partitionIndex, committedOffset }) => {
            if (errorCode === ErrorCode.NONE) {
              this.offsets.set(`${topic}-${partitionIndex}`, Number(committedOffset))
            }
            return { partitionIndex, errorCode }
          }),
        })),
      })
    })
    broker.on(offsetFetchApi, ({ body }, reply) =>
      reply({
        groups: body.groups.map(({ groupId, topics }) => ({
          groupId,
          topics: (topics ?? []).map(({ topicId, partitionIndexes }) => ({
            topicId,
            partitions: partitionIndexes.map((partitionIndex) => ({
              partitionIndex,
              committedOffset: this.offsets.get(`${topic}-${partitionIndex}`) ?? -1,
              metadata: '',
            })),
          })),
        })),
      }),
    )
  }

  /** Expires the member's session. */
  kick(memberId: string): void {
    if (this.members.delete(memberId)) this.epoch += 1
  }

  #beat(request: ConsumerGroupHeartbeatRequest): Input<ConsumerGroupHeartbeatResponse> {
    const { memberId, memberEpoch, topicPartitions } = request
    if (memberEpoch < 0) {
      this.kick(memberId)
      return { memberId, memberEpoch }
    }
    if (memberEpoch === 0) {
      this.members.set(memberId, { epoch: 0, owned: [], sent: '' })
      this.epoch += 1
    }
    const member = this.members.get(memberId)
    if (member === undefined) return { errorCode: ErrorCode.UNKNOWN_MEMBER_ID }
    if (memberEpoch > member.epoch) return { errorCode: ErrorCode.FENCED_MEMBER_EPOCH }
    if (topicPartitions !== null) {
      member.owned = topicPartitions.flatMap(({ partitions }) => partitions)
    }
    const target = this.#targetOf(memberId)
    const kept = member.owned.filter((each) => target.includes(each))
    const hasRevoked = kept.length === member.owned.length
    if (hasRevoked) member.epoch = this.epoch
    const free = target.filter((each) => !this.#isHeldByOther(memberId, each))
    const given = hasRevoked ? free : kept
    const isTold = given.join() === member.sent && memberEpoch !== 0
    member.sent = given.join()
    const assignment = { topicPartitions: [{ topicId: this.#topicId, partitions: [...given] }] }
    return {
      memberId,
      memberEpoch: member.epoch,
      heartbeatIntervalMs: INTERVAL_MS,
      assignment: isTold ? null : assignment,
    }
  }

  #targetOf(memberId: string): readonly number[] {
    const ids = [...this.members.keys()]
    const each = Math.ceil(this.#partitions / ids.length)
    const first = ids.indexOf(memberId) * each
    return Array.from({ length: this.#partitions }, (_, index) => index).slice(first, first + each)
  }

  #isHeldByOther(memberId: string, partition: number): boolean {
    return [...this.members].some(
      ([id, { owned, sent }]) =>
        id !== memberId &&
        (owned.includes(partition) || sent.split(',').includes(String(partition))),
    )
  }
}
