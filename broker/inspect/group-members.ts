import { comparePartitions, topicPartitionKey } from '../../src/base/topic-partition.ts'
import { ClassicGroup } from '../group/classic-group.ts'
import { ConsumerGroup } from '../group/consumer/consumer-group.ts'
import { readAssignment } from '../../src/wire/embedded-protocol.ts'
import type { Group } from '../group/group.ts'
import { topicPartitionsOf } from '../group/modern/assignment.ts'
import { ShareGroup } from '../group/share/share-group.ts'
import { StreamsGroup } from '../group/streams/streams-group.ts'
import type { StreamsMember } from '../group/streams/streams-member.ts'
import { inputTopicsOf } from '../group/streams/topology.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MemberView } from './node-view.ts'

interface Owned {
  readonly topic: string
  readonly partitions: readonly number[]
}

interface Identity extends Pick<MemberView, 'memberId' | 'clientId' | 'clientHost'> {
  readonly groupInstanceId?: string | null
  readonly instanceId?: string | null
}

/** A member owns a partition until it has confirmed the revocation (KIP-848). */
export function* memberViews(group: Group, image: MetadataImage): Generator<MemberView> {
  const named = (assignment: Parameters<typeof topicPartitionsOf>[0]): readonly Owned[] =>
    topicPartitionsOf(assignment).flatMap(({ topicId, partitions }) => {
      const topic = image.topicsById.get(topicId)?.name
      return topic === undefined ? [] : [{ topic, partitions }]
    })
  if (group instanceof ClassicGroup) {
    for (const member of group.members.values()) {
      const isAssigned = group.protocolType === 'consumer' && member.assignment.length > 0
      const assignment = isAssigned ? readAssignment(member.assignment) : null
      yield viewOf(member, assignment?.assignedPartitions ?? [])
    }
  } else if (group instanceof ConsumerGroup) {
    for (const member of group.members.values()) {
      yield viewOf(member, [...named(member.assigned), ...named(member.revoking)])
    }
  } else if (group instanceof ShareGroup) {
    for (const member of group.members.values()) yield viewOf(member, named(member.assigned))
  } else if (group instanceof StreamsGroup) {
    for (const member of group.members.values()) yield viewOf(member, inputsOf(group, member))
  }
}

function inputsOf(group: StreamsGroup, { assigned, revoking }: StreamsMember): readonly Owned[] {
  const tasks = [...assigned.values(), ...revoking.values()].filter(({ role }) => role === 'active')
  return (group.topology?.subtopologies ?? []).flatMap((subtopology) => {
    const own = tasks.filter(({ subtopologyId }) => subtopologyId === subtopology.subtopologyId)
    const partitions = own.map(({ partition }) => partition)
    return inputTopicsOf(subtopology).map((topic) => ({ topic, partitions }))
  })
}

function viewOf(member: Identity, owned: readonly Owned[]): MemberView {
  const { memberId, clientId, clientHost } = member
  const partitions = owned
    .flatMap(({ topic, partitions: all }) => all.map((partition) => ({ topic, partition })))
    .sort(comparePartitions)
    .map(({ topic, partition }) => topicPartitionKey(topic, partition))
  const isStatic = typeof (member.groupInstanceId ?? member.instanceId) === 'string'
  return { memberId, clientId, clientHost, partitions, ...(isStatic && { isStatic }) }
}
