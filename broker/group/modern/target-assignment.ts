import type { Uuid } from '../../../src/base/uuid.ts'
import type { TopicDirectory } from '../topic-directory.ts'
import {
  isSameAssignment,
  isSameSet,
  NO_ASSIGNMENT,
  type Assignment,
  type Assignor,
  type ModernAssignorMember,
} from './assignment.ts'

export interface TargetMember {
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
  readonly topicNames: ReadonlySet<string>
  /** The previous target assignment. A restarted static member inherits that of its old ID. */
  readonly assignment: Assignment
}

/** Runs the assignor. Topics that do not exist are ignored. */
export function computeTarget(
  assignor: Assignor,
  members: readonly TargetMember[],
  topics: TopicDirectory,
  isAssignable: (topicId: Uuid, partition: number) => boolean = () => true,
): ReadonlyMap<string, Assignment> {
  const resolved = new Map<ReadonlySet<string>, ReadonlySet<Uuid>>()
  const specs = members.map((member): ModernAssignorMember => {
    const { memberId, instanceId, rackId, assignment, topicNames } = member
    const topicIds = resolved.get(topicNames) ?? idsOf(topicNames, topics)
    resolved.set(topicNames, topicIds)
    return { memberId, instanceId, rackId, assignment, topicIds }
  })
  const [first] = specs
  const assigned = assignor.assign({
    members: specs,
    isHomogeneous: specs.every(
      ({ topicIds }) => first !== undefined && isSameSet(topicIds, first.topicIds),
    ),
    partitionCount: (topicId) => topics.byId(topicId)?.partitionCount ?? 0,
    isAssignable,
  })
  return new Map(specs.map(({ memberId }) => [memberId, assigned.get(memberId) ?? NO_ASSIGNMENT]))
}

/** The entries of `target` that are new or differ from `before`. */
export function changedTargets(
  before: ReadonlyMap<string, Assignment>,
  target: ReadonlyMap<string, Assignment>,
): readonly (readonly [memberId: string, Assignment])[] {
  return [...target].filter(([memberId, assignment]) => {
    const known = before.get(memberId)
    return known === undefined || !isSameAssignment(known, assignment)
  })
}

export function idsOf(names: Iterable<string>, topics: TopicDirectory): ReadonlySet<Uuid> {
  const ids = new Set<Uuid>()
  for (const name of names) {
    const topic = topics.byName(name)
    if (topic !== null) ids.add(topic.id)
  }
  return ids
}
