// The comparison of memory with a replay of the log must detect every change to a consumer group.
import { expect, it } from 'vitest'
import type { ConsumerGroup } from '../../../../../broker/group/consumer/consumer-group.ts'
import { dumpOfGroups } from '../../../../../broker/group/group-dump.ts'
import { present } from '../../../../../src/base/assert.ts'
import { ConsumerClient } from '../../../../support/broker/consumer-members.ts'
import { FOO_ID, GroupWorld } from '../../../../support/broker/group-world.ts'

it.each<readonly [string, (group: ConsumerGroup) => unknown]>([
  ['the group epoch', (group) => (group.groupEpoch += 1)],
  ['the hash of its topics', (group) => (group.metadataHash += 1n)],
  ['the epoch of its target', (group) => group.putTargetEpoch(9, group.assignmentTimestampMs)],
  ['when the target was made', (group) => group.putTargetEpoch(group.assignmentEpoch, 1)],
  ['a target', (group) => group.putTarget('a', new Map([[FOO_ID, new Set([1])]]))],
  ['a member', (group) => group.dropMember('a')],
  ['the epoch of a member', (group) => change(group, { memberEpoch: 9 })],
  ['the state of a member', (group) => change(group, { state: 'unreleased' })],
  ['what a member owns', (group) => change(group, { assigned: new Map() })],
  [
    'since when it owns it',
    (group) => change(group, { assigned: new Map([[FOO_ID, new Map([[0, 1]])]]) }),
  ],
  ['what it subscribes to', (group) => change(group, { subscribedTopicNames: new Set(['bar']) })],
  [
    'its protocol',
    (group) => change(group, { classic: { sessionTimeoutMs: 1, supportedProtocols: [] } }),
  ],
  ['the topics of an expression', (group) => group.dropRegex('b.r')],
])('detects a change of %s', (_name, alter) => {
  const world = new GroupWorld()
  const subscription = { subscribedTopicNames: ['foo'], subscribedTopicRegex: 'b.r' }
  new ConsumerClient(world, 'a', subscription).beat()
  world.run(10)
  const group = world.shard.groups.get('g')
  expect(dumpOfGroups(world.shard)).toBe(world.replayedDump())
  alter(group as ConsumerGroup)
  expect(dumpOfGroups(world.shard)).not.toBe(world.replayedDump())
})

function change(
  group: ConsumerGroup,
  fields: Partial<Parameters<ConsumerGroup['putMember']>[0]>,
): void {
  group.putMember({ ...present(group.members.get('a'), 'the member'), ...fields })
}
