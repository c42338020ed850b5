import { mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in share groups, at the partition leaders. */
export const SHARE_MUTANTS: readonly Mutant[] = mutantsOf('shares', [
  {
    name: 'shared-records-forgotten',
    says: 'a new leader restores a share group’s start offset but not its later acknowledgements, and redelivers records',
    invariants: ['no-redelivery'],
    file: 'broker/share/share-partition.ts',
    find: 'new ShareWindow(startOffset, state.batches)',
    replace: 'new ShareWindow(startOffset, [])',
    maxSeeds: 200,
  },
  {
    name: 'shared-records-skipped',
    says: 'a new leader skips all records that a share group had in flight',
    invariants: ['all-records-accepted'],
    file: 'broker/share/share-partition.ts',
    find: 'new ShareWindow(startOffset, state.batches)',
    replace: 'new ShareWindow((state.batches.at(-1)?.lastOffset ?? startOffset - 1) + 1, [])',
    maxSeeds: 200,
  },
  {
    name: 'share-state-pruned-too-far',
    says: 'the share coordinator prunes its log up to the newest snapshot, deleting the only snapshots of other partitions',
    invariants: ['share-state-matches-log', 'no-redelivery'],
    file: 'broker/share-coordinator/share-shard.ts',
    find: 'offset = Math.min(offset, state.snapshotOffset)',
    replace: 'offset = Math.max(offset === Infinity ? 0 : offset, state.snapshotOffset)',
    maxSeeds: 200,
  },
])
