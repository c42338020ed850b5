import type { Cluster } from '../../fixture/index.ts'
import { hasErrorCode } from '../../src/base/errors.ts'
import type { LessonEnvironment } from './environment.ts'

/** Repairs the cluster, and removes whatever the closed environments and the viewer have left in it. */
export async function cleanUp(k: Cluster, envs: readonly LessonEnvironment[]): Promise<void> {
  await repair(k)
  await Promise.all(envs.map((env) => env.changesSettled()))
  // Unlike a listing, a lookup waits until a restarted coordinator has loaded its groups.
  await k.admin.groups.describe('any')
  // A reset keeps the groups that have members, and their topics.
  for (const { groupId, protocolType } of await k.admin.groups.list()) {
    if (protocolType === 'consumer') await evictMembers(k, groupId)
  }
  await k.reset()
  await k.until.quiet()
}

/** Lets requests complete again. The reset does the rest. */
async function repair(k: Cluster): Promise<void> {
  try {
    k.endFaults()
  } catch (error) {
    if (!hasErrorCode(error, 'FAULT_NOT_FIRED')) throw error
  }
  await Promise.all([...k.brokers, ...k.connect.workers].map((process) => process.resume()))
  await Promise.all(k.brokers.filter(({ isRunning }) => !isRunning).map((each) => each.start()))
}

/** Spares the viewer the wait for the session timeout of killed consumers. */
export async function evictMembers(k: Cluster, group: string): Promise<void> {
  const { members } = await k.admin.groups.describe(group)
  for (const { memberId } of members) {
    await k.admin.groups.removeMember(group, memberId, 'the consumer was killed')
  }
}
