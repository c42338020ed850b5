import { isUuid } from '../base/uuid.ts'

const SIGNED_INTEGER = /^[+-]?\d{1,10}$/
const INT_MAX = 0x7fff_ffff

/** The delivery state of a record in a share partition (KIP-932). */
export const DeliveryState = {
  /** The record can be acquired. */
  AVAILABLE: 0,
  /** A member holds the record. This state is never persisted. */
  ACQUIRED: 1,
  /** The record was processed. */
  ACKNOWLEDGED: 2,
  /** The record is being written to the dead letter queue, and then archived (KIP-1191). */
  ARCHIVING: 3,
  /** The record was rejected, aborted, deleted from the log or delivered too often. */
  ARCHIVED: 4,
} as const

export type DeliveryState = (typeof DeliveryState)[keyof typeof DeliveryState]

/** A range of offsets with the same delivery state and count. */
export interface StateBatch {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryState: number
  readonly deliveryCount: number
}

export function isFinalState(state: number): boolean {
  return state === DeliveryState.ACKNOWLEDGED || state === DeliveryState.ARCHIVED
}

/** Returns the FindCoordinator key of a share partition. */
export function sharePartitionKey(groupId: string, topicId: string, partition: number): string {
  return `${groupId}:${topicId}:${partition}`
}

/** Normalizes a share partition key from a client. Returns null if it is invalid. */
export function readSharePartitionKey(text: string): string | null {
  const parts = text.split(':')
  const partition = parts.pop() ?? ''
  const topicId = parts.pop() ?? ''
  const groupId = parts.join(':')
  const isNumber = SIGNED_INTEGER.test(partition) && Math.abs(Number(partition)) <= INT_MAX
  if (groupId.trim() === '' || !isUuid(topicId) || !isNumber) return null
  return sharePartitionKey(groupId, topicId, Number(partition))
}
