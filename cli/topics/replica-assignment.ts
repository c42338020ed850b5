import type { BrokerId } from '../../src/base/ids.ts'
import { duplicates, javaList, requireInt } from '../java-values.ts'
import { ToolError } from '../tool-errors.ts'

/** Parses `1:2,2:3`. Throws `ToolError` for duplicate replicas or unequal replication factors. */
export function parseReplicaAssignment(text: string): readonly (readonly BrokerId[])[] {
  const partitions = text
    .split(',')
    .map((replicas) => replicas.split(':').map((id) => requireInt(id.trim())))
  for (const [partition, replicas] of partitions.entries()) {
    const repeated = duplicates(replicas)
    if (repeated.length > 0) {
      throw new ToolError(
        `Partition replica lists may not contain duplicate entries: ${repeated.join(',')}`,
      )
    }
    if (replicas.length !== partitions[0]?.length) {
      throw new ToolError(
        `Partition ${partition} has different replication factor: ${javaList(replicas)}`,
      )
    }
  }
  return partitions
}
