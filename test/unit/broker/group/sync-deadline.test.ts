// The expected results are those of Apache Kafka 2.7.2 and 2.8.2.
import { expect, it } from 'vitest'
import { groupConfigFrom } from '../../../../broker/group/group-config.ts'
import { errorName } from '../../../../src/wire/error-codes.ts'
import { brokerConfig, GroupWorld } from '../../../support/broker/group-world.ts'

it.each([
  ['2.7', 'NONE'],
  ['2.8', 'UNKNOWN_MEMBER_ID'],
])('under %s, SyncGroup after the rebalance timeout returns %s', (release, expected) => {
  const config = groupConfigFrom(
    brokerConfig({ 'kafkette.protocol.version': release, 'group.initial.rebalance.delay.ms': '0' }),
  )
  const world = new GroupWorld({ config })
  const joined = world.joinNew({ rebalanceTimeoutMs: 0 })
  world.run(1000)

  const { memberId, generationId } = joined.response
  const synced = world.sync({ memberId, generationId })
  world.run(100)

  expect(errorName(synced.response.errorCode)).toBe(expected)
})
