import {
  consumerGroupHeartbeatApi,
  type ConsumerGroupHeartbeatRequest,
  type ConsumerGroupHeartbeatResponse,
} from '../../../src/wire/messages/68-consumer-group-heartbeat.ts'
import {
  consumerGroupDescribeApi,
  type DescribedGroup,
} from '../../../src/wire/messages/69-consumer-group-describe.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { Input } from '../../../src/wire/schema.ts'
import { FOO_ID, type GroupWorld } from './group-world.ts'

type TopicPartitions = readonly {
  readonly topicId: string
  readonly partitions: readonly number[]
}[]

const CLIENT = { clientId: 'client', clientHost: '/127.0.0.1' }

/** Sends one heartbeat and returns the response. */
export function heartbeat(
  world: GroupWorld,
  request: Input<ConsumerGroupHeartbeatRequest>,
  version = 1,
): ConsumerGroupHeartbeatResponse {
  const full = { groupId: 'g', ...request }
  return world.call(consumerGroupHeartbeatApi, version, full, (coordinator, decoded, respond) =>
    coordinator.consumerGroupHeartbeat(version, CLIENT, decoded, respond),
  ).response
}

export function describeConsumers(world: GroupWorld, groupId = 'g'): DescribedGroup {
  const request = { groupIds: [groupId] }
  return world.call(consumerGroupDescribeApi, 1, request, (coordinator, decoded, respond) =>
    coordinator.consumerGroupDescribe(decoded, respond),
  ).response.groups[0]!
}

/** A client that adopts each assignment and revokes partitions immediately. */
export class ConsumerClient {
  epoch = 0
  owned: TopicPartitions = []
  readonly memberId: string
  readonly #world: GroupWorld
  readonly #subscription: Input<ConsumerGroupHeartbeatRequest>

  constructor(
    world: GroupWorld,
    memberId: string,
    subscription: Input<ConsumerGroupHeartbeatRequest> = { subscribedTopicNames: ['foo'] },
  ) {
    this.#world = world
    this.memberId = memberId
    this.#subscription = subscription
  }

  /** The owned partitions of `foo`. */
  get foo(): readonly number[] {
    return this.owned.find(({ topicId }) => topicId === FOO_ID)?.partitions ?? []
  }

  /** Drops all partitions and prepares to rejoin, as a fenced member does. */
  abandon(): void {
    this.epoch = 0
    this.owned = []
  }

  beat(change: Input<ConsumerGroupHeartbeatRequest> = {}): ConsumerGroupHeartbeatResponse {
    const isJoining = this.epoch === 0
    const response = heartbeat(this.#world, {
      memberId: this.memberId,
      memberEpoch: this.epoch,
      instanceId: this.#subscription.instanceId,
      ...(isJoining && { rebalanceTimeoutMs: 30_000, ...this.#subscription }),
      topicPartitions: isJoining ? [] : this.owned,
      ...change,
    })
    if (response.errorCode !== ErrorCode.NONE) return response
    this.epoch = response.memberEpoch
    if (response.assignment !== null) this.owned = response.assignment.topicPartitions
    return response
  }
}

/** Sends heartbeats from all clients until the assignment is stable. */
export function settle(clients: readonly ConsumerClient[]): void {
  for (let round = 0; round < 20; round += 1) {
    const before = JSON.stringify(clients.map(({ epoch, owned }) => [epoch, owned]))
    for (const client of clients) client.beat()
    if (JSON.stringify(clients.map(({ epoch, owned }) => [epoch, owned])) === before) return
  }
  throw new Error('the members never came to rest')
}
