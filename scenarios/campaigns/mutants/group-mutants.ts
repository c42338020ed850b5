import { mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in the group coordinator. */
export const GROUP_MUTANTS: readonly Mutant[] = mutantsOf('groups', [
  {
    name: 'stale-generation-accepted',
    says: 'a member from an earlier generation can still commit offsets',
    invariants: ['stale-commits-rejected', 'committed-offset-current', 'delivery-semantics'],
    file: 'broker/group/classic-group.ts',
    find: 'if (generation !== this.generation) return ErrorCode.ILLEGAL_GENERATION',
    replace: 'if (generation > this.generation) return ErrorCode.ILLEGAL_GENERATION',
  },
  {
    name: 'offsets-cache-differs-from-replay',
    says: 'the coordinator applies records to its state although the log rejected them',
    invariants: [
      'group-state-matches-log',
      'committed-offset-current',
      'delivery-semantics',
      'generations-increase',
      'CRASH',
    ],
    file: 'broker/coordinator/shard-host.ts',
    find: `    if (error !== ErrorCode.NONE) return error
    assert(
      lastOffset >=`,
    replace: `    if (error !== ErrorCode.NONE) {
      for (const { key, value } of records) {
        this.shard.replay({ offset: this.#lastOffset, key, value, producerId: NO_PRODUCER_ID })
      }
      return error
    }
    assert(
      lastOffset >=`,
  },
  {
    name: 'assignments-by-place',
    says: 'every member receives the first assignment that the group leader sent',
    invariants: ['single-owner'],
    file: 'broker/group/membership.ts',
    find: 'assignment: assignments.get(memberId) ?? NO_BYTES,',
    replace: 'assignment: assignments.values().next().value ?? assignments.get(memberId),',
  },
  {
    name: 'generation-not-raised',
    says: 'a rebalance does not bump the generation, so evicted members can still commit',
    invariants: [
      'generations-increase',
      'single-owner',
      'stale-commits-rejected',
      'committed-offset-current',
    ],
    file: 'broker/group/classic-group.ts',
    find: 'this.generation += 1\n',
    replace: 'this.generation = Math.max(1, this.generation)\n',
  },
  {
    name: 'late-sync-gets-nothing',
    says: 'a member whose SyncGroup arrives after the leader’s gets an empty assignment',
    invariants: ['group-stabilizes', 'consumers-catch-up', 'delivery-semantics'],
    file: 'broker/group/membership.ts',
    find: 'response: syncResponse(group, group.member(memberId).assignment) }',
    replace: 'response: syncResponse(group, NO_BYTES) }',
  },
  {
    name: 'commit-of-a-stranger-accepted',
    says: 'a non-member can commit offsets if it knows the generation',
    invariants: ['stale-commits-rejected', 'committed-offset-current'],
    file: 'broker/group/classic-group.ts',
    find: `    const error = this.validateMember(memberId, groupInstanceId)
    if (error !== ErrorCode.NONE) return error
    if (generation`,
    replace: `    if (generation`,
  },
  {
    name: 'coordinator-answers-before-commit',
    says: 'the coordinator responds once its record is in the local log, before it is replicated',
    invariants: ['committed-offset-current', 'generations-increase', 'acknowledged-writes-survive'],
    file: 'broker/coordinator/shard-host.ts',
    find: 'const isCommitted = this.#log.highWatermark(this.#partition) > this.#lastOffset',
    replace: 'const isCommitted = this.#log.highWatermark(this.#partition) >= 0',
  },
  {
    name: 'uncommitted-not-loaded',
    says: 'a new coordinator does not load records above its high watermark, although they will be committed',
    invariants: [
      'group-state-matches-log',
      'committed-offset-current',
      'generations-increase',
      'CRASH',
    ],
    file: 'broker/coordinator/loader.ts',
    find: `    if (header.lastOffset < this.#offsetNext) return
    const batch = { bytes, header, position }`,
    replace: `    if (header.lastOffset < this.#offsetNext) return
    if (header.lastOffset >= this.#options.log.highWatermark(this.#options.partition)) {
      this.#offsetNext = header.lastOffset + 1
      return
    }
    const batch = { bytes, header, position }`,
  },
  {
    name: 'committed-offset-of-the-record',
    says: 'the offset of the last processed record is committed instead of the next offset',
    invariants: ['committed-offset-current', 'delivery-semantics', 'reads-in-order'],
    file: 'broker/group/offsets.ts',
    find: 'offset: partition.committedOffset,',
    replace: 'offset: Math.max(0, partition.committedOffset - 1),',
  },
  {
    name: 'subscription-of-the-first-join',
    says: 'the group leader receives members’ original subscriptions instead of their currently owned partitions',
    invariants: ['cooperative-handover', 'single-owner'],
    file: 'broker/group/join.ts',
    find: 'group.setProtocols(member, copyProtocols(request.protocols))',
    replace:
      'if (!request.protocols.length) group.setProtocols(member, copyProtocols(request.protocols))',
  },
  {
    name: 'static-return-rebalances',
    says: 'the coordinator rebalances when a static member returns',
    invariants: ['static-membership'],
    file: 'broker/group/join.ts',
    find: 'if (next === group.protocolName) {',
    replace: 'if (next === group.protocolName && group.members.size === 0) {',
  },
  {
    name: 'given-before-released',
    says: 'a partition is assigned to its next owner before the previous one has revoked it (KIP-848)',
    invariants: ['single-owner', 'delivery-semantics'],
    file: 'broker/group/consumer/reconcile.ts',
    find: 'if (to.isOwned(topicId, partition) && !isOwn) isWaiting = true',
    replace: 'if (to.isOwned(topicId, partition) && isOwn) isWaiting = true',
  },
  {
    name: 'any-member-epoch-commits',
    says: 'a member can commit with a stale epoch, even for partitions that it never owned (KIP-848)',
    invariants: ['stale-commits-rejected', 'committed-offset-current'],
    file: 'broker/group/consumer/consumer-group.ts',
    find: 'if (epoch === null || generation < epoch) return stale',
    replace: 'if (epoch !== null && generation > epoch) return stale',
  },
  {
    name: 'offsets-of-the-wrong-order',
    says: 'OffsetFetch returns the committed offset of the previous partition',
    invariants: ['delivery-semantics', 'committed-offset-current', 'reads-in-order'],
    file: 'broker/group/offsets.ts',
    find: 'return fetchedOffset(partitionIndex, store.get(groupId, name, partitionIndex))',
    replace:
      'return fetchedOffset(partitionIndex, store.get(groupId, name, Math.max(0, partitionIndex - 1)))',
  },
])
