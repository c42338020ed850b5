import { describe, expect, it } from 'vitest'
import { encodeAssignment } from '../../../../../src/client/consumer/consumer-protocol.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { listOffsetsApi } from '../../../../../src/wire/messages/02-list-offsets.ts'
import { offsetFetchApi } from '../../../../../src/wire/messages/09-offset-fetch.ts'
import { describeGroupsApi } from '../../../../../src/wire/messages/15-describe-groups.ts'
import { consumerGroupDescribeApi } from '../../../../../src/wire/messages/69-consumer-group-describe.ts'
import { scriptedAdmin } from '../../../../support/client/scripted-admin.ts'

const { GROUP_ID_NOT_FOUND } = ErrorCode

describe('Admin.consumerGroups', () => {
  it('describes a group that uses the consumer protocol', async () => {
    const { admin, done, broker } = scriptedAdmin()
    const assignment = { topicPartitions: [{ topicName: 't', partitions: [0, 1] }] }
    const member = { memberId: 'm', memberEpoch: 3, assignment, targetAssignment: assignment }
    broker.on(consumerGroupDescribeApi, (_request, reply) =>
      reply({
        groups: [
          {
            groupId: 'g',
            groupState: 'Stable',
            groupEpoch: 3,
            assignmentEpoch: 2,
            assignorName: 'uniform',
            members: [{ ...member, memberType: 0 }],
          },
        ],
      }),
    )
    const group = await done(admin.consumerGroups.describe('g'))
    expect(group).toMatchObject({ state: 'Stable', assignor: 'uniform', epoch: 3 })
    expect(group.coordinator.id).toBe(1)
    expect(group.members[0]).toMatchObject({ epoch: 3, isUpgraded: false })
    expect(group.members[0]!.partitions).toEqual([
      { topic: 't', partition: 0 },
      { topic: 't', partition: 1 },
    ])
  })

  it('falls back to DescribeGroups, and reports the first error for a missing group', async () => {
    const { admin, done, broker } = scriptedAdmin()
    broker.on(consumerGroupDescribeApi, (_request, reply) =>
      reply({
        groups: [
          { groupId: 'g', errorCode: GROUP_ID_NOT_FOUND, errorMessage: 'no consumer group' },
        ],
      }),
    )
    const memberAssignment = encodeAssignment([{ topic: 't', partition: 1 }])
    const classic = { groupId: 'g', groupState: 'Stable', protocolData: 'range' }
    broker.on(describeGroupsApi, (_request, reply) =>
      reply({
        groups: [{ ...classic, protocolType: 'consumer', members: [{ memberAssignment }] }],
      }),
    )
    const group = await done(admin.consumerGroups.describe('g'))
    expect(group).toMatchObject({ assignor: 'range', epoch: null })
    expect(group.members[0]!.partitions).toEqual([{ topic: 't', partition: 1 }])
    broker.on(describeGroupsApi, (_request, reply) =>
      reply({ groups: [{ ...classic, protocolType: 'connect' }] }),
    )
    await expect(done(admin.consumerGroups.describe('g'))).rejects.toThrow(
      'GroupId g is not a consumer group (connect).',
    )
    broker.on(describeGroupsApi, (_request, reply) =>
      reply({ groups: [{ groupId: 'g', errorCode: GROUP_ID_NOT_FOUND, errorMessage: 'none' }] }),
    )
    await expect(done(admin.consumerGroups.describe('g'))).rejects.toThrow('no consumer group')
  })

  it('reports lag only for partitions with a committed offset', async () => {
    const { admin, done, broker } = scriptedAdmin()
    broker.on(offsetFetchApi, (_request, reply) =>
      reply({
        groups: [
          {
            groupId: 'g',
            topics: [{ name: 't', partitions: [{ partitionIndex: 0, committedOffset: 5 }] }],
          },
        ],
      }),
    )
    broker.on(listOffsetsApi, ({ body }, reply) =>
      reply({
        topics: body.topics.map(({ name, partitions }) => ({
          name,
          partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, offset: 12 })),
        })),
      }),
    )
    const lags = await done(admin.consumerGroups.lag('g', [{ topic: 't', partition: 1 }]))
    expect([...lags.values()].map(({ partition, end, lag }) => [partition, end, lag])).toEqual([
      [0, 12, 7],
      [1, 12, null],
    ])
  })

  it('times out when groups cannot be listed', async () => {
    const { admin, done, broker } = scriptedAdmin()
    broker.stop()
    await expect(done(admin.groups.list())).rejects.toMatchObject({ code: 'TIMEOUT' })
  })
})
