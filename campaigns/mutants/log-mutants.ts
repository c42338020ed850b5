import type { Mutant } from './mutant.ts'

/** Bugs of the log of one partition, and of what it knows of producers. */
export const LOG_MUTANTS: readonly Mutant[] = [
  {
    name: 'next-offset-is-the-last',
    says: 'the next batch starts at the last record’s offset instead of the one after it',
    invariants: ['R3', 'R1', 'CRASH'],
    profile: 'data',
    file: 'broker/log/segment.ts',
    find: `    this.sizeBytes = position + sizeBytes
    this.endOffset = lastOffset + 1`,
    replace: `    this.sizeBytes = position + sizeBytes
    this.endOffset = Math.max(lastOffset, this.baseOffset + 1)`,
    maxSeeds: 1000,
  },
  {
    name: 'index-entry-after-its-batch',
    says: 'an index entry points past its batch, so reads start one batch too late',
    invariants: ['D1', 'D5', 'D9', 'D7', 'L4', 'L2', 'CRASH'],
    profile: 'data',
    file: 'broker/log/segment.ts',
    find: 'this.offsetIndex.append(lastOffset, position)',
    replace: 'this.offsetIndex.append(lastOffset, position + sizeBytes)',
    maxSeeds: 1000,
  },
  {
    name: 'epoch-begins-with-its-last-record',
    says: 'a follower records that a leader epoch starts at the last offset of its first batch',
    invariants: ['D9', 'R14', 'R1', 'R15', 'CRASH'],
    profile: 'data',
    file: 'broker/log/log-writer.ts',
    find: 'this.#log.epochs.assign(epoch, header.baseOffset)',
    replace: 'this.#log.epochs.assign(epoch, header.lastOffset)',
    maxSeeds: 1000,
  },
  {
    name: 'retry-after-failed-fsync',
    says: 'a failed fsync is retried although its dirty pages are gone (PostgreSQL’s fsyncgate)',
    invariants: ['D7', 'R8', 'R7', 'D1', 'D9', 'R3', 'L2', 'CRASH'],
    profile: 'data',
    file: 'broker/log/log-flusher.ts',
    find: '    else this.fail(error)\n',
    replace: '',
    maxSeeds: 1000,
  },
  {
    name: 'unclean-stop-not-recovered',
    says: 'logs are not recovered after an unclean shutdown, so a torn tail stays',
    invariants: ['D7', 'R1', 'R3', 'P4', 'D9', 'L2', 'CRASH'],
    profile: 'data',
    file: 'broker/log/recovery.ts',
    find: `const mustRecover = !isCleanShutdown && isUnflushed
      const problem = mustRecover ? null : loadProblem(segment, next)`,
    replace: `const mustRecover = isCleanShutdown && isUnflushed
      const problem = loadProblem(segment, next) === 'offset index' ? 'offset index' : null`,
    maxSeeds: 1000,
  },
  {
    name: 'lost-segment-end-overlooked',
    says: 'recovery misses the lost end of an unsynced segment and continues with the next one',
    invariants: ['R3', 'R1', 'D9', 'D1', 'CRASH'],
    profile: 'data',
    file: 'broker/log/recovery.ts',
    find: 'const isBroken = next !== undefined && this.#isGap(segment, next)',
    replace: 'const isBroken = false as boolean',
    maxSeeds: 1000,
  },
  {
    name: 'duplicate-appended-again',
    says: 'a duplicate batch is detected but appended anyway',
    invariants: ['P1'],
    profile: 'data',
    file: 'broker/log/producer-state.ts',
    find: `if (batch !== undefined) return { kind: 'duplicate', batch }`,
    replace: `if (batch !== undefined) return null`,
    maxSeeds: 1000,
  },
  {
    name: 'out-of-order-on-duplicate',
    says: 'a duplicate is rejected as out of order, so clients resend it in a new epoch (seen in Redpanda)',
    invariants: ['P2', 'P1'],
    profile: 'data',
    file: 'broker/log/producer-state.ts',
    find: `if (batch !== undefined) return { kind: 'duplicate', batch }`,
    replace: `if (batch !== undefined) return outOfOrder(header, producer)`,
    maxSeeds: 1000,
  },
  {
    name: 'gap-in-the-sequence-accepted',
    says: 'any higher sequence number is accepted, even after a gap',
    invariants: ['P2', 'P5', 'P1'],
    profile: 'data',
    file: 'broker/log/producer-state.ts',
    find: 'return header.baseSequence === (last + 1) % SEQUENCES',
    replace: 'return header.baseSequence > last || last + 1 === SEQUENCES',
    maxSeeds: 1000,
  },
  {
    name: 'old-producer-epoch-accepted',
    says: 'a producer that was fenced by a newer epoch can still write',
    invariants: ['P3'],
    profile: 'data',
    file: 'broker/log/producer-state.ts',
    find: 'if (producer !== undefined && header.producerEpoch < producer.epoch) {',
    replace: 'if (producer !== undefined && header.isControl) {',
    maxSeeds: 1000,
  },
  {
    name: 'duplicate-answered-with-zero',
    says: 'a duplicate is acknowledged with offset 0 instead of its original offset (seen in Redpanda)',
    invariants: ['D6', 'R3'],
    profile: 'data',
    file: 'broker/log/log-writer.ts',
    find: '      baseOffset: lastOffset - offsetDelta,\n      lastOffset,',
    replace: '      baseOffset: 0,\n      lastOffset: Math.min(lastOffset, offsetDelta),',
    maxSeeds: 1000,
  },
  {
    name: 'acknowledged-by-the-last-offset',
    says: 'a batch is acknowledged with its last offset instead of its base offset',
    invariants: ['D6', 'R3', 'R4'],
    profile: 'data',
    file: 'broker/api/00-produce.ts',
    find: 'baseOffset: result.baseOffset,',
    replace: 'baseOffset: result.lastOffset,',
    maxSeeds: 1000,
  },
  {
    name: 'retention-passes-the-high-watermark',
    says: 'retention deletes segments above the high watermark',
    invariants: ['R13', 'R10', 'CRASH'],
    profile: 'data',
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
    maxSeeds: 1000,
  },
  {
    name: 'unlimited-retention-taken-for-a-size',
    says: 'retention.bytes=-1 is treated as a size, so all committed segments are deleted',
    invariants: ['D1', 'R11', 'D5', 'L4'],
    profile: 'data',
    file: 'broker/log/retention.ts',
    find: 'mayDelete && config.retentionBytes >= 0',
    replace: 'mayDelete && config.retentionBytes >= -1',
    maxSeeds: 1000,
  },
]
