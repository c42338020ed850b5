import type { BrokerId } from '../../../src/base/ids.ts'
import type { TopicPartition } from '../../../src/base/topic-partition.ts'
import { faultTopic, type Fault } from './fault.ts'
import type { TopicPlan } from './plan.ts'

export interface MovedPartition extends TopicPartition {
  readonly replicas: readonly BrokerId[]
}

/** Returns the target assignment: the same brokers for every partition, with rotating leaders. */
export function reassignmentOf(
  fault: Fault<'reassign-topic'>,
  topics: readonly TopicPlan[],
): readonly MovedPartition[] {
  const name = faultTopic(fault)
  const topic = topics.find((each) => each.name === name) ?? topics[0]
  const brokers = fault.params.replicas.split(' ').map(Number)
  return Array.from({ length: topic?.partitions ?? 0 }, (_, partition) => {
    const first = partition % brokers.length
    return {
      topic: topic?.name ?? name,
      partition,
      replicas: [...brokers.slice(first), ...brokers.slice(0, first)],
    }
  })
}
