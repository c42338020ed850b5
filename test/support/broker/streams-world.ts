import type { KnownTopic } from '../../../broker/group/topic-directory.ts'
import { streamsGroupHeartbeatApi } from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import {
  BAR_ID,
  directoryOf,
  FOO_ID,
  GroupWorld,
  knownTopic,
  type GroupWorldOptions,
} from './group-world.ts'
import { StreamsThread, topologyOf, type HeartbeatFields } from './streams-thread.ts'

const STATEFUL = topologyOf({ sourceTopics: ['foo'], stateChangelogTopics: [{ name: 'log' }] })

/** A coordinator that assigns tasks without delay. `foo` and `log` have four partitions. */
export class StreamsWorld extends GroupWorld {
  readonly topics: KnownTopic[]

  constructor({ properties, ...options }: GroupWorldOptions = {}) {
    const topics = [knownTopic('foo', FOO_ID, 4), knownTopic('log', BAR_ID, 4)]
    const immediate = {
      'group.streams.initial.rebalance.delay.ms': '0',
      'group.streams.assignment.interval.ms': '0',
    }
    super({ ...options, topics: directoryOf(topics), properties: { ...immediate, ...properties } })
    this.topics = topics
  }

  get state(): string | undefined {
    return this.shard.groups.get('g')?.state
  }

  get memberIds(): readonly string[] {
    return [...this.shard.groups.get('g')!.memberIds]
  }

  send(request: HeartbeatFields) {
    return this.call(streamsGroupHeartbeatApi, 1, request, (coordinator, decoded, respond) =>
      coordinator.streamsGroupHeartbeat(
        { version: 1, clientId: 'client', clientHost: '/127.0.0.1', request: decoded },
        ({ response }) => respond(response),
      ),
    ).response
  }

  beat(member: StreamsThread, change: HeartbeatFields = {}) {
    return member.accept(this.send(member.nextRequest(change)))
  }

  /** Enough heartbeats for any reconciliation. */
  settle(...members: readonly StreamsThread[]): void {
    for (let round = 0; round < 5; round += 1) for (const member of members) this.beat(member)
  }

  setTopics(...topics: readonly KnownTopic[]): void {
    const names = new Set([...this.topics, ...topics].map(({ name }) => name))
    this.topics.splice(0, Infinity, ...topics)
    this.coordinator.onTopicsChanged({ names, hasNew: true, deleted: [] })
  }

  commitError(member: StreamsThread, generation: number): number {
    const { topics } = this.commit(1, { memberId: member.memberId, generation }).response
    return topics[0]!.partitions[0]!.errorCode
  }
}

export function thread(memberId: string, fields: HeartbeatFields = {}): StreamsThread {
  return new StreamsThread(memberId, { groupId: 'g', topology: STATEFUL, ...fields })
}
