import type { Cluster } from '../../../fixture/index.ts'
import { hasErrorCode } from '../../../src/base/errors.ts'
import type { FixtureHost } from './fixture-host.ts'

/** Broker 1 then leads a new topic's first partition, as in the playground. */
const CONTROLLER = 3

/** Repairs the cluster, and removes whatever the ended attempts and the student have left in it. */
export async function cleanUp(k: Cluster, ended: readonly FixtureHost[]): Promise<void> {
  await repair(k)
  await Promise.all(ended.map((host) => host.changesSettled()))
  // An abandoned action may have stopped a broker meanwhile.
  await repair(k)
  await evictMembers(k)
  // The initial brokers exist again only after a reset, which in turn clears the move's events.
  const isPresent = k.brokers.some(({ id }) => id === CONTROLLER)
  if (!isPresent) await k.reset()
  await k.moveController(CONTROLLER)
  await k.reset()
  await k.until.quiet()
}

/** Removes the faults that block requests. The reset does the rest. */
async function repair(k: Cluster): Promise<void> {
  try {
    k.endFaults()
  } catch (error) {
    if (!hasErrorCode(error, 'FAULT_NOT_FIRED')) throw error
  }
  await Promise.all([...k.brokers, ...k.connect.workers].map((process) => process.resume()))
  await Promise.all(k.brokers.filter(({ isRunning }) => !isRunning).map((each) => each.start()))
}

/** A reset keeps a group that has members, and killed consumers stay until their sessions expire. */
async function evictMembers({ admin }: Cluster): Promise<void> {
  // Unlike a listing, a lookup waits until a restarted coordinator has loaded its groups.
  await admin.groups.describe('any')
  for (const { groupId, type, protocolType } of await admin.groups.list()) {
    if (protocolType !== 'consumer' && protocolType !== 'share') continue
    const isClassic = type.toLowerCase() === 'classic'
    const consumers = isClassic ? admin.groups : admin.consumerGroups
    const { members } = await (protocolType === 'share' ? admin.shareGroups : consumers).describe(
      groupId,
    )
    for (const { memberId } of members) {
      if (protocolType === 'share') await admin.shareGroups.removeMember(groupId, memberId)
      else await admin.groups.removeMember(groupId, memberId, 'the consumer was killed')
    }
  }
}
