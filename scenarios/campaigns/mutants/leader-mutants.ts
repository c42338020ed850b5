import { REPLICA_INCOMPLETE, WRITES_LOST, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in partition leaders: the high watermark, ISR changes and responses. */
export const LEADER_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'strict-min-isr-off',
    says: 'the high watermark advances while the ISR is below min.insync.replicas (Kafka before KIP-966)',
    invariants: ['high-watermark-bounded', 'acks-all-waits'],
    file: 'broker/replica/leader-role.ts',
    find: 'if (this.inSync.committed.size < minInsyncReplicas) return null',
    replace: 'if (this.inSync.committed.size < 1) return null',
  },
  {
    name: 'min-isr-checked-after-append',
    says: 'min.insync.replicas is checked after the append, but the error says that nothing was written (KAFKA-13574)',
    invariants: ['failed-writes-invisible', 'no-duplicates', 'sequence-gaps-rejected'],
    file: 'broker/replica/partition.ts',
    find: `    if (requiredAcks === -1 && isUnderMinIsr) return this.#rejectUnderMinIsr()
    const result = this.log.stageAsLeader(records, {
      leaderEpoch: this.#leaderEpoch,
      nowMs: clock.wallMs(),
      clientNowMs: clock.clientWallMs?.(),
      origin,
      isTopicCompacted: this.#config.log.cleanupPolicy.includes('compact'),
      guard: transaction.guard,
      transactionVersion: transaction.transactionVersion,
      scan,
    })
`,
    replace: `    const result = this.log.stageAsLeader(records, {
      leaderEpoch: this.#leaderEpoch,
      nowMs: clock.wallMs(),
      clientNowMs: clock.clientWallMs?.(),
      origin,
      isTopicCompacted: this.#config.log.cleanupPolicy.includes('compact'),
      guard: transaction.guard,
      transactionVersion: transaction.transactionVersion,
      scan,
    })
    if (requiredAcks === -1 && isUnderMinIsr) {
      this.#stagedFrom ??= endBefore
      return this.#rejectUnderMinIsr()
    }
`,
  },
  {
    name: 'unheard-follower-not-waited-for',
    says: 'a new leader’s high watermark ignores ISR members that have not fetched from it yet',
    invariants: ['high-watermark-bounded', ...WRITES_LOST],
    file: 'broker/replica/leader-role.ts',
    find: 'if (follower.logEndOffset >= upTo) continue',
    replace: 'if (follower.logEndOffset >= upTo || follower.logEndOffset < 0) continue',
  },
  {
    name: 'isr-admits-with-the-first-fetch',
    says: 'a follower joins the ISR on its first fetch, however far behind it is',
    invariants: [
      ...REPLICA_INCOMPLETE,
      'high-watermark-bounded',
      'high-watermark-monotonic',
      'safe-truncation',
      'acknowledged-writes-survive',
    ],
    file: 'broker/replica/leader-role.ts',
    find: 'follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.epochStartOffset',
    replace: 'follower.logEndOffset >= Math.min(0, highWatermark, this.epochStartOffset)',
  },
  {
    name: 'isr-proposal-rolled-back-unanswered',
    says: 'a leader rolls back an ISR proposal that got no response, although the controller may have accepted it (KIP-497)',
    invariants: ['leader-waits-for-isr', 'high-watermark-bounded', ...WRITES_LOST],
    file: 'broker/replica/isr-updates.ts',
    find: `if (outcome === 'retry' && !isSuperseded) this.#retry(update)`,
    replace: `if (outcome === 'retry' && !isSuperseded && isStillProposed(update)) {
        update.partition.leaderRole?.inSync.rollBack()
      }`,
  },
  {
    name: 'fetch-of-a-past-life-counts',
    says: 'a fetch sent before a broker’s restart still counts towards its position (KIP-903)',
    invariants: ['stale-fetches-ignored', 'high-watermark-bounded', ...WRITES_LOST, 'CRASH'],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'return partition.isStaleBrokerEpoch(reader.brokerId, reader.brokerEpoch)\n    ? ErrorCode.NOT_LEADER_OR_FOLLOWER\n    : ErrorCode.NONE',
    replace: 'return ErrorCode.NONE',
  },
  {
    name: 'diverging-fetch-counts',
    says: 'a leader counts a follower’s fetch offset before checking that their logs have not diverged',
    invariants: [
      'stale-fetches-ignored',
      'high-watermark-bounded',
      ...REPLICA_INCOMPLETE,
      'safe-truncation',
      'replicas-agree',
      'acknowledged-writes-survive',
      'reads-are-stable',
    ],
    file: 'broker/replica/fetch/partition-read.ts',
    find: `  if (diverging !== null) {
    partition.emit(`,
    replace: `  if (diverging !== null) {
    if (reader.kind === 'follower') {
      const { brokerId, brokerEpoch } = reader
      const { logStartOffset, currentLeaderEpoch: leaderEpoch } = entry
      const fetch = { brokerId, brokerEpoch, leaderEpoch, offset: fetchOffset, logStartOffset }
      if (leaderEpoch !== -1) onFollowerFetch(partition, fetch)
    }
    partition.emit(`,
  },
  {
    name: 'consumer-sees-the-log-end',
    says: 'consumers read up to the log end offset, past the high watermark',
    invariants: ['reads-are-stable', 'reads-in-order'],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'return reader.isCommittedOnly ? log.lastStableOffset : log.highWatermark',
    replace: 'return reader.isCommittedOnly ? log.lastStableOffset : log.logEndOffset',
  },
  {
    name: 'latest-offset-answered-too-early',
    says: 'a new leader returns its high watermark as the latest offset before it reaches its epoch’s start (before KIP-207)',
    invariants: ['high-watermark-monotonic'],
    file: 'broker/replica/offset-lookup.ts',
    find: 'const isLagging = isClient && (partition.leaderRole?.epochStartOffset ?? -1) > log.highWatermark',
    replace: 'const isLagging = isClient && partition.leaderRole === null',
  },
  {
    name: 'latest-offset-is-the-log-end',
    says: 'ListOffsets returns the log end offset, which can decrease after a failover',
    invariants: ['high-watermark-monotonic'],
    file: 'broker/replica/offset-lookup.ts',
    find: 'return isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.highWatermark',
    replace: 'return isolationLevel === READ_COMMITTED ? log.lastStableOffset : log.logEndOffset',
  },
  {
    name: 'waiting-fetch-gets-the-newest',
    says: 'a delayed fetch returns only the newest batch when several have arrived',
    invariants: [
      'reads-in-order',
      'delivery-semantics',
      'offsets-increase',
      'partitions-recover',
      'consumers-catch-up',
    ],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const offset = request.entry.fetchOffset\n',
    replace: `const from = request.entry.fetchOffset
  const offset = request.updatesFollower ? from : Math.max(from, endOffset - 1)
`,
  },
  {
    name: 'long-poll-without-waiting',
    says: 'followers fetch again immediately when there is no new data',
    invariants: ['cluster-goes-idle'],
    file: 'broker/replica/follower/follower-fetcher.ts',
    find: 'maxWaitMs: settings.waitMaxMs,',
    replace: 'maxWaitMs: 0,',
  },
  {
    name: 'short-of-replicas-for-ever',
    says: 'a leader that once had too few in-sync replicas keeps rejecting writes after they return',
    invariants: ['requests-complete', 'CRASH'],
    file: 'broker/replica/partition.ts',
    find: 'if (requiredAcks === -1 && isUnderMinIsr)',
    replace: `if (isUnderMinIsr) Object.assign(role, { wasShort: true })
    if (requiredAcks === -1 && 'wasShort' in role)`,
  },
])
