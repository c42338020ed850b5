import { LOGS_DIVERGE, REPLICA_INCOMPLETE, WRITES_LOST, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in replication: leaders, followers, the ISR and acknowledgements. */
export const REPLICATION_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'truncate-to-high-watermark',
    says: 'a follower of a new leader truncates to its own high watermark (Kafka before KIP-101)',
    invariants: [
      'safe-truncation',
      ...REPLICA_INCOMPLETE,
      ...LOGS_DIVERGE,
      'acknowledged-writes-survive',
      'CRASH',
    ],
    file: 'broker/replica/partition.ts',
    find: `    if (isNewEpoch || wasLeader) {
      this.hasCaughtUp = false
`,
    replace: `    if (isNewEpoch || wasLeader) {
      this.hasCaughtUp = false
      this.log.truncateTo(this.log.highWatermark)
`,
  },
  {
    name: 'unfenced-fetch',
    says: 'a leader serves fetches from any leader epoch and counts them for the ISR (before KIP-320)',
    invariants: [
      'stale-fetches-ignored',
      'safe-truncation',
      ...LOGS_DIVERGE,
      ...REPLICA_INCOMPLETE,
      'high-watermark-bounded',
      'CRASH',
    ],
    file: 'broker/replica/fetch/partition-read.ts',
    find: 'const error = partition.accessError(entry.currentLeaderEpoch, needsLeader)',
    replace: 'const error = partition.accessError(-1, needsLeader)',
  },
  {
    name: 'isr-expansion-too-early',
    says: 'a follower joins the ISR at the high watermark, before reaching the current epoch (KAFKA-7128)',
    invariants: [
      ...REPLICA_INCOMPLETE,
      'high-watermark-monotonic',
      'acknowledged-writes-survive',
      'safe-truncation',
    ],
    file: 'broker/replica/leader-role.ts',
    find: 'follower.logEndOffset >= highWatermark && follower.logEndOffset >= this.epochStartOffset',
    replace: 'follower.logEndOffset >= highWatermark',
  },
  {
    name: 'hw-over-committed-isr',
    says: 'the high watermark waits only for the confirmed ISR, not for proposed members (KIP-497)',
    invariants: ['leader-waits-for-isr', 'high-watermark-bounded', ...WRITES_LOST],
    file: 'broker/replica/leader-role.ts',
    find: 'this.inSync.maximal.has(follower.brokerId) || this.#isJoining(follower, logEndOffset, nowMs)',
    replace: 'this.inSync.committed.has(follower.brokerId)',
  },
  {
    name: 'ack-before-hw',
    says: 'acks=all is acknowledged as soon as the leader has appended the records',
    invariants: ['acks-all-waits', 'acknowledged-writes-survive'],
    file: 'broker/replica/partition.ts',
    find: 'if (this.log.highWatermark < offset) return null',
    replace: 'if (this.log.logEndOffset < offset) return null',
  },
])
