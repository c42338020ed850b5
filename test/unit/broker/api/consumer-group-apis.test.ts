import { describe, expect, it } from 'vitest'
import { consumerGroupDescribeHandler } from '../../../../broker/api/69-consumer-group-describe.ts'
import { consumerGroupHeartbeatHandler } from '../../../../broker/api/68-consumer-group-heartbeat.ts'
import { ErrorCode } from '../../../../src/wire/error-codes.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'
import { ApiWorld } from '../../../support/broker/api-world.ts'

const RESPONSE = { errorCode: 0, memberId: 'served' }

function world(level: number, protocols = 'classic,consumer'): ApiWorld {
  const groups = {
    consumerGroupHeartbeat: (_v: number, _c: object, _r: object, respond: (a: object) => void) =>
      respond(RESPONSE),
    consumerGroupDescribe: (_r: object, respond: (response: object) => void) =>
      respond({ groups: [{ groupId: 'a' }, { groupId: 'b', errorCode: 69 }] }),
  }
  const properties = { 'group.coordinator.rebalance.protocols': protocols }
  const made = new ApiWorld({ properties, services: { groups: groups as never } })
  return made.apply(
    metadataRecord('FeatureLevelRecord', { name: 'group.version', featureLevel: level }),
  )
}

describe('consumer groups', () => {
  it('are served from group.version 1 on', () => {
    const response = world(1).sendRequest(consumerGroupHeartbeatHandler, 1, { groupId: 'g' })
    expect(response).toMatchObject(RESPONSE)
  })

  it.each([
    [0, 'classic,consumer'],
    [1, 'classic'],
  ])('are not served at level %i with the protocols %s', (level, protocols) => {
    const rejected = { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: null }
    const node = world(level, protocols)
    expect(node.sendRequest(consumerGroupHeartbeatHandler, 1, { groupId: 'g' })).toMatchObject(
      rejected,
    )
    const { groups } = node.sendRequest(consumerGroupDescribeHandler, 1, { groupIds: ['g', 'h'] })
    expect(groups).toMatchObject([
      { groupId: 'g', ...rejected },
      { groupId: 'h', ...rejected },
    ])
  })

  it('are described with their authorized operations on request', () => {
    const requested = { groupIds: ['a', 'b'], includeAuthorizedOperations: true }
    const { groups } = world(1).sendRequest(consumerGroupDescribeHandler, 1, requested)
    expect(groups.map(({ authorizedOperations }) => authorizedOperations > 0)).toEqual([
      true,
      false,
    ])
  })
})
