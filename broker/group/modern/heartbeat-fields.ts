/** Special member epochs: join, leave, and a static member's temporary leave. */
export const JOIN_EPOCH = 0
export const LEAVE_EPOCH = -1
export const STATIC_LEAVE_EPOCH = -2

interface HeartbeatIds {
  readonly groupId: string
  readonly memberId: string
  readonly instanceId: string | null
  readonly rackId: string | null
}

/** Returns Kafka's message for the first blank ID of a heartbeat request, or null. */
export function validateIds(request: HeartbeatIds, needsMemberId: boolean): string | null {
  const { memberId, groupId, instanceId, rackId } = request
  if (needsMemberId && isBlank(memberId)) return "MemberId can't be empty."
  if (isBlank(groupId)) return "GroupId can't be empty."
  if (isBlank(instanceId)) return "InstanceId can't be empty."
  return isBlank(rackId) ? "RackId can't be empty." : null
}

function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === ''
}
