import { LOGS_DIVERGE, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in the metadata quorum, and in the isolation of node incarnations. */
export const QUORUM_MUTANTS: readonly Mutant[] = mutantsOf('quorum', [
  {
    name: 'vote-not-persisted-before-reply',
    says: 'a vote is sent before it is persisted, so a crash can undo it',
    invariants: [
      'one-vote-per-epoch',
      'quorum-epoch-monotonic',
      'one-quorum-leader',
      'quorum-leader-completeness',
      'majority-commit',
      'CRASH',
    ],
    file: 'broker/controller/quorum/raft.ts',
    find: `      const response = this.#elections.handleVote(request)
      this.#context.output(() => respond(response))
`,
    replace: `      respond(this.#elections.handleVote(request))
`,
  },
  {
    name: 'commit-of-older-epoch-entry',
    says: 'a new leader commits entries of earlier epochs once a majority has them (figure 8 of the Raft paper)',
    invariants: [
      'majority-commit',
      'quorum-leader-completeness',
      'committed-metadata-kept',
      'CRASH',
    ],
    file: 'broker/controller/quorum/leader.ts',
    find: 'if (candidate <= this.epochStartOffset || candidate <= this.#highWatermark) return false',
    replace: 'if (candidate <= this.#highWatermark) return false',
  },
  {
    name: 'votes-twice',
    says: 'a voter votes for every candidate of an epoch whose log is long enough',
    invariants: ['one-vote-per-epoch', 'one-quorum-leader', 'CRASH'],
    file: 'broker/controller/quorum/unattached.ts',
    find: `    if (isPreVote || this.votedKey === null) return isLogUpToDate
    return isSameReplica(this.votedKey, candidate)`,
    replace: `    return isLogUpToDate && (isPreVote || candidate.id >= 0)`,
  },
  {
    name: 'votes-for-a-shorter-log',
    says: 'a voter compares the epoch of the candidate’s last entry but not its log end offset',
    invariants: [
      'quorum-leader-completeness',
      'committed-metadata-kept',
      'safe-metadata-truncation',
      'majority-commit',
      'metadata-agreement',
      'CRASH',
    ],
    file: 'broker/controller/quorum/elections.ts',
    find: '(lastOffsetEpoch === log.lastEpoch && lastOffset >= log.endOffset)',
    replace: '(lastOffsetEpoch === log.lastEpoch && lastOffset >= 0)',
  },
  {
    name: 'quorum-epoch-not-stored',
    says: 'an epoch in which the node has not voted is not persisted',
    invariants: ['quorum-epoch-monotonic', 'one-vote-per-epoch', 'one-quorum-leader', 'CRASH'],
    file: 'broker/controller/quorum/quorum-state.ts',
    find: 'if (isSameElection(election, this.#stored)) return',
    replace: 'if (isSameElection(election, this.#stored) || votedKeyOf(election) === null) return',
  },
  {
    name: 'quorum-state-not-read-at-start',
    says: 'after a restart, the quorum epoch is taken from the last log entry and the vote is lost',
    invariants: ['one-vote-per-epoch', 'one-quorum-leader', 'CRASH'],
    file: 'broker/controller/quorum/quorum-state.ts',
    find: 'this.#stored = fromStored(found)',
    replace: 'this.#stored = fromStored(undefined)',
  },
  {
    name: 'quorum-epoch-back-after-restart',
    says: 'a node that has not voted in its epoch restarts in the previous epoch',
    invariants: ['quorum-epoch-monotonic'],
    file: 'broker/controller/quorum/quorum-state.ts',
    find: 'if (lastLogEpoch > epoch) return new Unattached(lastLogEpoch, null, deadlineMs)',
    replace:
      'if (votedKey === null) return new Unattached(Math.max(0, epoch - 1), null, deadlineMs)',
  },
  {
    name: 'commits-without-a-majority',
    says: 'the quorum leader commits with one voter fewer than a majority',
    invariants: [
      'majority-commit',
      'quorum-leader-completeness',
      'safe-metadata-truncation',
      'metadata-applied-in-order',
    ],
    file: 'broker/controller/quorum/leader.ts',
    find: 'ends[this.#voters.majority - 1]',
    replace: 'ends[Math.max(0, this.#voters.majority - 2)]',
  },
  {
    name: 'follower-acknowledges-before-fsync',
    says: 'a voter fetches the next entry, which acknowledges the previous one, before its fsync',
    invariants: [
      'majority-commit',
      'quorum-leader-completeness',
      'safe-metadata-truncation',
      'CRASH',
    ],
    file: 'broker/controller/quorum/fetcher.ts',
    find: 'if (membership.isController && log.durableEnd < log.endOffset) return Infinity',
    replace: 'if (membership.isController && log.durableEnd < 0) return Infinity',
  },
  {
    name: 'quorum-high-watermark-goes-back',
    says: 'a follower adopts the high watermark of every response, even a lower one from a new leader',
    invariants: ['metadata-watermark-monotonic', 'metadata-applied-in-order', 'CRASH'],
    file: 'broker/controller/quorum/raft-log.ts',
    find: 'if (next <= this.#highWatermark) return false',
    replace: 'if (next === this.#highWatermark) return false',
  },
  {
    name: 'diverging-quorum-log-served',
    says: 'the quorum leader serves a diverged replica as if their logs matched',
    invariants: [
      'metadata-log-matching',
      'majority-commit',
      'metadata-agreement',
      'quorum-leader-completeness',
      'CRASH',
    ],
    file: 'broker/controller/quorum/raft-log.ts',
    find: 'return end.epoch === epoch && end.endOffset >= offset ? null : end',
    replace: 'return end.epoch === epoch || end.endOffset >= offset ? null : end',
  },
  {
    name: 'drops-its-log-on-divergence',
    says: 'a diverged quorum replica deletes its entire log and fetches the leader’s from the start',
    invariants: ['committed-metadata-kept', 'safe-metadata-truncation', 'CRASH'],
    file: 'broker/controller/quorum/raft-log.ts',
    find: `    if (offset < this.committedEnd) throw this.#committedLoss(offset, leaderEnd.epoch)
    const from = this.endOffset
    this.#log.truncateTo(offset)
    this.#generation += 1
    const to = this.endOffset
    assert(to >= this.#highWatermark, \`Truncated to \${to}, below the high watermark\`)`,
    replace: `    const from = this.endOffset
    this.#log.truncateTo(0)
    this.#generation += 1
    const to = this.endOffset`,
  },
  {
    name: 'high-watermark-taken-before-the-cut',
    says: 'a replica adopts the leader’s high watermark before truncating its diverged entries',
    invariants: [
      'metadata-agreement',
      'committed-metadata-kept',
      'safe-metadata-truncation',
      'metadata-applied-in-order',
      'CRASH',
    ],
    file: 'broker/controller/quorum/fetcher.ts',
    find: 'if (divergingEpoch.epoch >= 0 && divergingEpoch.endOffset >= 0) {\n',
    replace: `if (divergingEpoch.epoch >= 0 && divergingEpoch.endOffset >= 0) {
      log.updateHighWatermark(highWatermark)
`,
  },
  {
    name: 'applies-what-is-not-committed',
    says: 'metadata records are applied on arrival, before they are committed',
    invariants: ['metadata-applied-in-order', 'metadata-agreement', 'CRASH'],
    file: 'broker/controller/quorum/commit-feed.ts',
    find: 'const end = this.#log.highWatermark',
    replace: 'const end = this.#log.endOffset',
  },
  {
    name: 'dead-incarnation-callback',
    says: 'timers, responses and data still reach the previous incarnation of a killed node',
    invariants: [
      'CRASH',
      'one-vote-per-epoch',
      'quorum-epoch-monotonic',
      ...LOGS_DIVERGE,
      'offsets-increase',
      'one-leader-per-epoch',
      'replicas-converge',
      'one-broker-epoch',
      'cluster-goes-idle',
    ],
    profile: 'data',
    file: 'src/base/lifetime.ts',
    find: `  end(): void {
    this.#isAlive = false
  }`,
    replace: `  end(): void {
    this.#isAlive = Boolean(this)
  }`,
  },
  {
    name: 'snapshot-forgets-the-fence',
    says: 'a metadata snapshot omits which brokers are fenced',
    invariants: ['snapshot-matches-log'],
    file: 'broker/metadata/image-records.ts',
    find: 'const brokers = [...image.brokers.values()].map(registerBrokerRecord)',
    replace:
      'const brokers = [...image.brokers.values()].map((each) => registerBrokerRecord({ ...each, isFenced: false }))',
  },
  {
    name: 'metadata-let-go-beyond-the-snapshot',
    says: 'the metadata log deletes all committed records, not just those covered by a snapshot',
    invariants: ['snapshot-matches-log'],
    file: 'broker/controller/quorum/raft-log.ts',
    find: 'this.#log.incrementLogStartOffset(next.endOffset)',
    replace: 'this.#log.incrementLogStartOffset(this.#highWatermark)',
  },
])
