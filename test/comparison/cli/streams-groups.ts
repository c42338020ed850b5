import type { Admin } from '../../../src/client/index.ts'
import { countingTopology, StreamsThread } from '../../support/broker/streams-thread.ts'
import { sendHeartbeat, untilActive } from '../../support/client/streams-heartbeats.ts'

const TASKS = 4

/**
 * Creates the streams group `running`, whose member stays until its session expires, and an empty
 * group `stopped-NAME` for each implementation. All of them read `counted`.
 */
export async function createStreamsGroups(admin: Admin, names: readonly string[]): Promise<void> {
  const start = async (groupId: string): Promise<void> => {
    const topology = countingTopology(groupId, 'counted')
    const thread = new StreamsThread('thread', { groupId, topology })
    await admin.groups.alterOffsets(groupId, [{ topic: 'counted', partition: 0, offset: 1 }])
    await untilActive(admin, thread, TASKS)
    if (groupId !== 'running') await sendHeartbeat(admin, thread, { memberEpoch: -1 })
  }
  await Promise.all(['running', ...names.map((name) => `stopped-${name}`)].map(start))
}
