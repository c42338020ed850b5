import type { Mutant } from './mutant.ts'

/** Bugs in replication: leaders, followers, the ISR and acknowledgements. */
export const REPLICATION_MUTANTS: readonly Mutant[] = [
  {
    name: 'truncate-to-high-watermark',
    says: 'a follower of a new leader truncates to its own high watermark (Kafka before KIP-101)',
    invariants: [
      'safe-truncation',
      'isr-completeness',
      'leader-completeness',
      'log-matching',
      'replicas-agree',
      'acknowledged-writes-survive',
      'CRASH',
    ],
    profile: 'data',
    file: 'broker/replica/partition.ts',
    find: `    if (isNewEpoch || wasLeader) {
      this.hasCaughtUp = false
`,
    replace: `    if (isNewEpoch || wasLeader) {
      this.hasCaughtUp = false
      this.log.truncateTo(this.log.highWatermark)
`,
    maxSeeds: 1000,
  },
  {
    name: 'unfenced-fetch',
    says: 'a leader serves fetches from any leader epoch and counts them for the ISR (before KIP-320)',
    invariants: [
      'stale-fetches-ignored',
      'safe-truncation',
      'log-matching',
      'replicas-agree',
      'isr-completeness',
      'leader-completeness',
      'high-watermark-bounded',
      'CRASH',
    ],
    profile: 'data',
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const error = partition.accessError(entry.currentLeaderEpoch, needsLeader)',
    replace: 'const error = partition.accessError(-1, needsLeader)',
    maxSeeds: 1000,
  },
  {
    name: 'isr-expansion-too-early',
    says: 'a follower joins the ISR at the high watermark, before reaching the current epoch (KAFKA-7128)',
    invariants: [
      'isr-completeness',
      'leader-completeness',
      'high-watermark-monotonic',
      'acknowledged-writes-survive',
      'safe-truncation',
    ],
    profile: 'data',
    file: 'broker/replica/leader-role.ts',
    find: 'follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.epochStartOffset',
    replace: 'follower.logEndOffset >= highWatermark',
    maxSeeds: 1000,
  },
  {
    name: 'hw-over-committed-isr',
    says: 'the high watermark waits only for the confirmed ISR, not for proposed members (KIP-497)',
    invariants: [
      'leader-waits-for-isr',
      'high-watermark-bounded',
      'isr-completeness',
      'leader-completeness',
      'acknowledged-writes-survive',
    ],
    profile: 'data',
    file: 'broker/replica/leader-role.ts',
    find: 'this.inSync.maximal.has(follower.brokerId) || this.#isJoining(follower, logEndOffset, nowMs)',
    replace: 'this.inSync.committed.has(follower.brokerId)',
    maxSeeds: 1000,
  },
  {
    name: 'ack-before-hw',
    says: 'acks=all is acknowledged as soon as the leader has appended the records',
    invariants: ['acks-all-waits', 'acknowledged-writes-survive'],
    profile: 'data',
    file: 'broker/replica/partition.ts',
    find: 'if (this.log.highWatermark < offset) return null',
    replace: 'if (this.log.logEndOffset < offset) return null',
    maxSeeds: 1000,
  },
]
