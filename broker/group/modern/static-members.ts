import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { GroupError } from './group-error.ts'
import type { ModernMember } from './modern-group.ts'

/** Looks up a static member of a consumer or streams group, and checks its member ID. */
export function staticMemberOf<Member extends ModernMember>(
  group: { staticMember(instanceId: string): Member | undefined },
  instanceId: string,
  memberId: string,
): Member | GroupError {
  const member = group.staticMember(instanceId)
  if (member === undefined) {
    return new GroupError(ErrorCode.UNKNOWN_MEMBER_ID, `Instance id ${instanceId} is unknown.`)
  }
  if (member.memberId === memberId) return member
  const who = `Static member ${memberId} with instance id ${instanceId}`
  return new GroupError(
    ErrorCode.FENCED_INSTANCE_ID,
    `${who} was fenced by member ${member.memberId}.`,
  )
}

/** The error for a join with the instance ID of a member that has not left. */
export function unreleasedInstance(
  owner: ModernMember,
  instanceId: string,
  memberId: string,
): GroupError {
  const who = `Static member ${memberId} with instance id ${instanceId}`
  const why = `because the instance id is owned by ${owner.memberId} member.`
  return new GroupError(ErrorCode.UNRELEASED_INSTANCE_ID, `${who} cannot join the group ${why}`)
}
