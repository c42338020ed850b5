import type { Mutant } from './mutant.ts'

/** Bugs of share groups, at the leaders of their partitions. */
export const SHARE_MUTANTS: readonly Mutant[] = [
  {
    name: 'shared-records-forgotten',
    says: 'a new leader knows where a share group begins, not what it has accepted behind that, and delivers it again',
    invariants: ['S2'],
    profile: 'shares',
    file: 'broker/share/share-partition.ts',
    find: 'new ShareWindow(startOffset, state.batches)',
    replace: 'new ShareWindow(startOffset, [])',
    maxSeeds: 200,
  },
  {
    name: 'shared-records-skipped',
    says: 'a new leader begins behind all that a share group had under way, whatever became of it',
    invariants: ['S3'],
    profile: 'shares',
    file: 'broker/share/share-partition.ts',
    find: 'new ShareWindow(startOffset, state.batches)',
    replace: 'new ShareWindow((state.batches.at(-1)?.lastOffset ?? startOffset - 1) + 1, [])',
    maxSeeds: 200,
  },
  {
    name: 'share-state-pruned-too-far',
    says: 'the share coordinator deletes its log up to the newest snapshot, with the only ones of other share partitions',
    invariants: ['S1', 'S2'],
    profile: 'shares',
    file: 'broker/share-coordinator/share-shard.ts',
    find: 'offset = Math.min(offset, state.snapshotOffset)',
    replace: 'offset = Math.max(offset === Infinity ? 0 : offset, state.snapshotOffset)',
    maxSeeds: 200,
  },
]
