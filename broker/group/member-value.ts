import { WireError } from '../../src/base/errors.ts'
import { consumerProtocolSubscription } from '../../src/wire/messages/data.ts'
import { Reader } from '../../src/wire/reader.ts'
import type { MemberMetadata } from '../../src/wire/records/group-coordinator.ts'
import { decodeMessage } from '../../src/wire/schema.ts'
import { Member } from './member.ts'

const NO_BYTES = Buffer.alloc(0)

export function memberValueOf(member: Member, protocolName: string | null): MemberMetadata {
  return {
    memberId: member.memberId,
    groupInstanceId: member.groupInstanceId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    rebalanceTimeout: member.rebalanceTimeoutMs,
    sessionTimeout: member.sessionTimeoutMs,
    subscription: protocolName === null ? NO_BYTES : member.metadata(protocolName),
    assignment: member.assignment,
  }
}

/** Builds a member from its record. A live member keeps the protocols that the record omits. */
export function memberOf(
  value: MemberMetadata,
  protocolName: string,
  live: Member | undefined,
): Member {
  const isKnown = live?.protocol(protocolName)?.metadata.equals(value.subscription) === true
  const member = new Member({
    memberId: value.memberId,
    groupInstanceId: value.groupInstanceId,
    clientId: value.clientId,
    clientHost: value.clientHost,
    rebalanceTimeoutMs:
      value.rebalanceTimeout === -1 ? value.sessionTimeout : value.rebalanceTimeout,
    sessionTimeoutMs: value.sessionTimeout,
    protocols: isKnown
      ? live.protocols
      : [{ name: protocolName, metadata: Buffer.from(value.subscription) }],
    assignment: Buffer.from(value.assignment),
  })
  member.isNew = live?.isNew ?? false
  return member
}

/** The topics of a consumer's subscription; null when it cannot be read. */
export function subscribedTopicsOf(metadata: Buffer): readonly string[] | null {
  const reader = new Reader(metadata)
  try {
    reader.int16()
    // Newer versions only append fields, so version 0 reads the topics of all of them.
    return decodeMessage(consumerProtocolSubscription, 0, reader).topics
  } catch (error) {
    if (error instanceof WireError) return null
    throw error
  }
}
