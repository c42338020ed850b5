import { mutantsOf, type Mutant } from './mutant.ts'

/** Bugs in log compaction. */
export const CLEANER_MUTANTS: readonly Mutant[] = mutantsOf('data', [
  {
    name: 'compaction-takes-the-newest',
    says: 'the cleaner removes the newest record of a key along with the older ones',
    invariants: [
      'acknowledged-writes-survive',
      'compaction-keeps-latest',
      'group-state-matches-log',
      'producer-state-matches-log',
      'reads-in-order',
    ],
    file: 'broker/log/batch-cleaner.ts',
    find: 'record.offset < map.get(record.key)',
    replace: 'record.offset <= map.get(record.key)',
  },
  {
    name: 'compaction-of-the-undecided',
    says: 'the cleaner passes the last stable offset, so a transaction that later aborts supersedes committed records',
    invariants: [
      'compaction-keeps-latest',
      'acknowledged-writes-survive',
      'no-aborted-reads',
      'aborted-index-matches-log',
    ],
    profile: 'transactions',
    file: 'broker/log/log-compactor.ts',
    find: 'limit: Math.min(log.lastStableOffset, log.flusher.recoveryPoint),',
    replace: 'limit: Math.min(log.highWatermark, log.flusher.recoveryPoint),',
  },
])
