import { WRITES_LOST, mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in a partition's log and producer state. */
export const LOG_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'next-offset-is-the-last',
    says: 'the next batch starts at the last record’s offset instead of the one after it',
    invariants: ['offsets-increase', 'log-matching', 'CRASH'],
    file: 'broker/log/segment.ts',
    find: `    this.sizeBytes = position + sizeBytes
    this.endOffset = lastOffset + 1`,
    replace: `    this.sizeBytes = position + sizeBytes
    this.endOffset = Math.max(lastOffset, this.baseOffset + 1)`,
  },
  {
    name: 'index-entry-after-its-batch',
    says: 'an index entry points past its batch, so reads start one batch too late',
    invariants: [
      'acknowledged-writes-survive',
      'reads-in-order',
      'replicas-converge',
      'corruption-contained',
      'consumers-catch-up',
      'partitions-recover',
      'CRASH',
    ],
    file: 'broker/log/segment.ts',
    find: 'this.offsetIndex.append(lastOffset, position)',
    replace: 'this.offsetIndex.append(lastOffset, position + sizeBytes)',
  },
  {
    name: 'epoch-begins-with-its-last-record',
    says: 'a follower records that a leader epoch starts at the last offset of its first batch',
    invariants: [
      'replicas-converge',
      'safe-truncation',
      'log-matching',
      'stale-fetches-ignored',
      'CRASH',
    ],
    file: 'broker/log/log-writer.ts',
    find: 'this.#log.epochs.assign(epoch, header.baseOffset)',
    replace: 'this.#log.epochs.assign(epoch, header.lastOffset)',
  },
  {
    name: 'retry-after-failed-fsync',
    says: 'a failed fsync is retried although its dirty pages are gone (PostgreSQL’s fsyncgate)',
    invariants: [
      'corruption-contained',
      ...WRITES_LOST,
      'replicas-converge',
      'offsets-increase',
      'partitions-recover',
      'CRASH',
    ],
    file: 'broker/log/log-flusher.ts',
    find: '    else this.fail(error)\n',
    replace: '',
  },
  {
    name: 'unclean-stop-not-recovered',
    says: 'logs are not recovered after an unclean shutdown, so a torn tail stays',
    invariants: [
      'corruption-contained',
      'log-matching',
      'offsets-increase',
      'producer-state-matches-log',
      'replicas-converge',
      'partitions-recover',
      'CRASH',
    ],
    file: 'broker/log/recovery.ts',
    find: `const mustRecover = !isCleanShutdown && isUnflushed
      const problem = mustRecover ? null : loadProblem(segment, next)`,
    replace: `const mustRecover = isCleanShutdown && isUnflushed
      const problem = loadProblem(segment, next) === 'offset index' ? 'offset index' : null`,
  },
  {
    name: 'lost-segment-end-overlooked',
    says: 'recovery misses the lost end of an unsynced segment and continues with the next one',
    invariants: [
      'offsets-increase',
      'log-matching',
      'replicas-converge',
      'acknowledged-writes-survive',
      'CRASH',
    ],
    file: 'broker/log/recovery.ts',
    find: 'const isBroken = next !== undefined && this.#isGap(segment, next)',
    replace: 'const isBroken = false as boolean',
  },
  {
    name: 'duplicate-appended-again',
    says: 'a duplicate batch is detected but appended anyway',
    invariants: ['no-duplicates'],
    file: 'broker/log/producer-state.ts',
    find: `if (batch !== undefined) return { kind: 'duplicate', batch }`,
    replace: `if (batch !== undefined) return null`,
  },
  {
    name: 'out-of-order-on-duplicate',
    says: 'a duplicate is rejected as out of order, so clients resend it in a new epoch (seen in Redpanda)',
    invariants: ['sequence-gaps-rejected', 'no-duplicates'],
    file: 'broker/log/producer-state.ts',
    find: `if (batch !== undefined) return { kind: 'duplicate', batch }`,
    replace: `if (batch !== undefined) return outOfOrder(header, producer)`,
  },
  {
    name: 'gap-in-the-sequence-accepted',
    says: 'any higher sequence number is accepted, even after a gap',
    invariants: ['sequence-gaps-rejected', 'producer-order', 'no-duplicates'],
    file: 'broker/log/producer-state.ts',
    find: 'return header.baseSequence === (last + 1) % SEQUENCES',
    replace: 'return header.baseSequence > last || last + 1 === SEQUENCES',
  },
  {
    name: 'old-producer-epoch-accepted',
    says: 'a producer that was fenced by a newer epoch can still write',
    invariants: ['old-producer-epoch-rejected'],
    file: 'broker/log/producer-state.ts',
    find: 'return epoch < producer.epoch',
    replace: 'return epoch < 0',
  },
  {
    name: 'duplicate-answered-with-zero',
    says: 'a duplicate is acknowledged with offset 0 instead of its original offset (seen in Redpanda)',
    invariants: ['acknowledged-offset-correct', 'offsets-increase'],
    file: 'broker/log/log-writer.ts',
    find: '      baseOffset: lastOffset - offsetDelta,\n      lastOffset,',
    replace: '      baseOffset: 0,\n      lastOffset: Math.min(lastOffset, offsetDelta),',
  },
  {
    name: 'acknowledged-by-the-last-offset',
    says: 'a batch is acknowledged with its last offset instead of its base offset',
    invariants: ['acknowledged-offset-correct', 'offsets-increase', 'real-time-order'],
    file: 'broker/api/00-produce.ts',
    find: 'baseOffset: result.baseOffset,',
    replace: 'baseOffset: result.lastOffset,',
  },
  {
    name: 'retention-passes-the-high-watermark',
    says: 'retention deletes segments above the high watermark',
    invariants: ['log-start-bounded', 'high-watermark-bounded', 'CRASH'],
    file: 'broker/log/log-trimmer.ts',
    find: `      highWatermark,
      nowMs,
    })
    if (count === 0) return 0
    if (count === segments.all.length) this.#writer.roll(log.logEndOffset, nowMs)
    const first = present(segments.all[count], 'the first segment after retention')
    this.#ensureSnapshotAt(first.baseOffset)
    // Raise the log start offset first, so that no read reaches a deleted file.
    log.incrementLogStartOffset(first.baseOffset)`,
    replace: `      highWatermark: log.logEndOffset,
      nowMs,
    })
    if (count === 0) return 0
    if (count === segments.all.length) this.#writer.roll(log.logEndOffset, nowMs)
    const first = present(segments.all[count], 'the first segment after retention')
    this.#ensureSnapshotAt(first.baseOffset)
    log.logStartOffset = first.baseOffset`,
  },
  {
    name: 'unlimited-retention-taken-for-a-size',
    says: 'retention.bytes=-1 is treated as a size, so all committed segments are deleted',
    invariants: [
      'acknowledged-writes-survive',
      'high-watermark-monotonic',
      'reads-in-order',
      'consumers-catch-up',
    ],
    file: 'broker/log/retention.ts',
    find: 'mayDelete && config.retentionBytes >= 0',
    replace: 'mayDelete && config.retentionBytes >= -1',
  },
])
