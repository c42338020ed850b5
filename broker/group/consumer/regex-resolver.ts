import { PatternError } from '../../../src/base/patterns/pattern-error.ts'
import { compileRe2, re2Problem } from '../../../src/base/patterns/re2.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import {
  NO_OUTCOME,
  type CoordinatorRecord,
  type CoordinatorResult,
} from '../../coordinator/outcome.ts'
import type { ShardContext } from '../group.ts'
import { isSameSet } from '../modern/assignment.ts'
import { ConsumerGroup, topicsOfMembers } from './consumer-group.ts'
import { regexOf, type ConsumerMember, type ResolvedRegex } from './consumer-member.ts'
import { groupEpochRecord, regexRecord, regexTombstone } from './consumer-records.ts'
import { GroupError } from '../modern/group-error.ts'

const MIN_REFRESH_INTERVAL_MS = 10_000

/** A member's regex is unchanged, changed and unresolved, or changed and already resolved. */
export type RegexChange = 'same' | 'updated' | 'resolved'

/** Whether a client may describe a topic. A regex matches only such topics, as in Kafka. */
export type TopicFilter = (topic: string) => boolean

/**
 * Resolves RE2 subscriptions to topics. All regexes of a group are resolved together in a separate
 * operation, and assignments use the persisted result.
 */
export class RegexResolver {
  readonly #context: ShardContext
  /** The metadata offset at which a topic was last created. */
  #newTopicsVersion = -1

  constructor(context: ShardContext) {
    this.#context = context
  }

  /** Marks resolved regexes as stale, after topic creation or loading. */
  onNewTopics(): void {
    this.#newTopicsVersion = this.#context.topics.version()
  }

  update(
    group: ConsumerGroup,
    before: ConsumerMember,
    member: ConsumerMember,
    records: CoordinatorRecord[],
    mayDescribe?: TopicFilter,
  ): RegexChange | GroupError {
    const [oldRegex, newRegex] = [regexOf(before), regexOf(member)]
    const isNew = newRegex !== oldRegex && newRegex !== null && group.regexMembers(newRegex) === 0
    const problem = isNew ? re2Problem(newRegex) : null
    if (problem !== null) {
      const what = `SubscribedTopicRegex \`${newRegex}\` is not a valid regular expression`
      return new GroupError(ErrorCode.INVALID_REGULAR_EXPRESSION, `${what}: ${problem}.`)
    }
    if (oldRegex !== null && newRegex !== oldRegex && group.regexMembers(oldRegex) === 1) {
      records.push(regexTombstone(group.groupId, oldRegex))
    }
    if (mayDescribe !== undefined) this.#refreshIfDue(group, member, isNew, mayDescribe)
    if (before.subscribedTopicRegex === member.subscribedTopicRegex) return 'same'
    const isKnown = newRegex === null ? oldRegex !== null : group.regexes.has(newRegex) && !isNew
    return isKnown ? 'resolved' : 'updated'
  }

  /** Tombstones for the regexes that only the `leaving` members use. */
  tombstonesFor(group: ConsumerGroup, leaving: ReadonlySet<string>): readonly CoordinatorRecord[] {
    const staying = [...group.members.values()].filter(({ memberId }) => !leaving.has(memberId))
    const kept = new Set(staying.map(regexOf))
    const released = new Set([...leaving].map((memberId) => regexOf(group.members.get(memberId))))
    return [...released].flatMap((regex) =>
      regex === null || kept.has(regex) ? [] : [regexTombstone(group.groupId, regex)],
    )
  }

  #refreshIfDue(
    group: ConsumerGroup,
    member: ConsumerMember,
    isNew: boolean,
    mayDescribe: TopicFilter,
  ): void {
    if (regexOf(member) === null && !group.hasRegexMembers) return
    const { clock, config, timers } = this.#context
    const wanted = new Set([...group.membersWith(member)].map(regexOf))
    wanted.delete(null)
    const timer = `group-regex ${group.groupId}`
    if (wanted.size === 0 || timers.has(timer)) return
    const [last] = group.regexes.values()
    const nowMs = clock.wallMs()
    const lastMs = last?.timestampMs ?? -Infinity
    if (nowMs <= lastMs + MIN_REFRESH_INTERVAL_MS) return
    const isDue =
      isNew ||
      wanted.size !== group.regexes.size ||
      (last?.version ?? 0) < this.#newTopicsVersion ||
      nowMs > lastMs + config.consumerRegexRefreshIntervalMs
    if (!isDue) return
    const regexes = [...wanted].filter((regex) => regex !== null)
    timers.schedule(timer, 0, () => this.#resolve(group.groupId, regexes, mayDescribe))
  }

  /** Persists the topics that each regex matches, and bumps the group epoch if they changed. */
  #resolve(
    groupId: string,
    regexes: readonly string[],
    mayDescribe: TopicFilter,
  ): CoordinatorResult<never> {
    const { clock, groups, hashes, topics } = this.#context
    const group = groups.get(groupId)
    if (!(group instanceof ConsumerGroup)) return NO_OUTCOME
    const names = [...topics.names()].filter(mayDescribe)
    const [version, timestampMs] = [topics.version(), clock.wallMs()]
    const resolved = new Map(group.regexes)
    const records: CoordinatorRecord[] = []
    let hasChanged = false
    for (const regex of regexes) {
      if (group.regexMembers(regex) === 0) continue
      const pattern = compileRe2(regex)
      const found = new Set(
        pattern instanceof PatternError ? [] : names.filter((name) => pattern.testExact(name)),
      )
      const known = group.regexes.get(regex)?.topics ?? new Set<string>()
      if (!isSameSet(found, known)) hasChanged = true
      const next: ResolvedRegex = { topics: found, version, timestampMs }
      resolved.set(regex, next)
      records.push(regexRecord(groupId, regex, next))
    }
    const hash = hashes.groupHash(topicsOfMembers(group.members.values(), resolved))
    if (hasChanged || hash !== group.metadataHash) {
      const groupEpoch = group.groupEpoch + 1
      records.push(groupEpochRecord(groupId, groupEpoch, hash))
      group.refreshed(groupEpoch)
    }
    return { records }
  }
}
