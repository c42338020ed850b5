import type { Mutant } from './mutant.ts'

/** Bugs of followers: what they take from a leader, and where they cut. */
export const FOLLOWER_MUTANTS: readonly Mutant[] = [
  {
    name: 'one-step-truncation',
    says: 'a leader compares only epoch end offsets, so one truncation seems enough after two fast failovers (before KIP-279)',
    invariants: ['R1', 'R2', 'R14', 'D9', 'CRASH'],
    profile: 'data',
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const isDiverging = end.epoch < entry.lastFetchedEpoch || end.endOffset < entry.fetchOffset',
    replace: 'const isDiverging = end.endOffset < entry.fetchOffset',
    maxSeeds: 1000,
  },
  {
    name: 'divergence-not-told',
    says: 'a leader does not report the diverging epoch to a diverged follower (KIP-595)',
    invariants: ['R1', 'R2', 'R8', 'R7', 'R15', 'D9', 'D3', 'CRASH'],
    profile: 'data',
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const diverging = entry.lastFetchedEpoch === -1 ? null : divergence(partition, entry)',
    replace: 'const diverging = null as ReturnType<typeof divergence>',
    maxSeeds: 1000,
  },
  {
    name: 'cut-at-the-leaders-end-of-another-epoch',
    says: 'a follower that lacks the leader’s epoch truncates to the end of that epoch instead of its own',
    invariants: ['R1', 'R2', 'R14', 'L2', 'D9'],
    profile: 'data',
    file: 'broker/replica/follower/follower-truncation.ts',
    find: `  const common = own.epoch === leaderEpoch ? leaderEndOffset : Infinity
  return Math.min(own.endOffset, common, log.logEndOffset)`,
    replace: `  return Math.min(leaderEndOffset, log.logEndOffset)`,
    maxSeeds: 1000,
  },
  {
    name: 'answers-matched-by-topic-only',
    says: 'a follower applies the fetch response for a topic’s last partition to all of its partitions',
    invariants: ['R1', 'R3', 'R10', 'R14', 'R15', 'L2', 'CRASH'],
    profile: 'data',
    file: 'broker/replica/follower/follower-fetcher.ts',
    find: 'const fetched = fetchedByIndex?.get(data.partitionIndex)',
    replace: 'const fetched = [...(fetchedByIndex?.values() ?? [])].at(-1)',
    maxSeeds: 1000,
  },
  {
    name: 'follower-trusts-its-own-end',
    says: 'a follower uses its log end offset as its high watermark',
    invariants: ['R10', 'D3', 'R2'],
    profile: 'data',
    file: 'broker/replica/follower/follower-append.ts',
    find: 'Math.min(data.highWatermark, log.logEndOffset)',
    replace: 'log.logEndOffset',
    maxSeeds: 1000,
  },
  {
    name: 'high-watermark-only-with-records',
    says: 'a follower updates its high watermark only from responses with records, so it misses the last update',
    invariants: ['D9', 'L2'],
    profile: 'data',
    file: 'broker/replica/follower/follower-append.ts',
    find: 'const hasMoved = highWatermark !== log.highWatermark',
    replace: 'const hasMoved = hasRecords && highWatermark !== log.highWatermark',
    maxSeeds: 1000,
  },
  {
    name: 'resigned-leader-keeps-its-role',
    says: 'a deposed leader adopts the new epoch and keeps leading',
    invariants: ['R5', 'R1', 'R4', 'R14', 'CRASH'],
    profile: 'data',
    file: 'broker/replica/partition.ts',
    find: `    const wasLeader = this.#role !== null
    this.#role = null
`,
    replace: `    const wasLeader = this.#role !== null
`,
    maxSeeds: 1000,
  },
  {
    name: 'cut-to-the-checkpoint-on-start',
    says: 'a restarting replica truncates to its checkpointed high watermark (Kafka before KIP-101)',
    invariants: ['R8', 'R7', 'R14', 'R15', 'D1'],
    profile: 'data',
    file: 'broker/replica/hosted-partitions.ts',
    find: '    log.updateHighWatermark(committedUpTo(log, checkpoints.highWatermark(key)))\n',
    replace:
      '    log.updateHighWatermark(committedUpTo(log, checkpoints.highWatermark(key)))\n    log.truncateTo(log.highWatermark)\n',
    maxSeeds: 1000,
  },
]
