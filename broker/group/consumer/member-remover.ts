import { assert } from '../../../src/base/assert.ts'
import type { CoordinatorRecord, CoordinatorResult } from '../../coordinator/outcome.ts'
import { ClassicGroup } from '../classic-group.ts'
import type { ShardContext } from '../group.ts'
import type { Rebalance } from '../rebalance.ts'
import { groupMetadataRecord } from '../records.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './consumer-member.ts'
import {
  consumerGroupTombstones,
  groupEpochRecord,
  memberTombstones,
  targetRecord,
} from './consumer-records.ts'
import type { ConsumerTimers } from './consumer-timers.ts'
import { downgradedValue, mayDowngrade, protocolsOf, type DowngradedMember } from './migration.ts'
import type { RegexResolver } from './regex-resolver.ts'

/** Removes members, and downgrades the group when its last consumer-protocol member leaves. */
export class MemberRemover {
  readonly #context: ShardContext
  readonly #rebalance: Rebalance
  readonly #timers: ConsumerTimers
  readonly #regexes: RegexResolver

  constructor(
    context: ShardContext,
    dependencies: {
      readonly rebalance: Rebalance
      readonly timers: ConsumerTimers
      readonly regexes: RegexResolver
    },
  ) {
    this.#context = context
    this.#rebalance = dependencies.rebalance
    this.#timers = dependencies.timers
    this.#regexes = dependencies.regexes
  }

  /** Bumps the group epoch, so that the members' partitions are reassigned. */
  remove(group: ConsumerGroup, members: readonly ConsumerMember[]): CoordinatorResult<never> {
    const { groupId } = group
    const leaving = new Set(members.map(({ memberId }) => memberId))
    if (leaving.size === 0) return { records: [] }
    const staying = [...group.members.values()].filter(({ memberId }) => !leaving.has(memberId))
    if (mayDowngrade(staying, this.#context.config)) {
      const kept = staying.map((member) => ({ member, target: group.targetOf(member.memberId) }))
      const ids = [...group.members.keys()]
      return this.downgrade(group, kept, ids, 'its last consumer left', leaving)
    }
    const hash = this.#context.hashes.groupHash(group.topicsWithout(leaving))
    const epoch = group.groupEpoch + 1
    // Without a timestamp, the assignment interval does not delay the next member.
    const isSettled = staying.length === 0 && this.#context.config.rules.settlesEmptyGroups
    return {
      records: [
        ...[...leaving].flatMap((memberId) => memberTombstones(groupId, memberId)),
        ...this.#regexes.tombstonesFor(group, leaving),
        groupEpochRecord(groupId, epoch, hash),
        ...(isSettled ? [targetRecord(groupId, epoch, 0)] : []),
      ],
      onAppended: () => {
        for (const memberId of leaving) this.#timers.cancelAll(groupId, memberId)
      },
    }
  }

  /**
   * Converts the group to a classic group, which rebalances if `reason` is set. `recorded` lists
   * the member IDs whose records must be deleted.
   */
  downgrade(
    group: ConsumerGroup,
    staying: readonly DowngradedMember[],
    recorded: readonly string[],
    reason: string | null,
    leaving: Iterable<string> = [],
  ): CoordinatorResult<never> & { readonly records: readonly CoordinatorRecord[] } {
    const { groupId } = group
    const value = downgradedValue(group.groupEpoch, staying, this.#context)
    return {
      records: [
        ...consumerGroupTombstones(groupId, recorded, [...group.regexes.keys()]),
        groupMetadataRecord(groupId, value),
      ],
      onAppended: () => {
        const classic = this.#context.groups.get(groupId)
        assert(classic instanceof ClassicGroup, `Replay did not downgrade group ${groupId}`)
        for (const memberId of leaving) this.#timers.cancelAll(groupId, memberId)
        for (const { member } of staying) {
          const own = classic.member(member.memberId)
          // The record stores only the selected protocol, so restore the member's full list.
          classic.setProtocols(own, protocolsOf(member))
          this.#timers.cancelAll(groupId, member.memberId)
          this.#rebalance.keepAlive(classic, own)
        }
        if (reason !== null) this.#rebalance.prepare(classic, `downgraded: ${reason}`)
      },
    }
  }
}
