import { ErrorCode } from '../../src/wire/error-codes.ts'
import type {
  DescribedGroup,
  DescribedGroupMember,
} from '../../src/wire/messages/15-describe-groups.ts'
import type { ListedGroup, ListGroupsRequest } from '../../src/wire/messages/16-list-groups.ts'
import type { ClassicGroup } from './classic-group.ts'
import type { Group } from './group.ts'
import type { Member } from './member.ts'

/** First DescribeGroups version that returns GROUP_ID_NOT_FOUND (KIP-1043). */
const GROUP_ID_NOT_FOUND_VERSION = 6
/** The value of `authorizedOperations` when it was not requested. */
const NO_OPERATIONS = -2_147_483_648
const NO_BYTES = Buffer.alloc(0)

/** Member metadata is included only while the group is Stable. */
export function describeGroup(group: ClassicGroup): DescribedGroup {
  const protocol = group.state === 'Stable' ? group.protocolName : null
  return {
    ...undescribed(group.groupId, ErrorCode.NONE),
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: protocol ?? '',
    members: [...group.members.values()].map((member) => describeMember(member, protocol)),
  }
}

/** Describes a missing or non-classic group as Dead, with an error from v6. */
export function describeUnknown(
  groupId: string,
  version: number,
  isOther: boolean,
): DescribedGroup {
  const isError = version >= GROUP_ID_NOT_FOUND_VERSION
  return {
    ...undescribed(groupId, isError ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE),
    errorMessage: isError
      ? `Group ${groupId} ${isOther ? 'is not a classic group' : 'not found'}.`
      : null,
    groupState: 'Dead',
  }
}

export function undescribed(groupId: string, errorCode: ErrorCode): DescribedGroup {
  return {
    errorCode,
    errorMessage: null,
    groupId,
    groupState: '',
    protocolType: '',
    protocolData: '',
    members: [],
    authorizedOperations: NO_OPERATIONS,
  }
}

/** Filters are case-insensitive, and an empty filter matches every group. */
export function listGroups(
  groups: Iterable<Group>,
  { statesFilter, typesFilter }: Pick<ListGroupsRequest, 'statesFilter' | 'typesFilter'>,
): ListedGroup[] {
  // Kafka matches the streams group state NotReady only in this spelling.
  const states = statesFilter.map((state) => state.replace(/^not_ready$/i, 'NotReady'))
  return [...groups]
    .filter(({ state, type }) => isWanted(states, state) && isWanted(typesFilter, type))
    .map((group) => ({
      groupId: group.groupId,
      protocolType: group.protocolType ?? '',
      groupState: group.state,
      groupType: group.type,
    }))
}

function describeMember(member: Member, protocol: string | null): DescribedGroupMember {
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    memberMetadata: protocol === null ? NO_BYTES : member.metadata(protocol),
    memberAssignment: member.assignment,
  }
}

function isWanted(filter: readonly string[], name: string): boolean {
  return filter.length === 0 || filter.some((each) => each.toLowerCase() === name.toLowerCase())
}
