import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { TopologyError } from '../api/errors.ts'
import { findSource, type Subtopology, type TopologyPlan } from '../topology/topology-plan.ts'
import type { TopicLayout } from './topic-layout.ts'

/** A task reads the partition with the same number from each input topic that has one. */
export interface TaskSpec {
  readonly id: string
  readonly subtopology: Subtopology
  readonly partition: number
  readonly partitions: readonly TopicPartition[]
}

export function allTasks({ inputs }: TopicLayout): readonly TaskSpec[] {
  return [...inputs].flatMap(([subtopology, topics]) =>
    groupIntoTasks(
      subtopology,
      [...topics].flatMap(([topic, count]) =>
        Array.from({ length: count }, (_, partition) => ({ topic, partition })),
      ),
    ),
  )
}

/** Throws `TopologyError` if the group leader assigned a topic that this topology does not read. */
export function tasksOfAssignment(
  plan: TopologyPlan,
  partitions: readonly TopicPartition[],
): readonly TaskSpec[] {
  const { subtopologies } = plan
  const groups = Map.groupBy(partitions, ({ topic }) => {
    const reader =
      subtopologies.find(({ sources }) => sources.some(({ topics }) => topics.includes(topic))) ??
      subtopologies.find((each) => findSource(each, topic) !== null)
    if (reader !== undefined) return reader
    throw new TopologyError(
      `This instance was assigned "${topic}", which its topology does not read; all instances of "${plan.applicationId}" must run the same topology`,
    )
  })
  return subtopologies.flatMap((each) => groupIntoTasks(each, groups.get(each) ?? []))
}

function groupIntoTasks(
  subtopology: Subtopology,
  all: readonly TopicPartition[],
): readonly TaskSpec[] {
  return [...Map.groupBy(all, ({ partition }) => partition)]
    .sort(([a], [b]) => a - b)
    .map(([partition, partitions]) => ({
      id: `${subtopology.id}_${partition}`,
      subtopology,
      partition,
      partitions,
    }))
}
