import { expect, it } from 'vitest'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { streamsGroupTopologyDescriptionUpdateApi } from '../../../../../src/wire/messages/93-streams-group-topology-description-update.ts'
import { StreamsWorld, thread } from '../../../../support/broker/streams-world.ts'

const WITH_PLUGIN = { config: { storesTopologyDescriptions: true } }

function sendDescription(world: StreamsWorld): number {
  const nodes = [{ name: 'in', nodeType: 1, sourceTopics: ['foo'] }]
  const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }] }
  const request = { groupId: 'g', memberId: 'a', topologyEpoch: 0, topologyDescription }
  return world.call(streamsGroupTopologyDescriptionUpdateApi, 0, request, (groups, ...rest) =>
    groups.updateTopologyDescription(...rest),
  ).response.errorCode
}

it('is neither requested nor accepted without a plugin', () => {
  const world = new StreamsWorld()

  expect(world.beat(thread('a')).topologyDescriptionRequired).toBe(false)
  expect(sendDescription(world)).toBe(ErrorCode.UNSUPPORTED_VERSION)
})

it('is requested from one member at a time, until one sends it', () => {
  const world = new StreamsWorld(WITH_PLUGIN)
  const members = [thread('a'), thread('b')]
  const requests = () => members.map((each) => world.beat(each).topologyDescriptionRequired)
  expect(requests()).toEqual([true, false])
  world.settle(...members)

  world.run(30_000)
  expect(requests()).toEqual([true, false])
  world.run(30_000)
  expect(requests()).toEqual([false, false])

  expect(sendDescription(world)).toBe(ErrorCode.NONE)
  world.run(40_000)
  expect(requests()).toEqual([false, false])
})

it('is requested again by a new coordinator', () => {
  const world = new StreamsWorld(WITH_PLUGIN)
  const member = thread('a')
  world.beat(member)
  sendDescription(world)
  world.failOver()

  expect(world.beat(member).topologyDescriptionRequired).toBe(true)
})
