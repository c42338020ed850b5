import type { Cluster } from '../../../fixture/cluster.ts'
import type { Stage } from './stage.ts'

/** Repairs the cluster, and removes whatever the closed stages and the viewer have left in it. */
export async function cleanUp(k: Cluster, stages: readonly Stage[]): Promise<void> {
  // The first reset repairs the cluster, which lets the requests below complete.
  await k.reset()
  await Promise.all(stages.map((stage) => stage.changesSettled()))
  for (const { groupId, protocolType } of await k.admin.groups.list()) {
    if (protocolType === 'consumer') await evictMembers(k, groupId)
  }
  // The second reset deletes the groups, which are empty now, and their topics.
  await k.reset()
  await k.until.quiet()
}

/** Spares the viewer the wait for the session timeout of killed consumers. */
export async function evictMembers(k: Cluster, group: string): Promise<void> {
  const { members } = await k.admin.groups.describe(group)
  for (const { memberId } of members) {
    await k.admin.groups.removeMember(group, memberId, 'the consumer was killed')
  }
}
