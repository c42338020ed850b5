import { hasErrorCode } from '../../../src/base/errors.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { ClusterClients } from '../cluster-clients.ts'
import type { Checkpoint } from '../records.ts'

/** Commits translated offsets on the target, unless the group is active or further ahead there. */
export function syncGroupOffsets(
  target: ClusterClients,
  group: string,
  checkpoints: readonly Checkpoint[],
): Promise<void> {
  return target.call(`commit the offsets of group "${group}"`, async (admin) => {
    const committed = await admin.groups.offsets(group)
    const offsets = checkpoints
      .map(({ topic, partition, downstreamOffset, metadata }) => ({
        topic,
        partition,
        offset: downstreamOffset,
        metadata,
      }))
      .filter(
        ({ topic, partition, offset }) =>
          offset > (committed.get(topicPartitionKey(topic, partition))?.offset ?? -1),
      )
    try {
      if (offsets.length > 0) await admin.groups.alterOffsets(group, offsets)
    } catch (error) {
      // The coordinator rejects the commit of a non-member while the group has members.
      if (!hasErrorCode(error, 'UNKNOWN_MEMBER_ID')) throw error
    }
  })
}
