import { ZERO_UUID } from '../../src/base/uuid.ts'
import type {
  DescribedConfig,
  PartitionDescription,
  Reassignment,
  TopicDescription,
} from '../../src/client/index.ts'
import { namesInHashOrder } from '../../src/base/java-hash-map.ts'

/** The config source DEFAULT_CONFIG. */
export const DEFAULT_SOURCE = 5

export function topicRow(
  topic: TopicDescription,
  configs: readonly DescribedConfig[],
  reassignment: Reassignment | null,
): string {
  const [first] = topic.partitions
  const factor = first === undefined ? 0 : replicationFactor(first, reassignment)
  return [
    `Topic: ${topic.name}`,
    ...(topic.id === ZERO_UUID ? [] : [`TopicId: ${topic.id}`]),
    `PartitionCount: ${topic.partitions.length}`,
    `ReplicationFactor: ${factor}`,
    `Configs: ${overrides(configs)}`,
  ].join('\t')
}

export function partitionRow(
  topic: string,
  partition: PartitionDescription,
  reassignment: Reassignment | null,
): string {
  const ids = (replicas: readonly number[]): string => replicas.join(',')
  return [
    '',
    `Topic: ${topic}`,
    `Partition: ${partition.partition}`,
    `Leader: ${partition.leader < 0 ? 'none' : partition.leader}`,
    `Replicas: ${ids(partition.replicas)}`,
    `Isr: ${ids(partition.isr)}`,
    ...(reassignment === null
      ? []
      : [
          `Adding Replicas: ${ids(reassignment.adding)}`,
          `Removing Replicas: ${ids(reassignment.removing)}`,
        ]),
    `Elr: ${partition.elr === null ? 'N/A' : ids(partition.elr)}`,
    `LastKnownElr: ${partition.lastKnownElr === null ? 'N/A' : ids(partition.lastKnownElr)}`,
  ].join('\t')
}

/** Excludes the replicas that a reassignment in progress is adding. */
export function replicationFactor(
  partition: PartitionDescription,
  reassignment: Reassignment | null,
): number {
  // The reassignment may have completed between the two requests.
  const changing = new Set([...(reassignment?.adding ?? []), ...(reassignment?.removing ?? [])])
  const isMoving = partition.replicas.some((id) => changing.has(id))
  if (!isMoving || reassignment === null) return partition.replicas.length
  return reassignment.replicas.length - reassignment.adding.length
}

function overrides(configs: readonly DescribedConfig[]): string {
  const byName = new Map(configs.map((config) => [config.name, config]))
  return namesInHashOrder([...byName.keys()])
    .filter((name) => byName.get(name)?.source !== DEFAULT_SOURCE)
    .map((name) => `${name}=${byName.get(name)?.value ?? 'null'}`)
    .join(',')
}
