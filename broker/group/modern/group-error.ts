import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { GroupType } from '../group.ts'

/** An error for a group request. It is returned, not thrown. Messages match Kafka's. */
export class GroupError {
  readonly errorCode: ErrorCode
  readonly errorMessage: string

  constructor(errorCode: ErrorCode, errorMessage: string) {
    this.errorCode = errorCode
    this.errorMessage = errorMessage
  }
}

export function groupNotFound(message: string): GroupError {
  return new GroupError(ErrorCode.GROUP_ID_NOT_FOUND, message)
}

export function groupIsFull(type: GroupType, maxSize: number): GroupError {
  const message = `The ${type} group has reached its maximum capacity of ${maxSize} members.`
  return new GroupError(ErrorCode.GROUP_MAX_SIZE_REACHED, message)
}

export function unknownMember({ groupId }: { groupId: string }, memberId: string): GroupError {
  const message = `Member ${memberId} is not a member of group ${groupId}.`
  return new GroupError(ErrorCode.UNKNOWN_MEMBER_ID, message)
}

export function fencedEpoch(type: GroupType, epoch: number, memberEpoch: number): GroupError {
  const relation = epoch > memberEpoch ? 'greater' : 'smaller'
  return new GroupError(
    ErrorCode.FENCED_MEMBER_EPOCH,
    `The ${type} group member has a ${relation} member epoch (${epoch}) than the one known by the group ` +
      `coordinator (${memberEpoch}). The member must abandon all its partitions and rejoin.`,
  )
}
