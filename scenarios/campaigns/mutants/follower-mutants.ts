import { LOGS_DIVERGE, REPLICA_INCOMPLETE, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in followers: appending fetched records and truncating. */
export const FOLLOWER_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'one-step-truncation',
    says: 'a leader compares only epoch end offsets, so one truncation seems enough after two fast failovers (before KIP-279)',
    invariants: [...LOGS_DIVERGE, 'safe-truncation', 'replicas-converge', 'CRASH'],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const isDiverging = end.epoch < entry.lastFetchedEpoch || end.endOffset < entry.fetchOffset',
    replace: 'const isDiverging = end.endOffset < entry.fetchOffset',
  },
  {
    name: 'divergence-not-told',
    says: 'a leader does not report the diverging epoch to a diverged follower (KIP-595)',
    invariants: [
      ...LOGS_DIVERGE,
      ...REPLICA_INCOMPLETE,
      'stale-fetches-ignored',
      'replicas-converge',
      'reads-are-stable',
      'CRASH',
    ],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const diverging = entry.lastFetchedEpoch === -1 ? null : divergence(partition, entry)',
    replace: 'const diverging = null as ReturnType<typeof divergence>',
  },
  {
    name: 'cut-at-the-leaders-end-of-another-epoch',
    says: 'a follower that lacks the leader’s epoch truncates to the end of that epoch instead of its own',
    invariants: [...LOGS_DIVERGE, 'safe-truncation', 'partitions-recover', 'replicas-converge'],
    file: 'broker/replica/follower/follower-truncation.ts',
    find: `  const common = own.epoch === leaderEpoch ? leaderEndOffset : Infinity
  return Math.min(own.endOffset, common, log.logEndOffset)`,
    replace: `  return Math.min(leaderEndOffset, log.logEndOffset)`,
  },
  {
    name: 'answers-matched-by-topic-only',
    says: 'a follower applies the fetch response for a topic’s last partition to all of its partitions',
    invariants: [
      'log-matching',
      'offsets-increase',
      'high-watermark-bounded',
      'safe-truncation',
      'stale-fetches-ignored',
      'partitions-recover',
      'CRASH',
    ],
    file: 'broker/replica/follower/requested-partitions.ts',
    find: 'return this.#byTopic.get(topicId)?.get(partition)',
    replace: 'return [...(this.#byTopic.get(topicId)?.values() ?? [])].at(-1)',
  },
  {
    name: 'follower-trusts-its-own-end',
    says: 'a follower uses its log end offset as its high watermark',
    invariants: ['high-watermark-bounded', 'reads-are-stable', 'replicas-agree'],
    file: 'broker/replica/follower/follower-append.ts',
    find: 'Math.min(data.highWatermark, log.logEndOffset)',
    replace: 'log.logEndOffset',
  },
  {
    name: 'high-watermark-only-with-records',
    says: 'a follower updates its high watermark only from responses with records, so it misses the last update',
    invariants: ['replicas-converge', 'partitions-recover'],
    file: 'broker/replica/follower/follower-append.ts',
    find: 'const hasMoved = highWatermark !== log.highWatermark',
    replace: 'const hasMoved = hasRecords && highWatermark !== log.highWatermark',
  },
  {
    name: 'resigned-leader-keeps-its-role',
    says: 'a deposed leader adopts the new epoch and keeps leading',
    invariants: [
      'one-leader-per-epoch',
      'log-matching',
      'real-time-order',
      'safe-truncation',
      'CRASH',
    ],
    file: 'broker/replica/partition.ts',
    find: `    const wasLeader = this.#role !== null
    this.#role = null
`,
    replace: `    const wasLeader = this.#role !== null
`,
  },
  {
    name: 'cut-to-the-checkpoint-on-start',
    says: 'a restarting replica truncates to its checkpointed high watermark (Kafka before KIP-101)',
    invariants: [
      ...REPLICA_INCOMPLETE,
      'safe-truncation',
      'stale-fetches-ignored',
      'acknowledged-writes-survive',
    ],
    file: 'broker/replica/hosted-partitions.ts',
    find: '    log.updateHighWatermark(committedUpTo(log, checkpoints.highWatermark(key)))\n',
    replace:
      '    log.updateHighWatermark(committedUpTo(log, checkpoints.highWatermark(key)))\n    log.truncateTo(log.highWatermark)\n',
  },
])
