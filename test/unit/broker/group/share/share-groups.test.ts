// Share groups as members and admin tools see them, with an in-memory log and a stub share
// coordinator.
import { describe, expect, it } from 'vitest'
import { dumpOfGroups } from '../../../../../broker/group/group-dump.ts'
import { resolveRules } from '../../../../../broker/release/rules.ts'
import { ErrorCode, errorName } from '../../../../../src/wire/error-codes.ts'
import type { ShareGroupHeartbeatRequest } from '../../../../../src/wire/messages/76-share-group-heartbeat.ts'
import {
  directoryOf,
  FOO_ID,
  GroupWorld,
  knownTopic,
  type GroupWorldOptions,
} from '../../../../support/broker/group-world.ts'

const PROPERTIES = { 'group.share.assignment.interval.ms': '0' }

class ShareWorld extends GroupWorld {
  /** The requests to the share coordinator, such as `initialize foo-0`. */
  readonly requested: string[] = []
  stateError: ErrorCode = ErrorCode.NONE
  /** The stub's responses by partition. */
  readonly starts = new Map<number, number>()

  /** The start offsets that partitions were initialized with. */
  readonly initialOffsets: unknown[] = []

  constructor(options: GroupWorldOptions = {}) {
    super({ ...options, properties: PROPERTIES })
    this.shareStates = {
      request: (name, { partition }, request, done) => {
        if (name === 'initialize' && 'startOffset' in request) {
          this.initialOffsets.push(request.startOffset)
        }
        this.requested.push(`${name} ${partition}`)
        const startOffset = this.starts.get(partition) ?? -1
        const count = startOffset === -1 ? -1 : 2
        const error = { errorCode: this.stateError, errorMessage: null }
        done({ partition, ...error, startOffset, leaderEpoch: 3, deliveryCompleteCount: count })
      },
      endOffset: (_topic, _partition, done) => done(ErrorCode.NONE, 100),
    }
  }

  /** `ERROR` or `EPOCH: PARTITIONS`, with `-` if the assignment is unchanged. */
  beat(memberId: string, memberEpoch: number, changes: Partial<ShareGroupHeartbeatRequest> = {}) {
    const reported: string[] = []
    const subscribedTopicNames = memberEpoch === 0 ? ['foo'] : null
    const client = { clientId: 'client', clientHost: '/127.0.0.1' }
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames }
    this.coordinator.shares.heartbeat(client, { ...request, ...changes }, (response) => {
      const { errorCode = ErrorCode.NONE, assignment = null } = response
      const partitions = assignment?.topicPartitions?.flatMap((each) => each.partitions ?? [])
      const text = `${response.memberEpoch}: ${partitions?.join(',') ?? '-'}`
      reported.push(errorCode === ErrorCode.NONE ? text.trimEnd() : errorName(errorCode))
    })
    return reported[0]
  }

  groupState(): string {
    const group = this.shard.shares.find('g')
    return group === null ? 'none' : `${group.state} ${group.groupEpoch} ${group.members.size}`
  }

  expectReplayed(): void {
    expect(this.replayedDump()).toBe(dumpOfGroups(this.shard))
  }
}

describe('members', () => {
  it('get and share partitions once those are initialized', () => {
    const world = new ShareWorld()
    expect(world.beat('a', 0)).toBe('2:')
    expect(world.requested).toHaveLength(10)
    expect(world.beat('a', 2)).toBe('3: 0,1,2,3,4,5,6,7,8,9')
    expect(world.beat('a', 3)).toBe('3: -')
    expect(world.beat('b', 0)).toBe('4: 5,6,7,8,9')
    expect(world.beat('a', 3)).toBe('4: 0,1,2,3,4')
    world.expectReplayed()
  })

  it.each([
    ['4.4', 0],
    ['4.3', -1],
  ] as const)('of Kafka %s start an added partition at offset %i', (release, startOffset) => {
    const topics = [knownTopic('foo', FOO_ID, 1)]
    const config = { rules: resolveRules(release) }
    const world = new ShareWorld({ topics: directoryOf(topics), config })
    world.beat('a', 0)
    topics[0] = knownTopic('foo', FOO_ID, 2)
    world.beat('a', 2)

    expect(world.initialOffsets).toEqual([-1, startOffset])
  })

  it('wait if initialization fails, until it is retried', () => {
    const world = new ShareWorld()
    world.stateError = ErrorCode.COORDINATOR_NOT_AVAILABLE
    expect(world.beat('a', 0)).toBe('2:')
    world.stateError = ErrorCode.NONE
    expect(world.beat('a', 2)).toBe('2: -')
    expect(world.beat('a', 2)).toBe('3: 0,1,2,3,4,5,6,7,8,9')
  })

  it.each([
    [{ memberId: '' }, 'INVALID_REQUEST'],
    [{ groupId: '' }, 'INVALID_REQUEST'],
    [{ rackId: '' }, 'INVALID_REQUEST'],
    [{ memberEpoch: -2 }, 'INVALID_REQUEST'],
    [{ subscribedTopicNames: null }, 'INVALID_REQUEST'],
    [{ groupId: 'unknown', memberEpoch: 1 }, 'GROUP_ID_NOT_FOUND'],
    [{ memberId: 'x', memberEpoch: 1 }, 'UNKNOWN_MEMBER_ID'],
    [{ memberEpoch: 9 }, 'FENCED_MEMBER_EPOCH'],
    [{ memberEpoch: 1 }, 'FENCED_MEMBER_EPOCH'],
  ])('with %o get %s', (changes, error) => {
    const world = new ShareWorld()
    world.beat('a', 0)
    world.beat('a', 2)
    expect(world.beat('a', 0, changes)).toBe(error)
  })

  it('may use the previous epoch, because a response can be lost', () => {
    const world = new ShareWorld()
    world.beat('a', 0)
    world.beat('a', 2)
    expect(world.beat('a', 2)).toBe('3: -')
  })

  it('leave, or expire after the session timeout', () => {
    const world = new ShareWorld()
    world.beat('a', 0)
    world.beat('b', 0)
    expect(world.beat('a', -1)).toBe('-1: -')
    expect(world.groupState()).toBe('Stable 4 1')
    world.run(44_000)
    expect(world.groupState()).toBe('Stable 4 1')
    world.run(1_000)
    expect(world.groupState()).toBe('Empty 5 0')
    world.run(3_600_000)
    expect(world.groupState()).toBe('Empty 5 0')
    world.expectReplayed()
  })

  it('get a full session timeout to find a new coordinator', () => {
    const world = new ShareWorld()
    world.beat('a', 0)
    world.run(40_000)
    world.failOver()
    world.run(40_000)
    expect(world.beat('a', 2)).toBe('3: 0,1,2,3,4,5,6,7,8,9')
  })
})

describe('offsets', () => {
  const describeAll = (
    world: ShareWorld,
    topics: { topicName: string; partitions: number[] }[] | null,
  ) => {
    const reported: string[] = []
    world.coordinator.shareOffsets.describe({ groupId: 'g', topics }, (group) => {
      for (const { topicName, partitions = [] } of group.topics ?? []) {
        for (const { partitionIndex, startOffset, lag } of partitions) {
          reported.push(`${topicName}-${partitionIndex} ${startOffset} ${lag}`)
        }
      }
    })
    return reported
  }

  it('are described with their lag if they exist', () => {
    const world = new ShareWorld()
    world.starts.set(1, 40)
    expect(describeAll(world, [{ topicName: 'foo', partitions: [0, 1] }])).toEqual([
      'foo-0 -1 -1',
      'foo-1 40 58',
    ])
    expect(describeAll(world, [{ topicName: 'nothing', partitions: [0] }])).toEqual([
      'nothing-0 -1 -1',
    ])
    expect(describeAll(world, null)).toEqual([])
    world.beat('a', 0)
    expect(describeAll(world, null)).toHaveLength(10)
  })

  it('can be altered while the group is empty', () => {
    const world = new ShareWorld()
    const alter = (): string[] => {
      const reported: string[] = []
      const partitions = [3, 10].map((partitionIndex) => ({ partitionIndex, startOffset: 7 }))
      const request = { groupId: 'g', topics: [{ topicName: 'foo', partitions }] }
      world.coordinator.shareOffsets.alter(request, ({ errorCode = 0, responses = [] }) => {
        reported.push(errorName(errorCode))
        for (const { topicId, partitions: altered = [] } of responses) {
          for (const each of altered) {
            reported.push(
              `${topicId === FOO_ID} ${each.partitionIndex} ${errorName(each.errorCode ?? 0)}`,
            )
          }
        }
      })
      return reported
    }
    expect(alter()).toEqual(['NONE', 'true 3 NONE', 'true 10 UNKNOWN_TOPIC_OR_PARTITION'])
    expect(world.requested).toEqual(['initialize 3'])
    world.expectReplayed()
    world.beat('a', 0)
    expect(alter()).toEqual(['NON_EMPTY_GROUP'])
  })

  it("are rejected for a group of another type, with Kafka's message", () => {
    const world = new ShareWorld()
    const reported: (string | null | undefined)[] = []
    const sendRequest = (groupId: string): void => {
      const topics = [{ topicName: 'foo', partitions: [{ partitionIndex: 0, startOffset: 7 }] }]
      world.coordinator.shareOffsets.alter({ groupId, topics }, (response) =>
        reported.push(response.errorMessage),
      )
      const names = [{ topicName: 'foo' }]
      world.coordinator.shareOffsets.delete({ groupId, topics: names }, (response) =>
        reported.push(response.errorMessage),
      )
    }
    world.joinNew({ groupId: 'classic' })
    sendRequest('classic')
    expect(reported).toEqual(Array(2).fill('Group classic is not a share group.'))
  })

  it('can be deleted while the group is empty, and are deleted with it', () => {
    const world = new ShareWorld()
    world.beat('a', 0)
    const remove = (...names: string[]): string[] => {
      const reported: string[] = []
      const topics = names.map((topicName) => ({ topicName }))
      world.coordinator.shareOffsets.delete({ groupId: 'g', topics }, (response) => {
        reported.push(errorName(response.errorCode ?? 0))
        reported.push(...(response.responses ?? []).map((each) => errorName(each.errorCode ?? 0)))
      })
      return reported
    }
    expect(remove('foo')).toEqual(['NON_EMPTY_GROUP'])
    world.beat('a', -1)
    expect(remove('foo', 'bar')).toEqual(['NONE', 'NONE', 'UNKNOWN_TOPIC_OR_PARTITION'])
    expect(world.requested.filter((each) => each.startsWith('delete'))).toHaveLength(10)
    world.beat('a', 0)
    world.beat('a', -1)
    const reported: number[] = []
    world.coordinator.deleteGroups({ groupsNames: ['g'] }, ({ results = [] }) => {
      reported.push(...results.map(({ errorCode = 0 }) => errorCode))
    })
    expect(reported).toEqual([ErrorCode.NONE])
    expect(world.groupState()).toBe('none')
    expect(world.requested.filter((each) => each.startsWith('delete'))).toHaveLength(20)
    world.expectReplayed()
  })
})
