import type { ConsumerGroupHeartbeatRequest } from '../../wire/messages/68-consumer-group-heartbeat.ts'

/** Topic names, or an RE2 pattern that the broker matches. */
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

/** Builds ConsumerGroupHeartbeat requests: all fields at first, then only those that changed. */
export class HeartbeatFields {
  readonly #options: HeartbeatFieldsOptions
  #lastSent: { names: string; regex: string; owned: string } | null = null

  constructor(options: HeartbeatFieldsOptions) {
    this.#options = options
  }

  /** Makes the next request include all fields. */
  reset(): void {
    this.#lastSent = null
  }

  next({ topics, regex }: MemberSubscription, owned: OwnedPartitions, isJoin: boolean): Fields {
    const { groupId, groupInstanceId, rackId, rebalanceTimeoutMs, serverAssignor } = this.#options
    const names = [...topics].sort()
    const now = { names: names.join(), regex: regex ?? NO_REGEX, owned: JSON.stringify(owned) }
    const lastSent = isJoin ? null : this.#lastSent
    this.#lastSent = now
    const isFull = lastSent === null
    return {
      groupId,
      instanceId: groupInstanceId,
      rackId: isFull ? rackId : null,
      rebalanceTimeoutMs: isFull ? rebalanceTimeoutMs : -1,
      subscribedTopicNames: isFull || lastSent.names !== now.names ? names : null,
      subscribedTopicRegex: regexToSend(regex, lastSent?.regex ?? NO_REGEX, isFull),
      serverAssignor: isFull ? serverAssignor : null,
      topicPartitions: isFull || lastSent.owned !== now.owned ? owned : null,
    }
  }
}

/** Null means unchanged, and an empty string clears the previous pattern. */
function regexToSend(regex: string | null, lastSent: string, isFull: boolean): string | null {
  if (isFull) return regex
  return (regex ?? NO_REGEX) === lastSent ? null : (regex ?? NO_REGEX)
}
