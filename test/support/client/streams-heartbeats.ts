import { expect } from 'vitest'
import type { Admin } from '../../../src/client/index.ts'
import { findCoordinatorApi } from '../../../src/wire/messages/10-find-coordinator.ts'
import {
  streamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatResponse,
} from '../../../src/wire/messages/88-streams-group-heartbeat.ts'
import type { HeartbeatFields, StreamsThread } from '../broker/streams-thread.ts'
import { eventually } from '../eventually.ts'
import { ask } from './raw-client.ts'

/** Sends the thread's next heartbeat to its group's coordinator. */
export async function sendHeartbeat(
  admin: Pick<Admin, 'describeCluster'>,
  thread: StreamsThread,
  change: HeartbeatFields = {},
): Promise<StreamsGroupHeartbeatResponse> {
  const request = thread.nextRequest(change)
  const { brokers } = await admin.describeCluster()
  const coordinator = await eventually(async () => {
    const found = await ask(brokers[0]!, findCoordinatorApi, 0, { key: request.groupId })
    expect(found.errorCode).toBe(0)
    return found
  })
  return thread.accept(await ask(coordinator, streamsGroupHeartbeatApi, 0, request))
}

/** Heartbeats until the thread has this many active tasks. */
export async function untilActive(
  admin: Pick<Admin, 'describeCluster'>,
  thread: StreamsThread,
  count: number,
): Promise<void> {
  await eventually(async () => {
    expect(await sendHeartbeat(admin, thread)).toMatchObject({ errorCode: 0, status: [] })
    expect(thread.active).toHaveLength(count)
  })
}
