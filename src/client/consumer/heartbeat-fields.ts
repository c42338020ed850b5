import type { ConsumerGroupHeartbeatRequest } from '../../wire/messages/68-consumer-group-heartbeat.ts'

/** What a member reads: topics by name, or those that an RE2 pattern finds at the broker. */
export interface MemberSubscription {
  readonly topics: readonly string[]
  readonly regex: string | null
}

export interface HeartbeatFieldsOptions {
  readonly groupId: string
  readonly groupInstanceId: string | null
  readonly rackId: string | null
  readonly rebalanceTimeoutMs: number
  readonly serverAssignor: string | null
}

export type OwnedPartitions = NonNullable<ConsumerGroupHeartbeatRequest['topicPartitions']>

type Fields = Omit<ConsumerGroupHeartbeatRequest, 'memberId' | 'memberEpoch'>

const NO_REGEX = ''

/** What ConsumerGroupHeartbeat tells of a member: all at first, then only what has changed since. */
export class HeartbeatFields {
  readonly #options: HeartbeatFieldsOptions
  #told: { names: string; regex: string; owned: string } | null = null

  constructor(options: HeartbeatFieldsOptions) {
    this.#options = options
  }

  /** The coordinator may not know any more, or not yet, what it was told: the next request has everything. */
  forget(): void {
    this.#told = null
  }

  next({ topics, regex }: MemberSubscription, owned: OwnedPartitions, isJoin: boolean): Fields {
    const { groupId, groupInstanceId, rackId, rebalanceTimeoutMs, serverAssignor } = this.#options
    const names = [...topics].sort()
    const now = { names: names.join(), regex: regex ?? NO_REGEX, owned: JSON.stringify(owned) }
    const told = isJoin ? null : this.#told
    this.#told = now
    const isFull = told === null
    return {
      groupId,
      instanceId: groupInstanceId,
      rackId: isFull ? rackId : null,
      rebalanceTimeoutMs: isFull ? rebalanceTimeoutMs : -1,
      subscribedTopicNames: isFull || told.names !== now.names ? names : null,
      subscribedTopicRegex: regexToTell(regex, told?.regex ?? NO_REGEX, isFull),
      serverAssignor: isFull ? serverAssignor : null,
      topicPartitions: isFull || told.owned !== now.owned ? owned : null,
    }
  }
}

/** An empty text takes an earlier pattern back. */
function regexToTell(regex: string | null, told: string, isFull: boolean): string | null {
  if (isFull) return regex
  return (regex ?? NO_REGEX) === told ? null : (regex ?? NO_REGEX)
}
